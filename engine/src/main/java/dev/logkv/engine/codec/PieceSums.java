package dev.logkv.engine.codec;

import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;

/**
 * In-memory checksums of the small pieces of a mapped range that has one stored checksum. Once the
 * range has matched that checksum, a reader can verify a few of its bytes without reading the rest.
 * Immutable.
 */
public final class PieceSums {

    /** Returned by {@link #verify} if a piece does not match its sum. */
    public static final long CHANGED = -1;

    /** The sums take 1/64 of the range, and a piece takes a few cache lines to verify. */
    public static final int PIECE_BYTES = 256;

    private final MemorySegment bytes;
    private final long from;
    private final long to;
    private final int[] sums;
    private final int checksum;

    /** Reads a range once, so the sums and the {@link #checksum} describe the same bytes. */
    public PieceSums(MemorySegment bytes, long from, long to) {
        this.bytes = bytes;
        this.from = from;
        this.to = to;
        this.sums = new int[Math.toIntExact(Math.ceilDiv(to - from, PIECE_BYTES))];
        CRC32C whole = new CRC32C();
        byte[] piece = new byte[PIECE_BYTES];
        for (int i = 0; i < sums.length; i++) {
            sums[i] = sumOf(i, piece);
            whole.update(piece, 0, lengthOf(i));
        }
        MappedReads.settle();
        this.checksum = (int) whole.getValue();
    }

    /** Returns the sum of the whole piece at an index of an array. */
    public static int sumOf(byte[] bytes, int from) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, PIECE_BYTES);
        return (int) crc.getValue();
    }

    /** Returns the CRC32C of the range, which the caller must compare with the stored one. */
    public int checksum() {
        return checksum;
    }

    /** Returns whether the range contains an offset. */
    public boolean contains(long offset) {
        return offset >= from && offset < to;
    }

    /**
     * Verifies the pieces that contain some bytes.
     *
     * @param start within the range
     * @param end may be past the end of the range
     * @return the end of the last of these pieces, or {@link #CHANGED}
     */
    public long verify(long start, long end) {
        byte[] piece = new byte[PIECE_BYTES];
        int index = (int) ((start - from) / PIECE_BYTES);
        for (; index < sums.length && startOf(index) < end; index++) {
            if (sumOf(index, piece) != sums[index]) {
                MappedReads.settle(); // otherwise a read error would look like corruption
                return CHANGED;
            }
        }
        return startOf(index);
    }

    private long startOf(int index) {
        return from + (long) index * PIECE_BYTES;
    }

    private int sumOf(int index, byte[] piece) {
        int length = lengthOf(index);
        MemorySegment.copy(bytes, Layouts.U8, startOf(index), piece, 0, length);
        CRC32C crc = new CRC32C();
        crc.update(piece, 0, length);
        return (int) crc.getValue();
    }

    private int lengthOf(int index) {
        return (int) Math.min(PIECE_BYTES, to - startOf(index));
    }
}
