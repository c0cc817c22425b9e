package dev.logkv.server.keyspace;

import java.nio.ByteBuffer;

/** Unsigned LEB128 integers. */
public final class Varints {
    /** The length of the longest encoding. */
    public static final int BYTES_MAX = 10;

    private Varints() {}

    /** Returns the concatenated encodings of the values. */
    public static byte[] encode(long... values) {
        int length = 0;
        for (long value : values) {
            length += length(value);
        }
        ByteBuffer target = ByteBuffer.allocate(length);
        for (long value : values) {
            put(target, value);
        }
        return target.array();
    }

    /** Returns the encoded length of a value. */
    public static int length(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    public static void put(ByteBuffer target, long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            target.put((byte) (rest | 0x80));
        }
        target.put((byte) rest);
    }

    public static long get(ByteBuffer source) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = source.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** Returns the length of a byte string together with its length prefix. */
    public static int prefixedLength(byte[] bytes) {
        return length(bytes.length) + bytes.length;
    }

    public static void putPrefixed(ByteBuffer target, byte[] bytes) {
        put(target, bytes.length);
        target.put(bytes);
    }

    public static byte[] getPrefixed(ByteBuffer source) {
        byte[] bytes = new byte[(int) get(source)];
        source.get(bytes);
        return bytes;
    }
}
