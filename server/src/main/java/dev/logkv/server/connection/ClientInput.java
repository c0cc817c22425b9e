package dev.logkv.server.connection;

import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.resp.RequestParser;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a client has sent and the server has not run. In order, that is at most one admitted
 * request, those that were parsed ahead, and bytes.
 */
public final class ClientInput {

    /** Input is not read while a client that can run has this much of it queued. */
    private static final long QUEUED_BYTES_MAX = 128 << 10;

    private final Transport transport;
    private final RequestParser parser;
    private @Nullable Pending pending;
    private long pendingBytes;
    private final ArrayDeque<Parsed> ahead = new ArrayDeque<>(0);
    private long aheadBytes;

    /** The error that follows the requests ahead. */
    private @Nullable ProtocolException aheadError;

    /** See {@link #arrival}. */
    private long stamp;

    /** How many parsed requests had arrived by then, starting with the one that was taken last. */
    private int stampedRequests;

    private long chunksSinceStamp;

    private final TurnBounds turn = new TurnBounds();

    /** The size of the input up to the end of the last parsed request. */
    private long parsedBytes;

    private long countedBytes;
    private boolean isReading = true;
    private boolean hasEnded;

    ClientInput(Transport transport, int bulkBytesMax) {
        this.transport = transport;
        parser = new RequestParser(bulkBytesMax);
    }

    /** Parses the next request, or returns null if it has not arrived completely. */
    public @Nullable Parsed parse(boolean isAuthenticated) throws ProtocolException {
        if (!ahead.isEmpty()) {
            return takePeeked();
        }
        if (aheadError != null) {
            throw aheadError;
        }
        Parsed request = parseNext(isAuthenticated);
        if (request != null) {
            countTaken(request);
        }
        return request;
    }

    /** Decides which requests the client's next turn has, unless it is in the middle of one. */
    public void planTurn() {
        turn.plan(pending != null);
    }

    public TurnBounds turn() {
        return turn;
    }

    /**
     * Returns a time by which the request that was taken last had arrived. All input that is queued
     * at the first call shares that time, so later input does not hold it back.
     *
     * @param now a reading of any clock that never goes back
     */
    public long arrival(long now) {
        if (stampedRequests == 0) {
            stamp = now;
            stampedRequests = 1 + ahead.size();
            chunksSinceStamp = 0;
        }
        return stamp;
    }

    /** Returns whether the requests ahead have the same {@link #arrival}. */
    public boolean hasOneArrival() {
        return stampedRequests > ahead.size();
    }

    private @Nullable Parsed parseNext(boolean isAuthenticated) throws ProtocolException {
        byte[][] request = parser.next(isAuthenticated);
        if (request == null) {
            turn.endBy(parsedBytes);
            return null;
        }
        if (parser.queuedChunks() >= chunksSinceStamp) {
            stampedRequests++;
        }
        long from = parsedBytes;
        parsedBytes = turn.received() - parser.unparsedBytes();
        return new Parsed(request, parsedBytes - from);
    }

    private void countTaken(Parsed request) {
        stampedRequests = Math.max(0, stampedRequests - 1);
        turn.take(request.sentBytes());
    }

    /**
     * {@linkplain #peek Shows} the requests that the planned turn has left, and returns whether the
     * visitor has accepted them all.
     */
    public boolean peekTurn(Predicate<Parsed> visitor) {
        long[] bytesLeft = {turn.bytesLeft()};
        if (bytesLeft[0] > 0) {
            peek(
                    Integer.MAX_VALUE,
                    request -> visitor.test(request) && (bytesLeft[0] -= request.sentBytes()) > 0);
        }
        return bytesLeft[0] <= 0;
    }

    /**
     * Shows the next requests of an authenticated client, which it parses early if needed.
     *
     * @param visitor returns false for a request that must run before the next is parsed
     */
    public void peek(int countMax, Predicate<Parsed> visitor) {
        int count = 0;
        for (Parsed request : ahead) {
            if (count++ == countMax || !visitor.test(request)) {
                return;
            }
        }
        try {
            while (aheadError == null && ahead.size() < countMax && aheadBytes < QUEUED_BYTES_MAX) {
                Parsed request = parseNext(true);
                if (request == null) {
                    return;
                }
                keepAhead(request);
                if (!visitor.test(request)) {
                    return;
                }
            }
        } catch (ProtocolException e) {
            aheadError = e;
        }
    }

    /** Removes the next request, which {@link #peek} has shown. */
    public Parsed takePeeked() {
        Parsed request = ahead.remove();
        aheadBytes -= request.heapBytes();
        countTaken(request);
        return request;
    }

    /** Keeps a request as the next to run. */
    public void hold(Pending next) {
        pending = next;
        pendingBytes = next.request() instanceof Run run ? run.parsed().heapBytes() : 0;
    }

    public boolean hasPending() {
        return pending != null;
    }

    /** Returns whether it holds a request that has been routed to a lane. */
    public boolean hasPendingFor(Owner lane) {
        return pending != null && lane.equals(pending.lane());
    }

    /** Returns the held request if it is a command, and otherwise null. */
    public @Nullable Run pendingRun() {
        return pending != null && pending.request() instanceof Run run ? run : null;
    }

    /** Returns whether the held request waits for a shard thread. */
    public boolean awaitsThread() {
        return pending != null
                && pending.request() instanceof Run run
                && run.place() == Retry.Place.THREAD;
    }

    /** Removes and returns the held request, if there is one. */
    public @Nullable Pending takePending() {
        Pending taken = pending;
        pending = null;
        pendingBytes = 0;
        return taken;
    }

    /** Returns the size of the input that has not been admitted yet. */
    public long queuedBytes() {
        return parser.queuedBytes() + aheadBytes;
    }

    /** Returns whether admission would find neither a request, an error nor the end. */
    public boolean isDrained() {
        return pending == null && queuedBytes() == 0 && aheadError == null && !hasEnded;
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
        turn.receive(bytes.length);
        chunksSinceStamp++;
    }

    /** Adds a request that another client's input has parsed. */
    void append(Parsed request) {
        turn.receive(request.sentBytes());
        keepAhead(request);
    }

    private void keepAhead(Parsed request) {
        ahead.add(request);
        aheadBytes += request.heapBytes();
    }

    void end() {
        hasEnded = true;
    }

    void clear() {
        parser.clear();
        ahead.clear();
        aheadBytes = 0;
        Gather gather = gather();
        if (gather != null) {
            gather.close();
        }
        takePending();
    }

    void setBulkBytesMax(int bytes) {
        parser.setBulkBytesMax(bytes);
    }

    /** Returns the size of all input so far. */
    long receivedBytes() {
        return turn.received();
    }

    /** See {@link RequestParser#announcedBytes}. */
    long announcedBytes() {
        return parser.announcedBytes();
    }

    /** A client that cannot run is still read, up to its limit, to notice when it disconnects. */
    void updateReading(boolean canRun, boolean hasMemory) {
        boolean reads = hasMemory && (!canRun || queuedBytes() < QUEUED_BYTES_MAX);
        if (reads != isReading) {
            isReading = reads;
            transport.setReading(reads);
        }
    }

    long retainedBytes() {
        Gather gather = gather();
        return parser.retainedBytes()
                + aheadBytes
                + pendingBytes
                + (gather == null ? 0 : gather.bytes());
    }

    private @Nullable Gather gather() {
        return switch (pending == null ? null : pending.request()) {
            case Run run -> run.gather();
            case Request.Gathered(Gather gather) -> gather;
            case null, default -> null;
        };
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
