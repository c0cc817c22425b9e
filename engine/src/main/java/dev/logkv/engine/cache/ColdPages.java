package dev.logkv.engine.fs;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Readahead for a memory-mapped file: loads pages with read calls before they are accessed through
 * the mapping. A thread in a page fault cannot reach a safepoint, so a slow disk read would stall
 * every thread that the garbage collector has stopped. A thread in a read call blocks no others.
 *
 * <p>It loads block-sized chunks and, like the kernel, widens the window while access is
 * sequential. Use one instance for each part of a file that has its own access pattern.
 * Thread-safe; a race only loads a range twice.
 */
public final class ColdPages {

    private static final long PIECE_BYTES = 16 << 10;
    private static final long AHEAD_BYTES_MAX = 1 << 20;

    private final @Nullable Residency residency;
    private final String name;
    private final MemorySegment file;

    /** The range that was loaded last. */
    private record Window(long from, long to) {}

    private Window last;

    /**
     * @param residency performs the loads, or null to rely on page faults
     * @param file the mapping of the whole file
     */
    public ColdPages(@Nullable Residency residency, String name, MemorySegment file) {
        this.residency = residency;
        this.name = name;
        this.file = file;
        this.last = new Window(0, 0);
    }

    /**
     * Loads a range on its first access. Does nothing if memory is scarce, because a point read has
     * then loaded exactly what it needs.
     */
    public void loadFirst(long offset, long bytes) {
        if (residency != null && !residency.isScarce()) {
            load(offset, bytes);
        }
    }

    /** Loads a range and its surroundings, unless they are in the page cache. */
    public void load(long offset, long bytes) {
        Window known = last;
        long end = offset + bytes;
        if (residency == null || (offset >= known.from && end <= known.to)) {
            return;
        }
        boolean isSequential = offset >= known.from && offset <= known.to;
        long from = isSequential ? known.to : offset & -PIECE_BYTES;
        long ahead =
                isSequential ? Math.min(2 * (known.to - known.from), AHEAD_BYTES_MAX) : PIECE_BYTES;
        long to = Math.min(Math.max(end, from + ahead), file.byteSize());
        residency.load(name, file, from, to - from);
        last = new Window(from, to);
    }
}
