package dev.logkv.engine.table.legacy;

/** Reads the bytes and varints in an array, which may be corrupt. */
final class Numbers {
    private final byte[] bytes;

    /** The index of the next byte. */
    int at;

    Numbers(byte[] bytes, int start) {
        this.bytes = bytes;
        this.at = start;
    }

    byte nextByte() {
        require(at < bytes.length);
        return bytes[at++];
    }

    long next() {
        long number = 0;
        byte next = -1;
        for (int shift = 0; next < 0; shift += 7) {
            require(shift < Long.SIZE - 1);
            next = nextByte();
            number |= (next & 0x7fL) << shift;
        }
        return number;
    }

    int next(int max) {
        long number = next();
        require(number <= max);
        return (int) number;
    }

    /** Throws {@link IllegalArgumentException} unless the bytes meet a condition. */
    static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("the rows are malformed");
        }
    }
}
