package dev.logkv.server.resp;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/**
 * The arithmetic of {@code INCRBYFLOAT}, which Redis does in C's {@code long double}. This emulates
 * the 64-bit significand of x86-64, so that both servers store the same digits.
 */
public final class LongDouble {
    private static final int SIGNIFICAND_BITS = 64;
    private static final int FRACTION_DIGITS = 17;
    private static final BigDecimal MAX = new BigDecimal("1.18973149535723176502e4932");
    private static final BigDecimal MIN = new BigDecimal("3.6e-4951");

    /** The number, or null if it is infinite. */
    private final @Nullable BigDecimal value;

    private LongDouble(@Nullable BigDecimal value) {
        this.value = value;
    }

    /** Parses a number, or fails the command with the given reply. */
    public static LongDouble parse(byte[] text, String error) {
        if (text.length > Numbers.FLOAT_BYTES_MAX
                || !Numbers.DECIMAL.matcher(Text.of(text)).matches()) {
            double other = Numbers.parseDouble(text, error);
            return new LongDouble(Double.isInfinite(other) ? null : new BigDecimal(other));
        }
        BigDecimal exact;
        try {
            exact = new BigDecimal(Text.of(text));
        } catch (NumberFormatException e) { // the exponent does not fit an int
            throw new CommandException(error);
        }
        if (exact.signum() != 0
                && (exact.abs().compareTo(MAX) > 0 || exact.abs().compareTo(MIN) < 0)) {
            throw new CommandException(error);
        }
        return new LongDouble(round(exact));
    }

    public boolean isInfinite() {
        return value == null;
    }

    /** Returns the text of the sum, or fails the command if it is not finite. */
    public byte[] plus(LongDouble other) {
        BigDecimal sum =
                value == null || other.value == null ? null : round(value.add(other.value));
        if (sum == null || sum.abs().compareTo(MAX) > 0) {
            throw new CommandException("ERR increment would produce NaN or Infinity");
        }
        return Text.bytes(
                sum.setScale(FRACTION_DIGITS, RoundingMode.HALF_EVEN)
                        .stripTrailingZeros()
                        .toPlainString());
    }

    /** Rounds to the nearest number with a 64-bit binary significand. */
    private static BigDecimal round(BigDecimal exact) {
        if (exact.signum() == 0) {
            return BigDecimal.ZERO;
        }
        // First scale it to more bits than are needed, to find its binary magnitude.
        int shift = SIGNIFICAND_BITS + 4 * Math.max(0, exact.scale() - exact.precision() + 1);
        shift -= timesPowerOfTwo(exact.abs(), shift).toBigInteger().bitLength() - SIGNIFICAND_BITS;
        return timesPowerOfTwo(
                timesPowerOfTwo(exact, shift).setScale(0, RoundingMode.HALF_EVEN), -shift);
    }

    private static BigDecimal timesPowerOfTwo(BigDecimal value, int exponent) {
        return value.multiply(
                exponent >= 0
                        ? BigDecimal.TWO.pow(exponent)
                        : new BigDecimal("0.5").pow(-exponent));
    }
}
