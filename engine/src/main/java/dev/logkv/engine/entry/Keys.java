package dev.logkv.engine.entry;

import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.Segments;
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
        if (key.length - from >= Long.BYTES) {
            return Long.reverseBytes((long) Layouts.U64_IN_ARRAY.get(key, from));
        }
        long prefix = 0;
        for (int i = 0; i < key.length - from; i++) {
            prefix |= (key[from + i] & 0xffL) << (56 - 8 * i);
        }
        return prefix;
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

    /** Compares two keys whose {@linkplain #prefix prefixes} are equal. */
    public static int compareAfterPrefix(
            MemorySegment left,
            long leftOffset,
            int leftLength,
            MemorySegment right,
            long rightOffset,
            int rightLength) {
        // If one key ends within the prefix, the rest of the other key's prefix is zeros.
        return Math.min(leftLength, rightLength) <= Long.BYTES
                ? Integer.compare(leftLength, rightLength)
                : compare(
                        left,
                        leftOffset + Long.BYTES,
                        leftLength - Long.BYTES,
                        right,
                        rightOffset + Long.BYTES,
                        rightLength - Long.BYTES);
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
