package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;

/**
 * Corrects a single-bit error using the expected CRC32C. A flipped bit is the most common
 * corruption caused by memory and cables. A CRC is linear, so the checksum difference depends only
 * on the bit's position, and it is unique for each position within 2^31 bits.
 *
 * <p>Other corruption is mistaken for a single-bit error with a probability of bits / 2^32. Use
 * this only on bytes that are also validated in another way, and never on user data.
 */
public final class FlippedBit {

    /**
     * The CRC32C polynomial, bit-reversed. It is also the checksum difference that the last bit
     * causes.
     */
    private static final int POLYNOMIAL = 0x82F63B78;

    private FlippedBit() {}

    /**
     * Corrects a single flipped bit in place.
     *
     * @param bytes modified only if such a bit is found
     * @param expected the expected CRC32C
     * @return the index of the corrected byte, or -1 if no single bit explains the checksum
     */
    public static int correct(byte[] bytes, int expected) {
        return correct(bytes, bytes.length, expected);
    }

    /**
     * Corrects a single flipped bit in bytes that end with their own checksum, as headers do. The
     * bit may be in the checksum.
     *
     * @return the index of the corrected byte, or -1 if no single bit explains the checksum
     */
    public static int correctSealed(byte[] bytes) {
        int length = bytes.length - Integer.BYTES;
        MemorySegment sealed = MemorySegment.ofArray(bytes);
        int expected = sealed.get(Layouts.U32, length);
        int actual = Envelope.checksum(sealed, length);
        // If just one checksum bit differs, that bit was flipped: no data bit has this effect.
        if (Integer.bitCount(actual ^ expected) == 1) {
            sealed.set(Layouts.U32, length, actual);
            return length + Integer.numberOfTrailingZeros(actual ^ expected) / Byte.SIZE;
        }
        return correct(bytes, length, expected);
    }

    private static int correct(byte[] bytes, int length, int expected) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        int wanted = (int) crc.getValue() ^ expected;
        int difference = POLYNOMIAL;
        for (int at = length - 1; at >= 0; at--) {
            for (int bit = Byte.SIZE - 1; bit >= 0; bit--) {
                if (difference == wanted) {
                    bytes[at] ^= (byte) (1 << bit);
                    return at;
                }
                difference = (difference >>> 1) ^ ((difference & 1) == 0 ? 0 : POLYNOMIAL);
            }
        }
        return -1;
    }
}
