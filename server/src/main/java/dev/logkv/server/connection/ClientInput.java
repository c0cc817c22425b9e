package dev.logkv.server.connection;

import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.resp.RequestParser;
import org.jspecify.annotations.Nullable;

/** What a client has sent and the server has not run: bytes, and at most one parsed request. */
public final class ClientInput {

    /** Input is not read while a client that can run has this much of it queued. */
    private static final long QUEUED_BYTES_MAX = 128 << 10;

    private final Transport transport;
    private final RequestParser parser;
    private @Nullable Pending pending;
    private long pendingBytes;
    private long countedBytes;
    private boolean isReading = true;
    private boolean hasEnded;

    ClientInput(Transport transport, int bulkBytesMax) {
        this.transport = transport;
        parser = new RequestParser(bulkBytesMax);
    }

    /** Parses the next request, or returns null if it has not arrived completely. */
    public byte @Nullable [][] parse(boolean isAuthenticated) throws ProtocolException {
        return parser.next(isAuthenticated);
    }

    /** Keeps a request as the next to run. */
    public void hold(Pending next) {
        pending = next;
        pendingBytes =
                next.request() instanceof Run run ? RequestParser.heapBytes(run.arguments()) : 0;
    }

    public boolean hasPending() {
        return pending != null;
    }

    /** Removes and returns the held request, if there is one. */
    public @Nullable Pending takePending() {
        Pending taken = pending;
        pending = null;
        pendingBytes = 0;
        return taken;
    }

    /** Returns the size of the input that has not been parsed yet. */
    public long queuedBytes() {
        return parser.queuedBytes();
    }

    /** Returns whether the peer has said that it sends no more. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /** Returns whether the transport delivers input. */
    public boolean isReading() {
        return isReading;
    }

    void append(byte[] bytes) {
        parser.append(bytes);
    }

    void end() {
        hasEnded = true;
    }

    void clear() {
        parser.clear();
        takePending();
    }

    void setBulkBytesMax(int bytes) {
        parser.setBulkBytesMax(bytes);
    }

    /** A client that cannot run is still read, up to its limit, to notice when it disconnects. */
    void updateReading(boolean canRun) {
        boolean reads = !canRun || parser.queuedBytes() < QUEUED_BYTES_MAX;
        if (reads != isReading) {
            isReading = reads;
            transport.setReading(reads);
        }
    }

    long retainedBytes() {
        Gather gather =
                pending != null && pending.request() instanceof Run run ? run.gather() : null;
        return parser.retainedBytes() + pendingBytes + (gather == null ? 0 : gather.bytes());
    }

    /** Returns this client's part of the total that {@link Clients} limits. */
    long countedBytes() {
        return countedBytes;
    }

    /** Replaces that part, and returns the difference. */
    long count(long bytes) {
        long difference = bytes - countedBytes;
        countedBytes = bytes;
        return difference;
    }
}
