package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import dev.logkv.server.resp.Numbers;

/** Reads a listpack, or its predecessor, a ziplist: a string that holds strings and integers. */
final class PackedReader {
    static final int END = 0xff;

    /** The header's entry count if the real count is too large for its 16 bits. */
    static final int UNCOUNTED = 0xffff;

    private static final String MALFORMED = "a listpack or ziplist is malformed";

    private final RdbInput input;
    private final boolean isZiplist;
    private final long declaredCount;
    private long count;

    /** Reads the next RDB string from {@code outer}, and opens it as a listpack or ziplist. */
    PackedReader(RdbInput outer, boolean isZiplist) {
        this.isZiplist = isZiplist;
        input = outer.nested();
        require(input.remaining() == input.unsigned(Integer.BYTES), MALFORMED);
        input.skip(isZiplist ? Integer.BYTES : 0); // the offset of the last entry
        declaredCount = input.unsigned(Short.BYTES);
    }

    /**
     * Returns the size of a listpack entry's trailer, which stores the entry's length in seven bits
     * per byte. The boundary lengths 16383, 2097151 and so on take one byte more than they need.
     */
    static int trailerBytes(long entryBytes) {
        return entryBytes < 128
                ? 1
                : Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(entryBytes + 1), 7);
    }

    boolean hasNext() {
        if (input.peek() != END) {
            return true;
        }
        require(
                input.remaining() == 1 && (declaredCount == count || declaredCount == UNCOUNTED),
                MALFORMED);
        return false;
    }

    /** Returns the next entry. An integer is returned as decimal digits. */
    byte[] next() {
        require(hasNext(), MALFORMED);
        count++;
        if (isZiplist) {
            input.skip(input.next() == 0xfe ? Integer.BYTES : 0); // the previous entry's size
            return ziplistEntry();
        }
        long start = input.position();
        byte[] entry = listpackEntry();
        skipTrailer(input.position() - start);
        return entry;
    }

    long nextInteger() {
        byte[] digits = next();
        require(Numbers.isInteger(digits), MALFORMED);
        return Numbers.parseInteger(digits, MALFORMED);
    }

    /**
     * Checks and skips an entry's trailer. Also accepts a trailer without the extra byte described
     * at {@link #trailerBytes}, as Redis 8.8 and Valkey 9.1 write it.
     */
    private void skipTrailer(long entryBytes) {
        long size = input.next();
        for (int left = trailerBytes(entryBytes) - 1; left > 0 && size != entryBytes; left--) {
            size = size << 7 | (input.next() & 0x7f);
        }
        require(size == entryBytes, MALFORMED);
    }

    private byte[] listpackEntry() {
        int first = input.next();
        if (first < 0x80) {
            return Numbers.digits(first);
        } else if (first < 0xc0) {
            return input.bytes(first & 0x3f);
        } else if (first < 0xe0) {
            return Numbers.digits(((first << 8 | input.next()) << 19) >> 19); // 13 signed bits
        } else if (first < 0xf0) {
            return input.bytes((first & 0x0f) << 8 | input.next());
        }
        return switch (first) {
            case 0xf0 -> input.bytes(input.unsigned(Integer.BYTES));
            case 0xf1 -> integer(2);
            case 0xf2 -> integer(3);
            case 0xf3 -> integer(4);
            case 0xf4 -> integer(8);
            default -> throw new RdbException(MALFORMED);
        };
    }

    private byte[] ziplistEntry() {
        if (input.peek() <= RdbInput.LENGTH_32) {
            return input.bytes(input.length());
        }
        int first = input.next();
        return switch (first) {
            case 0xfe -> integer(1);
            case 0xc0 -> integer(2);
            case 0xf0 -> integer(3);
            case 0xd0 -> integer(4);
            case 0xe0 -> integer(8);
            default -> {
                require(first > 0xf0 && first != END, MALFORMED);
                yield Numbers.digits(first - 0xf1L);
            }
        };
    }

    private byte[] integer(int bytes) {
        return Numbers.digits(input.signed(bytes));
    }
}
