package dev.logkv.server.type.hyperloglog;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Austin Appleby's MurmurHash64A, with the seed of Redis's sketches. On disk: never change. */
final class MurmurHash {
    private static final long SEED = 0xadc83b19L;
    private static final long MULTIPLIER = 0xc6a4a7935bd1e995L;
    private static final int SHIFT = 47;

    private MurmurHash() {}

    static long of(byte[] element) {
        ByteBuffer input = ByteBuffer.wrap(element).order(ByteOrder.LITTLE_ENDIAN);
        long hash = SEED ^ (element.length * MULTIPLIER);
        while (input.remaining() >= Long.BYTES) {
            hash = (hash ^ (fold(input.getLong() * MULTIPLIER) * MULTIPLIER)) * MULTIPLIER;
        }
        if (input.hasRemaining()) {
            for (int shift = 0; input.hasRemaining(); shift += Byte.SIZE) {
                hash ^= Byte.toUnsignedLong(input.get()) << shift;
            }
            hash *= MULTIPLIER;
        }
        return fold(fold(hash) * MULTIPLIER);
    }

    private static long fold(long bits) {
        return bits ^ (bits >>> SHIFT);
    }
}
