/**
 * The LogKV store. Programs use only the package {@code dev.logkv}. The other packages are for the
 * test kit, the server, the command line and {@code logkv-zstd} of the same release, and change
 * without notice.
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
    uses dev.logkv.engine.base.compression.BlockCompressor;

    exports dev.logkv;
    exports dev.logkv.engine.store.admin to
            dev.logkv.testkit;
    exports dev.logkv.engine.backup to
            dev.logkv.testkit;
    exports dev.logkv.engine.base.cache to
            dev.logkv.testkit;
    exports dev.logkv.engine.base.compression to
            dev.logkv.testkit,
            dev.logkv.zstd;
    exports dev.logkv.engine.base.encoding to
            dev.logkv.testkit;
    exports dev.logkv.engine.tree.compaction to
            dev.logkv.testkit;
    exports dev.logkv.engine.base.entry to
            dev.logkv.testkit;
    exports dev.logkv.engine.store.feed to
            dev.logkv.testkit;
    exports dev.logkv.engine.base.fs to
            dev.logkv.testkit;
    exports dev.logkv.engine.log to
            dev.logkv.testkit;
    exports dev.logkv.engine.base.measure to
            dev.logkv.testkit;
    exports dev.logkv.engine.memtable to
            dev.logkv.testkit;
    exports dev.logkv.engine.store.read to
            dev.logkv.testkit;
    exports dev.logkv.engine.serving to
            dev.logkv.cli,
            dev.logkv.server,
            dev.logkv.testkit;
    exports dev.logkv.engine.store to
            dev.logkv.testkit;
    exports dev.logkv.engine.table.format to
            dev.logkv.testkit;
    exports dev.logkv.engine.base.task to
            dev.logkv.testkit;
    exports dev.logkv.engine.tool to
            dev.logkv.cli,
            dev.logkv.server;
    exports dev.logkv.engine.store.background to
            dev.logkv.testkit;
    exports dev.logkv.engine.tree.version to
            dev.logkv.testkit;
    exports dev.logkv.engine.store.write to
            dev.logkv.testkit;
}
