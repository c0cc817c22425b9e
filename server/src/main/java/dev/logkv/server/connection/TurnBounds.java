package dev.logkv.server.connection;

import java.util.ArrayDeque;

/**
 * Divides a client's input into <i>turns</i>: runs of requests that no other client interrupts.
 * Programs rely on Redis running a short pipeline in this way.
 *
 * <p>A turn has the requests that begin within {@link #BYTES_MAX} of its start, and had arrived
 * when it was planned. If more input is queued, the turn ends between two socket reads where
 * possible, because one read may be one pipeline. All positions are byte offsets in the client's
 * input stream.
 */
public final class TurnBounds {
    /** The size limit of a turn. Redis reads this much from a socket at a time, and runs it all. */
    public static final int BYTES_MAX = 16 << 10;

    /**
     * The positions at which future turns should end. A position is added when a socket read would
     * make a turn too large, and marks the start of that read.
     */
    private final ArrayDeque<Long> cuts = new ArrayDeque<>(0);

    private long received;

    // The start and end positions of the most recently taken request.
    private long takenFrom;
    private long takenTo;

    private long end;

    /** The end of the last turn that was interrupted because of its replies. */
    private long interruptedEnd;

    /** The end of the last turn whose remaining writes are refused. */
    private long refusedEnd;

    /** The position since which input has always been queued. */
    private long burstStart;

    private boolean hasRead;
    private boolean isExtended;

    /** Returns the size of the turn's requests that have not been taken yet; 0 or less if none. */
    public long bytesLeft() {
        return end - takenTo;
    }

    /** Returns the position at which the most recently taken request begins. */
    public long takenFrom() {
        return takenFrom;
    }

    /** Returns the size of all input so far. */
    public long received() {
        return received;
    }

    /** Notes that the current turn has begun, and that its rest runs later. */
    public void interrupt() {
        interruptedEnd = end;
    }

    /** Notes that a request of the current turn has read keys. */
    public void noteRead() {
        hasRead = true;
    }

    /**
     * Returns whether the turn may be a whole pipeline, whose writes rely on what it has read so
     * far. A long pipeline arrives in several reads, so all input counts that was queued with it.
     */
    public boolean hasReliedOnReads() {
        return hasRead && received - burstStart < BYTES_MAX;
    }

    /** Lets the turn's replies take more memory. Returns false if they already may. */
    public boolean extend() {
        boolean wasExtended = isExtended;
        isExtended = true;
        return !wasExtended;
    }

    boolean isExtended() {
        return isExtended;
    }

    /** Makes the turn's remaining writes fail. */
    public void refuseWrites() {
        refusedEnd = end;
    }

    /** Returns whether the most recently taken request must not write. */
    public boolean refusesWrites() {
        return takenFrom < refusedEnd;
    }

    /** Returns whether the most recently taken request belongs to an interrupted turn. */
    boolean isInterrupted() {
        return takenFrom < interruptedEnd;
    }

    /** Counts one read from the socket. */
    void receive(long bytes) {
        dropCutsUpTo(takenFrom);
        long lastTurnStart =
                Math.max(Math.max(end, takenFrom), cuts.isEmpty() ? 0 : cuts.getLast());
        if (received > lastTurnStart && received + bytes - lastTurnStart > BYTES_MAX) {
            cuts.add(received);
        }
        burstStart = takenTo == received ? received : burstStart;
        received += bytes;
    }

    /** Advances past a request of the given size, which has been taken from the input. */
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
            long available = cuts.isEmpty() ? received : cuts.element();
            end = Math.min(start + BYTES_MAX, available);
            hasRead = false;
            isExtended = false;
        }
    }

    /**
     * Makes the turn end no later than the given position. The input after that position contains
     * no complete request.
     */
    void endBy(long position) {
        end = Math.min(end, position);
    }

    private void dropCutsUpTo(long position) {
        while (!cuts.isEmpty() && cuts.element() <= position) {
            cuts.remove();
        }
    }
}
