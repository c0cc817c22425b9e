package dev.logkv.cli.shell;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads the lines of a shell script, up to a length limit. Not thread-safe. */
final class ScriptLines {

    /** Room for a command with the longest value. */
    private static final int LINE_CHARS_MAX = LogKV.VALUE_BYTES_MAX + (1 << 20);

    /** The byte order mark, which some editors put at the beginning of a file. */
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private final Reader in;
    private final char[] buffer = new char[8 << 10];
    private int position;
    private int limit;
    private long number;
    private boolean isAfterReturn;

    ScriptLines(InputStream in) {
        this.in = new InputStreamReader(in, StandardCharsets.UTF_8);
    }

    /**
     * Returns the next line without its LF, CR or CRLF, or null at the end of the input.
     *
     * @throws CommandFailure if it is too long for the limit or for the heap
     */
    @Nullable String next() throws IOException {
        number++;
        try {
            String line = read();
            return number == 1 && line != null && line.startsWith(BYTE_ORDER_MARK)
                    ? line.substring(1)
                    : line;
        } catch (OutOfMemoryError e) {
            throw outOfMemory();
        }
    }

    private @Nullable String read() throws IOException {
        var line = new StringBuilder();
        while (fill()) {
            if (skipLineFeed()) {
                continue;
            }
            int start = position;
            while (position < limit && buffer[position] != '\n' && buffer[position] != '\r') {
                position++;
            }
            if (line.length() + position - start > LINE_CHARS_MAX) {
                throw CommandFailure.badInput(
                        message("line " + number + ": longer than the limit of 1 GiB"));
            }
            line.append(buffer, start, position - start);
            if (position < limit) {
                isAfterReturn = buffer[position++] == '\r';
                return line.toString();
            }
        }
        return line.isEmpty() ? null : line.toString();
    }

    /** Skips the second half of a CRLF, and returns whether there was one. */
    private boolean skipLineFeed() {
        boolean isSkipped = isAfterReturn && buffer[position] == '\n';
        isAfterReturn = false;
        position += isSkipped ? 1 : 0;
        return isSkipped;
    }

    private boolean fill() throws IOException {
        if (position == limit) {
            limit = Math.max(0, in.read(buffer));
            position = 0;
        }
        return position < limit;
    }

    /** Whether more input has arrived. */
    boolean isReady() throws IOException {
        while (position < limit || in.ready()) {
            if (!fill()) {
                return false;
            }
            if (!skipLineFeed()) {
                return true;
            }
        }
        return false;
    }

    private CommandFailure outOfMemory() {
        BadRecordException shortage = BadRecordException.outOfMemory("line " + number);
        return CommandFailure.of(shortage, message(String.valueOf(shortage.getMessage())));
    }

    private static String message(String problem) {
        return "standard input: " + problem + "; the commands before it were run";
    }
}
