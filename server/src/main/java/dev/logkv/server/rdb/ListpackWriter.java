package dev.logkv.server.rdb;

import java.io.ByteArrayOutputStream;

/** Builds one listpack, as {@link PackedReader} reads it. */
final class ListpackWriter {
    private static final int HEADER_BYTES = Integer.BYTES + Short.BYTES;

    private final ByteArrayOutputStream entries = new ByteArrayOutputStream();
    private final boolean hasShortTrailers;
    private int count;

    ListpackWriter(boolean hasShortTrailers) {
        this.hasShortTrailers = hasShortTrailers;
    }

    void add(long number) {
        int start = entries.size();
        if (number >= 0 && number < 0x80) {
            entries.write((int) number);
        } else {
            boolean isShort = number == (short) number;
            entries.write(isShort ? 0xf1 : 0xf4);
            entries.writeBytes(
                    PayloadWriter.littleEndian(number, isShort ? Short.BYTES : Long.BYTES));
        }
        endEntry(start);
    }

    void add(byte[] string) {
        int start = entries.size();
        if (string.length < 0x40) {
            entries.write(0x80 | string.length);
        } else if (string.length < 0x1000) {
            entries.write(0xe0 | string.length >>> 8);
            entries.write(string.length);
        } else {
            entries.write(0xf0);
            entries.writeBytes(PayloadWriter.littleEndian(string.length, Integer.BYTES));
        }
        entries.writeBytes(string);
        endEntry(start);
    }

    /** Writes the listpack as an RDB string. */
    void writeTo(PayloadWriter out) {
        long bytes = HEADER_BYTES + 1L + entries.size();
        out.length(bytes);
        out.fixed(bytes, Integer.BYTES);
        out.fixed(Math.min(count, PackedReader.UNCOUNTED), Short.BYTES);
        out.raw(entries.toByteArray());
        out.fixed(PackedReader.END, 1);
    }

    private void endEntry(int start) {
        int bytes = entries.size() - start;
        int last =
                hasShortTrailers
                        ? (Integer.SIZE - 1 - Integer.numberOfLeadingZeros(bytes)) / 7
                        : PackedReader.trailerBytes(bytes) - 1;
        for (int i = last; i >= 0; i--) {
            entries.write(((bytes >>> (7 * i)) & 0x7f) | (i == last ? 0 : 0x80));
        }
        count++;
    }
}
