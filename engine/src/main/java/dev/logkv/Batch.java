package dev.logkv;

import java.time.Duration;
import java.time.Instant;

/**
 * The operations of one atomic write, over any number of buckets. They apply in the order in which
 * they were added, so the last one on a key wins.
 *
 * <p>A batch is filled by the lambda given to {@link LogKV#write}. It is valid only inside that
 * lambda: afterwards, adding an operation throws {@link IllegalStateException}. It is thread-safe,
 * so the lambda may fill it from several threads if it waits for them. Arrays are copied as they
 * are added. An operation that throws is not added, and the batch remains usable.
 *
 * <p>Methods without a bucket work on the default bucket. Every method that adds an operation
 * throws {@link IllegalArgumentException} if a key or value exceeds the limits of {@link LogKV}, if
 * the bucket belongs to another store, or if the batch would exceed {@value LogKV#BATCH_BYTES_MAX}
 * bytes.
 */
public interface Batch {

    /** Adds a put to the default bucket. */
    Batch put(byte[] key, byte[] value);

    /**
     * Adds a put to the default bucket whose value expires; see {@link Bucket#put(byte[], byte[],
     * Duration)}.
     */
    Batch put(byte[] key, byte[] value, Duration timeToLive);

    /** Adds a put. */
    Batch put(Bucket bucket, byte[] key, byte[] value);

    /** Adds a put whose value expires; see {@link Bucket#put(byte[], byte[], Duration)}. */
    Batch put(Bucket bucket, byte[] key, byte[] value, Duration timeToLive);

    /**
     * Adds a put to the default bucket whose value can be read until a moment; see {@link
     * Bucket#put(byte[], byte[], Instant)}.
     */
    default Batch put(byte[] key, byte[] value, Instant expiry) {
        throw new UnsupportedOperationException("put until an instant");
    }

    /**
     * Adds a put whose value can be read until a moment; see {@link Bucket#put(byte[], byte[],
     * Instant)}.
     */
    default Batch put(Bucket bucket, byte[] key, byte[] value, Instant expiry) {
        throw new UnsupportedOperationException("put until an instant");
    }

    /** Adds a delete from the default bucket. */
    Batch delete(byte[] key);

    /** Adds a delete. */
    Batch delete(Bucket bucket, byte[] key);

    /**
     * Adds the removal of a range of keys from the default bucket; see {@link
     * Bucket#deleteRange(Range)}.
     */
    Batch deleteRange(Range range);

    /** Adds the removal of a range of keys; see {@link Bucket#deleteRange(Range)}. */
    Batch deleteRange(Bucket bucket, Range range);

    /** Returns how many operations were added. Removals of empty ranges are not counted. */
    int count();
}
