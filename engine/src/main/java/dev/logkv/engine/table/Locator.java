package dev.logkv.engine.table;

import static dev.logkv.engine.table.PartStates.TRUSTED;
import static dev.logkv.engine.table.PartStates.UNTOUCHED;
import static dev.logkv.engine.table.PartStates.VERIFIED;

import dev.logkv.LogKVException;
import dev.logkv.engine.cache.CachedFile;
import dev.logkv.engine.cache.ColdPages;
import dev.logkv.engine.cache.SideArray;
import dev.logkv.engine.cache.WarmPages;
import dev.logkv.engine.codec.Fingerprint;
import dev.logkv.engine.codec.StoredChecksum;
import dev.logkv.engine.codec.Touches;
import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * The locator of an open table: the hash index that maps a key to its newest entry and also acts as
 * the table's filter; see {@link LocatorLayout}. Each page is verified on first use. Thread-safe; a
 * race only verifies a page twice.
 */
final class Locator {

    private final CachedFile cache;
    private final MemorySegment file;
    private final long offset;
    private final long lines;
    private final LocatorLayout layout;
    private final BlockIndex index;
    private final String name;
    private final boolean verifiesAlways;
    private final BooleanSupplier trusted;
    private final ColdPages cold;
    private final WarmPages warm;
    private final Runnable indexCheck;

    private final PartStates states;

    /**
     * An in-memory checksum of each 64-byte line, recorded when its page is verified. It lets a
     * reader that verifies on every read check one line instead of a whole page.
     */
    private final SideArray<int[]> sums;

    /**
     * Creates the reader of a table's locator.
     *
     * @param trusted whether a page may be used without verification; evaluated on its first use
     * @param indexCheck verifies the index, which has the pages' checksums, once memory is scarce
     */
    Locator(
            CachedFile cache,
            TableFooter footer,
            BlockIndex index,
            BooleanSupplier trusted,
            Runnable indexCheck) {
        this.cache = cache;
        this.file = cache.mapping();
        this.offset = footer.locatorOffset();
        this.lines = footer.locatorLines();
        this.layout = footer.locatorLayout();
        this.index = index;
        this.name = cache.name();
        this.verifiesAlways = index.isVerifying();
        this.trusted = trusted;
        this.indexCheck = indexCheck;
        this.cold = new ColdPages(cache);
        this.warm = new WarmPages(cache, offset);
        this.sums = SideArray.ofInts(cache, lines).large();
        this.states = new PartStates(cache, LocatorLayout.pages(lines));
    }

    LocatorLayout layout() {
        return layout;
    }

    /** Returns the mapping of the table. */
    MemorySegment file() {
        return file;
    }

    /**
     * Returns the file offset of a line.
     *
     * @throws LogKVException.Corruption if its page is corrupt
     */
    long lineOffset(long line) {
        int page = LocatorLayout.page(line);
        if (states.of(page) == UNTOUCHED) {
            firstUse(page);
        }
        return offset + line * LocatorLayout.LINE_BYTES;
    }

    /**
     * Returns the entry address in a slot whose tag matches a key's hash, or {@link
     * PointLookup#NOWHERE}. Other keys may have the same tag. The first match that really contains
     * the key is its newest version.
     *
     * @param passed the number of matching slots to skip; usually 0
     * @throws LogKVException.Corruption if the locator is corrupt
     */
    long probe(long hash, int passed) {
        long tag = layout.tag(hash);
        long line = LocatorLayout.home(hash, lines);
        int matches = 0;
        for (long visited = 0; visited < lines; visited++) {
            long start = prepare(line);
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
        if (lines > 0) {
            throw misled("has an overflow chain that never ends");
        }
        return PointLookup.NOWHERE;
    }

    /**
     * Adds the first line that a lookup of a hash probes to a prefetch batch. Does nothing if the
     * line's page has never been read.
     */
    void prefetch(long hash, Touches batch) {
        long line = LocatorLayout.home(hash, lines);
        if (lines > 0 && states.of(LocatorLayout.page(line)) != UNTOUCHED) {
            long at = offset + line * LocatorLayout.LINE_BYTES;
            batch.add(file, at, at + 1, sums.known(), (int) line);
        }
    }

    /** Like {@link #lineOffset}, but also loads and verifies the line as a lookup must. */
    private long prepare(long line) {
        int page = LocatorLayout.page(line);
        if (cache.isScarce()) {
            indexCheck.run();
            warm.require(pageOffset(page), pageBytes(page));
            // Verify even a newly written page, because it may have been evicted and reread from
            // disk.
            if (states.of(page) != VERIFIED) {
                verify(page);
            }
        }
        long at = lineOffset(line);
        int[] known = verifiesAlways ? sums.get() : null;
        if (known == null ? verifiesAlways : known[(int) line] != fingerprint(at)) {
            verify(page);
        }
        return at;
    }

    private long pageOffset(int page) {
        return offset + (long) page * LocatorLayout.PAGE_BYTES;
    }

    private long pageBytes(int page) {
        long from = (long) page * LocatorLayout.PAGE_BYTES;
        return Math.min(LocatorLayout.PAGE_BYTES, lines * LocatorLayout.LINE_BYTES - from);
    }

    /** Returns the error for a locator that matches its checksums, but is invalid. */
    LogKVException.Corruption misled(String problem) {
        return new LogKVException.Corruption(name, offset, "the locator " + problem);
    }

    /** Returns all slots that are in use; see {@link LocatorLayout#read}. */
    LongStream slots() {
        int perLine = LocatorLayout.LINE_BYTES / layout.slotBytes();
        return LongStream.range(0, lines * perLine)
                .map(
                        i ->
                                layout.read(
                                        file,
                                        lineOffset(i / perLine) + i % perLine * layout.slotBytes()))
                .filter(slot -> slot != 0);
    }

    private void firstUse(int page) {
        if (trusted.getAsBoolean()) {
            states.set(page, TRUSTED, true);
        } else {
            cold.loadFirst(pageOffset(page), pageBytes(page));
            verify(page);
        }
    }

    /**
     * Verifies a page's checksum, and records the fingerprints of its lines. The fingerprints are
     * computed before the checksum, so that corruption that appears in between is detected and not
     * recorded.
     */
    private void verify(int page) {
        int expected = index.pageChecksum(page);
        long from = pageOffset(page);
        int[] known = sums.known();
        int[] taken = new int[known == null ? 0 : (int) pageBytes(page) / LocatorLayout.LINE_BYTES];
        for (int i = 0; i < taken.length; i++) {
            taken[i] = fingerprint(from + (long) i * LocatorLayout.LINE_BYTES);
        }
        int actual = ScratchArrays.checksum(file, from, pageBytes(page));
        if (actual != expected) {
            throw StoredChecksum.mismatch(name, from, "locator page " + page, expected, actual);
        }
        if (known != null) {
            System.arraycopy(taken, 0, known, page * LocatorLayout.PAGE_LINES, taken.length);
        }
        states.set(page, VERIFIED, true);
    }

    private int fingerprint(long lineOffset) {
        return Fingerprint.of(file, lineOffset, LocatorLayout.LINE_BYTES);
    }
}
