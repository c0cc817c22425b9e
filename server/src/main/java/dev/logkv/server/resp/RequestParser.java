package dev.logkv.server.resp;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Queues the input of one connection and parses it incrementally. A request is parsed only when it
 * is about to run, so its limits reflect an earlier {@code AUTH}. Memory grows with the bytes that
 * have arrived, not with the lengths that a client announces. Not thread-safe.
 */
public final class RequestParser {
    public static final int ARGUMENTS_MAX = 1 << 20;

    /** The estimated heap overhead of one array. */
    private static final int ARRAY_BYTES = 32;

    private static final int UNAUTHENTICATED_ARGUMENTS_MAX = 10;
    private static final int UNAUTHENTICATED_BULK_BYTES_MAX = 16 << 10;
    private static final int LINE_BYTES_MAX = 64 << 10;
    private static final int FIRST_ARGUMENTS = 32;
    private static final byte[] EMPTY = {};
    private static final byte[][] NO_ARGUMENTS = {};

    private int bulkBytesMax;
    private final ArrayDeque<byte[]> chunks = new ArrayDeque<>(1);
    private byte[] chunk = EMPTY;
    private int position;
    private long queuedBytes;

    /** The start of a line that spans chunks. */
    private @Nullable ByteArrayOutputStream lineStart;

    // The last complete line, without its line end.
    private byte[] line = EMPTY;
    private int lineFrom;
    private int lineTo;

    // The request being parsed. 'expected' is its declared argument count, or 0 between requests.
    private byte[][] arguments = NO_ARGUMENTS;
    private int expected;
    private int parsed;
    private long parsedBytes;

    // The argument in progress; 'bulkRead' also counts the two bytes of its line end.
    private byte @Nullable [] bulk;
    private int bulkLength;
    private int bulkRead;

    public RequestParser(int bulkBytesMax) {
        this.bulkBytesMax = bulkBytesMax;
    }

    /** Sets the maximum argument length. An argument that is partly parsed is not affected. */
    public void setBulkBytesMax(int bulkBytesMax) {
        this.bulkBytesMax = bulkBytesMax;
    }

    /** Returns the estimated heap size of a request. */
    public static long heapBytes(byte[][] request) {
        long bytes = ARRAY_BYTES;
        for (byte[] argument : request) {
            bytes += argument.length + ARRAY_BYTES;
        }
        return bytes;
    }

    /** Queues input, and takes ownership of the array. */
    public void append(byte[] input) {
        chunks.add(input);
        queuedBytes += input.length + ARRAY_BYTES;
    }

    /** Returns the memory of the input that has not been parsed yet. */
    public long queuedBytes() {
        return queuedBytes + chunk.length - position;
    }

    /** Returns the length of the unparsed input, without heap overhead. */
    public long unparsedBytes() {
        return queuedBytes() - (long) ARRAY_BYTES * chunks.size();
    }

    /** Returns how many of the appended arrays the parser has not started on. */
    public int queuedChunks() {
        return chunks.size();
    }

    /** Returns the memory of all input that has not been returned as a request yet. */
    public long retainedBytes() {
        return queuedBytes
                + chunk.length
                + parsedBytes
                + (bulk == null ? 0 : bulk.length)
                + (lineStart == null ? 0 : lineStart.size());
    }

    /**
     * Returns the additional memory that the current argument needs to reach its declared length.
     */
    public long announcedBytes() {
        return bulk == null ? 0 : Math.max(0, bulkLength - bulk.length - queuedBytes());
    }

    /** Discards all input. */
    public void clear() {
        chunks.clear();
        queuedBytes = 0;
        chunk = EMPTY;
        position = 0;
        lineStart = null;
        bulk = null;
        endRequest();
    }

    /** Returns the next request, which has at least one argument, or null if it is incomplete. */
    public byte @Nullable [][] next(boolean authenticated) throws ProtocolException {
        while (expected == 0) {
            if (!readLine()) {
                return null;
            }
            if (lineFrom < lineTo && line[lineFrom] == '*') {
                beginRequest(authenticated);
            } else {
                byte[][] inline =
                        InlineRequest.split(Text.of(Arrays.copyOfRange(line, lineFrom, lineTo)));
                line = EMPTY;
                checkCount(inline.length, authenticated);
                if (inline.length > 0) {
                    return inline;
                }
            }
        }
        while (parsed < expected) {
            if (!readArgument(authenticated)) {
                return null;
            }
        }
        byte[][] request = arguments;
        endRequest();
        if (position == chunk.length) {
            // Drop the consumed chunk, so that its bytes are not counted twice with the request's.
            chunk = EMPTY;
            position = 0;
        }
        return request;
    }

    private void beginRequest(boolean authenticated) throws ProtocolException {
        long count = number("invalid multibulk length");
        checkCount(count, authenticated);
        expected = (int) Math.max(count, 0);
        arguments = new byte[Math.min(expected, FIRST_ARGUMENTS)][];
    }

