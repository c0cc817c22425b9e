package dev.logkv;

import java.time.Duration;
import java.time.Instant;

/**
 * The operations of one atomic write, across any number of buckets. They are applied in the order
 * in which they were added, so the last operation on a key wins.
 *
 * <p>A batch is valid only inside the callback passed to {@link LogKV#write}. Afterwards, adding an
 * operation throws {@link IllegalStateException}. A batch is thread-safe, so the callback may fill
 * it from several threads, provided that it waits for them. Arrays are copied when they are added.
 * An operation that throws is not added, and the batch remains usable.
 *
 * <p>Methods without a bucket parameter use the default bucket. Every method that adds an operation
 * throws {@link IllegalArgumentException} if a key or value exceeds the limits of {@link LogKV}, if
 * the bucket belongs to another store, or if the batch would exceed {@value LogKV#BATCH_BYTES_MAX}
 * bytes.
 */
public interface Batch {

    /** Adds a put for the default bucket. */
    Batch put(byte[] key, byte[] value);

    /**
     * Adds a put with a time to live for the default bucket; see {@link Bucket#put(byte[], byte[],
     * Duration)}.
     */
    Batch put(byte[] key, byte[] value, Duration timeToLive);

    /** Adds a put for the given bucket. */
    Batch put(Bucket bucket, byte[] key, byte[] value);

    /** Adds a put with a time to live; see {@link Bucket#put(byte[], byte[], Duration)}. */
    Batch put(Bucket bucket, byte[] key, byte[] value, Duration timeToLive);

    /**
     * Adds a put with an expiry time for the default bucket; see {@link Bucket#put(byte[], byte[],
     * Instant)}.
     */
    Batch put(byte[] key, byte[] value, Instant expiry);

    /** Adds a put with an expiry time; see {@link Bucket#put(byte[], byte[], Instant)}. */
    Batch put(Bucket bucket, byte[] key, byte[] value, Instant expiry);

    /** Adds a delete for the default bucket. */
    Batch delete(byte[] key);

    /** Adds a delete for the given bucket. */
    Batch delete(Bucket bucket, byte[] key);

    /** Adds a range deletion for the default bucket; see {@link Bucket#deleteRange(Range)}. */
    Batch deleteRange(Range range);

    /** Adds a range deletion; see {@link Bucket#deleteRange(Range)}. */
    Batch deleteRange(Bucket bucket, Range range);

    /**
     * Declares that this batch frees more space than it adds, although it contains small puts such
     * as counters. On a full disk, it may then use the space that is reserved for deletions, like a
     * batch without puts. The order of this call and the operations does not matter.
     *
     * <p>The declaration is not checked. Batches that add data exhaust the reserve, after which
     * deletions are refused too.
     *
     * @see LogKV#headroomBytes
     */
    Batch useDeletionReserve();

    /** Returns the number of operations added. Deletions of empty ranges are not counted. */
    int count();
}
