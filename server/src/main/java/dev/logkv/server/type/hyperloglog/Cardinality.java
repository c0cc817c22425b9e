package dev.logkv.server.type.hyperloglog;

/** Otmar Ertl's improved estimator for HyperLogLog, which needs no tables of bias corrections. */
final class Cardinality {
    private static final double ALPHA = 0.5 / StrictMath.log(2);

    private Cardinality() {}

    /** Estimates the number of distinct elements from one rank per register. */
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

    /** Corrects for a share x of empty registers: x plus all x^(2^k) 2^(k-1), for k from 1. */
    private static double sigma(double share) {
        double sum = share;
        int exponent = 0;
        for (double power = share * share; power > 0; power *= power) {
            sum += Math.scalb(power, exponent++);
        }
        return sum;
    }

    /**
     * Corrects for a share 1 - x of full registers: a third of 1 - x minus all (1 - x^(2^-k))^2
     * 2^-k.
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
