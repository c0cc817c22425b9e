package dev.logkv.engine.table;

import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.ReadSink;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the hash and entry address of each key in a table, and builds the locator once all keys
 * are known. Confined to the thread that created it.
 */
final class LocatorBuilder implements AutoCloseable {

    /** Memory per key until the locator is built: its hash and its entry address. */
    private static final int KEY_BYTES = 2 * Long.BYTES;

    /** The first chunk is small, for small tables. */
    private static final long FIRST_CHUNK_BYTES = 16 << 10;

    private static final long CHUNK_BYTES = 256 << 10;

    /** Keys per prefetch batch, whose cache misses overlap. */
    private static final int KEYS_AT_ONCE = 16;

    private final Arena arena = Arena.ofConfined();

    /**
     * The hash and entry address of each key. They are in native memory, so that the heap need not
     * grow with the number of keys. They are in chunks, because a single buffer that is copied as
     * it grows touches several times as much fresh memory, which slows compaction.
     */
    private final List<MemorySegment> chunks = new ArrayList<>();

    private MemorySegment chunk = MemorySegment.NULL;
    private long filled;
    private long keys;

    void add(long hash, long place) {
        if (filled == chunk.byteSize()) {
            chunk = arena.allocate(chunks.isEmpty() ? FIRST_CHUNK_BYTES : CHUNK_BYTES, Long.BYTES);
            chunks.add(chunk);
            filled = 0;
        }
        chunk.set(Layouts.U64, filled, hash);
        chunk.set(Layouts.U64, filled + Long.BYTES, place);
        filled += KEY_BYTES;
        keys++;
    }

    long keys() {
        return keys;
    }

    /** Returns the size that the locator will have, in bytes. */
    long bytes(LocatorLayout layout) {
        return layout.lines(keys) * LocatorLayout.LINE_BYTES;
    }

    /**
     * Builds the locator.
     *
     * @param target zeroed memory of {@link #bytes} bytes
     */
    void build(MemorySegment target, LocatorLayout layout) {
        long lines = layout.lines(keys);
        for (MemorySegment from : chunks) {
            long end = from == chunk ? filled : from.byteSize();
            for (long at = 0; at < end; ) {
                long next = Math.min(at + KEYS_AT_ONCE * KEY_BYTES, end);
                touch(target, lines, from, at, next);
                for (; at < next; at += KEY_BYTES) {
                    long hash = from.get(Layouts.U64, at);
                    enter(target, layout, lines, hash, from.get(Layouts.U64, at + Long.BYTES));
                }
            }
        }
    }

    /** Prefetches the home lines of a batch of keys, so that their cache misses overlap. */
    private void touch(MemorySegment target, long lines, MemorySegment from, long at, long end) {
        long sum = 0;
        for (long key = at; key < end; key += KEY_BYTES) {
            long line = LocatorLayout.home(from.get(Layouts.U64, key), lines);
            sum += target.get(Layouts.U64, line * LocatorLayout.LINE_BYTES);
        }
        ReadSink.take(sum);
    }

    @Override
    public void close() {
        arena.close();
    }

    private static void enter(
            MemorySegment target, LocatorLayout layout, long lines, long hash, long place) {
        long line = LocatorLayout.home(hash, lines);
        while (true) {
            long at = line * LocatorLayout.LINE_BYTES;
            long last = at + LocatorLayout.LINE_BYTES - layout.slotBytes();
            while (at < last && layout.read(target, at) != 0) {
                at += layout.slotBytes();
            }
            long present = layout.read(target, at);
            if (present == 0) {
                layout.write(target, at, layout.slot(hash, place));
                return;
            }
            layout.write(target, at, layout.withOverflow(present));
            line = line + 1 == lines ? 0 : line + 1;
        }
    }
}
