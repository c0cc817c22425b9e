package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;

/** Configures and opens RocksDB, through its own JNI binding, as a benchmark engine. */
public class RocksDbKind extends EngineKind {

    public RocksDbKind() {
        this("rocksdb", "RocksDB", /* transactional= */ false);
    }

    RocksDbKind(String name, String title, boolean transactional) {
        super(
                name,
                title,
                EnumSet.complementOf(
                        transactional
                                ? EnumSet.of(Capability.LOGKV_API)
                                : EnumSet.of(
                                        Capability.TRANSACTION,
                                        Capability.MIXED_TRANSACTION,
                                        Capability.LOGKV_API)));
    }

    @Override
    public boolean survivesKill() {
        return true;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                new Setting(
                        "BloomFilter(10), BlockBasedTableConfig.setFormatVersion(5)",
                        "its tuning guide: full filters of 10 bits per key for point reads"),
                new Setting("LRUCache = memory budget", "its tuning guide: a large block cache"),
                new Setting(
                        "cacheIndexAndFilterBlocks, pinL0FilterAndIndexBlocksInCache",
                        "its tuning guide: index and filters within the memory budget"),
                new Setting(
                        "writeBufferSize = 64 MiB, maxWriteBufferNumber = 4",
                        "its tuning guide; 256 MiB in total, like LogKV's memtables"),
                new Setting("levelCompactionDynamicLevelBytes", "its tuning guide: less space"),
                new Setting("maxBackgroundJobs = cores, at least 2", "its tuning guide"),
                new Setting(
                        "its default compression, unless its name says otherwise", "like LogKV"),
                new Setting(
                        "iterate_lower_bound, iterate_upper_bound in application shapes",
                        "keeps a scan away from tombstones outside its range"),
                new Setting("WriteOptions.sync for synced puts only", "benchmark rule"));
    }

    @Override
    public List<String> jvmFlags() {
        return List.of("--enable-native-access=ALL-UNNAMED");
    }

    @Override
    public List<String> jars() {
        return List.of("rocksdbjni-");
    }

    @Override
    public int spaceFactor() {
        return 5;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new RocksDbEngine(directory, scale, RocksDbEngine.COMMON);
    }
}
