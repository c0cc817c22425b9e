package dev.logkv.server.rank;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the keys of one leaf of a {@link RankTree}, which saves a query the scan of the store.
 * The keys are packed in order, each after a length byte, in an array of a fixed size. Not
 * thread-safe.
 */
final class KeyList {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final int KEY_BYTES_MAX = 255;

    /** The estimated heap size without the keys, including its entry in the {@link RankCache}. */
    private static final int OVERHEAD_BYTES = 96;

    private final byte[] bytes;
    private int end;

    private KeyList(int capacity) {
        bytes = new byte[capacity];
    }

    /** Returns a list of sorted keys with room for some more, or null if a key is too long. */
    static @Nullable KeyList of(List<byte[]> keys) {
        int size = keys.stream().mapToInt(key -> 1 + key.length).sum();
        var list = new KeyList(size + size / 4 + KEY_BYTES_MAX / 2);
        return keys.stream().allMatch(key -> list.insert(list.end, key)) ? list : null;
    }

    /** Returns the score with which a key begins, as a number in the same order as the keys. */
    static long scoreOf(byte[] bytes, int offset) {
        return (long) LONG.get(bytes, offset) ^ Long.MIN_VALUE;
    }

    long heapBytes() {
        return (long) OVERHEAD_BYTES + bytes.length;
    }

    /** Returns the number of keys before a key, which need not exist. */
    int countBefore(byte[] key) {
        int count = 0;
        for (int offset = 0; precedes(offset, key); offset = after(offset)) {
            count++;
        }
        return count;
    }

    byte[] keyAt(long index) {
        int offset = 0;
        for (long passed = 0; passed < index; passed++) {
            offset = after(offset);
        }
        return Arrays.copyOfRange(bytes, offset + 1, after(offset));
    }

    /**
     * Inserts a key if the change is 1, or removes it if the change is -1. Returns false if the
     * list has no room for the key; the caller must then discard the list.
     */
    boolean change(byte[] key, int change) {
        int offset = 0;
        while (precedes(offset, key)) {
            offset = after(offset);
        }
        if (change > 0) {
            return insert(offset, key);
        }
        int next = after(offset);
        assert Arrays.equals(bytes, offset + 1, next, key, 0, key.length) : "an absent key";
        System.arraycopy(bytes, next, bytes, offset, end - next);
        end -= next - offset;
        return true;
    }

    private boolean insert(int offset, byte[] key) {
        if (key.length > KEY_BYTES_MAX || end + 1 + key.length > bytes.length) {
            return false;
        }
        System.arraycopy(bytes, offset, bytes, offset + 1 + key.length, end - offset);
        bytes[offset] = (byte) key.length;
        System.arraycopy(key, 0, bytes, offset + 1, key.length);
        end += 1 + key.length;
        return true;
    }

    private int after(int offset) {
        return offset + 1 + Byte.toUnsignedInt(bytes[offset]);
    }

    private boolean precedes(int offset, byte[] key) {
        if (offset == end) {
            return false;
        }
        long score = scoreOf(bytes, offset + 1);
        return score == scoreOf(key, 0)
                ? Arrays.compareUnsigned(bytes, offset + 1, after(offset), key, 0, key.length) < 0
                : score < scoreOf(key, 0);
    }
}
