package dev.logkv.server.spi;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over replies in RESP2 or RESP3, such as those of {@link Interpreter.Invocation#call}. It
 * visits an aggregate's header and then its elements, so it neither recurses nor builds a tree: the
 * caller decides how deep a reply may be. Not thread-safe.
 */
public final class ReplyReader {

    /** The kind of a value. It says which accessor returns the value. */
    public enum Type {
        STATUS,
        ERROR,
        /** Its value is the {@link #number}. */
        INTEGER,
        BULK,
        /** Its {@link #number} of elements follow. */
        ARRAY,
        /** RESP2's null string or null array. */
        NIL,
        /** RESP3's null. */
        NULL,
        /** Its content is {@code t} or {@code f}. */
        BOOLEAN,
        DOUBLE,
        BIG_NUMBER,
        /** Its content is a format of three letters, a colon and the text. */
        VERBATIM,
        /** Its {@link #number} of pairs follow. */
        MAP,
        /** Its {@link #number} of elements follow. */
        SET
    }

    /** The maximum length of a line from a stream, in case the peer does not speak RESP. */
    private static final int LINE_BYTES_MAX = 64 << 10;

    /** The limit for a string's bytes or an aggregate's elements: the server's largest reply. */
    private static final int LENGTH_MAX = 1 << 30;

    private static final int FIRST_CAPACITY = 8 << 10;

    private final @Nullable InputStream stream;
    private byte[] buffer;

    // The unread input is buffer[position, end), and the current content is buffer[from, to).
    private int position;
    private int end;
    private int from;
    private int to;
    private long number;

    /**
     * Reads the remaining bytes of an array-backed buffer, without copying them or changing its
     * position.
     */
    public ReplyReader(ByteBuffer replies) {
        stream = null;
        buffer = replies.array();
        position = replies.arrayOffset() + replies.position();
        end = position + replies.remaining();
    }

    /** Reads a stream. Memory grows with the bytes that arrive, not with an announced length. */
    public ReplyReader(InputStream replies) {
        stream = replies;
        buffer = new byte[FIRST_CAPACITY];
    }

    /**
     * Moves to the next value or header.
     *
     * @throws IllegalArgumentException if the input is malformed or exceeds a limit. The content is
     *     then the offending line
     * @throws UncheckedIOException if the stream fails, or with an {@link EOFException} if the
     *     input ends
     */
    public Type next() {
        readLine();
        byte marker = from < to ? buffer[from] : 0;
        return switch (marker) {
            case '+' -> line(Type.STATUS);
            case '-' -> line(Type.ERROR);
            case '_' -> line(Type.NULL);
            case '#' -> line(Type.BOOLEAN);
            case ',' -> line(Type.DOUBLE);
            case '(' -> line(Type.BIG_NUMBER);
            case ':' -> {
                number = parse(Long.MIN_VALUE, Long.MAX_VALUE);
                yield line(Type.INTEGER);
            }
            case '$' -> string(Type.BULK);
            case '=' -> string(Type.VERBATIM);
            case '*' -> header(Type.ARRAY);
            case '%' -> header(Type.MAP);
            case '~' -> header(Type.SET);
            default -> throw malformed();
        };
    }

    /** Returns the value of an integer, or the count of an aggregate. */
    public long number() {
        return number;
    }

    /**
     * Returns a view of the content of a string or a line, which is valid until the next call of
     * {@link #next}.
     */
    public ByteBuffer content() {
        return ByteBuffer.wrap(buffer, from, to - from);
    }

    /** Returns a copy of the content. */
    public byte[] bytes() {
        return Arrays.copyOfRange(buffer, from, to);
    }

    /** Returns the content as text. */
    public String text(Charset charset) {
        return new String(buffer, from, to - from, charset);
    }

    private Type line(Type type) {
        from++;
        return type;
    }

    private Type header(Type type) {
        number = parse(-1, LENGTH_MAX);
        return number < 0 ? Type.NIL : type;
    }

    private Type string(Type type) {
        if (header(type) == Type.NIL) {
            return Type.NIL;
        }
        int length = (int) number;
        while (end - position < length + 2) {
            fill(length + 2);
        }
        from = position;
        to = from + length;
        position = to + 2;
        if (buffer[to] != '\r' || buffer[to + 1] != '\n') {
            throw malformed();
        }
        return type;
    }

    /** Parses the current line after its marker. */
    private long parse(long min, long max) {
        boolean isNegative = from + 1 < to && buffer[from + 1] == '-';
        int first = from + (isNegative ? 2 : 1);
        // Accumulate the negative value, because Long.MIN_VALUE has no positive counterpart.
        long negated = 0;
        for (int i = first; i < to; i++) {
            int digit = buffer[i] - '0';
            if (digit < 0 || digit > 9 || negated < (Long.MIN_VALUE + digit) / 10) {
                throw malformed();
            }
            negated = negated * 10 - digit;
        }
        if (first == to || negated < (isNegative ? min : -max)) {
            throw malformed();
        }
        return isNegative ? negated : -negated;
    }

    private void readLine() {
        int length = 0;
        for (; ; length++) {
            if (position + length == end) {
                fill(LINE_BYTES_MAX + 1);
            }
            if (buffer[position + length] == '\n') {
                break;
            }
            if (stream != null && length == LINE_BYTES_MAX) {
                from = position;
                to = from + length;
                throw malformed();
            }
        }
        from = position;
        to = from + length - (length > 0 && buffer[from + length - 1] == '\r' ? 1 : 0);
        position += length + 1;
    }

    /**
     * Reads at least one more byte, and may move the unread bytes to the start of the buffer.
     *
     * @param neededMax the size to which the buffer may grow; must exceed the number of unread
     *     bytes
     */
    private void fill(int neededMax) {
        if (stream == null) {
            throw new UncheckedIOException(new EOFException("the reply is incomplete"));
        }
        if (position > 0) {
            System.arraycopy(buffer, position, buffer, 0, end - position);
            end -= position;
            position = 0;
        } else if (end == buffer.length) {
            buffer = Arrays.copyOf(buffer, (int) Math.min(2L * end, neededMax));
        }
        try {
            int count = stream.read(buffer, end, buffer.length - end);
            if (count < 0) {
                throw new EOFException("it closed the connection");
            }
            end += count;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static IllegalArgumentException malformed() {
        return new IllegalArgumentException("the input is not a RESP reply");
    }
}
