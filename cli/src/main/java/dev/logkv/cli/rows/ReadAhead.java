package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of a file, and can search the following rows without consuming them. Only
 * a search reads ahead, so a pipe is otherwise read no further than needed. Not thread-safe.
 */
final class ReadAhead {

    /** The limits of a search, which keeps its rows on the heap. */
    private static final int ROWS_MAX = 10_000;

    private static final long BYTES_MAX = 4 << 20;

    /** The deferred result of a read: a row, a failure, or neither at the end of the file. */
    private record Deferred(@Nullable CsvRow row, @Nullable Exception failure, String place) {}

    private final CsvParser parser;
    private final Deque<Deferred> queue = new ArrayDeque<>();

    /** The place of the current row if the parser has moved past it, or else null. */
    private @Nullable String place;

    ReadAhead(CsvParser parser) {
        this.parser = parser;
    }

    /** Returns the next row, or null at the end. It is valid until the next call or search. */
    @Nullable CsvRow next() throws IOException, BadRecordException {
        Deferred next = queue.pollFirst();
        place = next == null ? null : next.place();
        if (next == null) {
            return parser.next();
        }
        return switch (next.failure()) {
            case IOException e -> throw e;
            case BadRecordException e -> throw e;
            case null, default -> next.row();
        };
    }

    /** Returns the position of the current row, for messages. */
    String place() {
        return place == null ? parser.place() : place;
    }

    /**
     * Returns whether a following row passes a test. The search ends at its limits, and at an
     * unreadable row, whose failure {@link #next} throws in its turn.
     */
    boolean anyMatch(Predicate<CsvRow> test) {
        place = place();
        long bytes = 0;
        for (Deferred queued : queue) {
            CsvRow row = queued.row();
            if (row == null || test.test(row)) {
                return row != null;
            }
            bytes += row.heapBytes();
        }
        while (queue.size() < ROWS_MAX && bytes < BYTES_MAX) {
            queue.addLast(read());
            CsvRow row = queue.getLast().row();
            if (row == null || test.test(row)) {
                return row != null;
            }
            bytes += row.heapBytes();
        }
        return false;
    }

    private Deferred read() {
        try {
            CsvRow reused = parser.next();
            return new Deferred(reused == null ? null : reused.copy(), null, parser.place());
        } catch (IOException | BadRecordException e) {
            return new Deferred(null, e, parser.place());
        }
    }
}
