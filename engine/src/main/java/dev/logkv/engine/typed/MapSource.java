package dev.logkv.engine.typed;

import dev.logkv.Cursor;
import dev.logkv.Range;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The bytes behind a typed map: a bucket, or a transaction's view of one. Thread-safe. Methods are
 * atomic, and have the contracts of their namesakes in {@link dev.logkv.Bucket}.
 */
public interface MapSource {

    byte @Nullable [] get(byte[] key);

    /** Returns whether a key is present, without copying its value. */
    boolean contains(byte[] key);

    Cursor scan(Range range);

    /** Returns whether an iterator may read entries before it is asked for them. */
    boolean allowsReadAhead();

    boolean compareAndSet(byte[] key, byte @Nullable [] expected, byte @Nullable [] next);

    byte @Nullable [] putIfAbsent(byte[] key, byte[] value);

    byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function);

    /** Removes the entry that was read as the first of a range, or returns false if it changed. */
    default boolean removeFirst(Range range, byte[] key, byte[] value) {
        return compareAndSet(key, value, null);
    }

    /** Repeats an attempt until it succeeds. It fails if another thread has written to a range. */
    default void retry(Range range, BooleanSupplier attempt) {
        while (!attempt.getAsBoolean()) {
            Thread.onSpinWait();
        }
    }

    void delete(byte[] key);

    void deleteRange(Range range);
}
