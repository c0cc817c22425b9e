package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.ReadSink;

/**
 * Tracks the final part of a mapped file, such as a table's index, whose pages are used so often
 * that they normally stay in the page cache. If memory is scarce, a page is loaded before its use,
 * unless it was used in this {@linkplain EvictionClock epoch} or the previous one. That spares most
 * reads a system call. A wrong guess costs a page fault. Thread-safe; a race only checks a page
 * twice.
 */
public final class WarmPages {
    private static final int PAGE_BITS = 12;
    static final int PAGE_BYTES = 1 << PAGE_BITS;

    /**
     * One in this many recently used pages is checked for eviction, as a sample for the {@link
     * EvictionClock}.
     */
    private static final int SAMPLED_PART = 8;

    private final CachedFile file;
    private final long firstPage;

    /**
     * The epoch of each page's last use. If there is no memory for this array, every use checks
     * whether the page is resident.
     */
    private final SideArray<int[]> used;

    /**
     * @param from the offset at which these pages start
     */
    public WarmPages(CachedFile file, long from) {
        this.file = file;
        this.firstPage = from >>> PAGE_BITS;
        int pages = (int) (Math.ceilDiv(file.mapping().byteSize(), PAGE_BYTES) - firstPage);
        this.used =
                new SideArray<>(file, (long) pages * Integer.BYTES, false, () -> new int[pages]);
    }

    /** Prepares a range for access through the mapping. */
    public void require(long offset, long bytes) {
        int[] epochs = used.get();
        int epoch = file.epoch();
        long last = (Math.min(offset + bytes, file.mapping().byteSize()) - 1) >> PAGE_BITS;
        for (long page = Math.max(offset >>> PAGE_BITS, firstPage); page <= last; page++) {
            int index = (int) (page - firstPage);
            if (epochs == null) {
                renew(page, epoch, false);
            } else if (epochs[index] != epoch) {
                renew(page, epoch, epochs[index] == epoch - 1);
                epochs[index] = epoch;
            }
        }
    }

    private void renew(long page, int epoch, boolean isRecent) {
        long offset = page << PAGE_BITS;
        long bytes = Math.min(PAGE_BYTES, file.mapping().byteSize() - offset);
        if (!isRecent || ((page + epoch) % SAMPLED_PART == 0 && !file.sample(offset, bytes))) {
            file.load(offset, bytes);
        }
        // Touch the page, because the kernel counts only real accesses as recent use.
        ReadSink.take(file.mapping().get(Layouts.U8, offset));
    }
}
