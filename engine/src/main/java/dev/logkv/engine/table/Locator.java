package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.cache.ColdPages;
import dev.logkv.engine.codec.Bytes;
import dev.logkv.engine.codec.PieceSums;
import dev.logkv.engine.codec.StoredChecksum;
import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The locator of an open table: the hash index that maps a key to its newest entry and also acts as
 * the table's filter; see {@link LocatorLayout}. Each page is verified on first use. Thread-safe; a
 * race only verifies a page twice.
 */
final class Locator {

    private static final byte UNTOUCHED = 0;
    private static final byte TRUSTED = 1;
    private static final byte VERIFIED = 2;

    private static final int PIECE_BYTES = PieceSums.PIECE_BYTES;

    private final MemorySegment file;
    private final long offset;
    private final long lines;
    private final LocatorLayout layout;
    private final BlockIndex index;
    private final String name;
    private final boolean verifiesAlways;
    private final BooleanSupplier trusted;
    private final ColdPages cold;

    /** The state of each page: {@link #UNTOUCHED}, {@link #TRUSTED} or {@link #VERIFIED}. */
    private final byte[] states;

    /**
     * If reads always verify: the sum of each whole {@linkplain PieceSums piece}, or 0 until its
     * page has matched its checksum. Null while there is no memory for them.
     */
    private volatile int @Nullable [] sums;

    /** The number of verifications without {@link #sums}. Races may lose updates. */
    private int withoutSums;

    /**
     * @param trusted whether a page may be used without verification; evaluated on its first use
     * @param cold loads a page into the page cache before it is verified
     */
    Locator(
            MemorySegment file,
            TableFooter footer,
            BlockIndex index,
            String name,
            boolean verifiesAlways,
            BooleanSupplier trusted,
            ColdPages cold) {
        this.file = file;
        this.offset = footer.locatorOffset();
        this.lines = footer.locatorLines();
        this.layout = LocatorLayout.of(footer.version(), footer.blocks());
        this.index = index;
        this.name = name;
        this.verifiesAlways = verifiesAlways;
        this.trusted = trusted;
        this.cold = cold;
        this.states = new byte[(int) LocatorLayout.pages(lines)];
    }

    long lines() {
        return lines;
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
        if (states[page] == UNTOUCHED) {
            touch(page);
        }
        return offset + line * LocatorLayout.LINE_BYTES;
    }

    /** Like {@link #lineOffset}, but verifies the line again if reads always verify. */
    long verifiedLineOffset(long line) {
        long at = lineOffset(line);
        if (verifiesAlways && !matchesSum((int) ((at - offset) / PIECE_BYTES))) {
            verify(LocatorLayout.page(line));
        }
        return at;
    }

    private boolean matchesSum(int piece) {
        int[] known = sums;
        if (known == null || piece >= known.length || known[piece] == 0) {
            return false;
        }
        byte[] bytes = Bytes.copy(file, offset + (long) piece * PIECE_BYTES, PIECE_BYTES);
        return PieceSums.sumOf(bytes, 0) == known[piece];
    }

    /** Records the sums of a page from a copy that has matched its checksum. */
    private void recordSums(int page, byte[] copy) {
        int[] known = sums;
        if (known == null && withoutSums++ % SumArrays.RETRY_LOOKUPS == 0) {
            known = SumArrays.allocate(lines * LocatorLayout.LINE_BYTES / PIECE_BYTES);
            sums = known;
        }
        int first = page * (LocatorLayout.PAGE_BYTES / PIECE_BYTES);
        for (int i = 0; known != null && i < pageBytes(page) / PIECE_BYTES; i++) {
            known[first + i] = PieceSums.sumOf(copy, i * PIECE_BYTES);
        }
    }

    /**
     * Returns the file offset of a hash's home line, or {@link Table#ABSENT} if its page has not
     * been used yet.
     */
    long knownLine(long hash) {
        long line = LocatorLayout.home(hash, lines);
        return lines == 0 || states[LocatorLayout.page(line)] == UNTOUCHED
                ? Table.ABSENT
                : offset + line * LocatorLayout.LINE_BYTES;
    }

    /** Returns the file offset of the page that contains a line. */
    long pageOffset(long line) {
        return offset + (long) LocatorLayout.page(line) * LocatorLayout.PAGE_BYTES;
    }

    /** Returns the length of the page that contains a line. */
    long pageBytes(long line) {
        return pageBytes(LocatorLayout.page(line));
    }

    private long pageBytes(int page) {
        long from = (long) page * LocatorLayout.PAGE_BYTES;
        return Math.min(LocatorLayout.PAGE_BYTES, lines * LocatorLayout.LINE_BYTES - from);
    }

    /**
     * Returns the line after one that has overflowed, wrapping around after the last.
     *
     * @param home the line at which probing started
     */
    long next(long line, long home) {
        long next = line + 1 == lines ? 0 : line + 1;
        if (next == home) {
            throw misled("has an overflow chain that never ends");
        }
        return next;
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

    private void touch(int page) {
        if (trusted.getAsBoolean()) {
            states[page] = TRUSTED;
        } else {
            cold.loadFirst(offset + (long) page * LocatorLayout.PAGE_BYTES, pageBytes(page));
            verify(page);
        }
    }

    /**
     * Verifies the page of a line even if it has been trusted so far, unless it is already
     * verified.
     *
     * @throws LogKVException.Corruption if the page is corrupt
     */
    void verifyTrusted(long line) {
        int page = LocatorLayout.page(line);
        if (states[page] != VERIFIED) {
            verify(page);
        }
    }

    private void verify(int page) {
        long from = offset + (long) page * LocatorLayout.PAGE_BYTES;
        int expected = index.pageChecksum(page);
        byte[] copy = ScratchArrays.take(); // holds the whole page
        int actual = StoredChecksum.of(file, from, pageBytes(page), copy);
        if (actual != expected) {
            throw StoredChecksum.mismatch(name, from, "locator page " + page, expected, actual);
        }
        if (verifiesAlways) {
            recordSums(page, copy);
        }
        ScratchArrays.give(copy);
        states[page] = VERIFIED;
    }
}
