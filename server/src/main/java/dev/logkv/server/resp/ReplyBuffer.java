package dev.logkv.server.resp;

import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Postponed.Reason;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes consecutive replies into one array. Callers write RESP3 types, which are downgraded if
 * the current reply is in RESP2. A reply that grows past its limit fails the command. Not
 * thread-safe.
 */
public final class ReplyBuffer {
    /** Copies a part of a long string into an array. */
    public interface Filler {
        void fill(int from, int count, byte[] target, int offset);
    }

    /**
     * Thrown when a reply exceeds the size set with {@link #deferAbove}. The command then runs
     * again later, and its reply is streamed instead of buffered.
     */
    public static final class Deferral extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Deferral() {
            super(null, null, false, false);
        }
    }

    private static final int FIRST_CAPACITY = 1 << 8;

    /** The longest header: a type byte, a 64-bit integer in decimal, and CRLF. */
    private static final int HEADER_BYTES_MAX = 23;

    /** The assumed size of one element, for estimating an aggregate's size from its count. */
    private static final int ELEMENT_BYTES = 8;

    private static final long NEVER = Long.MAX_VALUE;

    private final int replyBytesMax;
    private final int retainedCapacityMax;
    private byte[] bytes = new byte[FIRST_CAPACITY];
    private int length;
    private int replyStart;
    private int allowedBytes;
    private Reason reason = Reason.LOOP;
    private boolean resp3;

    /** The position past which {@link #overflow} runs. */
    private long overflowPosition = NEVER;

    private BooleanSupplier prefersBuffering = () -> false;

    /**
     * The receiver of a streamed reply, to which the buffer is flushed when it fills. Null if
     * replies are buffered whole.
     */
    private @Nullable ReplyPieces pieces;

    private long passedBytes;
    private int openMarks;

    /** The values written so far, minus those that the headers of aggregates have announced. */
    private long balance;

    /**
     * During {@link #joinArrays}, the value of {@link #openMarks} at which array headers are
     * counted instead of written; otherwise -1.
     */
    private int joinDepth = -1;

    private long joinedCount;

    public ReplyBuffer(int replyBytesMax) {
        this(replyBytesMax, FIRST_CAPACITY);
    }

    /**
     * Creates a buffer for repeated use.
     *
     * @param retainedCapacityMax the size of the largest backing array that {@link #clear} keeps
     */
    public ReplyBuffer(int replyBytesMax, int retainedCapacityMax) {
        this.replyBytesMax = replyBytesMax;
        allowedBytes = replyBytesMax;
        this.retainedCapacityMax = retainedCapacityMax;
    }

    /** Returns a buffer that streams one reply of any size to {@code pieces}. */
    static ReplyBuffer inPieces(ReplyPieces pieces, boolean resp3) {
        var buffer = new ReplyBuffer(Integer.MAX_VALUE - HEADER_BYTES_MAX);
        buffer.pieces = pieces;
        buffer.overflowPosition = ReplyPieces.PIECE_BYTES;
        buffer.resp3 = resp3;
        return buffer;
    }

    /** Starts a top-level reply and returns its position. */
    public int begin(boolean inResp3) {
        resp3 = inResp3;
        openMarks = 0;
        replyStart = length;
        return length;
    }

    /**
     * Makes the buffer throw {@link Postponed} when a reply exceeds {@code size} bytes. This
     * applies only if {@code size} is below the reply size limit.
     */
    public void postponeAbove(long size, Reason why) {
        reason = why;
        allowedBytes = Math.clamp(size, 0, replyBytesMax);
    }

    public void stopPostponing() {
        allowedBytes = replyBytesMax;
    }

    /**
     * Makes the buffer throw {@link Deferral} once {@code size} more bytes are written. Applies
     * until {@link #stopDeferring}.
     */
    public void deferAbove(long size) {
        overflowPosition = length + size;
    }

    /**
     * Throws {@link Postponed} if the limit from {@link #postponeAbove} rules out streaming the
     * reply. Only a limit for {@link Reason#REPLY_MEMORY} can allow it.
     *
     * @param streamBytes the memory that streaming takes
     */
    public void checkMayStream(long streamBytes) {
        if (allowedBytes < replyBytesMax
                && (reason != Reason.REPLY_MEMORY || allowedBytes < streamBytes)) {
            throw new Postponed(reason);
        }
    }

    public void stopDeferring() {
        overflowPosition = NEVER;
    }

    /**
     * Sets a condition that overrides {@link #deferAbove}: while it holds, a reply is buffered up
     * to the reply size limit.
     */
    public void preferBufferingIf(BooleanSupplier condition) {
        prefersBuffering = condition;
    }

    /** Returns the size of the current top-level reply so far. */
    public int replyBytes() {
        return length - replyStart;
    }

    /** Returns whether the current top-level reply has used half of its limit. */
    public boolean isHalfFull() {
        return length - replyStart > replyBytesMax / 2;
    }

    public boolean isResp3() {
        return resp3;
    }

    /** Changes the protocol in the middle of a reply, for {@code HELLO}. */
    public void setResp3(boolean inResp3) {
        resp3 = inResp3;
    }

    public void ok() {
        status("OK");
    }

    public void status(String text) {
        line('+', text);
    }

    /**
     * Writes an error, which starts with its code. As in Redis, line breaks at its end are dropped,
     * and the others become spaces.
     */
    public void error(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\r' || text.charAt(end - 1) == '\n')) {
            end--;
        }
        line('-', text.substring(0, end).replace('\r', ' ').replace('\n', ' '));
    }

    public void integer(long value) {
        header(':', value);
    }

    /** Writes the integer 1 or 0. */
    public void integer(boolean value) {
        header(':', value ? 1 : 0);
    }

    /** Writes a double; in RESP2, a bulk string. */
    public void real(double value) {
        real(Numbers.formatDouble(value));
    }

    /** Writes a double that is already formatted. */
    public void real(String digits) {
        if (resp3) {
            line(',', digits);
        } else {
            bulk(digits);
        }
    }

    /** Writes a bulk string, or {@link #nil} for null. */
    public void bulk(byte @Nullable [] value) {
        if (value == null) {
            nil();
        } else {
            bulk(value, 0, value.length);
        }
    }

    /** Writes a bulk string with {@linkplain Text one byte per character}. */
    public void bulk(String text) {
        bulk(Text.bytes(text));
    }

    public void bulk(byte[] source, int from, int count) {
        int start = blankBulk(count);
        System.arraycopy(source, from, bytes, start, count);
    }

    /** Writes a bulk string whose content a filler provides. */
    public void bulk(int count, Filler filler) {
        header('$', count);
        int partBytes = pieces == null ? count : ReplyPieces.PIECE_BYTES;
        for (int done = 0; done < count; done += partBytes) {
            int part = Math.min(count - done, partBytes);
            reserve(part + 2L);
            filler.fill(done, part, bytes, length);
            length += part;
        }
        reserve(2);
        endLine();
    }

    /** Writes a bulk string of unknown length, whose parts the source passes to its argument. */
    public void bulkInParts(Consumer<Consumer<byte[]>> source) {
        long start = mark();
        source.accept(this::append);
        long count = passedBytes + length - start;
        insert(start, () -> header('$', count));
        reserve(2);
        endLine();
    }

    /** Writes text for display: a verbatim string; in RESP2, a bulk string. */
    public void verbatim(String text) {
        int start = length;
        bulk(resp3 ? "txt:" + text : text);
        if (resp3) {
            bytes[start] = '=';
        }
    }

    /** Writes null; in RESP2, the null bulk string. */
    public void nil() {
        line(resp3 ? '_' : '$', resp3 ? "" : "-1");
    }

    /** Writes null; in RESP2, the null array. */
    public void nilArray() {
        line(resp3 ? '_' : '*', resp3 ? "" : "-1");
    }

    /** Starts an array. The caller then writes the elements. */
    public void array(long count) {
        if (openMarks == joinDepth) {
            joinedCount += count;
        } else {
            aggregate('*', count);
        }
    }

    /** Writes a complete array of bulk strings. */
    public void bulks(Collection<byte[]> values) {
        array(values.size());
        for (byte[] value : values) {
            bulk(value);
        }
    }

    /** Starts a map; in RESP2, an array of alternating keys and values. */
    public void map(long pairs) {
        aggregate(resp3 ? '%' : '*', resp3 ? pairs : 2 * pairs);
    }

    /** Starts a set; in RESP2, an array. */
    public void set(long count) {
        aggregate(resp3 ? '~' : '*', count);
    }

    /** Starts an out-of-band message; in RESP2, an array. */
    public void push(long count) {
        header(resp3 ? '>' : '*', count);
    }

    /** Writes a complete reply that is encoded already. */
    public void encoded(byte[] reply) {
        append(reply);
        balance++;
    }

    private void append(byte[] reply) {
        reserve(reply.length);
        System.arraycopy(reply, 0, bytes, length, reply.length);
        length += reply.length;
    }

    /**
     * Returns the current position for a later {@link #insert}. Marks nest: the most recent mark
     * must be used first.
     */
    public long mark() {
        openMarks++;
        return passedBytes + length;
    }

    /**
     * Writes something at the latest {@link #mark}. This is for the header of an aggregate whose
     * length is known only after its elements have been written.
     */
    public void insert(long mark, Runnable writer) {
        openMarks--;
        int end = length;
        long outer = overflowPosition;
        overflowPosition = NEVER;
        writer.run();
        overflowPosition = outer;
        byte[] inserted = Arrays.copyOfRange(bytes, end, length);
        if (mark < passedBytes) {
            length = end;
            Objects.requireNonNull(pieces).insert(mark, inserted);
        } else {
            int position = (int) (mark - passedBytes);
            System.arraycopy(bytes, position, bytes, position + inserted.length, end - position);
            System.arraycopy(inserted, 0, bytes, position, inserted.length);
        }
    }

    /**
     * Writes bulk strings whose number is not known in advance.
     *
     * @param source a function that passes each string to a visitor
     * @param header a callback that receives the number of strings, and writes their header
     */
    public void countedBulks(Consumer<Consumer<byte[]>> source, LongConsumer header) {
        long start = mark();
        long[] count = {0};
        source.accept(value -> {
            bulk(value);
            count[0]++;
        });
        insert(start, () -> header.accept(count[0]));
    }

    /** Writes an array whose length is not known in advance. The writer returns that length. */
    public void countedArray(LongSupplier writer) {
        long start = mark();
        long count = writer.getAsLong();
        insert(start, () -> array(count));
    }

    /**
     * Runs a writer, and concatenates the arrays that it writes into one array. They must not
     * contain nested arrays.
     */
    public void joinArrays(Runnable writer) {
        countedArray(() -> {
            joinDepth = openMarks;
            joinedCount = 0;
            try {
                writer.run();
            } finally {
                joinDepth = -1;
            }
            return joinedCount;
        });
    }

    /** Returns a number that grows by one with each complete reply. */
    public long balance() {
        return balance;
    }

    /**
     * Fails unless exactly one complete reply has followed a {@link #balance}. A client would
     * otherwise take a part of it for the next reply, or the reverse.
     */
    public void checkComplete(long before) {
        if (balance != before + 1) {
            throw miscounted();
        }
    }

    private static CommandException miscounted() {
        return new CommandException(
                "ERR the key is corrupt: its elements differ from its size. Delete it, or run 'logkv repair'");
    }

    public int position() {
        return length;
    }

    /** Discards what was written after a position. */
    public void truncate(int position) {
        length = position;
    }

    /** Returns the backing array, which is valid until the next write. */
    public byte[] backingArray() {
        return bytes;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }

    public void clear() {
        length = 0;
        replyStart = 0;
        if (bytes.length > retainedCapacityMax) {
            bytes = new byte[FIRST_CAPACITY];
        }
    }

    /** Flushes the buffered bytes of a streamed reply to {@link #pieces}. */
    void passOn() {
        if (balance > 1 && openMarks == 0) {
            throw miscounted();
        }
        Objects.requireNonNull(pieces).take(passedBytes, bytes, length, openMarks > 0);
        passedBytes += length;
        length = 0;
    }

    /**
     * Writes an aggregate's header. If the count alone shows that the reply will be large, calls
     * {@link #overflow} before any element is written.
     */
    private void aggregate(char type, long count) {
        long expected = length + Math.min(count, Integer.MAX_VALUE) * ELEMENT_BYTES;
        if (expected > overflowPosition && pieces == null) {
            overflow(expected);
        }
        header(type, count);
    }

    /** Writes the framing of a bulk string and returns where its content starts. */
    private int blankBulk(int count) {
        header('$', count);
        reserve(count + 2L);
        int start = length;
        length += count;
        endLine();
        return start;
    }

    private void line(char type, String text) {
        reserve(text.length() + 3L);
        balance++;
        bytes[length++] = (byte) type;
        for (int i = 0; i < text.length(); i++) {
            bytes[length++] = (byte) text.charAt(i);
        }
        endLine();
    }

    private void header(char type, long value) {
        if (value < 0) {
            line(type, Long.toString(value));
            return;
        }
        reserve(HEADER_BYTES_MAX);
        balance += 1 - (type == ':' || type == '$' ? 0 : type == '%' ? 2 * value : value);
        bytes[length++] = (byte) type;
        int digits = 1;
        for (long rest = value; rest >= 10; rest /= 10) {
            digits++;
        }
        long rest = value;
        for (int i = digits - 1; i >= 0; i--, rest /= 10) {
            bytes[length + i] = (byte) ('0' + rest % 10);
        }
        length += digits;
        endLine();
    }

    private void endLine() {
        bytes[length++] = '\r';
        bytes[length++] = '\n';
    }

    private void overflow(long needed) {
        if (pieces != null) {
            passOn();
        } else if (needed - replyStart > replyBytesMax || !prefersBuffering.getAsBoolean()) {
            throw new Deferral();
        }
    }

    private void reserve(long more) {
        if (length + more > overflowPosition) {
            overflow(length + more);
        }
        long needed = length + more;
        long limit = (long) replyStart + replyBytesMax;
        if (needed - replyStart > allowedBytes) {
            throw allowedBytes < replyBytesMax
                    ? new Postponed(reason)
                    : CommandException.tooLarge("the reply", replyBytesMax);
        }
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.clamp(2L * bytes.length, (int) needed, (int) limit));
        }
    }

    /** Returns whether the reply is produced on its own thread, after a {@link Deferral}. */
    public boolean isDeferred() {
        return pieces != null;
    }

    /**
     * Tells the buffer that its command works for long. Throws {@link Deferral} if the reply may be
     * deferred. A deferred reply waits briefly for its turn, and throws if the client has gone.
     *
     * @return false if the command must call this again before it continues
     */
    public boolean noteLongWork() {
        if (pieces == null && overflowPosition != NEVER) {
            throw new Deferral();
        }
        return pieces == null || pieces.awaitTurn();
    }
}
