package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.CborDecoder.fraction;
import static dev.logkv.server.rdb.RdbException.require;

import java.util.function.IntToDoubleFunction;

/** The element types of CBOR's numeric arrays: RFC 8746's little-endian ones, and bfloat16. */
enum TypedArray {
    UINT_8(64, 1),
    UINT_16(69, 2),
    UINT_32(70, 4),
    UINT_64(71, 8),
    INT_8(72, 1),
    INT_16(77, 2),
    INT_32(78, 4),
    INT_64(79, 8),
    FLOAT_16(84, 2),
    FLOAT_32(85, 4),
    FLOAT_64(86, 8),
    BFLOAT_16(65_536, 2);

    private static final int SIGN_16 = 0x8000;

    /** The exponent of the largest power of ten that a double holds exactly. */
    private static final int EXACT_EXPONENT_MAX = 22;

    final int elementBytes;
    private final int tag;

    TypedArray(int tag, int elementBytes) {
        this.tag = tag;
        this.elementBytes = elementBytes;
    }

    static TypedArray ofTag(long tag) {
        for (TypedArray type : values()) {
            if (type.tag == tag) {
                return type;
            }
        }
        throw RdbException.unsupported(
                "the CBOR tag " + Long.toUnsignedString(tag) + " is not supported");
    }

    /** Reads an element as JSON. A float gets the fewest digits that identify it in its width. */
    String next(RdbInput input) {
        long bits = input.unsigned(elementBytes);
        int padding = Long.SIZE - 8 * elementBytes;
        return switch (this) {
            case UINT_8, UINT_16, UINT_32, UINT_64 -> Long.toUnsignedString(bits);
            case INT_8, INT_16, INT_32, INT_64 -> Long.toString(bits << padding >> padding);
            case FLOAT_16 -> shortest((int) bits, half -> Float.float16ToFloat((short) half));
            case BFLOAT_16 -> shortest((int) bits, half -> Float.intBitsToFloat(half << 16));
            case FLOAT_32 -> shortest(Float.intBitsToFloat((int) bits));
            case FLOAT_64 -> fraction(Double.longBitsToDouble(bits));
        };
    }

    private static String shortest(float value) {
        String digits = Float.toString(value);
        return Float.isFinite(value) && !digits.contains("E")
                ? digits
                : fraction(Double.parseDouble(digits));
    }

    /**
     * Formats a 16-bit float as the shortest decimal that lies strictly between the midpoints to
     * its two neighbors.
     */
    private static String shortest(int bits, IntToDoubleFunction decoder) {
        int magnitude = bits & ~SIGN_16;
        double value = decoder.applyAsDouble(magnitude);
        require(Double.isFinite(value), "a JSON number is not finite");
        if (magnitude == 0) {
            return fraction(decoder.applyAsDouble(bits));
        }
        double below = value - decoder.applyAsDouble(magnitude - 1);
        double above = decoder.applyAsDouble(magnitude + 1) - value;
        double low = value - below / 2;
        double high = value + (Double.isFinite(above) ? above : below) / 2;
        for (int exponent = (int) Math.floor(Math.log10(value)); ; exponent--) {
            double unit = Math.pow(10, exponent);
            long digits = (long) Math.rint(value / unit);
            // At a power of two, the interval reaches twice as far up as down.
            digits += digits * unit <= low ? 1 : 0;
            double decimal =
                    exponent < 0 && exponent >= -EXACT_EXPONENT_MAX
                            ? digits / Math.pow(10, -exponent)
                            : Double.parseDouble(digits + "e" + exponent);
            if (low < decimal && decimal < high) {
                return fraction(bits == magnitude ? decimal : -decimal);
            }
        }
    }
}
