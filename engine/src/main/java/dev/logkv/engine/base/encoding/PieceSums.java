package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * In-memory checksums of a mapped range that has one stored checksum, one for each small
 * <i>granule</i> of the range. Once the range has matched that checksum, a reader can verify a few
 * of its bytes without reading the rest. Granules are aligned in the mapping, so the first and the
 * last may be short.
 *
 * <p>Thread-safe: racing threads record the same sums, and a sum that is not yet visible only looks
 * like a mismatch.
 */
public final class PieceSums {

    /**
     * The base-2 logarithm of the default granule size. A granule is then four cache lines, and the
     * checksums take 1/64 of the range's size.
     */
    public static final int PIECE_BITS = 8;

    public static final int PIECE_BYTES = 1 << PIECE_BITS;

    /** The size of a scratch array, and the alignment of the chunks that are copied to it. */
    private static final int CHUNK_BYTES = 2 << 10;

    /**
     * Scratch arrays for {@link #matches}, chosen by thread id. They are reused because a new array
     * would not be in the CPU cache. They are not locked: if two threads share an array, a checksum
     * mismatches, and the thread retries with a private copy. They are allocated on first use,
     * because an {@link OutOfMemoryError} in the static initializer would make this class unusable.
     */
    private static final byte[] @Nullable [] SCRATCH = new byte[64][];

    private final MemorySegment bytes;
    private final long from;
    private final long to;
    private final int pieceBits;
    private final int[] sums;

    /** The index in {@link #sums} of the first granule. */
    private final int first;

    /**
     * Creates the checksums of the range {@code [from, to)}. They are stored in the shared array
     * {@code sums}, starting at index {@code first}.
     */
    public PieceSums(
            MemorySegment bytes, long from, long to, int pieceBits, int[] sums, int first) {
        this.bytes = bytes;
        this.from = from;
        this.to = to;
        this.pieceBits = pieceBits;
        this.sums = sums;
        this.first = first;
    }

    /**
     * Reads the range once, and records the checksums of its granules if the bytes read match the
     * range's stored checksum.
     *
     * @param isStored tests whether a CRC32C equals the stored checksum
     * @return whether the range is intact
     */
    public boolean record(IntPredicate isStored) {
        int[] found = new int[count(from, to, pieceBits)];
        CRC32C whole = new CRC32C();
        for (long start = from; start < to; start = endOfChunk(start)) {
            byte[] chunk = Bytes.copy(bytes, start, (int) (endOfChunk(start) - start));
            whole.update(chunk, 0, chunk.length);
            for (long at = start; at < start + chunk.length; at = endOf(at)) {
                found[numberOf(at)] = sumOf(chunk, start, at);
            }
        }
        MappedReads.settle(); // otherwise a read error would look like corruption
        boolean isIntact = isStored.test((int) whole.getValue());
        if (isIntact) {
            System.arraycopy(found, 0, sums, first, found.length);
        }
        return isIntact;
    }

    /**
     * Returns whether the granules that overlap {@code [start, end)} match their checksums.
     *
     * @param start an offset within the range
     * @param end the exclusive end offset, which may be past the end of the range
     */
    public boolean matches(long start, long end) {
        if (1 << pieceBits > CHUNK_BYTES) {
            return start >= Math.min(end, to) || copy(start, end) != null;
        }
        int stripe = (int) Thread.currentThread().threadId() & (SCRATCH.length - 1);
        byte[] scratch = SCRATCH[stripe];
        if (scratch == null) {
            scratch = new byte[CHUNK_BYTES];
            SCRATCH[stripe] = scratch;
        }
        for (long at = start; at < Math.min(end, to); at = endOfChunk(at)) {
            long stop = Math.min(end, endOfChunk(at));
            if (!copyAndCompare(startOf(at), endOf(stop - 1), scratch) && copy(at, stop) == null) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns a verified copy of the granules that overlap the non-empty range {@code [start,
     * end)}, or null if a granule does not match its checksum. The copy begins at {@code
     * startOf(start)}.
     */
    public byte @Nullable [] copy(long start, long end) {
        byte[] copy = new byte[(int) (endOf(end - 1) - startOf(start))];
        return copyAndCompare(startOf(start), endOf(end - 1), copy) ? copy : null;
    }

    /** Returns the start of the granule that contains an offset. */
    public long startOf(long offset) {
        return Math.max(from, offset >> pieceBits << pieceBits);
    }

    private boolean copyAndCompare(long start, long end, byte[] copy) {
        int index = first + numberOf(start);
        // Load the checksum before copying the bytes, so that the two CPU cache misses overlap.
        int expected = sums[index];
        MemorySegment.copy(bytes, Layouts.U8, start, copy, 0, (int) (end - start));
        for (long at = start; sumOf(copy, start, at) == expected; expected = sums[++index]) {
            at = endOf(at);
            if (at == end) {
                return true;
            }
        }
        MappedReads.settle(); // otherwise a read error would look like corruption
        return false;
    }

    private long endOf(long offset) {
        return Math.min(to, ((offset >> pieceBits) + 1) << pieceBits);
    }

    private long endOfChunk(long offset) {
        return Math.min(to, (offset | (Math.max(CHUNK_BYTES, 1 << pieceBits) - 1)) + 1);
    }

    private int numberOf(long offset) {
        return (int) ((offset >> pieceBits) - (from >> pieceBits));
    }

    private int sumOf(byte[] copy, long copyStart, long piece) {
        CRC32C crc = new CRC32C();
        crc.update(copy, (int) (piece - copyStart), (int) (endOf(piece) - piece));
        return (int) crc.getValue();
    }

    private static int count(long from, long to, int pieceBits) {
        return Math.toIntExact(((to - 1) >> pieceBits) - (from >> pieceBits) + 1);
    }
}
