package dev.logkv.engine.typed.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.logkv.KeyCodec;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The order-preserving codec for {@link BigDecimal}: a sign byte, a decimal exponent, the
 * significant digits and a terminator. All but the sign are inverted for a negative number, so that
 * greater magnitudes sort first. Numbers that differ only in scale have the same encoding.
 */
final class DecimalCodec implements KeyCodec<BigDecimal> {

    /**
     * The sign byte of zero, which is also its entire encoding. Negative numbers start with {@code
     * ZERO - 1}, and positive numbers with {@code ZERO + 1}. Stored on disk: never change it.
     */
    private static final int ZERO = 0x80;

    /**
     * The terminator of the digits, which sorts before every digit. Stored on disk: never change
     * it.
     */
    private static final byte END = '.';

    /** The length of the sign byte plus the exponent. */
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    /**
     * The maximum number of trailing zeros that decoding expands, returning 1000 instead of 1E+3.
     * An integer with more zeros keeps a negative scale, because expanding it would be expensive.
     */
    private static final int PLAIN_ZEROS_MAX = 64;

    @Override
    public byte[] encode(BigDecimal value) {
        if (value.signum() == 0) {
            return new byte[] {(byte) ZERO};
        }
        BigInteger unscaled = value.unscaledValue().abs();
        String digits =
                unscaled.bitLength() < Long.SIZE
                        ? Long.toString(unscaled.longValue())
                        : unscaled.toString();
        long exponent = (long) digits.length() - value.scale();
        if (exponent != (int) exponent) {
            throw new IllegalArgumentException("the exponent of " + value + " must fit in an int");
        }
        int length = digits.length();
        while (digits.charAt(length - 1) == '0') {
            length--;
        }
        byte[] bytes =
                ByteBuffer.allocate(HEADER_BYTES + length + 1)
                        .put((byte) (ZERO + value.signum()))
                        .putInt((int) exponent ^ Integer.MIN_VALUE)
                        .put(digits.getBytes(US_ASCII), 0, length)
                        .put(END)
                        .array();
        return value.signum() < 0 ? invert(bytes) : bytes;
    }

    @Override
    public BigDecimal decode(byte[] bytes) {
        try {
            BigDecimal value = bytes.length <= HEADER_BYTES + 1 ? BigDecimal.ZERO : read(bytes);
            if (Arrays.equals(encode(value), bytes)) {
                return value;
            }
        } catch (NumberFormatException | ArithmeticException e) {
            // reported below, like any other malformed encoding
        }
        throw Malformed.bytes("a decimal key", bytes);
    }

    private static BigDecimal read(byte[] stored) {
        boolean isNegative = (stored[0] & 0xff) < ZERO;
        byte[] bytes = isNegative ? invert(stored.clone()) : stored;
        int length = bytes.length - HEADER_BYTES - 1;
        int exponent = ByteBuffer.wrap(bytes).getInt(1) ^ Integer.MIN_VALUE;
        var digits = new BigInteger(new String(bytes, HEADER_BYTES, length, US_ASCII));
        int scale = Math.subtractExact(length, exponent);
        var value = new BigDecimal(isNegative ? digits.negate() : digits, scale);
        return scale < 0 && scale >= -PLAIN_ZEROS_MAX ? value.setScale(0) : value;
    }

    /** Inverts all bytes but the sign byte in place, and returns the array. */
    private static byte[] invert(byte[] bytes) {
        for (int i = 1; i < bytes.length; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
        return bytes;
    }
}
