package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.RecordLimits;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads lines of bytes up to the length limit of a record. Not thread-safe. */
final class LineInput {

    private final InputStream in;
    private final byte[] buffer = new byte[64 << 10];
    private int position;
    private int limit;
    private long number;
    private boolean isTerminated;

    LineInput(InputStream in) {
        this.in = in;
    }

    /**
     * Returns the next line without its LF or CRLF, or null at the end of the input.
     *
     * @throws BadRecordException if it is too long
     */
    byte @Nullable [] next() throws IOException, BadRecordException {
        number++;
        if (!fill()) {
            return null;
        }
        byte[] line = {};
        int length = 0;
        do {
            int end = position;
            while (end < limit && buffer[end] != '\n') {
                end++;
            }
            int count = end - position;
            line = withCapacity(line, length + count);
            System.arraycopy(buffer, position, line, length, count);
            length += count;
            isTerminated = end < limit;
            position = isTerminated ? end + 1 : end;
        } while (!isTerminated && fill());
        length -= length > 0 && line[length - 1] == '\r' ? 1 : 0;
        return length == line.length ? line : Arrays.copyOf(line, length);
    }

    private byte[] withCapacity(byte[] line, int size) throws BadRecordException {
        if (size > RecordLimits.TEXT_RECORD_BYTES_MAX) {
            throw BadRecordException.tooLong(place());
        }
        int doubled = Math.min(2 * line.length, RecordLimits.TEXT_RECORD_BYTES_MAX);
        return size <= line.length ? line : Arrays.copyOf(line, Math.max(size, doubled));
    }

    /** Returns the next byte, or -1 at the end of the input. Does not count lines. */
    int read() throws IOException {
        return fill() ? buffer[position++] & 0xff : -1;
    }

    private boolean fill() throws IOException {
        if (position == limit) {
            limit = Math.max(0, in.read(buffer, 0, buffer.length));
            position = 0;
        }
        return position < limit;
    }

    /** Whether the last line ended with a line break, which a truncated one does not. */
    boolean isTerminated() {
        return isTerminated;
    }

    /** Returns the position of the current line, for messages. */
    String place() {
        return "line " + number;
    }
}
