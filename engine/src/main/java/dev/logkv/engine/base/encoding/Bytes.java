package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;

/** Copies bytes out of memory segments and arrays, with fast paths for short lengths. */
public final class Bytes {

    /**
     * Copies up to this length use a loop over eight-byte words. The JVM's bulk copy has a call
     * overhead that is about the cost of copying this many bytes.
     */
    private static final int SMALL = 64;

    private Bytes() {}

    /** Returns eight bytes of an array as a little-endian number, with zeros beyond its end. */
    public static long word(byte[] bytes, int index) {
        return index <= bytes.length - Long.BYTES
                ? (long) Layouts.U64_IN_ARRAY.get(bytes, index)
                : lastWord(bytes, index);
    }

    private static long lastWord(byte[] bytes, int index) {
        int missing = index + Long.BYTES - bytes.length;
        if (bytes.length >= Long.BYTES && missing < Long.BYTES) {
            return (long) Layouts.U64_IN_ARRAY.get(bytes, index - missing)
                    >>> (missing * Byte.SIZE);
        }
        long word = 0;
        for (int at = bytes.length - 1; at >= index; at--) {
            word = word << Byte.SIZE | (bytes[at] & 0xff);
        }
        return word;
    }

    /** Like {@link Segments#word}, for an array. */
    public static long word(byte[] bytes, int index, int length) {
        return lowBytes(word(bytes, index), length);
    }

    /** Keeps the lowest bytes of a word, or all of them if the length is eight or more. */
    static long lowBytes(long word, int length) {
        // The mask needs a shift by 8 * length bits, which can be 64. Java treats that as a shift
        // by 0, so shift twice by half as many bits.
        int halfShift = Math.min(length, Long.BYTES) * (Byte.SIZE / 2);
        return word & ~(-1L << halfShift << halfShift);
    }

    /** Copies a byte range into an array. */
    public static void copy(MemorySegment source, long offset, byte[] target, int to, int count) {
        MemorySegment.copy(source, Layouts.U8, offset, target, to, count);
    }

    /** Returns a copy of a byte range, which is usually in native memory. */
    public static byte[] copy(MemorySegment source, long offset, int count) {
        byte[] copy = new byte[count];
        if (count > SMALL) {
            MemorySegment.copy(source, Layouts.U8, offset, copy, 0, count);
        } else if (count >= Long.BYTES) {
            Layouts.U64_IN_ARRAY.set(copy, 0, Segments.u64(source, offset));
            for (int at = Long.BYTES; at < count - Long.BYTES; at += Long.BYTES) {
                Layouts.U64_IN_ARRAY.set(copy, at, Segments.u64(source, offset + at));
            }
            int last = count - Long.BYTES; // may overlap the previous word
            Layouts.U64_IN_ARRAY.set(copy, last, Segments.u64(source, offset + last));
        } else {
            for (int at = 0; at < count; at++) {
                copy[at] = Segments.u8(source, offset + at);
            }
        }
        return copy;
    }

    /** Copies a few bytes faster than a call does, but may overwrite seven more in the target. */
    public static void copyWords(byte[] source, int from, byte[] target, int at, int count) {
        for (int done = 0; done < count; done += Long.BYTES) {
            Layouts.U64_IN_ARRAY.set(target, at + done, word(source, from + done));
        }
    }
}
