package dev.logkv.server.connection;

import org.jspecify.annotations.Nullable;

/** What the server has for a client: replies in an {@link Outbox}, and bytes in the transport. */
public final class ClientOutput {
    private final Transport transport;
    private @Nullable Outbox outbox;
    private long unreadBytes;
    private long writtenBytes;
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

    /** Returns the size of the output that the transport has not sent yet. */
    public long unreadBytes() {
        return unreadBytes;
    }

    /** Returns the size of all output that the transport has been given. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** Returns whether the transport has sent or discarded its first bytes. */
    public boolean hasSent(long bytes) {
        return writtenBytes - unreadBytes >= bytes;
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
        unreadBytes += count;
        writtenBytes += count;
        transport.write(bytes, from, count);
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
        return counted;
    }

    /** Closes the transport after the output that it has. */
    void close() {
        if (!isClosing) {
            isClosing = true;
            transport.close();
        }
    }

    /** Accepts no more output, and returns the bytes that no longer count. */
    long discard() {
        isClosing = true;
        return sent(unreadBytes);
    }
}
