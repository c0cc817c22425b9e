package dev.logkv.benchmarks.peers;

import static org.rocksdb.CompressionType.LZ4_COMPRESSION;
import static org.rocksdb.CompressionType.ZSTD_COMPRESSION;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.engine.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.rocksdb.CompressionType;

/**
 * The benchmark engines for RocksDB with compression on every level. Each algorithm has the default
 * block size, and the one that RocksDB's wiki suggests: smaller files, slower misses.
 */
public abstract class RocksDbCompressedKind extends RocksDbKind {

    private final CompressionType compression;
    private final int blockKiB;

    /** LZ4 with blocks of 4 KiB. */
    public static final class Lz4 extends RocksDbCompressedKind {
        public Lz4() {
            super("rocksdb-lz4", "RocksDB LZ4", LZ4_COMPRESSION, 4);
        }
    }

    /** LZ4 with blocks of 16 KiB. */
    public static final class Lz4LargeBlocks extends RocksDbCompressedKind {
        public Lz4LargeBlocks() {
            super("rocksdb-lz4-16k", "RocksDB LZ4, 16 KiB blocks", LZ4_COMPRESSION, 16);
        }
    }

    /** Zstandard with blocks of 4 KiB. */
    public static final class Zstd extends RocksDbCompressedKind {
        public Zstd() {
            super("rocksdb-zstd", "RocksDB Zstandard", ZSTD_COMPRESSION, 4);
        }
    }

    /** Zstandard with blocks of 16 KiB. */
    public static final class ZstdLargeBlocks extends RocksDbCompressedKind {
        public ZstdLargeBlocks() {
            super("rocksdb-zstd-16k", "RocksDB Zstandard, 16 KiB blocks", ZSTD_COMPRESSION, 16);
        }
    }

    private RocksDbCompressedKind(
            String name, String title, CompressionType compression, int blockKiB) {
        super(name, title, /* transactional= */ false);
        this.compression = compression;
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
                        compression + ", blockSize = " + blockKiB + " KiB",
                        "LogKV's codec; 4 KiB is its default, and its wiki suggests 16"));
        return settings;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return new RocksDbEngine(
                directory,
                scale,
                (options, table) -> {
                    options.setCompressionType(compression);
                    table.setBlockSize(blockKiB * 1024L);
                });
    }
}
