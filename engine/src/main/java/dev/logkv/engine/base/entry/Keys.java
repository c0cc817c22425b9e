package dev.logkv.engine.base.entry;

import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Segments;
import java.lang.foreign.MemorySegment;

/**
 * Compares keys in place, eight bytes at a time and without allocating. The order is lexicographic
 * by unsigned bytes, so a key sorts before any key that it is a prefix of.
 */
public final class Keys {

    private Keys() {}

    /**
     * Returns the first eight bytes of a key as a big-endian number, padded with zeros. The key
     * with the lower prefix (unsigned) sorts first. Equal prefixes do not determine the order of
     * keys that differ in length or are longer than eight bytes.
     */
    public static long prefix(MemorySegment bytes, long offset, int length) {
        return Long.reverseBytes(Segments.word(bytes, offset, Math.max(0, length)));
    }

    /** Returns the first eight bytes of a key as a big-endian number, padded with zeros. */
    public static long prefix(byte[] key) {
        return prefix(key, 0);
    }

    /**
     * Returns eight bytes of a key as a big-endian number, padded with zeros.
     *
     * @param from the index of the first byte, at most the key's length
     */
    public static long prefix(byte[] key, int from) {
        return Long.reverseBytes(Bytes.word(key, from));
    }

    /** Like {@link #prefix(MemorySegment, long, int)}, for a key within an array. */
    static long prefix(byte[] bytes, int index, int length) {
        return Long.reverseBytes(Bytes.word(bytes, index, length));
    }

    /** Returns whether two keys of the same length within arrays are equal. */
    static boolean equal(byte[] left, int leftIndex, byte[] right, int rightIndex, int length) {
        for (int at = (length - 1) & -Long.BYTES; at >= 0; at -= Long.BYTES) {
            if (Bytes.word(left, leftIndex + at, length - at)
                    != Bytes.word(right, rightIndex + at, length - at)) {
                return false;
            }
        }
        return true;
    }

    /** Compares two keys within arrays; the result is negative if the left key sorts first. */
    static int compare(
            byte[] left,
            int leftIndex,
            int leftLength,
            byte[] right,
            int rightIndex,
            int rightLength) {
        int length = Math.min(leftLength, rightLength);
        for (int at = 0; at < length; at += Long.BYTES) {
            long leftWord = prefix(left, leftIndex + at, length - at);
            long rightWord = prefix(right, rightIndex + at, length - at);
            if (leftWord != rightWord) {
                return Long.compareUnsigned(leftWord, rightWord);
            }
        }
        return Integer.compare(leftLength, rightLength);
    }

    /** Returns whether two keys of the same length are equal. */
    public static boolean equal(
            MemorySegment left,
            long leftOffset,
            MemorySegment right,
            long rightOffset,
            int length) {
        // Backwards, because adjacent keys nearly always differ in their last word.
        for (int at = (length - 1) & -Long.BYTES; at >= 0; at -= Long.BYTES) {
            if (Segments.word(left, leftOffset + at, length - at)
                    != Segments.word(right, rightOffset + at, length - at)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the key at an offset equals {@code right}. Both must have the same length.
     */
    public static boolean equal(MemorySegment left, long leftOffset, byte[] right) {
        int at = 0;
        for (; at + Long.BYTES <= right.length; at += Long.BYTES) {
            if (Segments.u64(left, leftOffset + at) != (long) Layouts.U64_IN_ARRAY.get(right, at)) {
                return false;
            }
        }
        for (; at < right.length; at++) {
            if (Segments.u8(left, leftOffset + at) != right[at]) {
                return false;
            }
        }
        return true;
    }

    /** Compares two keys in native memory; the result is negative if the left key sorts first. */
    public static int compare(
            MemorySegment left,
            long leftOffset,
            int leftLength,
            MemorySegment right,
            long rightOffset,
            int rightLength) {
        int length = Math.min(leftLength, rightLength);
        for (int at = 0; at < length; at += Long.BYTES) {
            long leftWord = prefix(left, leftOffset + at, length - at);
            long rightWord = prefix(right, rightOffset + at, length - at);
            if (leftWord != rightWord) {
                return Long.compareUnsigned(leftWord, rightWord);
            }
        }
        return Integer.compare(leftLength, rightLength);
    }

    /**
     * Compares a key in native memory with an array; the result is negative if the left key sorts
     * first.
     */
    public static int compare(MemorySegment left, long leftOffset, int leftLength, byte[] right) {
        return compare(left, leftOffset, leftLength, right, 0);
    }

    /** Compares two keys whose first {@code equalBytes} bytes are known to be equal. */
    public static int compare(
            MemorySegment left, long leftOffset, int leftLength, byte[] right, int equalBytes) {
        int length = Math.min(leftLength, right.length);
        int at = equalBytes;
        for (; at + Long.BYTES <= length; at += Long.BYTES) {
            long leftWord = Segments.u64(left, leftOffset + at);
            long rightWord = (long) Layouts.U64_IN_ARRAY.get(right, at);
            if (leftWord != rightWord) {
                return Long.compareUnsigned(
                        Long.reverseBytes(leftWord), Long.reverseBytes(rightWord));
            }
        }
        for (; at < length; at++) {
            byte leftByte = Segments.u8(left, leftOffset + at);
            if (leftByte != right[at]) {
                return Byte.compareUnsigned(leftByte, right[at]);
            }
        }
        return Integer.compare(leftLength, right.length);
    }

    /** Returns the length of the longest common prefix of two keys. */
    public static int commonBytes(
            MemorySegment left,
            long leftOffset,
            int leftLength,
            MemorySegment right,
            long rightOffset,
            int rightLength) {
        int length = Math.min(leftLength, rightLength);
        for (int at = 0; at < length; at += Long.BYTES) {
            long difference =
                    Segments.word(left, leftOffset + at, length - at)
                            ^ Segments.word(right, rightOffset + at, length - at);
            if (difference != 0) {
                return at + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
            }
        }
        return length;
    }
}
