package dev.logkv.server.type.string;

import static dev.logkv.server.type.string.StringValue.PAGE_BYTES;

import dev.logkv.server.storage.Bytes;

/**
 * Reads and changes the bits of a string through a copy of one page, so that many fields of a page
 * cost one read and one write. Not thread-safe.
 */
final class BitBuffer {
    private final StringValue value;
    private byte[] page = Bytes.EMPTY;
    private int pageStart;
    private boolean dirty;

    BitBuffer(StringValue value) {
        this.value = value;
    }

    /** Returns {@code count} bits, at most 64. Bits past the end of the string read as zeros. */
    long get(long offset, int count) {
        long bits = 0;
        for (long position = offset; position < offset + count; position++) {
            bits <<= 1;
            if (position / Byte.SIZE < value.length()) {
                int index = seek(position);
                bits |= (page[index] & mask(position)) == 0 ? 0 : 1;
            }
        }
        return bits;
    }

    /** Stores the low bits of a number. The string must be long enough. */
    void set(long offset, int count, long bits) {
        for (int i = 0; i < count; i++) {
            int index = seek(offset + i);
            int mask = mask(offset + i);
            boolean on = (bits >>> (count - 1 - i) & 1) != 0;
            page[index] = (byte) (on ? page[index] | mask : page[index] & ~mask);
            dirty = true;
        }
    }

    /** Writes pending changes to the string. The caller saves the key. */
    void flush() {
        if (dirty) {
            value.write(pageStart, page);
            dirty = false;
        }
    }

    /** Returns the mask of a bit within its byte. */
    static int mask(long position) {
        return 0x80 >>> (position % Byte.SIZE);
    }

    /** Loads the page that contains a bit, and returns the index of the bit's byte in it. */
    private int seek(long position) {
        int index = (int) (position / Byte.SIZE);
        if (index < pageStart || index >= pageStart + page.length) {
            flush();
            pageStart = index - index % PAGE_BYTES;
            page = value.read(pageStart, Math.min(PAGE_BYTES, value.length() - pageStart));
        }
        return index - pageStart;
    }
}
