package dev.logkv.server.keyspace;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * SipHash-1-3 (Aumasson and Bernstein, 2012), a keyed hash, so that clients cannot choose names
 * that share a cursor position. Its results are on disk: never change it.
 */
final class SipHash {
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int FINAL_ROUNDS = 3;

    private final long key0;
    private final long key1;

    SipHash(long key0, long key1) {
        this.key0 = key0;
        this.key1 = key1;
    }

    long hash(byte[] input) {
        long v0 = key0 ^ 0x736f6d6570736575L;
        long v1 = key1 ^ 0x646f72616e646f6dL;
        long v2 = key0 ^ 0x6c7967656e657261L;
        long v3 = key1 ^ 0x7465646279746573L;
        int words = input.length / Long.BYTES + 1;
        for (int round = 0; round < words + FINAL_ROUNDS; round++) {
            long word = round < words ? word(input, round * Long.BYTES) : 0;
            v3 ^= word;
            if (round == words) {
                v2 ^= 0xff;
            }
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32) + v3;
            v2 += v1;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 = Long.rotateLeft(v2, 32);
            v0 ^= word;
        }
        return v0 ^ v1 ^ v2 ^ v3;
    }

    /** Reads a 64-bit input word. The last word holds the remaining bytes and the input length. */
    private static long word(byte[] input, int from) {
        if (from + Long.BYTES <= input.length) {
            return (long) WORDS.get(input, from);
        }
        long word = (long) input.length << 56;
        for (int i = from; i < input.length; i++) {
            word |= (input[i] & 0xffL) << (Byte.SIZE * (i - from));
        }
        return word;
    }
}
