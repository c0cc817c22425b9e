package dev.logkv.engine.table;

import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.Preloader;
import dev.logkv.engine.base.cache.SideArray;
import dev.logkv.engine.base.encoding.Fingerprint;
import java.util.Arrays;

/**
 * The locator of the versions before 4, whose places name blocks; see {@link LocatorLayout}. The
 * file has only a checksum for each page.
 */
final class BlockLocator extends Locator {

    private final LocatorLayout layout;

    /**
     * A checksum of each line, recorded when its page is verified. A lookup would otherwise verify
     * a page in each run, which costs more than the rest of a get.
     */
    private final SideArray<int[]> sums;

    BlockLocator(CachedFile cache, TableFooter footer, BlockIndex index, Preloader preloader) {
        super(cache, footer, index, preloader);
        this.layout = footer.locatorLayout();
        this.sums = SideArray.ofInts(cache, lines).large();
    }

    @Override
    long probe(long hash, int passed) {
        long tag = layout.tag(hash);
        long line = LocatorLayout.home(hash, lines);
        int matches = 0;
        for (long visited = 0; visited < lines; visited++) {
            long start = verified(line);
            long slot = 0;
            for (int at = 0; at < LocatorLayout.LINE_BYTES; at += layout.slotBytes()) {
                slot = layout.read(file, start + at);
                if (layout.tagOf(slot) == tag && slot != 0 && matches++ == passed) {
                    return layout.placeOf(slot);
                }
            }
            if (slot >= 0) { // the overflow bit is the sign bit of the last slot
                return PointLookup.NOWHERE;
            }
            line = line + 1 == lines ? 0 : line + 1;
        }
        return endOfChain();
    }

    @Override
    int blockOf(long place) {
        int block = LocatorLayout.block(place);
        if (block < 0 || block >= index.blocks()) {
            throw misled("points outside the data blocks");
        }
        return block;
    }

    /** Returns the place that a probe gives for an entry. */
    long placeOf(int block, int offset) {
        return layout.placeOf(layout.slot(0, LocatorLayout.place(block, offset)));
    }

    @Override
    int usedSlots(long line) {
        int used = 0;
        for (int at = 0; at < LocatorLayout.LINE_BYTES; at += layout.slotBytes()) {
            used += layout.read(file, offsetOf(line) + at) == 0 ? 0 : 1;
        }
        return used;
    }

    @Override
    boolean overflows(long line) {
        return layout.read(file, offsetOf(line + 1) - layout.slotBytes()) < 0;
    }

    /**
     * Returns the file offset of a line. Fingerprints are computed before the page's checksum, so
     * that corruption that appears in between is detected and not recorded.
     */
    private long verified(long line) {
        int page = LocatorLayout.page(line);
        long from = pageOffset(page);
        load(from, pageBytes(page));
        int[] known = sums.get();
        if (known == null || known[(int) line] != fingerprint(offsetOf(line))) {
            int[] taken =
                    new int[known == null ? 0 : (int) pageBytes(page) / LocatorLayout.LINE_BYTES];
            Arrays.setAll(taken, i -> fingerprint(from + (long) i * LocatorLayout.LINE_BYTES));
            verifyPage(page);
            if (known != null) {
                System.arraycopy(taken, 0, known, page * LocatorLayout.PAGE_LINES, taken.length);
            }
        }
        return offsetOf(line);
    }

    private int fingerprint(long lineOffset) {
        return Fingerprint.of(file, lineOffset, LocatorLayout.LINE_BYTES);
    }
}
