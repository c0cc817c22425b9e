package dev.logkv.benchmarks.engine;

import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Latencies;
import dev.logkv.Latencies.Cause;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.Transaction;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The adapter for LogKV. Uses only the public API. */
final class LogKVEngine implements Engine {

    private static final long POLL_NANOS = 20_000_000;

    /**
     * How long a store must stay idle to count as settled. It notices the end of its first burst of
     * writes within two seconds, and may only then start a compaction.
     */
    static final Duration WATCH = Duration.ofMillis(2_300);

    private final LogKV db;
    private final long idlePolls;
    private volatile boolean closed;

    LogKVEngine(LogKV db, Duration watch) {
        this.db = db;
        this.idlePolls = Math.ceilDiv(watch.toNanos(), POLL_NANOS);
    }

    @Override
    public void put(byte[] key, byte[] value) {
        db.put(key, value);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return db.get(key);
    }

    @Override
    public void delete(byte[] key) {
        db.delete(key);
    }

    @Override
    public void write(List<byte[]> keys, List<byte[]> values) {
        db.write(batch -> {
            for (int i = 0; i < keys.size(); i++) {
                batch.put(keys.get(i), values.get(i));
            }
        });
    }

    @Override
    public void modify(byte[] key, Function<byte @Nullable [], byte[]> change) {
        db.transact(transaction -> transaction.put(key, change.apply(transaction.get(key))));
    }

    @Override
    public byte @Nullable [] getInTransaction(byte[] key) {
        Transaction.Body<byte @Nullable [], RuntimeException> get =
                transaction -> transaction.get(key);
        return db.transact(get);
    }

    @Override
    public byte @Nullable [] floor(byte[] key) {
        Entry entry = db.floor(key);
        return entry == null ? null : entry.value();
    }

    @Override
    public EntryCursor scan(byte @Nullable [] from, boolean reversed) {
        Range range = Range.all();
        if (from != null) {
            // The upper bound is exclusive, so append a zero byte to include the key.
            range = reversed ? Range.to(Arrays.copyOf(from, from.length + 1)) : Range.from(from);
        }
        return new Scan(db.scan(reversed ? range.reversed() : range));
    }

    @Override
    public byte @Nullable [] readRange(byte[] from, byte[] to, boolean reversed, int limit) {
        return readAll(db.scan(range(from, to, reversed, limit)));
    }

    private static Range range(byte[] from, byte[] to, boolean reversed, int limit) {
        Range range = Range.of(from, to);
        return (reversed ? range.reversed() : range).limit(limit);
    }

    private static byte @Nullable [] readAll(Cursor cursor) {
        try (cursor) {
            byte[] last = null;
            while (cursor.next()) {
                last = cursor.key();
                cursor.value();
            }
            return last;
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        db.deleteRange(Range.of(from, to));
    }

    @Override
    public EngineSnapshot snapshot() {
        return new SnapshotReads(db.snapshot());
    }

    @Override
    public LogKV logkv() {
        return db;
    }

    @Override
    public void flush() {
        db.flush();
    }

    @Override
    public void compact() {
        db.flush();
        db.compact();
    }

    @Override
    public Map<String, Double> counters() {
        if (closed) {
            return Map.of();
        }
        Stats.TreeStats tree = db.stats().tree();
        Latencies latencies = db.latencies();
        return Map.of(
                "log MB",
                tree.appendedBytes() / 1e6,
                "flushes",
                (double) tree.flushes(),
                "compaction MB",
                tree.mergeWrittenBytes() / 1e6,
                "stalled for backlog s",
                seconds(latencies, Cause.BACKLOG) + seconds(latencies, Cause.MEMORY),
                "stalled for segment s",
                seconds(latencies, Cause.SEGMENT));
    }

    private static double seconds(Latencies latencies, Cause cause) {
        return latencies.stalls(cause).totalNanos() / 1e9;
    }

    @Override
    public double watchSeconds() {
        return idlePolls * POLL_NANOS / 1e9;
    }

    @Override
    public void settle() {
        int idle = 0;
        while (idle < idlePolls) {
            Stats stats = db.stats();
            boolean working =
                    stats.tree().debt() > 0
                            || stats.tasks().stream().anyMatch(t -> t.state().equals("running"));
            idle = working ? 0 : idle + 1;
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public void close() {
        closed = true;
        db.close();
    }

    private record SnapshotReads(Snapshot snapshot) implements EngineSnapshot {

        @Override
        public byte @Nullable [] get(byte[] key) {
            return snapshot.get(key);
        }

        @Override
        public byte @Nullable [] readRange(byte[] from, byte[] to, boolean reversed, int limit) {
            return readAll(snapshot.scan(range(from, to, reversed, limit)));
        }

        @Override
        public void close() {
            snapshot.close();
        }
    }

    private record Scan(Cursor cursor) implements EntryCursor {

        @Override
        public boolean next() {
            return cursor.next();
        }

        @Override
        public byte[] key() {
            return cursor.key();
        }

        @Override
        public byte[] value() {
            return cursor.value();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
