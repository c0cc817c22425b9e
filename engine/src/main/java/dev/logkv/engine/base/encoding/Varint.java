package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;

/**
 * The LEB128 encoding of integers from 0 to 2^63 - 1. Each byte holds seven bits, least significant
 * first, and all but the last have the top bit set. The shortest encoding is always used, so the
 * value determines the length.
 *
 * <p>Ints and longs have separate read methods, each tuned for its typical values. An {@code int}
 * is a length or an id, which usually takes one byte. A {@code long} is a sequence number, which
 * usually takes several.
 */
public final class Varint {

    /** The maximum encoded length of an {@code int}, in bytes. */
    public static final int BYTES_MAX = 5;

    /** The maximum encoded length of a {@code long}, in bytes. */
    public static final int LONG_BYTES_MAX = 9;

    private static final long TOP_BITS = 0x8080808080808080L;

    private Varint() {}

    /** Returns the encoded length of a value. */
    public static int bytes(long value) {
        // 7 bits a byte: ceil(bits / 7), with one byte for zero.
        return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    /** Writes a value and returns the index after it. */
    public static int write(byte[] target, int index, long value) {
        long rest = value;
        int at = index;
        while (rest > 0x7f) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at++] = (byte) rest;
        return at;
    }

    /**
     * Reads an {@code int} from validated bytes. The result is never negative, even if they are
     * corrupt.
     */
    public static int read(MemorySegment source, long offset) {
        byte first = Segments.u8(source, offset);
        return first >= 0
                ? first
                : (int) readRest(source, offset, first, BYTES_MAX) & Integer.MAX_VALUE;
    }

    /**
     * Reads a {@code long} from validated bytes. It uses one eight-byte access where possible,
     * because the bounds and liveness checks of each segment access cost more than the decoding.
     */
    public static long readLong(MemorySegment source, long offset) {
        if (offset <= source.byteSize() - Long.BYTES) {
            long word = Segments.u64(source, offset);
            long lasts = ~word & TOP_BITS;
            if (lasts != 0) {
                return packed(word & (lasts ^ (lasts - 1)) & ~TOP_BITS);
            }
        }
        return readBytes(source, offset);
    }

    /** Returns the encoded length of the validated value at an offset, without decoding it. */
    public static int bytesAt(MemorySegment source, long offset) {
        if (offset <= source.byteSize() - Long.BYTES) {
            long lasts = ~Segments.u64(source, offset) & TOP_BITS;
            if (lasts != 0) {
                return Long.numberOfTrailingZeros(lasts) / Byte.SIZE + 1;
            }
        }
        return bytes(readBytes(source, offset));
    }

    /** Reads a {@code long} from a validated array. */
    public static long readLong(byte[] source, int index) {
        long word = Bytes.word(source, index);
        long lasts = ~word & TOP_BITS;
        long low = packed(word & (lasts ^ (lasts - 1)) & ~TOP_BITS);
        return lasts != 0 ? low : low | (source[index + Long.BYTES] & 0x7fL) << (7 * Long.BYTES);
    }

    /** Returns how many bytes the varint at an index takes. It does not check the encoding. */
    public static int bytesAt(byte[] source, int index) {
        return Long.numberOfTrailingZeros(~Bytes.word(source, index) & TOP_BITS) / Byte.SIZE + 1;
    }

    /** Like {@link #readLongChecked}, and also -1 for a value that exceeds an {@code int}. */
    public static int readChecked(MemorySegment source, long offset, long end) {
        long value = readLongChecked(source, offset, Math.min(end, offset + BYTES_MAX));
        return value <= Integer.MAX_VALUE ? (int) value : -1;
    }

    /**
     * Reads a value from bytes that may be corrupt.
     *
     * @param end the exclusive end offset of the input
     * @return the value, or -1 if no valid, shortest encoding ends within the input
     */
    public static long readLongChecked(MemorySegment source, long offset, long end) {
        long word = offset <= end - Long.BYTES ? Segments.u64(source, offset) : TOP_BITS;
        long lasts = ~word & TOP_BITS;
        if (lasts != 0) {
            long value = packed(word & (lasts ^ (lasts - 1)) & ~TOP_BITS);
            return bytes(value) == Long.numberOfTrailingZeros(lasts) / Byte.SIZE + 1 ? value : -1;
        }
        long value = 0;
        for (int i = 0; i < LONG_BYTES_MAX && offset + i < end; i++) {
            byte next = Segments.u8(source, offset + i);
            value |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                boolean shortest = i == 0 || next != 0;
                return shortest ? value : -1;
            }
        }
        return -1;
    }

    /** Packs the low seven bits of each of eight bytes into 56 contiguous bits. */
    private static long packed(long groups) {
        long pairs = (groups & 0x007f007f007f007fL) | ((groups & 0x7f007f007f007f00L) >>> 1);
        long fours = (pairs & 0x00003fff00003fffL) | ((pairs & 0x3fff00003fff0000L) >>> 2);
        return (fours & 0x0fffffffL) | ((fours & 0x0fffffff00000000L) >>> 4);
    }

    private static long readBytes(MemorySegment source, long offset) {
        byte first = Segments.u8(source, offset);
        return first >= 0 ? first : readRest(source, offset, first, LONG_BYTES_MAX);
    }

    private static long readRest(MemorySegment source, long offset, byte first, int bytesMax) {
        long value = first & 0x7f;
        for (int i = 1; i < bytesMax; i++) {
            byte next = Segments.u8(source, offset + i);
            value |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                break;
            }
        }
        return value;
    }
}
