package dev.logkv.cli.record;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes CSV fields from UTF-8 bytes, quoting as RFC 4180 requires. A library would decode and
 * re-encode the text, which costs more than the rest of an export. Not thread-safe.
 */
final class CsvFields implements Closeable {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final byte[] NOTHING = {};

    /** Bytes that require a field to be quoted. */
    private final boolean[] special = new boolean[256];

    private final char separator;
    private final OutputStream out;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int length;
    private boolean isLineBegun;
    private boolean quotesAll;

    CsvFields(OutputStream out) {
        this(out, ',', "");
    }

    /** Creates a writer that also quotes fields with any ASCII character of {@code alsoQuoted}. */
    CsvFields(OutputStream out, char separator, String alsoQuoted) {
        this.out = out;
        this.separator = separator;
        (separator + "\"\n\r" + alsoQuoted).chars().forEach(c -> special[c] = true);
    }

    /** Writes the UTF-8 byte order mark. Call it before the first field. */
    void writeByteOrderMark() throws IOException {
        copy(new byte[] {(byte) 0xef, (byte) 0xbb, (byte) 0xbf}, 0, 3);
    }

    /** Sets whether the next fields get quotes even if they need none. */
    void quoteAll(boolean quotesAll) {
        this.quotesAll = quotesAll;
    }

    void write(byte[] field) throws IOException {
        write(field, 0, field.length);
    }

    void write(byte[] bytes, int start, int end) throws IOException {
        boolean needsQuotes = quotesAll || needsQuotes(bytes, start, end);
        if (isLineBegun) {
            put(separator);
        }
        if (needsQuotes) {
            quote(bytes, start, end);
        } else {
            copy(bytes, start, end);
        }
        isLineBegun = true;
    }

    /** Writes a quoted empty field, which readers distinguish from a missing one. */
    void writeQuotes() throws IOException {
        write(NOTHING);
        quote(NOTHING, 0, 0);
    }

    /**
     * Returns whether a field needs quotes: if it contains a special character, or starts a line
     * and could be mistaken for a comment or a byte order mark.
     */
    private boolean needsQuotes(byte[] bytes, int start, int end) {
        if (!isLineBegun && start < end && (bytes[start] == '#' || bytes[start] == (byte) 0xef)) {
            return true;
        }
        for (int i = start; i < end; i++) {
            if (special[bytes[i] & 0xff]) {
                return true;
            }
        }
        return false;
    }

    private void copy(byte[] bytes, int start, int end) throws IOException {
        int count = end - start;
        if (count > buffer.length - length) {
            flush();
            if (count > buffer.length) {
                out.write(bytes, start, count);
                return;
            }
        }
        System.arraycopy(bytes, start, buffer, length, count);
        length += count;
    }

    private void quote(byte[] bytes, int start, int end) throws IOException {
        put('"');
        for (int i = start; i < end; i++) {
            if (bytes[i] == '"') {
                put('"');
            }
            put(bytes[i]);
        }
        put('"');
    }

    private void put(int b) throws IOException {
        if (length == buffer.length) {
            flush();
        }
        buffer[length++] = (byte) b;
    }

    void endLine() throws IOException {
        put('\n');
        isLineBegun = false;
    }

    private void flush() throws IOException {
        out.write(buffer, 0, length);
        length = 0;
    }

    @Override
    public void close() throws IOException {
        try (out) {
            flush();
        }
    }
}
