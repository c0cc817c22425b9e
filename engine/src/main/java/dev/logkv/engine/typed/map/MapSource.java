package dev.logkv.engine.typed.map;

import dev.logkv.BucketReader;
import dev.logkv.Range;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The byte-level storage behind a typed map: a bucket, or a transaction's view of one. Thread-safe.
 * Methods are atomic, and follow the contracts of the {@link dev.logkv.Bucket} methods of the same
 * name.
 */
public interface MapSource {

    BucketReader reader();

    /** Returns whether an iterator may prefetch entries. */
    boolean allowsReadAhead();

    /**
     * Replaces a value if it is the expected one.
     *
     * @param isPut whether the write replaces the whole entry, and so by default its expiry too
     */
    boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, boolean isPut);

    /**
     * Deletes a key's entry if that has expired, so that a clock that goes back cannot revive it.
     */
    void deleteExpired(byte[] key);

    byte @Nullable [] putIfAbsent(byte[] key, byte[] value);

    byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function);

    /**
     * Removes an entry that the caller has read as the first entry of a range. Returns false, and
     * removes nothing, if the entry has changed since that read.
     */
    default boolean removeFirst(Range range, byte[] key, byte[] value) {
        return compareAndSet(key, value, null, false);
    }

    /**
     * Runs an optimistic update of a range until it returns true. The attempt returns false if it
     * conflicts with another thread's write to the range.
     */
    default void retry(Range range, BooleanSupplier attempt) {
        while (!attempt.getAsBoolean()) {
            Thread.onSpinWait();
        }
    }

    void delete(byte[] key);

    void deleteRange(Range range);
}
