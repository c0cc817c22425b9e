package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.cache.CachedFile;
import dev.logkv.engine.cache.SideArray;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.PieceSums;
import dev.logkv.engine.codec.Touches;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * The data blocks of an uncompressed table that fits into memory, for readers that use a few
 * entries and not a whole block. If checksums are verified on every read, each block is divided
 * into small {@linkplain PieceSums pieces} with in-memory checksums, and a read verifies only the
 * pieces that it uses. Thread-safe.
 */
final class MappedBlocks {

    /**
     * The number of low bits that hold the block length in an element of {@link #extents}. Longer
     * lengths are capped at {@link #LENGTH_MAX}.
     */
    private static final int LENGTH_BITS = 20;

    private static final int LENGTH_MAX = (1 << LENGTH_BITS) - 1;

    /**
     * The lower limit of {@link #likelyBytes}, so that a header is verified before it is decoded.
     */
    private static final int HEADER_BYTES_MAX = Varint.LONG_BYTES_MAX + Operation.HEADER_BYTES_MAX;

    /**
     * The upper limit of {@link #likelyBytes}; the hardware prefetcher loads the rest of an entry.
     */
    private static final int LIKELY_BYTES_MAX = 256;

    private final CachedFile cache;
    private final MemorySegment file;
    private final BlockIndex index;
    private final Blocks blocks;
    private final boolean verifiesAlways;
    private final boolean isPlain;

    /**
     * The file offset and length of each block, packed into a long, or 0 until the block's first
     * use. This saves a lookup a CPU cache miss in the index. Racing threads store the same value.
     */
    private final SideArray<long[]> extents;

    /**
     * The checksums of all pieces. A piece that spans two blocks needs a checksum for each, so
     * there is one extra element per block.
     */
    private final SideArray<int[]> sums;

    /**
     * The number of bytes that a lookup expects to read: the table's mean entry length, clamped.
     */
    private final int likelyBytes;

    MappedBlocks(CachedFile cache, TableFooter footer, BlockIndex index, Blocks blocks) {
        this.cache = cache;
        this.file = cache.mapping();
        this.index = index;
        this.blocks = blocks;
        this.verifiesAlways = index.isVerifying();
        this.isPlain = footer.isPlain() && index.blocks() > 0;
        this.extents = SideArray.ofLongs(cache, index.blocks()).large();
        long pieces = (footer.locatorOffset() >> PieceSums.PIECE_BITS) + index.blocks();
        this.sums = SideArray.ofInts(cache, pieces).large();
        long mean = footer.properties().dataBytes() / Math.max(1, footer.properties().entries());
        this.likelyBytes = Math.clamp(mean, HEADER_BYTES_MAX, LIKELY_BYTES_MAX);
    }

    /** Returns whether the table is uncompressed, and memory is not scarce. */
    boolean isUsable() {
        return isPlain && !cache.isScarce();
    }

    /**
     * Frees the cached checksums and extents if memory is scarce, to make room for locators and
     * indexes.
     */
    void releaseIfScarce() {
        if (cache.isScarce()) {
            sums.release();
            extents.release();
        }
    }

    /** Returns the file offset of a block. The block is verified on its first use. */
    long offset(int block) {
        return extent(block) >>> LENGTH_BITS;
    }

    private long extent(int block) {
        long[] known = extents.known();
        long extent = known == null ? 0 : known[block];
        return extent != 0 ? extent : firstExtent(block);
    }

    private long firstExtent(int block) {
        index.verifyEntry(block);
        blocks.touchPlain(block);
        long length = Math.min(index.storedBytes(block), LENGTH_MAX);
        long extent = index.offset(block) << LENGTH_BITS | length;
        MappedReads.settle();
        long[] known = extents.get();
        if (known != null) {
            known[block] = extent;
        }
        return extent;
    }

    /**
     * Adds the entry at a locator address to a prefetch batch, if its block has been used before.
     */
    void prefetch(long place, Touches batch) {
        int block = LocatorLayout.block(place);
        long[] known = extents.known();
        long extent = known != null && place >= 0 && block < known.length ? known[block] : 0;
        if (LocatorLayout.offset(place) < (extent & LENGTH_MAX)) {
            long entry = (extent >>> LENGTH_BITS) + LocatorLayout.offset(place);
            long from = verifiesAlways ? entry & -PieceSums.PIECE_BYTES : entry;
            batch.add(file, from, likelyEnd(entry), sums.known(), sumIndex(block, entry));
        }
    }

    /**
     * Estimates the file offset at which an entry ends. The estimate always covers the entry's
     * header, and is rounded up to a whole piece if every read is verified.
     */
    long likelyEnd(long entry) {
        long end = entry + likelyBytes;
        return verifiesAlways ? ((end - 1) | (PieceSums.PIECE_BYTES - 1)) + 1 : end;
    }

    private static int sumIndex(int block, long offset) {
        return (int) (offset >> PieceSums.PIECE_BITS) + block;
    }

    /**
     * Verifies a byte range of a block, if every read must be verified. Returns false if the piece
     * checksums needed for that are unavailable; the caller must then read the whole block.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    boolean confirms(int block, long from, long to) {
        PieceSums pieces = pieces(block);
        if (pieces == null || !pieces.contains(from)) {
            return !verifiesAlways;
        }
        if (!pieces.matches(from, to)) {
            record(block, pieces);
        }
        return true;
    }

    /**
     * Returns the checksums of a block's pieces, or null if the block is not verified piece by
     * piece.
     */
    @Nullable PieceSums pieces(int block) {
        int[] known = verifiesAlways && isUsable() ? sums.get() : null;
        if (known == null || (extent(block) & LENGTH_MAX) > Blocks.COPIED_BYTES_MAX) {
            return null;
        }
        long from = offset(block);
        long to = from + (extent(block) & LENGTH_MAX);
        return new PieceSums(file, from, to, PieceSums.PIECE_BITS, known, sumIndex(block, from));
    }

    /**
     * Like {@link PieceSums#copy}.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    byte[] copy(int block, PieceSums pieces, long from, long to) {
        while (true) {
            byte[] copy = pieces.copy(from, to);
            if (copy != null) {
                return copy;
            }
            record(block, pieces);
        }
    }

    /**
     * Verifies a whole block against its stored checksum, and records its piece checksums. Called
     * after a piece mismatches, which may only mean that its checksum has not been recorded yet.
     */
    private void record(int block, PieceSums pieces) {
        index.verifyEntry(block);
        while (!pieces.record(actual -> actual == index.checksum(block))) {
            // Throws a corruption error that reports the expected and the actual checksum.
            blocks.checkStored(block);
        }
    }
}
