package dev.logkv.server.connection;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * What the server has for a client: replies in an {@link Outbox}, large replies with the output
 * that follows them, and bytes in the transport.
 */
public final class ClientOutput {
    private final Transport transport;
    private @Nullable Outbox outbox;
    private long unreadBytes;
    private long writtenBytes;
    private long sentBytes;

    /** The first is being sent. */
    private final ArrayDeque<LargeReply> largeReplies = new ArrayDeque<>(0);

    /** The memory of the large replies and of the output that follows them. */
    private long heldBytes;

    private boolean isClosing;
    private boolean needsFlush;
    private boolean sendsResp3;

    ClientOutput(Transport transport) {
        this.transport = transport;
    }

    /** Returns the outbox with its replies that await a commit, or null if there are none. */
    public @Nullable Outbox outbox() {
        return outbox;
    }

    /** Returns the memory of the committed output that has not been sent yet. */
    public long unreadBytes() {
        return unreadBytes + heldBytes;
    }

    /** Returns the size of all output that the transport has been given. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** Returns the size of the output that the transport has, and has not sent. */
    long unsentBytes() {
        return unreadBytes;
    }

    /** Returns the size of all output that the transport has sent or discarded. */
    long sentBytes() {
        return sentBytes;
    }

    /** Returns whether the transport has sent or discarded its first bytes. */
    public boolean hasSent(long bytes) {
        return largeReplies.isEmpty() && writtenBytes - unreadBytes >= bytes;
    }

    void setOutbox(@Nullable Outbox outbox) {
        this.outbox = outbox;
    }

    /** Returns the protocol as of the last reply that was sent, in which a message must follow. */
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
            heldBytes += count;
            largeReplies.getLast().following().write(bytes, from, count);
        }
    }

    ArrayDeque<LargeReply> largeReplies() {
        return largeReplies;
    }

    void hold(long bytes) {
        heldBytes += bytes;
    }

    /** Sends a piece of the first large reply. */
    void writePiece(byte[] piece) {
        writtenBytes += piece.length;
        pass(piece, 0, piece.length);
        transport.flush();
        resumeLargeReply();
    }

    /** Continues after the first large reply, which has held some memory. */
    void endLargeReply(long bytes) {
        byte[] following = largeReplies.remove().following().toByteArray();
        heldBytes -= bytes + following.length;
        pass(following, 0, following.length);
        if (isClosing && largeReplies.isEmpty()) {
            transport.close();
        } else {
            transport.flush();
        }
    }

    private void pass(byte[] bytes, int from, int count) {
        unreadBytes += count;
        transport.write(bytes, from, count);
    }

    private void resumeLargeReply() {
        if (!largeReplies.isEmpty()) {
            largeReplies.element().resume(unreadBytes);
        }
    }

    /** Notes that a flush is due, and returns whether that is new. */
    boolean requestFlush() {
        boolean isNew = !needsFlush;
        needsFlush = true;
        return isNew;
    }

    void flush() {
        needsFlush = false;
        transport.flush();
    }

    /** Subtracts sent bytes, and returns how many of them were still counted. */
    long sent(long bytes) {
        long counted = Math.min(bytes, unreadBytes);
        unreadBytes -= counted;
        sentBytes += counted;
        resumeLargeReply();
        return counted;
    }

    /** Closes the transport after the output that it has. */
    void close() {
        if (!isClosing) {
            isClosing = true;
            if (largeReplies.isEmpty()) {
                transport.close();
            }
        }
    }

    /** Accepts no more output, and returns the bytes that no longer count. */
    long discard() {
        isClosing = true;
        largeReplies.forEach(LargeReply::cancel);
        largeReplies.clear();
        long held = heldBytes;
        heldBytes = 0;
        return held + sent(unreadBytes);
    }
}
