package dev.logkv;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The read operations of one bucket. A {@link Bucket} reads the current state. {@link
 * Snapshot#reader} and {@link Transaction#reader} return readers of a snapshot and a transaction,
 * so the same code can read from all three. Thread-safe. Returned arrays belong to the caller.
 */
public interface BucketReader {

    /** Returns a copy of the value, or null if the key is absent. */
    byte @Nullable [] get(byte[] key);

    /** Returns a key's entry, including its expiry, or null if the key is absent. */
    @Nullable Entry entry(byte[] key);

    /** Returns the entry with the least key, or null if the bucket is empty. */
    default @Nullable Entry first() {
        return first(Range.all());
    }

    /** Returns the entry with the greatest key, or null if the bucket is empty. */
    default @Nullable Entry last() {
        return first(Range.all().reversed());
    }

    /** Returns the first entry of a range in its scan direction, or null if there is none. */
    default @Nullable Entry first(Range range) {
        try (Cursor cursor = scan(range.limit(Math.min(1, range.limit())))) {
            return cursor.next() ? new Entry(cursor.key(), cursor.value(), cursor.expiry()) : null;
        }
    }

    /**
     * Returns the entry with the greatest key less than or equal to the given key, or null if there
     * is none.
     */
    default @Nullable Entry floor(byte[] key) {
        return first(Range.all().through(key).reversed());
    }

    /**
     * Returns the entry with the least key greater than or equal to the given key, or null if there
     * is none.
     */
    default @Nullable Entry ceiling(byte[] key) {
        return first(Range.from(key));
    }

    /**
     * Returns copies of the values of several keys, in the order of {@code keys}, with null for
     * each absent key. All values are read at the same point in time. If the store exceeds memory,
     * the disk reads run in parallel.
     */
    List<byte @Nullable []> getAll(List<byte[]> keys);

    /**
     * Applies a function to a value without copying it (a zero-copy read). The call allocates only
     * the 40-byte {@link MemorySegment} object, which the JIT compiler often eliminates. That holds
     * for recent writes and for large uncompressed values; any other is copied to the heap to be
     * verified.
     *
     * @param reader receives the value as a read-only memory segment, which is valid only until the
     *     function returns. Concurrent calls of this method run the function concurrently. It
     *     should not write to the store. See {@link Cursor} for further restrictions on the memory
     *     segment
     * @return the result of the function, or null if the key is absent, in which case the function
     *     is not called
     * @throws LogKVException.Io if the value cannot be read from disk, regardless of what the
     *     function returned or threw
     */
    <R extends @Nullable Object> @Nullable R read(
            byte[] key, Function<? super MemorySegment, ? extends R> reader);

    /**
     * Returns a cursor over the entries of a range at this point in time. It does not see later
     * writes. The caller must close it.
     */
    Cursor scan(Range range);

    /**
     * Returns copies of the entries of a range as a stream. Its terminal operation opens a cursor,
     * reads the entries one by one, and closes the cursor, so the stream needs no closing. Its
     * {@code iterator()} and {@code spliterator()}, and so {@link Stream#concat}, read all entries
     * into memory first; to pull a long result, use {@link #scan}.
     */
    default Stream<Entry> stream(Range range) {
        Objects.requireNonNull(range, "range");
        return Stream.of(range).flatMap(selected -> EntryStreams.of(scan(selected)));
    }
}
