package dev.logkv.benchmarks.peers;

import static org.rocksdb.CompressionType.ZSTD_COMPRESSION;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The benchmark engines for RocksDB with Zstandard on every level. They have the default block
 * size, and the one that RocksDB's wiki suggests: smaller files, slower misses.
 */
public abstract class RocksDbCompressedKind extends RocksDbKind {

    private final int blockKiB;

    /** Zstandard with blocks of 4 KiB. */
    public static final class Zstd extends RocksDbCompressedKind {
        public Zstd() {
            super("rocksdb-zstd", "RocksDB Zstandard", 4);
        }
    }

    /** Zstandard with blocks of 16 KiB. */
    public static final class ZstdLargeBlocks extends RocksDbCompressedKind {
        public ZstdLargeBlocks() {
            super("rocksdb-zstd-16k", "RocksDB Zstandard, 16 KiB blocks", 16);
        }
    }

    private RocksDbCompressedKind(String name, String title, int blockKiB) {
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
                        ZSTD_COMPRESSION + ", blockSize = " + blockKiB + " KiB",
                        "LogKV's codec; 4 KiB is its default, and its wiki suggests 16"));
        return settings;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new RocksDbEngine(
                directory,
                scale,
                (options, table) -> {
                    options.setCompressionType(ZSTD_COMPRESSION);
                    table.setBlockSize(blockKiB * 1024L);
                });
    }
}
