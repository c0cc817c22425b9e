package dev.logkv.server.connection;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A client's unsent output. It consists of uncommitted replies in an {@link Outbox}, streamed
 * {@link LargeReply large replies} with the output queued behind them, and bytes in the transport.
 */
public final class ClientOutput {
    /**
     * At the minimum rate, TCP with its default buffers takes more output only every five to twelve
     * seconds.
     */
    private static final int PAUSED_TICKS = 150;

    /**
     * A client whose output stays unsent for longer than this is slow, for {@link #PAUSED_TICKS}.
     */
    private static final int PROMPT_TICKS = 2;

    private final Transport transport;
    private final OutputQueue queue;
    private @Nullable Outbox outbox;
    private long unsentBytes;
    private long writtenBytes;
    private long sentBytes;

    /** The unfinished large replies, in order. Only the first is being sent. */
    private final ArrayDeque<LargeReply> largeReplies = new ArrayDeque<>(0);

    /** The memory of the large replies and of the output that follows them. */
    private long heldBytes;

    /** The size of the replies of the client's current turn, or else of its last turn. */
    private long turnBytes;

    /**
     * The size of the current turn's late replies: those written after its replies had passed the
     * bound of the {@link OutputRule}.
     */
    private long lateBytes;

    private boolean isLate;

    /** The last tick of the {@link OutputQueue} at which the transport had no output. */
    private long emptyTick;

    /** The last tick at which the transport had no output, or sent some. */
    private long progressTick;

    /** The tick until which the client does not count as {@linkplain #isPrompt prompt}. */
    private long slowUntilTick;

    private boolean isClosing;
    private boolean needsFlush;
    private boolean sendsResp3;

    ClientOutput(Transport transport, OutputQueue queue) {
        this.queue = queue;
        this.transport = transport;
    }

    /**
     * Returns the outbox that holds the client's uncommitted replies, or null if there are none.
     */
    public @Nullable Outbox outbox() {
        return outbox;
    }

    /** Returns the memory of the committed output that has not been sent yet. */
    public long unreadBytes() {
        return unsentBytes + heldBytes;
    }

    /** Returns the size of all output that the transport has been given. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** Returns the size of the output that the transport has, and has not sent. */
    long unsentBytes() {
        return unsentBytes;
    }

    /** Returns the size of all output that the transport has sent. */
    long sentBytes() {
        return sentBytes;
    }

    /**
     * Returns whether at least the given number of bytes has been sent or discarded in total, and
     * no large reply is pending.
     */
    public boolean hasSent(long bytes) {
        return largeReplies.isEmpty() && writtenBytes - unsentBytes >= bytes;
    }

    long turnBytes() {
        return turnBytes;
    }

    long lateBytes() {
        return lateBytes;
    }

    /** Sets whether the following replies are late. */
    void setLate(boolean late) {
        isLate = late;
    }

    /**
     * Returns whether the transport has sent nothing for {@link #PAUSED_TICKS} longer than it had
     * been sending before. A client that has read slowly thus gets more time, because TCP's bursts
     * grow with its buffer.
     */
    boolean isPaused() {
        return unsentBytes > 0 && queue.ticks() > 2 * progressTick - emptyTick + PAUSED_TICKS;
    }

    /**
     * Returns whether the client has little unread output, and has lately read all output at once.
     */
    boolean isPrompt() {
        return unreadBytes() <= Clients.SMALL_BYTES && queue.ticks() >= slowUntilTick;
    }

    void countReply(long bytes, boolean isMidTurn) {
        turnBytes = bytes + (isMidTurn ? turnBytes : 0);
        lateBytes = isMidTurn && isLate ? lateBytes + bytes : 0;
    }

    void setOutbox(@Nullable Outbox outbox) {
        this.outbox = outbox;
    }

    /** Returns whether the last sent reply used RESP3. Push messages must use that protocol too. */
    boolean sendsResp3() {
        return sendsResp3;
    }

    void setSendsResp3(boolean sendsResp3) {
        this.sendsResp3 = sendsResp3;
    }

    /** Returns whether the transport has been told to close, so that nothing more is written. */
    public boolean isClosing() {
        return isClosing;
    }

    void write(byte[] bytes, int from, int count) {
        writtenBytes += count;
        if (largeReplies.isEmpty()) {
            pass(bytes, from, count);
        } else {
            hold(count);
            largeReplies.getLast().following().write(bytes, from, count);
        }
    }

    ArrayDeque<LargeReply> largeReplies() {
        return largeReplies;
    }

    void hold(long bytes) {
        count(0, bytes);
    }

    /** Sends a part of the first large reply. */
    void writePiece(byte[] piece) {
        writtenBytes += piece.length;
        pass(piece, 0, piece.length);
        transport.flush();
        resumeLargeReply();
    }

    /**
     * Removes the finished large reply, and sends the output that was queued behind it.
     *
     * @param bytes the reply's memory, which is released
     */
    void endLargeReply(long bytes) {
        byte[] following = largeReplies.remove().following().toByteArray();
        hold(-bytes - following.length);
        pass(following, 0, following.length);
        if (isClosing && largeReplies.isEmpty()) {
            transport.close();
        } else {
            transport.flush();
        }
    }

    /** Changes the unread output, and the totals of the {@link OutputQueue} with it. */
    private void count(long moreUnsent, long moreHeld) {
        long before = unreadBytes();
        long tick = queue.ticks();
        emptyTick = unsentBytes == 0 ? tick : emptyTick;
        progressTick = unsentBytes == 0 || moreUnsent < 0 ? tick : progressTick;
        slowUntilTick = tick - emptyTick > PROMPT_TICKS ? tick + PAUSED_TICKS : slowUntilTick;
        unsentBytes += moreUnsent;
        heldBytes += moreHeld;
        queue.count(before, unreadBytes());
    }

    private void pass(byte[] bytes, int from, int count) {
        count(count, 0);
        transport.write(bytes, from, count);
    }

    private void resumeLargeReply() {
        if (!largeReplies.isEmpty()) {
            largeReplies.element().resume(unsentBytes);
        }
    }

    /** Requests a flush. Returns false if a flush was already requested. */
    boolean requestFlush() {
        boolean isNew = !needsFlush;
        needsFlush = true;
        return isNew;
    }

    void flush() {
        needsFlush = false;
        transport.flush();
    }

    /** Subtracts sent bytes from the unread output, unless {@link #discard} has released them. */
    void sent(long bytes) {
        count(-Math.min(bytes, unsentBytes), 0);
        sentBytes += bytes;
        resumeLargeReply();
    }

    /** Closes the transport once all queued output has been sent. */
    void close() {
        if (!isClosing) {
            isClosing = true;
            if (largeReplies.isEmpty()) {
                transport.close();
            }
        }
    }

    /**
     * Cancels the large replies, releases the memory of all unsent output, and marks the connection
     * as closing, so that nothing more is written to it.
     */
    void discard() {
        isClosing = true;
        largeReplies.forEach(LargeReply::cancel);
        largeReplies.clear();
        count(-unsentBytes, -heldBytes);
    }
}
