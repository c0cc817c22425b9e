package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;

/** Configures and opens LMDB, through lmdbjava, as a benchmark engine. */
public final class LmdbKind extends EngineKind {

    public LmdbKind() {
        // No snapshots: while a read transaction is open, every write makes the file grow.
        super(
                "lmdb",
                "LMDB",
                EnumSet.complementOf(
                        EnumSet.of(Capability.SNAPSHOT, Capability.COMPACT, Capability.LOGKV_API)));
    }

    @Override
    public boolean survivesKill() {
        return true;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                new Setting(
                        "MDB_WRITEMAP, MDB_NOSYNC",
                        "its documentation: the fastest writes without syncs; neither is used"
                                + " for synced puts, as it advises"),
                new Setting(
                        "lmdbjava.disable.checks, ByteBufferProxy.PROXY_OPTIMAL",
                        "lmdbjava's documentation, for speed"),
                new Setting(
                        "one read transaction per thread, reset and renewed",
                        "LMDB's documentation: cheaper than a new one"),
                new Setting(
                        "map size of 16 times the data, at least 4 GiB",
                        "must be set in advance; the file is sparse"));
    }

    @Override
    public List<String> jvmFlags() {
        return List.of(
                "--enable-native-access=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlmdbjava.disable.checks=true");
    }

    @Override
    public List<String> jars() {
        return List.of("lmdbjava-", "native-", "jffi-", "jnr-", "asm-");
    }

    @Override
    public int spaceFactor() {
        return 5;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new LmdbEngine(directory, scale);
    }
}
