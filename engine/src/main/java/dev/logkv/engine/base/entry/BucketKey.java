package dev.logkv.engine.base.entry;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key qualified by its bucket, ordered by bucket id and then by unsigned key bytes. It also
 * serves as a range bound, so the key need not exist: {@code (b + 1, empty)} is the end of bucket
 * {@code b}. The array is not copied and must not be modified.
 *
 * @param bucket the bucket id
 * @param key the key bytes
 */
@SuppressWarnings("ArrayRecordComponent") // equals, hashCode and toString use the array's contents
public record BucketKey(int bucket, byte[] key) implements Comparable<BucketKey> {

    private static final byte[] EMPTY = {};

    /** Returns the smallest possible key of a bucket. */
    public static BucketKey startOf(int bucket) {
        return new BucketKey(bucket, EMPTY);
    }

    /** Returns the exclusive upper bound of a bucket. */
    public static BucketKey endOf(int bucket) {
        return startOf(bucket + 1);
    }

    /**
     * Returns the exclusive upper bound of a range deletion, given the operation's value. An empty
     * value means the end of the bucket.
     */
    public static BucketKey endOfDeletion(int bucket, byte[] value) {
        return value.length == 0 ? endOf(bucket) : new BucketKey(bucket, value);
    }

    /** Returns a copy of the key of an operation. */
    public static BucketKey of(Operation operation) {
        return new BucketKey(operation.bucket(), operation.copyOfKey());
    }

    /** Returns the bound that a scan crosses right before it reaches the key of an operation. */
    public static BucketKey boundBefore(Operation operation, boolean reversed) {
        return reversed ? of(operation).successor() : of(operation);
    }

    /** Returns the immediate successor of this key, which may be one byte too long to be stored. */
    public BucketKey successor() {
        return new BucketKey(bucket, Arrays.copyOf(key, key.length + 1));
    }

    /** Returns whether a scan positioned at {@code operation} has not yet crossed this bound. */
    public boolean isAheadOf(Operation operation, boolean reversed) {
        return (compareTo(operation) > 0) != reversed;
    }

    /** Returns the smaller of two keys, where null is greater than every key. */
    public static @Nullable BucketKey earlier(@Nullable BucketKey left, @Nullable BucketKey right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        return left.compareTo(right) <= 0 ? left : right;
    }

    /** Returns the greater of two keys. */
    public static BucketKey later(BucketKey left, BucketKey right) {
        return left.compareTo(right) >= 0 ? left : right;
    }

    @Override
    public int compareTo(BucketKey other) {
        int buckets = Integer.compare(bucket, other.bucket);
        return buckets != 0 ? buckets : Arrays.compareUnsigned(key, other.key);
    }

    /** Compares this key with another, like {@link #compareTo(BucketKey)}. */
    public int compareTo(int otherBucket, byte[] otherKey) {
        int buckets = Integer.compare(bucket, otherBucket);
        return buckets != 0 ? buckets : Arrays.compareUnsigned(key, otherKey);
    }

    /** Compares this key with a key in native memory. */
    public int compareTo(int otherBucket, MemorySegment bytes, long offset, int length) {
        int buckets = Integer.compare(bucket, otherBucket);
        return buckets != 0 ? buckets : -Keys.compare(bytes, offset, length, key);
    }

    /** Compares this key with the key of an operation. */
    public int compareTo(Operation operation) {
        int buckets = Integer.compare(bucket, operation.bucket());
        return buckets != 0 ? buckets : -operation.compareKeyTo(key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BucketKey that
                && bucket == that.bucket
                && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return 31 * bucket + Arrays.hashCode(key);
    }

    @Override
    public String toString() {
        return bucket + ":" + Arrays.toString(key);
    }
}
