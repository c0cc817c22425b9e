package dev.logkv.server.type.hyperloglog;

import dev.logkv.server.type.string.Longs;

/** Otmar Ertl's improved estimator for HyperLogLog, which needs no tables of bias corrections. */
final class Cardinality {
    private static final double ALPHA = 0.5 / StrictMath.log(2);

    private Cardinality() {}

    /** Estimates the number of distinct elements from the registers' values. */
    static long of(byte[] ranks) {
        int[] histogram = new int[1 << DenseRegisters.BITS];
        // Count each byte of a word apart, because increments of one counter wait for each other.
        int[] counts = new int[Long.BYTES << DenseRegisters.BITS];
        for (int i = 0; i < ranks.length; i += Long.BYTES) {
            long word = Longs.get(ranks, i);
            if (word != 0) {
                counts[(int) word & 63]++;
                counts[64 + ((int) (word >>> 8) & 63)]++;
                counts[128 + ((int) (word >>> 16) & 63)]++;
                counts[192 + ((int) (word >>> 24) & 63)]++;
                counts[256 + ((int) (word >>> 32) & 63)]++;
                counts[320 + ((int) (word >>> 40) & 63)]++;
                counts[384 + ((int) (word >>> 48) & 63)]++;
                counts[448 + ((int) (word >>> 56) & 63)]++;
            }
        }
        histogram[0] = ranks.length;
        for (int i = 0; i < counts.length; i++) {
            histogram[i % histogram.length] += counts[i];
            histogram[0] -= counts[i];
        }
        if (histogram[0] == ranks.length) {
            return 0;
        }
        double registers = ranks.length;
        double weight = registers * tau(1 - histogram[Registers.RANK_MAX] / registers);
        for (int rank = Registers.RANK_MAX - 1; rank > 0; rank--) {
            weight = (weight + histogram[rank]) / 2;
        }
        weight += registers * sigma(histogram[0] / registers);
        return Math.round(ALPHA * registers * registers / weight);
    }

    /**
     * Returns the correction term for a fraction x of empty registers: {@code x + sum(x^(2^k) *
     * 2^(k-1))}, summed over k = 1, 2, ...
     */
    private static double sigma(double share) {
        double sum = share;
        int exponent = 0;
        for (double power = share * share; power > 0; power *= power) {
            sum += Math.scalb(power, exponent++);
        }
        return sum;
    }

    /**
     * Returns the correction term for saturated registers, given the fraction x that is not
     * saturated: {@code (1 - x - sum((1 - x^(2^-k))^2 * 2^-k)) / 3}, summed over k = 1, 2, ...
     */
    private static double tau(double share) {
        double sum = 1 - share;
        double root = share;
        for (int k = 1; k <= Double.PRECISION && root < 1; k++) {
            root = Math.sqrt(root);
            sum -= Math.scalb((1 - root) * (1 - root), -k);
        }
        return sum / 3;
    }
}
