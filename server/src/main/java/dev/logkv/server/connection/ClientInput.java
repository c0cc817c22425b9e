package dev.logkv.server.connection;

import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.resp.RequestParser;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The input that a client has sent and the server has not run yet. From oldest to newest, it
 * consists of at most one <i>held</i> request, which has been checked and runs next; the requests
 * that {@link #peek} has parsed ahead; and unparsed bytes. {@link TurnBounds} divides the input
 * into turns, which run without interruption by other clients.
 */
public final class ClientInput {

    /** The queued input at which the server stops reading from a client that can run. */
    private static final long QUEUED_BYTES_MAX = 128 << 10;

    private final Transport transport;
    private final RequestParser parser;
    private @Nullable Pending pending;
    private long pendingBytes;
    private final ArrayDeque<Parsed> ahead = new ArrayDeque<>(0);
    private long aheadBytes;

    /** A protocol error found while parsing ahead. It is thrown after the requests before it. */
    private @Nullable ProtocolException aheadError;

    /** The timestamp that {@link #arrival} currently returns. */
    private long stamp;

    /**
     * The number of parsed requests that share {@link #stamp}: the most recently taken request, and
     * the following requests that had arrived by then.
     */
    private int stampedRequests;

    private long chunksSinceStamp;

    private final TurnBounds turn = new TurnBounds();

    /** The offset in the input stream at which the last parsed request ends. */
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

    /** Decides which requests belong to the client's next turn, unless a turn is in progress. */
    public void planTurn() {
        turn.plan(pending != null);
    }

    public TurnBounds turn() {
        return turn;
    }

    /**
     * Returns an upper bound on the arrival time of the most recently taken request. All input that
     * is queued when a timestamp is assigned shares that timestamp, and later input does not raise
     * it.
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

    /** Returns whether all requests parsed ahead share the current {@link #arrival} time. */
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
     * Passes the turn's remaining requests to a visitor without consuming them, and returns whether
     * the visitor accepted them all.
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
     * Passes the next requests to a visitor without consuming them, parsing ahead if needed. The
     * client must be authenticated.
     *
     * @param visitor returns false to stop, as it must if the visited request has to run before the
     *     next request is parsed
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

    /** Removes and returns the next request, which {@link #peek} must have parsed. */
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

    /** Returns whether there is a held request that was routed to the given lane. */
    public boolean hasPendingFor(Owner lane) {
        return pending != null && lane.equals(pending.lane());
    }

    /** Returns the held request if it is a command, and otherwise null. */
    public @Nullable Run pendingRun() {
        return pending != null && pending.request() instanceof Run run ? run : null;
    }

    /** Returns whether the held request waits for a shard thread. */
    public boolean awaitsThread() {
        Run run = pendingRun();
        return run != null && run.place() == Retry.Place.THREAD;
    }

    /** Removes and returns the held request, if there is one. */
    public @Nullable Pending takePending() {
        Pending taken = pending;
        pending = null;
        pendingBytes = 0;
        return taken;
    }

    /** Returns the memory of the unparsed input and of the requests parsed ahead. */
    public long queuedBytes() {
        return parser.queuedBytes() + aheadBytes;
    }

    /** Returns whether nothing is left to process: no request, protocol error or end of stream. */
    public boolean isDrained() {
        return pending == null && queuedBytes() == 0 && aheadError == null && !hasEnded;
    }

    /** Returns whether the peer has closed its side of the connection. */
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

    /** Adds a request that is already parsed, when a pipeline is split among internal clients. */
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

    /** See {@link RequestParser#announcedBytes}. */
    long announcedBytes() {
        return parser.announcedBytes();
    }

    /**
     * Pauses or resumes reading from the socket. Even while the client's requests cannot run,
     * reading continues up to the memory limit, so that the server notices a disconnect.
     */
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

    /** Returns the progress of the held request, if it runs on several shards. */
    @Nullable Gather gather() {
        return switch (pending == null ? null : pending.request()) {
            case Run run -> run.gather();
            case Request.Gathered(Gather gather) -> gather;
            case null, default -> null;
        };
    }

    /** Returns the bytes charged to this client in the input total of {@link Clients}. */
    long countedBytes() {
        return countedBytes;
    }

    /** Sets {@link #countedBytes()}, and returns the new value minus the old. */
    long count(long bytes) {
        long difference = bytes - countedBytes;
        countedBytes = bytes;
        return difference;
    }
}
