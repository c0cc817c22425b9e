package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EngineSnapshot;
import dev.logkv.benchmarks.engine.EntryCursor;
import dev.logkv.benchmarks.engine.Scale;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The adapter for RocksDB, tuned as {@link RocksDbKind#settings} lists. */
class RocksDbEngine implements Engine {

    /** Keeps the common settings. */
    static final Tuning COMMON = (_, _) -> {};

    private static final long WRITE_BUFFER_BYTES = 64L << 20;
    private static final int WRITE_BUFFERS = 4;

    /** Properties that are positive while a flush or compaction is running or pending. */
    private static final List<String> WORK =
            List.of(
                    "rocksdb.mem-table-flush-pending",
                    "rocksdb.num-running-flushes",
                    "rocksdb.compaction-pending",
                    "rocksdb.num-running-compactions");

    private static final long POLL_NANOS = 20_000_000;
    private static final int IDLE_POLLS = 5;

    /** The native objects to close, newest first. */
    private final Deque<AutoCloseable> natives = new ArrayDeque<>();

    private final RocksDB db;
    private final WriteOptions writes;
    private final ReadOptions reads;

    /** Opens a database; the transactional variants have their own classes. */
    @FunctionalInterface
    interface Opener<D extends RocksDB> {
        D open(Options options, String path) throws RocksDBException;
    }

    /** The settings in which a variant differs from the common ones. */
    @FunctionalInterface
    interface Tuning {
        void apply(Options options, BlockBasedTableConfig table);
    }

    /** Opens a plain database. */
    RocksDbEngine(Path directory, Scale scale, Tuning tuning) {
        this(directory, scale, tuning, RocksDB::open, Options::new);
    }

    /**
     * Opens a database with the {@code base} options, then the common settings, then the tuning.
     */
    RocksDbEngine(
            Path directory, Scale scale, Tuning tuning, Opener<?> opener, Supplier<Options> base) {
        RocksDB.loadLibrary();
        LRUCache cache = own(new LRUCache(scale.memoryBytes()));
        BloomFilter filter = own(new BloomFilter(10));
        var table =
                new BlockBasedTableConfig()
                        .setFormatVersion(5)
                        .setFilterPolicy(filter)
                        .setBlockCache(cache)
                        .setCacheIndexAndFilterBlocks(true)
                        .setPinL0FilterAndIndexBlocksInCache(true);
        Options options =
                own(base.get())
                        .setCreateIfMissing(true)
                        .setWriteBufferSize(WRITE_BUFFER_BYTES)
                        .setMaxWriteBufferNumber(WRITE_BUFFERS)
                        .setLevelCompactionDynamicLevelBytes(true)
                        .setMaxBackgroundJobs(
                                Math.max(2, Runtime.getRuntime().availableProcessors()));
        tuning.apply(options, table);
        options.setTableFormatConfig(table);
        this.writes = own(new WriteOptions()).setSync(scale.synced());
        this.reads = own(new ReadOptions());
        try {
            this.db = own(opener.open(options, directory.toString()));
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    final RocksDB db() {
        return db;
    }

    final WriteOptions writes() {
        return writes;
    }

    final ReadOptions reads() {
        return reads;
    }

    private <T extends AutoCloseable> T own(T made) {
        natives.push(made);
        return made;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        try {
            db.put(writes, key, value);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return get(db, reads, key);
    }

    static byte @Nullable [] get(RocksDB db, ReadOptions reads, byte[] key) {
        try {
            return db.get(reads, key);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void delete(byte[] key) {
        try {
            db.delete(writes, key);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void write(List<byte[]> keys, List<byte[]> values) {
        try (var batch = new WriteBatch()) {
            for (int i = 0; i < keys.size(); i++) {
                batch.put(keys.get(i), values.get(i));
            }
            db.write(writes, batch);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public EntryCursor scan(byte @Nullable [] from, boolean reversed) {
        return new Scan(db.newIterator(reads), from, reversed);
    }

    @Override
    public byte @Nullable [] readRange(byte[] from, byte[] to, boolean reversed, int limit) {
        return RocksDbRanges.read(db, reads, from, to, reversed, limit);
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        try {
            db.deleteRange(writes, from, to);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public EngineSnapshot snapshot() {
        return new RocksDbSnapshot(db);
    }

    @Override
    public void flush() {
        try (FlushOptions options = new FlushOptions()) {
            db.flush(options.setWaitForFlush(true));
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void compact() {
        try {
            db.compactRange();
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public double watchSeconds() {
        return IDLE_POLLS * POLL_NANOS / 1e9;
    }

    @Override
    public void settle() {
        int idle = 0;
        try {
            while (idle < IDLE_POLLS) {
                boolean working = false;
                for (String property : WORK) {
                    working |= db.getLongProperty(property) > 0;
                }
                idle = working ? 0 : idle + 1;
                LockSupport.parkNanos(POLL_NANOS);
            }
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        natives.forEach(made -> {
            try {
                made.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static final class Scan implements EntryCursor {

        private final RocksIterator iterator;
        private final boolean reversed;
        private boolean started;

        Scan(RocksIterator iterator, byte @Nullable [] from, boolean reversed) {
            this.iterator = iterator;
            this.reversed = reversed;
            if (from == null) {
                if (reversed) {
                    iterator.seekToLast();
                } else {
                    iterator.seekToFirst();
                }
            } else if (reversed) {
                iterator.seekForPrev(from);
            } else {
                iterator.seek(from);
            }
        }

        @Override
        public boolean next() {
            if (!started) {
                started = true;
            } else if (reversed) {
                iterator.prev();
            } else {
                iterator.next();
            }
            return iterator.isValid() || fails();
        }

        /** Throws if the iterator became invalid through an error; otherwise returns false. */
        private boolean fails() {
            try {
                iterator.status();
                return false;
            } catch (RocksDBException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public byte[] key() {
            return iterator.key();
        }

        @Override
        public byte[] value() {
            return iterator.value();
        }

        @Override
        public void close() {
            iterator.close();
        }
    }
}
