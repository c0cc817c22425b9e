package dev.logkv.cli.record;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of a file, and can search the following rows without consuming them. Only
 * a search reads ahead, so a pipe is otherwise read no further than needed. Not thread-safe.
 *
 * @param <T> a row
 */
final class ReadAhead<T> {

    /** The limits of a search, which keeps its rows on the heap. */
    private static final int ROWS_MAX = 10_000;

    private static final long BYTES_MAX = 4 << 20;

    /** Reads the next row, or returns null at the end of the file. */
    @FunctionalInterface
    interface Source<T> {
        @Nullable T next() throws IOException, BadRecordException;
    }

    /** The deferred result of a read: a row, the end of the file or a failure. */
    private record Deferred<T>(Source<T> result, @Nullable T row, String place) {}

    private final Source<T> source;
    private final Supplier<String> sourcePlace;
    private final UnaryOperator<T> copy;
    private final ToLongFunction<T> size;
    private final Deque<Deferred<T>> queue = new ArrayDeque<>();

    /** The place of the current row if the source has moved past it, or else null. */
    private @Nullable String place;

    /**
     * Creates an iterator.
     *
     * @param sourcePlace returns the place of the row that the source has read last
     * @param copy copies a row that the source would reuse
     * @param size estimates the heap bytes of a row
     */
    ReadAhead(
            Source<T> source,
            Supplier<String> sourcePlace,
            UnaryOperator<T> copy,
            ToLongFunction<T> size) {
        this.source = source;
        this.sourcePlace = sourcePlace;
        this.copy = copy;
        this.size = size;
    }

    /** Returns the next row, or null at the end. It is valid until the next call or search. */
    @Nullable T next() throws IOException, BadRecordException {
        Deferred<T> next = queue.pollFirst();
        place = next == null ? null : next.place();
        return next == null ? source.next() : next.result().next();
    }

    /** Returns the position of the current row, for messages. */
    String place() {
        return place == null ? sourcePlace.get() : place;
    }

    /**
     * Returns whether a following row passes a test. The search ends at its limits, and at an
     * unreadable row, whose failure {@link #next} throws in its turn.
     */
    boolean anyMatch(Predicate<T> test) {
        place = place();
        long bytes = 0;
        for (Deferred<T> queued : queue) {
            T row = queued.row();
            if (row == null || test.test(row)) {
                return row != null;
            }
            bytes += size.applyAsLong(row);
        }
        while (queue.size() < ROWS_MAX && bytes < BYTES_MAX) {
            queue.addLast(read());
            T row = queue.getLast().row();
            if (row == null || test.test(row)) {
                return row != null;
            }
            bytes += size.applyAsLong(row);
        }
        return false;
    }

    private Deferred<T> read() {
        Source<T> failure;
        try {
            T reused = source.next();
            T row = reused == null ? null : copy.apply(reused);
            return new Deferred<>(() -> row, row, sourcePlace.get());
        } catch (IOException | BadRecordException e) {
            failure =
                    () -> {
                        throw e;
                    };
        }
        return new Deferred<>(failure, null, sourcePlace.get());
    }
}
