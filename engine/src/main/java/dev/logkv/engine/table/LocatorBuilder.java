package dev.logkv.engine.table;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the hash and entry address of each key in a table, and builds the locator once all keys
 * are known. Confined to the thread that created it.
 */
final class LocatorBuilder implements AutoCloseable {

    /** Keys are moved to and from native memory in batches of this many. */
    private static final int BATCH_KEYS = 1 << 10;

    private final Arena arena = Arena.ofConfined();

    /**
     * The full batches. They are in native memory, so that the heap need not grow with the keys.
     */
    private final List<MemorySegment> batches = new ArrayList<>();

    /** The hash and entry address of each key of the last batch. */
    private final long[] batch = new long[2 * BATCH_KEYS];

    private int filled;
    private long keys;

    void add(long hash, long place) {
        if (filled == batch.length) {
            spill();
        }
        batch[filled++] = hash;
        batch[filled++] = place;
        keys++;
    }

    private void spill() {
        MemorySegment copy = arena.allocate((long) filled * Long.BYTES, Long.BYTES);
        MemorySegment.copy(batch, 0, copy, ValueLayout.JAVA_LONG, 0, filled);
        batches.add(copy);
        filled = 0;
    }

    long keys() {
        return keys;
    }

    /**
     * Builds the locator. The used slots of each line are counted on the heap, so that entering a
     * key only writes to the target, and does not wait for a cache miss.
     *
     * @param target zeroed memory for all lines
     */
    void build(MemorySegment target, LocatorLayout layout) {
        byte[] used = new byte[Math.toIntExact(layout.lines(keys))];
        forEach((hash, place) -> enter(target, layout, used, hash, place));
    }

    /** Receives a key's hash and place. */
    interface Visitor {
        void visit(long hash, long place);
    }

    /** Visits the keys in order. No key may be added afterwards. */
    void forEach(Visitor visitor) {
        spill();
        for (MemorySegment from : batches) {
            int count = (int) (from.byteSize() / Long.BYTES);
            MemorySegment.copy(from, ValueLayout.JAVA_LONG, 0, batch, 0, count);
            for (int i = 0; i < count; i += 2) {
                visitor.visit(batch[i], batch[i + 1]);
            }
        }
    }

    /**
     * Inserts a key into the first line with a free slot, and sets the overflow bit of each full
     * line that it passes. {@code used} counts the occupied slots of each line, plus one if its
     * overflow bit is set.
     */
    private static void enter(
            MemorySegment target, LocatorLayout layout, byte[] used, long hash, long place) {
        int slots = LocatorLayout.LINE_BYTES / layout.slotBytes();
        int line = (int) LocatorLayout.home(hash, used.length);
        while (used[line] >= slots) {
            if (used[line] == slots) {
                long last = (line + 1L) * LocatorLayout.LINE_BYTES - layout.slotBytes();
                layout.write(target, last, layout.withOverflow(layout.read(target, last)));
                used[line]++;
            }
            line = line + 1 == used.length ? 0 : line + 1;
        }
        long at = (long) line * LocatorLayout.LINE_BYTES + (long) used[line]++ * layout.slotBytes();
        layout.write(target, at, layout.slot(hash, place));
    }

    @Override
    public void close() {
        arena.close();
    }
}
