package dev.logkv.server.type.zset;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The copy of a leaf's keys in a {@link RankTree}: each key after a length byte, in order. It takes
 * one point read, where the score index takes a seek in every sorted run.
 */
final class KeyList {
    /** A leaf with a longer key has no list. */
    static final int KEY_BYTES_MAX = 64;

    private KeyList() {}

    /** Returns the number of keys before one, which need not exist. */
    static int countBefore(byte[] list, byte[] key) {
        int count = 0;
        for (int offset = 0; precedes(list, offset, key); offset += 1 + list[offset]) {
            count++;
        }
        return count;
    }

    static byte[] keyAt(byte[] list, long index) {
        int offset = 0;
        for (long passed = 0; passed < index; passed++) {
            offset += 1 + list[offset];
        }
        return Arrays.copyOfRange(list, offset + 1, offset + 1 + list[offset]);
    }

    /** Returns a list with a key that was absent. */
    static byte[] with(byte[] list, byte[] key) {
        int offset = offsetOf(list, key);
        return ByteBuffer.allocate(list.length + 1 + key.length)
                .put(list, 0, offset)
                .put((byte) key.length)
                .put(key)
                .put(list, offset, list.length - offset)
                .array();
    }

    /** Returns a list without one of its keys. */
    static byte[] without(byte[] list, byte[] key) {
        int offset = offsetOf(list, key);
        byte[] rest = Arrays.copyOf(list, list.length - 1 - key.length);
        System.arraycopy(list, offset + 1 + key.length, rest, offset, rest.length - offset);
        return rest;
    }

    private static int offsetOf(byte[] list, byte[] key) {
        int offset = 0;
        while (precedes(list, offset, key)) {
            offset += 1 + list[offset];
        }
        return offset;
    }

    private static boolean precedes(byte[] list, int offset, byte[] key) {
        int from = offset + 1;
        return offset < list.length
                && Arrays.compareUnsigned(list, from, from + list[offset], key, 0, key.length) < 0;
    }
}
