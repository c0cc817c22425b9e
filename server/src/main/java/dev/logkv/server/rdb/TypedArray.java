package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.CborDecoder.fraction;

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
            case FLOAT_16 -> fraction(Float.float16ToFloat((short) bits));
            case BFLOAT_16 -> fraction(Float.intBitsToFloat((int) bits << 16));
            case FLOAT_32 -> fraction(Float.intBitsToFloat((int) bits));
            case FLOAT_64 -> fraction(Double.longBitsToDouble(bits));
        };
    }
}
