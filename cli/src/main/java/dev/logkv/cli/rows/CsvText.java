package dev.logkv.cli.rows;

import de.siegmar.fastcsv.reader.CsvParseException;
import dev.logkv.LogKV;
import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.util.Arrays;

/**
 * Feeds a file to the CSV parser as one character per byte, so that invalid UTF-8 can be reported
 * with its line. Retains recent input, so that parsing can restart after the first line of a
 * malformed row. Not thread-safe.
 */
final class CsvText extends Reader {

    private static final int CHUNK_BYTES = 64 << 10;

    /** The maximum row size. It is the maximum value size, because a row is stored as one value. */
    private static final int ROW_BYTES_MAX = LogKV.VALUE_BYTES_MAX;

    private final InputStream in;
    private final int fieldBytesMax;
    private final EscapeMask mask;
    private byte[] recent = new byte[2 * CHUNK_BYTES];

    /**
     * The number of valid bytes in {@link #recent}. The parser has received the first {@link
     * #served} of them.
     */
    private int length;

    private int served;

    /**
     * The offset in {@link #recent} of the last chunk passed to the parser. Bytes from offset
     * {@link #kept} on must be retained for a restart.
     */
    private int lastPart;

    private int kept;

    /** The line that {@link #recent} begins in, counted from 1. */
    private long line = 1;

    private byte before;
    private boolean isRowDone;
    private boolean isAtEnd;

    CsvText(InputStream in, int fieldBytesMax, CsvDialect dialect) {
        this.in = in;
        this.fieldBytesMax = fieldBytesMax;
        mask = new EscapeMask(dialect);
    }

    int fieldBytesMax() {
        return fieldBytesMax;
    }

    /** Called when the parser reaches the end of a row. */
    void rowDone() {
        isRowDone = true;
    }

    /**
     * Returns whether the current row has reached the size limit. Allows a margin of one chunk,
     * because the parser fails one read before it reaches the limit.
     */
    boolean isTooLong() {
        return length >= fieldBytesMax - CHUNK_BYTES;
    }

    /** Whether the retained text extends beyond the given line. */
    boolean hasEndOf(long wanted) {
        long current = line;
        for (int i = 0; i < length && current <= wanted; i++) {
            current += isLineEnd(i) ? 1 : 0;
        }
        return current > wanted;
    }

    /** Whether the parser has reached the end of the input. */
    boolean isAtEnd() {
        return isAtEnd;
    }

    @Override
    public int read(char[] target, int offset, int size) throws IOException {
        if (isRowDone) {
            // The current row began in the last chunk or later.
            kept = lastPart;
            isRowDone = false;
        }
        lastPart = served;
        if (served == length) {
            forget(kept);
            if (length > ROW_BYTES_MAX - CHUNK_BYTES) {
                throw new CsvParseException("row too long");
            }
            if (!fill(CHUNK_BYTES)) {
                isAtEnd = true;
                return -1;
            }
        }
        int count = Math.min(size, length - served);
        for (int i = 0; i < count; i++) {
            target[offset + i] = (char) (recent[served + i] & 0xff);
        }
        mask.hide(target, offset, offset + count);
        served += count;
        return count;
    }

    private boolean fill(int size) throws IOException {
        if (recent.length - length < size) {
            recent = Arrays.copyOf(recent, Math.max(length + size, 2 * recent.length));
        }
        int count = in.read(recent, length, size);
        length += Math.max(0, count);
        return count > 0;
    }

    private void forget(int count) {
        kept = 0;
        if (count == 0) {
            return; // otherwise a long row would be copied onto itself for every chunk
        }
        for (int i = 0; i < count; i++) {
            line += isLineEnd(i) ? 1 : 0;
        }
        before = recent[count - 1];
        System.arraycopy(recent, count, recent, 0, length - count);
        length -= count;
        served -= count;
        lastPart -= count;
    }

    /** Whether this byte ends a line; CRLF counts once. */
    private boolean isLineEnd(int index) {
        byte b = recent[index];
        return b == '\r' || (b == '\n' && (index == 0 ? before : recent[index - 1]) != '\r');
    }

    /**
     * Repositions, backwards or forwards, to the line after the given one. The parser must have
     * reached that line, and must not have completed a row that starts in or after it.
     *
     * @throws BadRecordException if a skipped line is too long
     */
    void resumeAfter(long lastLine) throws IOException, BadRecordException {
        int start = 0;
        long current = line;
        int lineBytes = 0;
        while (current <= lastLine) {
            if (start == length) {
                forget(start);
                start = 0;
                if (!fill(CHUNK_BYTES)) {
                    break;
                }
            }
            if (isLineEnd(start++)) {
                current++;
                lineBytes = 0;
            } else if (++lineBytes > fieldBytesMax) {
                throw BadRecordException.tooLong("line " + current);
            }
        }
        boolean isHalfLineEnd = start > 0 && recent[start - 1] == '\r';
        if (isHalfLineEnd && (start < length || fill(CHUNK_BYTES)) && recent[start] == '\n') {
            start++;
        }
        served = start;
        lastPart = start;
        forget(start);
        line = current;
        isRowDone = false;
        isAtEnd = false;
        mask.reset();
    }

    @Override
    public void close() throws IOException {
        // The stream belongs to the caller.
    }
}
