package dev.logkv;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A consistent point-in-time view of all buckets, based on multi-version concurrency control
 * (MVCC). It sees every write that completed before it was taken, and no later write. Values still
 * expire: each read checks the current time.
 *
 * <p>A snapshot is thread-safe. It must be closed, because the store retains every version that an
 * open snapshot can see. After {@link #close}, all other methods throw {@link
 * IllegalStateException}, but cursors that were opened from the snapshot remain valid.
 */
public interface Snapshot extends AutoCloseable {

    /** Returns the sequence number of the newest operation that this snapshot can see. */
    long sequence();

    /** Returns a read-only view of a bucket at this snapshot. The result needs no closing. */
    default BucketReader reader(Bucket bucket) {
        return new BucketReaders.OfSnapshot(this, bucket);
    }

    /** Returns a copy of a value in the default bucket, or null if the key is absent. */
    byte @Nullable [] get(byte[] key);

    /** Returns a copy of a value, or null if the key is absent. */
    byte @Nullable [] get(Bucket bucket, byte[] key);

    /** Returns an entry with its expiry, or null if the key is absent. */
    @Nullable Entry entry(Bucket bucket, byte[] key);

    /** Returns copies of the values of several keys; see {@link Bucket#getAll}. */
    List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys);

    /** Applies a function to a value; see {@link Bucket#read(byte[], Function)}. */
    <R extends @Nullable Object> @Nullable R read(
            Bucket bucket, byte[] key, Function<? super MemorySegment, ? extends R> reader);

    /** Returns a cursor over a range of the default bucket. It must be closed. */
    Cursor scan(Range range);

    /**
     * Returns a cursor over a range of a bucket. It must be closed. The bucket may have been
     * dropped after the snapshot was taken.
     */
    Cursor scan(Bucket bucket, Range range);

    /** Releases the versions that this snapshot pins. Closing a closed snapshot has no effect. */
    @Override
    void close();
}
