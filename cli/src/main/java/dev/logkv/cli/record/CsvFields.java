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
        copy(new byte[] {(byte) 0xef, (byte) 0xbb, (byte) 0xbf});
    }

    /** Sets whether the next fields get quotes even if they need none. */
    void quoteAll(boolean quotesAll) {
        this.quotesAll = quotesAll;
    }

    void write(byte[] field) throws IOException {
        boolean needsQuotes = quotesAll || needsQuotes(field);
        if (isLineBegun) {
            put(separator);
        }
        if (needsQuotes) {
            quote(field);
        } else {
            copy(field);
        }
        isLineBegun = true;
    }

    /** Writes a quoted empty field, which readers distinguish from a missing one. */
    void writeQuotes() throws IOException {
        write(NOTHING);
        quote(NOTHING);
    }

    /**
     * Returns whether a field needs quotes: if it contains a special character, or starts a line
     * and could be mistaken for a comment or a byte order mark.
     */
    private boolean needsQuotes(byte[] field) {
        if (!isLineBegun && field.length > 0 && (field[0] == '#' || field[0] == (byte) 0xef)) {
            return true;
        }
        for (byte b : field) {
            if (special[b & 0xff]) {
                return true;
            }
        }
        return false;
    }

    private void copy(byte[] bytes) throws IOException {
        if (bytes.length > buffer.length - length) {
            flush();
            if (bytes.length > buffer.length) {
                out.write(bytes);
                return;
            }
        }
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        length += bytes.length;
    }

    private void quote(byte[] field) throws IOException {
        put('"');
        for (byte b : field) {
            if (b == '"') {
                put('"');
            }
            put(b);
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
