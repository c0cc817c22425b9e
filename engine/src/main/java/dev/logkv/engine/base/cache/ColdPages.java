package dev.logkv.engine.base.cache;

import dev.logkv.engine.serving.CacheOnly;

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

    /** The size and alignment of the range that a random access loads. */
    public static final long PIECE_BYTES = 16 << 10;

    private static final long AHEAD_BYTES_MAX = 1 << 20;

    private final CachedFile file;

    /** The range that was loaded last, and the {@linkplain EvictionClock epoch} of that. */
    private record Window(long from, long to, int epoch) {}

    private Window last = new Window(0, 0, 0);

    public ColdPages(CachedFile file) {
        this.file = file;
    }

    /**
     * Loads a range and its surroundings, unless they are in the page cache.
     *
     * @throws dev.logkv.engine.serving.CacheMiss if the range itself is not in the page cache, and
     *     the thread must not wait for the disk
     */
    public void load(long offset, long bytes) {
        Window known = last;
        long end = offset + bytes;
        int epoch = file.epoch();
        boolean isSequential =
                offset >= known.from && offset <= known.to && epoch - known.epoch < 2;
        if (isSequential && end <= known.to) {
            return;
        }
        long from = isSequential ? known.to : offset & -PIECE_BYTES;
        long ahead =
                isSequential ? Math.min(2 * (known.to - known.from), AHEAD_BYTES_MAX) : PIECE_BYTES;
        long to = Math.min(Math.max(end, from + ahead), file.mapping().byteSize());
        if (!CacheOnly.isActive()) {
            file.load(from, to - from);
        } else if (!file.isResident(from, to - from)) {
            if (file.isResident(offset, bytes)) {
                return;
            }
            throw file.missOf(from, to - from);
        }
        last = new Window(from, to, epoch);
    }
}
