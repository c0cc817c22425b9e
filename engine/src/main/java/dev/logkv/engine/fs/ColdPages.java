package dev.logkv.engine.fs;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Loads parts of a mapped file through file calls, before they are read in the mapping. A thread in
 * a page fault cannot stop for the JVM: if the device takes a second for the page, every thread
 * that the garbage collector wants to stop waits for that second. A thread in a file call holds up
 * nobody.
 *
 * <p>Loads whole pieces of the size of a block, and more of them at a time while they are asked for
 * one after the other, as the kernel does it. One for each part of a file that is read in an order
 * of its own. May be used by any thread; a race loads something twice.
 */
public final class ColdPages {

    private static final long PIECE_BYTES = 16 << 10;
    private static final long AHEAD_BYTES_MAX = 1 << 20;

    private final @Nullable Residency residency;
    private final String name;
    private final MemorySegment file;

    /** What was loaded last. */
    private record Window(long from, long to) {}

    private Window last;

    /**
     * @param residency that loads, or null to leave it to the faults
     * @param file the whole file, mapped
     */
    public ColdPages(@Nullable Residency residency, String name, MemorySegment file) {
        this.residency = residency;
        this.name = name;
        this.file = file;
        this.last = new Window(0, 0);
    }

    /**
     * Loads a part that is touched for the first time. Not where memory is scarce: a point read has
     * loaded what it wants then, and no more.
     */
    public void loadFirst(long offset, long bytes) {
        if (residency != null && !residency.isScarce()) {
            load(offset, bytes);
        }
    }

    /** Loads a part, and what lies around it, unless it is in memory. */
    public void load(long offset, long bytes) {
        Window known = last;
        long end = offset + bytes;
        if (residency == null || (offset >= known.from && end <= known.to)) {
            return;
        }
        boolean goesOn = offset >= known.from && offset <= known.to;
        long from = goesOn ? known.to : offset & -PIECE_BYTES;
        long ahead = goesOn ? Math.min(2 * (known.to - known.from), AHEAD_BYTES_MAX) : PIECE_BYTES;
        long to = Math.min(Math.max(end, from + ahead), file.byteSize());
        residency.load(name, file, from, to - from);
        last = new Window(from, to);
    }
}
