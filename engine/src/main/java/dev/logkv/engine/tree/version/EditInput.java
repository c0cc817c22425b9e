package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.entry.BucketKey;
import java.util.Arrays;

/** Decodes the fields of a version edit from untrusted bytes. Not thread-safe. */
final class EditInput {

    /** Thrown if the bytes are not a valid edit. */
    static final class Malformed extends Exception {

        private static final long serialVersionUID = 1L;

        Malformed(String problem) {
            super(problem);
        }
    }

    private final byte[] bytes;
    private final int end;
    private int at;

    EditInput(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.at = from;
        this.end = end;
    }

    boolean hasMore() {
        return at < end;
    }

    int u8() throws Malformed {
        need(1);
        return bytes[at++] & 0xff;
    }

    int u32() throws Malformed {
        int value = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            value |= u8() << (8 * i);
        }
        return value;
    }

    long u64() throws Malformed {
        long low = Integer.toUnsignedLong(u32());
        return (long) u32() << Integer.SIZE | low;
    }

    /**
     * Reads a varint written by {@link EditOutput#number}. Only the shortest encoding is accepted.
     */
    long number() throws Malformed {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            int next = u8();
            value |= (next & 0x7fL) << shift;
            if (next <= 0x7f) {
                if (next == 0 && shift > 0) {
                    break;
                }
                return value;
            }
        }
        throw new Malformed("a varint is too long or not in its shortest form");
    }

    int number(int max) throws Malformed {
        long value = number();
        if (value > max) {
            throw new Malformed("a number is " + value + "; must be at most " + max);
        }
        return (int) value;
    }

    BucketKey place() throws Malformed {
        int bucket = number(Integer.MAX_VALUE);
        int length = number(end - at);
        need(length);
        byte[] key = Arrays.copyOfRange(bytes, at, at + length);
        at += length;
        return new BucketKey(bucket, key);
    }

    private void need(int count) throws Malformed {
        if (count > end - at) {
            throw new Malformed("a change extends past the end of its record");
        }
    }
}
