package dev.logkv.server.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A byte string as a map key, in unsigned order. It is comparable so that a hash map stays fast if
 * a client chooses colliding keys. The array must not change.
 */
public final class Bytes implements Comparable<Bytes> {
    public static final byte[] EMPTY = {};

    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** 2^64 divided by the golden ratio. */
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private final byte[] array;
    private final int hash;

    public Bytes(byte[] array) {
        this.array = array;
        this.hash = hash(array);
    }

    public static byte[] concat(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    /** Returns eight big-endian bytes, which sort like the unsigned number. */
    public static byte[] ofLong(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    public byte[] array() {
        return array;
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes that && hash == that.hash && Arrays.equals(array, that.array);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /**
     * Hashes an array. With {@link Arrays#hashCode}, most keys that end in a binary counter would
     * collide.
     */
    static int hash(byte[] array) {
        long hash = array.length;
        int i = 0;
        for (; i + Long.BYTES <= array.length; i += Long.BYTES) {
            hash = (hash ^ (long) WORDS.get(array, i)) * MULTIPLIER;
            hash ^= hash >>> 32;
        }
        long rest = 0;
        for (; i < array.length; i++) {
            rest = rest << Byte.SIZE | (array[i] & 0xff);
        }
        return (int) (((hash ^ rest) * MULTIPLIER) >>> 32);
    }
}
