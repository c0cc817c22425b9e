package dev.logkv.server.search.index;

import com.dynatrace.hash4j.hashing.Hashing;

/**
 * A fixed pseudorandom rotation, which spreads a vector's length evenly over its dimensions. Stored
 * {@link Codes} depend on it: never change.
 */
final class Rotation {
    private static final int ROUNDS = 3;
    private static final float HALF_ROOT = (float) Math.sqrt(0.5);

    private Rotation() {}

    /**
     * Rotates a vector in place. Each round flips signs, and applies a Hadamard transform to the
     * first or the last power of two of the dimensions. If that is not all, it mixes the halves.
     */
    static void apply(float[] vector) {
        int size = Integer.highestOneBit(vector.length);
        for (int round = 0; round < ROUNDS; round++) {
            int from = round % 2 * (vector.length - size);
            flipAndScale(vector, from, size, round);
            for (int span = 1; span < size; span *= 2) {
                for (int start = from; start < from + size; start += 2 * span) {
                    butterfly(vector, start, span, 1);
                }
            }
            if (size < vector.length) {
                butterfly(vector, 0, vector.length / 2, HALF_ROOT);
            }
        }
    }

    private static void flipAndScale(float[] vector, int from, int size, int round) {
        int scale = Float.floatToRawIntBits((float) (1 / Math.sqrt(size)));
        for (int start = 0; start < size; start += Long.SIZE) {
            long signs = Hashing.xxh3_64().hashLongToLong((long) round << 32 | start);
            for (int i = 0; i < Math.min(Long.SIZE, size); i++) {
                vector[from + start + i] *= Float.intBitsToFloat(scale | (int) (signs >>> i) << 31);
            }
        }
    }

    /** Replaces two adjacent spans by their sum and their difference, times a factor. */
    private static void butterfly(float[] vector, int start, int span, float factor) {
        for (int i = start; i < start + span; i++) {
            float first = vector[i];
            float second = vector[i + span];
            vector[i] = (first + second) * factor;
            vector[i + span] = (first - second) * factor;
        }
    }
}