    private static void checkCount(long count, boolean authenticated) throws ProtocolException {
        if (count > ARGUMENTS_MAX) {
            throw new ProtocolException("invalid multibulk length");
        }
        if (!authenticated && count > UNAUTHENTICATED_ARGUMENTS_MAX) {
            throw new ProtocolException("unauthenticated multibulk length");
        }
    }

    private void endRequest() {
        arguments = NO_ARGUMENTS;
        expected = 0;
        parsed = 0;
        parsedBytes = 0;
    }

    private boolean readArgument(boolean authenticated) throws ProtocolException {
        byte[] content = bulk;
        if (content == null) {
            if (!readLine()) {
                return false;
            }
            bulkLength = bulkLength(authenticated);
            int arrived = Math.min(bulkLength, chunk.length - position);
            content = Arrays.copyOfRange(chunk, position, position + arrived);
            position += arrived;
            bulkRead = arrived;
        }
        while (bulkRead < bulkLength && hasInput()) {
            int count = Math.min(bulkLength - bulkRead, chunk.length - position);
            if (bulkRead + count > content.length) {
                content =
                        Arrays.copyOf(
                                content,
                                Math.clamp(2L * content.length, bulkRead + count, bulkLength));
            }
            System.arraycopy(chunk, position, content, bulkRead, count);
            position += count;
            bulkRead += count;
        }
        for (; bulkRead < bulkLength + 2 && hasInput(); bulkRead++) {
            if (chunk[position++] != (bulkRead == bulkLength ? '\r' : '\n')) {
                throw new ProtocolException("a bulk string is longer than its declared length");
            }
        }
        if (bulkRead < bulkLength + 2) {
            bulk = content;
            return false;
        }
        bulk = null;
        if (parsed == arguments.length) {
            arguments = Arrays.copyOf(arguments, Math.min(expected, 2 * parsed));
        }
        arguments[parsed++] = content;
        parsedBytes += content.length + ARRAY_BYTES;
        return true;
    }

    private int bulkLength(boolean authenticated) throws ProtocolException {
        if (lineFrom == lineTo || line[lineFrom] != '$') {
            char actual = lineFrom == lineTo ? ' ' : (char) (line[lineFrom] & 0xff);
            throw new ProtocolException("expected '$', got '" + actual + "'");
        }
        long length = number("invalid bulk length");
        if (length < 0) {
            throw new ProtocolException("invalid bulk length");
        }
        if (!authenticated && length > UNAUTHENTICATED_BULK_BYTES_MAX) {
            throw new ProtocolException("unauthenticated bulk length");
        }
        if (length > bulkBytesMax) {
            throw new ProtocolException(
                    String.format(
                            Locale.ROOT,
                            "invalid bulk length: %,d bytes; must be at most %,d (proto-max-bulk-len)",
                            length,
                            bulkBytesMax));
        }
        return (int) length;
    }

    /** Parses the integer after the current line's type byte. */
    private long number(String problem) throws ProtocolException {
        boolean negative = lineFrom + 1 < lineTo && line[lineFrom + 1] == '-';
        int from = lineFrom + (negative ? 2 : 1);
        if (from >= lineTo || lineTo - from > 18) {
            throw new ProtocolException(problem);
        }
        long value = 0;
        for (int i = from; i < lineTo; i++) {
            if (line[i] < '0' || line[i] > '9') {
                throw new ProtocolException(problem);
            }
            value = value * 10 + (line[i] - '0');
        }
        line = EMPTY;
        return negative ? -value : value;
    }

    /** Consumes input up to a line feed, and returns whether there was one. */
    private boolean readLine() throws ProtocolException {
        while (hasInput()) {
            int from = position;
            int end = from;
            while (end < chunk.length && chunk[end] != '\n') {
                end++;
            }
            boolean complete = end < chunk.length;
            position = complete ? end + 1 : end;
            ByteArrayOutputStream start = lineStart;
            if (end - from + (start == null ? 0 : start.size()) > LINE_BYTES_MAX) {
                throw new ProtocolException("too big inline request");
            }
            if (start == null && complete) {
                setLine(chunk, from, end);
                return true;
            }
            start = start == null ? new ByteArrayOutputStream() : start;
            start.write(chunk, from, end - from);
            lineStart = complete ? null : start;
            if (complete) {
                setLine(start.toByteArray(), 0, start.size());
                return true;
            }
        }
        return false;
    }

    private void setLine(byte[] source, int from, int to) {
        line = source;
        lineFrom = from;
        lineTo = to > from && source[to - 1] == '\r' ? to - 1 : to;
    }

    /** Returns whether input remains, advancing to the next chunk if the current one is used up. */
    private boolean hasInput() {
        while (position == chunk.length) {
            byte[] following = chunks.poll();
            position = 0;
            if (following == null) {
                chunk = EMPTY;
                return false;
            }
            chunk = following;
            queuedBytes -= following.length + ARRAY_BYTES;
        }
        return true;
    }
}
