package dev.logkv.engine.table.write;

import dev.logkv.engine.base.fs.FileOutput;
import dev.logkv.engine.table.format.LocatorLines;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the hash and place of each key in a table, and builds the locator once all keys are
 * known. Confined to the thread that created it.
 */
final class LocatorBuilder implements AutoCloseable {

    /** Keys are moved to and from native memory in batches of this many. */
    private static final int BATCH_KEYS = 1 << 10;

    private final Arena arena = Arena.ofConfined();

    /** The full batches, in native memory so that the heap need not grow with the keys. */
    private final List<MemorySegment> batches = new ArrayList<>();

    /** The hash and place of each key of the last batch. */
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

    /** Writes the lines for the keys. No key may be added afterwards. */
    void writeTo(FileOutput output, LocatorLines layout) throws IOException {
        spill();
        byte[] used = new byte[Math.toIntExact(LocatorLines.lines(keys))];
        MemorySegment target =
                arena.allocate(
                        (long) used.length * LocatorLines.LINE_BYTES, LocatorLines.LINE_BYTES);
        for (MemorySegment from : batches) {
            int count = (int) (from.byteSize() / Long.BYTES);
            MemorySegment.copy(from, ValueLayout.JAVA_LONG, 0, batch, 0, count);
            for (int i = 0; i < count; i += 2) {
                layout.enter(target, used, batch[i], batch[i + 1]);
            }
        }
        layout.finish(target, used);
        output.append(target, 0, target.byteSize());
    }

    @Override
    public void close() {
        arena.close();
    }
}
