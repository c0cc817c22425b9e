/**
 * The LogKV store. Programs use only the package {@code dev.logkv}. The other packages are for the
 * test kit, the server and the command line of the same release, and change without notice.
 */
@SuppressWarnings("module") // the modules to which packages are exported are built later
module dev.logkv {
    requires java.management;
    requires jdk.management;
    requires jdk.unsupported; // only for the open option DIRECT
    requires static jdk.jfr;
    requires static org.jspecify;

    uses dev.logkv.BackupCipherProvider;
    uses dev.logkv.BackupStorageProvider;
    uses dev.logkv.BlockCompressor;

    exports dev.logkv;
    exports dev.logkv.engine.admin to
            dev.logkv.testkit;
    exports dev.logkv.engine.backup to
            dev.logkv.testkit;
    exports dev.logkv.engine.cache to
            dev.logkv.testkit;
    exports dev.logkv.engine.codec to
            dev.logkv.testkit;
    exports dev.logkv.engine.compaction to
            dev.logkv.testkit;
    exports dev.logkv.engine.entry to
            dev.logkv.testkit;
    exports dev.logkv.engine.feed to
            dev.logkv.testkit;
    exports dev.logkv.engine.fs to
            dev.logkv.testkit;
    exports dev.logkv.engine.log to
            dev.logkv.testkit;
    exports dev.logkv.engine.measure to
            dev.logkv.testkit;
    exports dev.logkv.engine.memtable to
            dev.logkv.testkit;
    exports dev.logkv.engine.read to
            dev.logkv.testkit;
    exports dev.logkv.engine.serving to
            dev.logkv.cli,
            dev.logkv.server,
            dev.logkv.testkit;
    exports dev.logkv.engine.store to
            dev.logkv.testkit;
    exports dev.logkv.engine.table to
            dev.logkv.testkit;
    exports dev.logkv.engine.task to
            dev.logkv.testkit;
    exports dev.logkv.engine.tool to
            dev.logkv.cli,
            dev.logkv.server;
    exports dev.logkv.engine.tree to
            dev.logkv.testkit;
    exports dev.logkv.engine.version to
            dev.logkv.testkit;
    exports dev.logkv.engine.write to
            dev.logkv.testkit;
}
