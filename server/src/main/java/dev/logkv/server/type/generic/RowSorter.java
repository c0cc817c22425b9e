package dev.logkv.server.type.generic;

import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.type.Span;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stable sort of {@code SORT}. Given scratch space, it is an external merge sort, whose memory
 * is bounded. Not thread-safe.
 */
final class RowSorter {

    /** An element and what it is sorted by: first the score, then the text, which may be absent. */
    @SuppressWarnings("ArrayRecordComponent") // never tested for equality
    record Row(byte[] element, double score, byte @Nullable [] text) {}

    /**
     * The next row of a sorted run in the scratch space. Stored rows are numbered consecutively:
     * this row has {@code number}, and its run stops before {@code end}.
     */
    private record NextRow(Row row, long number, long end) {}

    /** The heap that a row takes, apart from its content. */
    private static final int OVERHEAD_BYTES = 96;

    private static final Comparator<Row> ASCENDING =
            Comparator.comparingDouble(Row::score)
                    .thenComparing((a, b) -> Arrays.compareUnsigned(a.text(), b.text()));

    private final Overlay overlay;
    private final Comparator<Row> order;
    private final @Nullable Item scratch;
    private final List<Row> rows = new ArrayList<>();
    private final Queue<NextRow> runs;
    private long rowBytes;
    private long storedCount;

    /**
     * Creates an empty sorter.
     *
     * @param scratch a temporary value in which sorted runs are stored, or null if the command must
     *     not write
     */
    RowSorter(Overlay overlay, boolean descending, @Nullable Item scratch) {
        this.overlay = overlay;
        this.scratch = scratch;
        order = descending ? ASCENDING.reversed() : ASCENDING;
        runs =
                new PriorityQueue<>(
                        Comparator.comparing(NextRow::row, order)
                                .thenComparingLong(NextRow::number));
    }

    void add(Row row) {
        long bytes = heapBytes(row);
        if (scratch != null
                && !rows.isEmpty()
                && rowBytes + bytes > overlay.budget().commandBytesMax() / 2) {
            storeRun(scratch.elements());
        }
        overlay.budget().reserve(bytes);
        rowBytes += bytes;
        rows.add(row);
    }

    /** Visits a span of the sorted elements, and frees the scratch space. */
    void finish(Span span, Consumer<byte[]> visitor) {
        if (scratch == null || runs.isEmpty()) {
            rows.sort(order);
            rows.subList((int) span.from(), (int) span.to())
                    .forEach(row -> visitor.accept(row.element()));
            return;
        }
        Elements stored = scratch.elements();
        storeRun(stored);
        for (long index = 0; index < span.to(); index++) {
            NextRow next = runs.remove();
            overlay.budget().unreserve(heapBytes(next.row()));
            if (index >= span.from()) {
                visitor.accept(next.row().element());
            }
            continueRun(stored, next.number() + 1, next.end());
        }
        scratch.reset(Type.NONE);
    }

    private void storeRun(Elements stored) {
        long start = storedCount;
        rows.sort(order);
        rows.forEach(row -> stored.put(Bytes.ofLong(storedCount++), encode(row)));
        rows.clear();
        overlay.budget().unreserve(rowBytes);
        rowBytes = 0;
        continueRun(stored, start, storedCount);
    }

    private void continueRun(Elements stored, long number, long end) {
        if (number < end) {
            Row row = decode(Objects.requireNonNull(stored.get(Bytes.ofLong(number))));
            overlay.budget().reserve(heapBytes(row));
            runs.add(new NextRow(row, number, end));
        }
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private static long heapBytes(Row row) {
        byte[] text = row.text();
        return (long) OVERHEAD_BYTES
                + row.element().length
                + (text == null || text == row.element() ? 0 : text.length);
    }

    private static byte[] encode(Row row) {
        byte[] text = row.text();
        ByteBuffer target =
                ByteBuffer.allocate(
                        Varints.prefixedLength(row.element())
                                + Double.BYTES
                                + (text == null ? 0 : Varints.prefixedLength(text)));
        Varints.putPrefixed(target, row.element());
        target.putDouble(row.score());
        if (text != null) {
            Varints.putPrefixed(target, text);
        }
        return target.array();
    }

    private static Row decode(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        return new Row(
                Varints.getPrefixed(source),
                source.getDouble(),
                source.hasRemaining() ? Varints.getPrefixed(source) : null);
    }
}
