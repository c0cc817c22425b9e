package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.rocksdb.CompressionType;

/** The benchmark engine for RocksDB with LZ4 on every level, and its default block size. */
public class RocksDbLz4Kind extends RocksDbKind {

    private final int blockKiB;

    /** The same with the block size that RocksDB's wiki suggests: smaller files, slower misses. */
    public static final class LargeBlocks extends RocksDbLz4Kind {
        public LargeBlocks() {
            super("rocksdb-lz4-16k", "RocksDB LZ4, 16 KiB blocks", 16);
        }
    }

    public RocksDbLz4Kind() {
        this("rocksdb-lz4", "RocksDB LZ4", 4);
    }

    private RocksDbLz4Kind(String name, String title, int blockKiB) {
        super(name, title, /* transactional= */ false);
        this.blockKiB = blockKiB;
    }

    @Override
    public Set<Capability> variantFor() {
        return Set.of(Capability.COMPACT);
    }

    @Override
    public List<Setting> settings() {
        var settings = new ArrayList<>(super.settings());
        settings.add(
                new Setting(
                        "LZ4_COMPRESSION, blockSize = " + blockKiB + " KiB",
                        "LogKV's codec; 4 KiB is its default, and its wiki suggests 16"));
        return settings;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new RocksDbEngine(
                directory,
                scale,
                (options, table) -> {
                    options.setCompressionType(CompressionType.LZ4_COMPRESSION);
                    table.setBlockSize(blockKiB * 1024L);
                });
    }
}
