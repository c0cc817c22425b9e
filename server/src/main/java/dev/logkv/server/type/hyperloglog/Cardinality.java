package dev.logkv.server.type.hyperloglog;

/** Otmar Ertl's improved estimator for HyperLogLog, which needs no tables of bias corrections. */
final class Cardinality {
    private static final double ALPHA = 0.5 / StrictMath.log(2);

    private Cardinality() {}

    /** Estimates the number of distinct elements from the registers' values. */
    static long of(byte[] ranks) {
        int[] histogram = new int[1 << DenseRegisters.BITS];
        for (byte rank : ranks) {
            histogram[rank]++;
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
