package dev.logkv.server.resp;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;

/** Parses and formats integers and doubles as Redis 7.2 does. */
public final class Numbers {
    public static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";
    public static final String NOT_A_FLOAT = "ERR value is not a valid float";

    /** The length of {@link Long#MIN_VALUE} in decimal. */
    private static final int INTEGER_BYTES_MAX = 20;

    /** Any number of this many digits fits a long. */
    private static final int EXACT_DIGITS_MAX = 18;

    static final int FLOAT_BYTES_MAX = 5 * 1024 - 1;
    static final Pattern DECIMAL =
            Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");
    private static final Pattern HEXADECIMAL =
            Pattern.compile(
                    "[+-]?+0[xX](\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)([pP][+-]?+\\d++)?+");
    private static final Pattern INFINITY =
            Pattern.compile("[+-]?inf(inity)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern ZERO =
            Pattern.compile("[+-]?+(0[xX])?+[0.]*+([eEpP][+-]?+\\d++)?+");

    /** Up to this magnitude, a double without a fraction is printed exactly. */
    private static final double EXACT_MAX = 0x1p62;

    private Numbers() {}

    /**
     * Returns whether the text is a 64-bit integer without a plus sign, spaces or leading zeros.
     */
    public static boolean isInteger(byte[] text) {
        int first = text.length > 1 && text[0] == '-' ? 1 : 0;
        if (text.length == 0
                || text.length > INTEGER_BYTES_MAX
                || (text[first] == '0' && text.length > 1)) {
            return false;
        }
        for (int i = first; i < text.length; i++) {
            if (!isDigit(text[i])) {
                return false;
            }
        }
        return text.length < INTEGER_BYTES_MAX - 1
                || new BigInteger(Text.of(text)).bitLength() < Long.SIZE;
    }

    /** Parses an {@linkplain #isInteger integer}, or fails the command with the given reply. */
    public static long parseInteger(byte[] text, String error) {
        if (!isInteger(text)) {
            throw new CommandException(error);
        }
        boolean negative = text[0] == '-';
        long value = 0;
        for (int i = negative ? 1 : 0; i < text.length; i++) {
            value = value * 10 + (text[i] - '0');
        }
        return negative ? -value : value;
    }

    /**
     * Parses a double, or fails the command with the given reply. Infinity is valid if it is
     * spelled out; NaN, overflow and underflow to zero are not.
     */
    public static double parseDouble(byte[] text, String error) {
        long digits = parseDigits(text);
        if (digits >= 0) {
            return (double) digits;
        }
        String string = text.length > FLOAT_BYTES_MAX ? "" : Text.of(text);
        double value = parseLenient(string);
        if (Double.isNaN(value)
                || (Double.isInfinite(value) && !INFINITY.matcher(string).matches())
                || (value == 0 && !ZERO.matcher(string).matches())) {
            throw new CommandException(error);
        }
        return value;
    }

    /** Parses a double that may overflow or underflow. Returns NaN if the text is not a number. */
    public static double parseLenient(String text) {
        // Most bounds of score ranges take one of these forms, and need no pattern.
        if (text.equals("-inf") || text.equals("+inf")) {
            return text.charAt(0) == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        long digits = parseDigits(Text.bytes(text));
        if (digits >= 0) {
            return (double) digits;
        }
        if (DECIMAL.matcher(text).matches()) {
            return Double.parseDouble(text);
        }
        if (INFINITY.matcher(text).matches()) {
            return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        if (HEXADECIMAL.matcher(text).matches()) {
            return Double.parseDouble(
                    text.contains("p") || text.contains("P") ? text : text + "p0");
        }
        return Double.NaN;
    }

    /** Adds to a counter, or fails the command if the sum overflows. */
    public static long add(long counter, long increment) {
        try {
            return Math.addExact(counter, increment);
        } catch (ArithmeticException e) {
            throw new CommandException("ERR increment or decrement would overflow");
        }
    }

    public static byte[] digits(long value) {
        return Text.bytes(Long.toString(value));
    }

    /** Formats a double other than NaN with the fewest digits that identify it. */
    public static String formatDouble(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "inf" : "-inf";
        }
        if (value == Math.rint(value) && Math.abs(value) <= EXACT_MAX) {
            return Double.compare(value, -0.0) == 0 ? "-0" : Long.toString((long) value);
        }
        BigDecimal shortest = BigDecimal.valueOf(value).stripTrailingZeros();
        int exponent = shortest.precision() - shortest.scale() - 1;
        // Like Redis, use plain notation if that needs at most 7 trailing zeros or 6 decimal
        // places, or if the exponent is between -3 and 3.
        if ((shortest.scale() >= -7 && shortest.scale() <= 6) || Math.abs(exponent) < 4) {
            return shortest.toPlainString();
        }
        return shortest.scaleByPowerOfTen(-exponent).toPlainString()
                + (exponent < 0 ? "e" : "e+")
                + exponent;
    }

    /** Returns the value of a short text that has only digits, or -1 for any other text. */
    private static long parseDigits(byte[] text) {
        long value = 0;
        int count = 0;
        for (; count < Math.min(text.length, EXACT_DIGITS_MAX) && isDigit(text[count]); count++) {
            value = value * 10 + (text[count] - '0');
        }
        return count > 0 && count == text.length ? value : -1;
    }

    private static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }
}
