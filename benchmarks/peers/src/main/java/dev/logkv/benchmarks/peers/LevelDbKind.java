package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;

/** Configures and opens the Java port of LevelDB as a benchmark engine. */
public final class LevelDbKind extends EngineKind {

    public LevelDbKind() {
        super(
                "leveldb",
                "LevelDB (Java)",
                EnumSet.of(Capability.ORDER, Capability.BATCH, Capability.SYNC));
    }

    @Override
    public boolean survivesKill() {
        return true;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                new Setting(
                        "cacheSize = memory budget, at most half the heap",
                        "its documentation: block cache, on the heap"),
                new Setting("writeBufferSize = 64 MiB", "the memtable size of LogKV and RocksDB"),
                new Setting("compressionType NONE", "values do not compress"),
                new Setting("maxOpenFiles = 5000", "keeps all tables open, like the other engines"),
                new Setting("WriteOptions.sync for synced puts only", "benchmark rule"));
    }

    @Override
    public List<String> jvmFlags() {
        return List.of(
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow");
    }

    @Override
    public List<String> jars() {
        return List.of("leveldb-0", "leveldb-api-", "guava-");
    }

    @Override
    public int spaceFactor() {
        return 6;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new LevelDbEngine(directory, scale);
    }
}
