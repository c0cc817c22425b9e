package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.Preloader;
import dev.logkv.engine.base.cache.WarmPages;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.encoding.Touches;
import java.lang.foreign.MemorySegment;
import java.util.stream.LongStream;

/**
 * The locator of an open table: the hash index that maps a key to the <i>place</i> of its newest
 * version, and also acts as the table's filter. It consists of lines of 64 bytes, and each read
 * verifies the lines that it uses. Thread-safe.
 */
abstract sealed class Locator permits BlockLocator, PieceLocator {

    final MemorySegment file;
    final long lines;
    final BlockIndex index;

    private final CachedFile cache;
    private final long offset;
    private final Preloader preloader;
    private final WarmPages warm;

    Locator(CachedFile cache, TableFooter footer, BlockIndex index, Preloader preloader) {
        this.cache = cache;
        this.file = cache.mapping();
        this.offset = footer.locatorOffset();
        this.lines = footer.locatorLines();
        this.index = index;
        this.preloader = preloader;
        this.warm = new WarmPages(cache, offset);
    }

    /**
     * Returns the place in a slot whose tag matches a key's hash, or {@link PointLookup#NOWHERE}.
     * Other keys may have the same tag. The first match that really contains the key is its newest
     * version.
     *
     * @param passed the number of matching slots to skip; usually 0
     * @throws LogKVException.Corruption if the locator is corrupt
     */
    abstract long probe(long hash, int passed);

    /** Returns the number of the block that has a place. */
    abstract int blockOf(long place);

    /** Returns the number of a line's slots that are in use. */
    abstract int usedSlots(long line);

    /** Returns whether a key has passed a line, because it was full. */
    abstract boolean overflows(long line);

    /**
     * Adds the first line that a lookup of a hash probes to a prefetch batch, unless that could
     * wait for the disk.
     */
    final void prefetch(long hash, Touches batch) {
        long at = offsetOf(LocatorLayout.home(hash, lines));
        if (lines > 0 && preloader.isLoaded(at)) {
            batch.add(file, at, at + 1);
        }
    }

    final long offsetOf(long line) {
        return offset + line * LocatorLayout.LINE_BYTES;
    }

    /** Loads a range of the locator before a lookup reads it. */
    final void load(long at, long bytes) {
        if (cache.isScarce()) {
            warm.require(at, bytes);
        } else {
            preloader.require(at, bytes);
        }
    }

    final long pageOffset(int page) {
        return offset + (long) page * LocatorLayout.PAGE_BYTES;
    }

    final long pageBytes(int page) {
        return Math.min(LocatorLayout.PAGE_BYTES, offsetOf(lines) - pageOffset(page));
    }

    /** Verifies a page against its checksum in the index. */
    final void verifyPage(int page) {
        int expected = index.pageChecksum(page);
        long from = pageOffset(page);
        load(from, pageBytes(page));
        int actual = StoredChecksum.of(file, from, pageBytes(page));
        if (actual != expected) {
            throw StoredChecksum.mismatch(
                    cache.name(), from, "locator page " + page, expected, actual);
        }
    }

    final LongStream allLines() {
        return LongStream.range(0, lines);
    }

    /**
     * Returns {@link PointLookup#NOWHERE} after a probe that has visited all lines, if there are
     * none.
     */
    final long endOfChain() {
        if (lines > 0) {
            throw misled("has an overflow chain that never ends");
        }
        return PointLookup.NOWHERE;
    }

    /** Returns the error for a locator that is invalid. */
    final LogKVException.Corruption misled(String problem) {
        return corruption(offset, problem);
    }

    final LogKVException.Corruption corruption(long at, String problem) {
        MappedReads.settle(); // otherwise a read error would look like corruption
        return new LogKVException.Corruption(cache.name(), at, "the locator " + problem);
    }
}
