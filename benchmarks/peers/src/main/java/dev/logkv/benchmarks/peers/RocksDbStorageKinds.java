package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.application.Column;
import dev.logkv.benchmarks.application.Storage;
import java.nio.file.Path;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;

/** The two setups of {@link RocksDbStorage}. Both keep the bodies of blocks in blob files. */
public final class RocksDbStorageKinds {

    private RocksDbStorageKinds() {}

    /** The settings of {@link RocksDbKind}, which follow RocksDB's tuning guide. */
    public static final class Tuned implements Storage.Kind {

        @Override
        public String name() {
            return "rocksdb";
        }

        @Override
        public Storage open(Path directory) {
            RocksDB.loadLibrary();
            BlockBasedTableConfig table =
                    table(2L << 30)
                            .setCacheIndexAndFilterBlocks(true)
                            .setPinL0FilterAndIndexBlocksInCache(true);
            int jobs = Math.max(2, Runtime.getRuntime().availableProcessors());
            return new RocksDbStorage(
                    directory,
                    new DBOptions().setMaxBackgroundJobs(jobs),
                    column ->
                            family(column, table, CompressionType.NO_COMPRESSION)
                                    .setMaxWriteBufferNumber(4));
        }
    }

    /** The defaults of Besu's {@code RocksDBColumnarKeyValueStorage}, without its statistics. */
    public static final class Besu implements Storage.Kind {

        @Override
        public String name() {
            return "rocksdb-besu";
        }

        @Override
        public Storage open(Path directory) {
            RocksDB.loadLibrary();
            return new RocksDbStorage(
                    directory,
                    new DBOptions()
                            .setEnv(Env.getDefault().setBackgroundThreads(4))
                            .setMaxTotalWalSize(1L << 30)
                            .setRecycleLogFileNum(16),
                    column ->
                            family(
                                    column,
                                    table(128L << 20)
                                            .setPartitionFilters(true)
                                            .setBlockSize(32 << 10),
                                    CompressionType.LZ4_COMPRESSION));
        }
    }

    private static BlockBasedTableConfig table(long cacheBytes) {
        return new BlockBasedTableConfig()
                .setFormatVersion(5)
                .setFilterPolicy(new BloomFilter(10))
                .setBlockCache(new LRUCache(cacheBytes));
    }

    private static ColumnFamilyOptions family(
            Column column, BlockBasedTableConfig table, CompressionType compression) {
        return new ColumnFamilyOptions()
                .setTableFormatConfig(table)
                .setLevelCompactionDynamicLevelBytes(true)
                .setCompressionType(compression)
                .setEnableBlobFiles(column == Column.BODIES)
                .setMinBlobSize(100)
                .setBlobCompressionType(compression);
    }
}
