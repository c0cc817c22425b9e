package dev.logkv.engine.typed.codec;

import dev.logkv.KeyCodec;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/**
 * The order-preserving codec for {@link BigInteger}: a length, followed by the shortest two's
 * complement form. The length is negated for negative numbers, so that greater magnitudes sort
 * first.
 */
final class BigIntegerCodec implements KeyCodec<BigInteger> {

    @Override
    public byte[] encode(BigInteger value) {
        byte[] digits = value.toByteArray();
        return ByteBuffer.allocate(Integer.BYTES + digits.length)
                .putInt(length(value, digits) ^ Integer.MIN_VALUE)
                .put(digits)
                .array();
    }

    @Override
    public BigInteger decode(byte[] bytes) {
        if (bytes.length > Integer.BYTES) {
            var value = new BigInteger(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
            int stored = ByteBuffer.wrap(bytes).getInt() ^ Integer.MIN_VALUE;
            if (stored == length(value, value.toByteArray())
                    && Math.abs(stored) == bytes.length - Integer.BYTES) {
                return value;
            }
        }
        throw Malformed.bytes("a length-prefixed BigInteger", bytes);
    }

    private static int length(BigInteger value, byte[] digits) {
        return value.signum() < 0 ? -digits.length : digits.length;
    }
}
