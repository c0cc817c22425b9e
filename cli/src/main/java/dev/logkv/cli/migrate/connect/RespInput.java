package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.report.Subject;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Reads the lines and strings of RESP2 and counts their bytes. Large strings can be streamed in
 * parts.
 */
public final class RespInput {
    /** Like {@link java.io.InputStream#read(byte[])}. */
    public interface Source {
        int read(byte[] buffer) throws IOException;
    }

    private static final int BUFFER_BYTES = 64 << 10;

    private final Source source;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int from;
    private int to;
    private long filledBytes;

    public RespInput(Source source) {
        this.source = source;
    }

    /** Returns the number in a line that starts with a marker. */
    public static long number(char marker, String line) {
        try {
            if (line.indexOf(marker) == 0) {
                return Long.parseLong(line, 1, line.length(), 10);
            }
        } catch (NumberFormatException _) {
            // The message below shows the line.
        }
        throw unexpected(line);
    }

    public static CommandFailure unexpected(String line) {
        return CommandFailure.unusable(
                "a server has sent the unexpected line "
                        + Subject.quote(line.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /** Returns the number of consumed bytes. */
    public long position() {
        return filledBytes - (to - from);
    }

    /** Reads a line and strips its terminator. */
    public String line() throws IOException {
        var line = new StringBuilder();
        for (int next = next(); next != '\n'; next = next()) {
            if (line.length() == BUFFER_BYTES) {
                throw unexpected(line.toString());
            }
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    /** Reads the content of a string, and the line end after it. */
    public byte[] string(long length) throws IOException {
        ElementLimit.check(length);
        if (length >>> 31 != 0) {
            throw unexpected("$" + length);
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) length);
        string(length, bytes::put);
        return bytes.array();
    }

    /** Like {@link #string(long)}, in parts. */
    public void string(long length, Consumer<ByteBuffer> parts) throws IOException {
        transfer(length, parts);
        String rest = line();
        if (!rest.isEmpty()) {
            throw unexpected(rest);
        }
    }

    public void transfer(long count, Consumer<ByteBuffer> parts) throws IOException {
        for (long end = position() + count; position() < end; ) {
            parts.accept(some(end - position()));
        }
    }

    /** Reads at least one byte. The result is valid until the next read. */
    public ByteBuffer some(long countMax) throws IOException {
        fill();
        int count = (int) Math.min(countMax, to - from);
        from += count;
        return ByteBuffer.wrap(buffer, from - count, count);
    }

    private int next() throws IOException {
        fill();
        return buffer[from++] & 0xff;
    }

    private void fill() throws IOException {
        while (from == to) {
            int count = source.read(buffer);
            if (count < 0) {
                throw new EOFException("it was closed");
            }
            from = 0;
            to = count;
            filledBytes += count;
        }
    }
}
