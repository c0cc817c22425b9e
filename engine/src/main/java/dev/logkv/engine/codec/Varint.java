package dev.logkv.engine.codec;

import java.lang.foreign.MemorySegment;

/**
 * The LEB128 encoding of integers from 0 to 2^31 - 1 in one to five bytes. Each byte holds seven
 * bits, least significant first, and all but the last have the top bit set. The shortest encoding
 * is always used, so the value determines the length.
 */
public final class Varint {

    /** The maximum encoded length, in bytes. */
    public static final int BYTES_MAX = 5;

    private Varint() {}

    /** Returns the encoded length of a value. */
    public static int bytes(int value) {
        // 7 bits a byte: ceil(bits / 7), with one byte for zero.
        return (38 - Integer.numberOfLeadingZeros(value | 1)) / 7;
    }

    /** Writes a value and returns the index after it. */
    public static int write(byte[] target, int index, int value) {
        int rest = value;
        int at = index;
        while (rest > 0x7f) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at++] = (byte) rest;
        return at;
    }

    /** Writes a value and returns the offset after it. */
    public static long write(MemorySegment target, long offset, int value) {
        int rest = value;
        long at = offset;
        while (rest > 0x7f) {
            target.set(Layouts.U8, at++, (byte) (rest | 0x80));
            rest >>>= 7;
        }
        target.set(Layouts.U8, at++, (byte) rest);
        return at;
    }

    /**
     * Reads a value from validated bytes. The result is never negative, even if they are corrupt.
     */
    public static int read(MemorySegment source, long offset) {
        byte first = source.get(Layouts.U8, offset);
        return first >= 0 ? first : readLong(source, offset, first);
    }

    private static int readLong(MemorySegment source, long offset, byte first) {
        int value = first & 0x7f;
        for (int i = 1; i < BYTES_MAX; i++) {
            byte next = source.get(Layouts.U8, offset + i);
            value |= (next & 0x7f) << (7 * i);
            if (next >= 0) {
                break;
            }
        }
        return value & Integer.MAX_VALUE;
    }

    /**
     * Reads a value from bytes that may be corrupt.
     *
     * @param end the exclusive end offset of the input
     * @return the value, or -1 if no valid, shortest encoding ends within the input
     */
    public static int readChecked(MemorySegment source, long offset, long end) {
        long value = 0;
        for (int i = 0; i < BYTES_MAX && offset + i < end; i++) {
            byte next = source.get(Layouts.U8, offset + i);
            value |= (long) (next & 0x7f) << (7 * i);
            if (next >= 0) {
                boolean shortest = i == 0 || next != 0;
                return shortest && value <= Integer.MAX_VALUE ? (int) value : -1;
            }
        }
        return -1;
    }
}
