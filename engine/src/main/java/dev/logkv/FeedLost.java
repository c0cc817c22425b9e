package dev.logkv;

/**
 * Thrown when a {@link ChangeFeed} cannot continue without a gap. Either its next changes are no
 * longer in the log, because they exceeded the retention limits or were never retained for this
 * feed, or the store is not the one that the consumer followed, as after a restore. The consumer
 * must start over with {@link FeedStart#snapshot}.
 */
public final class FeedLost extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The value of {@link #firstSequence} when no operation is available. */
    public static final long NOTHING = Long.MAX_VALUE;

    private final long lostSequence;
    private final long firstSequence;

    /** Creates the exception. Normally only the store calls this. */
    public FeedLost(String message, long lostSequence, long firstSequence) {
        super(message);
        this.lostSequence = lostSequence;
        this.firstSequence = firstSequence;
    }

    /** Returns the sequence number of the first lost operation, or 1 if it is unknown. */
    public long lostSequence() {
        return lostSequence;
    }

    /**
     * Returns the sequence number of the first operation that is still available, or {@link
     * #NOTHING}.
     */
    public long firstSequence() {
        return firstSequence;
    }
}
