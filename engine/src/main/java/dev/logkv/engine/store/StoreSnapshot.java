package dev.logkv.engine.store;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.serving.Peek;
import dev.logkv.engine.serving.ServingSnapshot;
import dev.logkv.engine.store.read.Leaks;
import dev.logkv.engine.store.read.Pin;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.read.StoreCursor;
import dev.logkv.engine.store.write.WritePath;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Snapshot}: reads at a fixed sequence number, whose versions
 * compactions keep until the snapshot is closed. Thread-safe.
 */
final class StoreSnapshot implements ServingSnapshot {

    /** The name under which {@link Leaks} tracks snapshots. */
    static final String KIND = "snapshot";

    private final ReadPath readPath;
    private final WritePath store;
    private final long sequence;
    private final Pin pin;
    private volatile boolean closed;

    /** Takes a snapshot. */
    StoreSnapshot(StoreParts parts) {
        this.store = parts.writePath();
        this.pin = parts.readPath().snapshot(null, 0);
        this.sequence = pin.sequence();
        try {
            this.readPath = parts.readPath().of(pin);
            parts.leaks().watch(this, KIND, pin);
        } catch (Throwable failure) {
            pin.close();
            throw failure;
        }
    }

    @Override
    public long sequence() {
        checkOpen();
        readPath.checkOpen();
        return sequence;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return get(CatalogLayout.DEFAULT_ID, key);
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) {
        return get(idOf(bucket), key);
    }

    private byte @Nullable [] get(int bucket, byte[] key) {
        checkOpen();
        Arguments.checkKey(key);
        byte @Nullable [] value = readPath.get(bucket, key, sequence);
        checkOpen();
        return value;
    }

    @Override
    public @Nullable Entry entry(Bucket bucket, byte[] key) {
        checkOpen();
        Arguments.checkKey(key);
        Entry entry = readPath.entry(idOf(bucket), key, sequence);
        checkOpen();
        return entry;
    }

    @Override
    public List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys) {
        checkOpen();
        keys.forEach(Arguments::checkKey);
        List<byte @Nullable []> values = readPath.getAll(idOf(bucket), keys, sequence);
        checkOpen();
        return values;
    }

    @Override
    public List<Peek> peekAll(Bucket bucket, List<byte[]> keys, int valueBytesMax) {
        checkOpen();
        keys.forEach(Arguments::checkKey);
        List<Peek> peeks = readPath.peekAll(idOf(bucket), keys, sequence, valueBytesMax);
        checkOpen();
        return peeks;
    }

    @Override
    public <R extends @Nullable Object> @Nullable R read(
            Bucket bucket, byte[] key, Function<? super MemorySegment, ? extends R> reader) {
        return read(bucket, key, Instant.MIN, reader);
    }

    @Override
    public <R extends @Nullable Object> @Nullable R read(
            Bucket bucket,
            byte[] key,
            Instant liveAt,
            Function<? super MemorySegment, ? extends R> reader) {
        checkOpen();
        Arguments.checkKey(key);
        R result = readPath.read(idOf(bucket), key, sequence, liveAt, reader);
        checkOpen();
        return result;
    }

    @Override
    public Cursor scan(Range range) {
        return scan(CatalogLayout.DEFAULT_ID, range);
    }

    @Override
    public Cursor scan(Bucket bucket, Range range) {
        return scan(idOf(bucket), range);
    }

    private int idOf(Bucket bucket) {
        return StoreBucket.of(bucket, store).idAt(sequence);
    }

    private Cursor scan(int bucket, Range range) {
        checkOpen();
        StoreCursor cursor = readPath.scan(bucket, range, sequence);
        if (closed) {
            cursor.close();
        }
        checkOpen();
        return cursor;
    }

    /**
     * Throws if the snapshot is closed. Called before and after each read. Once the snapshot is
     * closed, a compaction may drop versions visible to it, and a concurrent read of that
     * compaction's output would miss them.
     */
    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the snapshot is closed");
        }
    }

    @Override
    public void close() {
        closed = true;
        pin.close();
    }
}
