package dev.logkv.server.connection;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Divides a client's input into turns. A turn has the requests that begin within {@link #BYTES_MAX}
 * of its start, and had arrived when it was planned. Where more input is queued, the turn ends
 * between two reads from the socket if it can, because one read may be one pipeline.
 *
 * <p>All positions count the bytes that the client has sent.
 */
public final class TurnBounds {
    /** Redis reads this much from a socket at a time, and runs all of it. */
    public static final int BYTES_MAX = 16 << 10;

    /** The starts of those reads that did not fit into one turn with the reads before them. */
    private final ArrayDeque<Long> cuts = new ArrayDeque<>(0);

    private long received;

    // The request that was taken from the input last.
    private long takenFrom;
    private long takenTo;

    private long end;
    private boolean hasYielded;

    // The error for the requests that begin before a position.
    private @Nullable String refusal;
    private long refusedTo;

    /** Returns the size of the turn's requests that have not been taken yet; 0 or less if none. */
    public long bytesLeft() {
        return end - takenTo;
    }

    /** Returns whether other clients have been allowed to run in the middle of the turn. */
    public boolean hasYielded() {
        return hasYielded;
    }

    public void markYielded() {
        hasYielded = true;
    }

    /** Sets an error for all requests that have arrived, so that no part of a pipeline runs. */
    public void refuseReceived(String error) {
        refusal = error;
        refusedTo = received;
    }

    /** Returns that error if it applies to the request that was taken last; otherwise null. */
    public @Nullable String refusal() {
        return takenFrom < refusedTo ? refusal : null;
    }

    long received() {
        return received;
    }

    /** Counts one read from the socket. */
    void receive(long bytes) {
        dropCutsUpTo(takenFrom);
        long lastTurnStart =
                Math.max(Math.max(end, takenFrom), cuts.isEmpty() ? 0 : cuts.getLast());
        if (received > lastTurnStart && received + bytes - lastTurnStart > BYTES_MAX) {
            cuts.add(received);
        }
        received += bytes;
    }

    /** Counts a request that leaves the input. */
    void take(long bytes) {
        takenFrom = takenTo;
        takenTo += bytes;
    }

    /**
     * Plans the next turn, unless the current one has requests left.
     *
     * @param isHeld whether the request that was taken last has yet to run
     */
    void plan(boolean isHeld) {
        long start = isHeld ? takenFrom : takenTo;
        if (start >= end) {
            dropCutsUpTo(start);
            end = Math.min(start + BYTES_MAX, cuts.isEmpty() ? received : cuts.element());
            hasYielded = false;
        }
    }

    /** Ends the turn no later than at a position, after which there is no complete request. */
    void endBy(long position) {
        end = Math.min(end, position);
    }

    private void dropCutsUpTo(long position) {
        while (!cuts.isEmpty() && cuts.element() <= position) {
            cuts.remove();
        }
    }
}
