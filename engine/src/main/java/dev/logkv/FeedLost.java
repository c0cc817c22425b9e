package dev.logkv;

/**
 * Changes are gone that a {@link ChangeFeed} has not returned yet: the store kept its log for as
 * long as it may, or never held it for this feed. Or the store is not the one that the consumer
 * followed, as after a restore. Whoever follows the store has to begin again, with {@link
 * FeedStart#snapshot}.
 */
public final class FeedLost extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** What {@link #firstSequence} returns when nothing is left. */
    public static final long NOTHING = Long.MAX_VALUE;

    private final long lostSequence;
    private final long firstSequence;

    /** Made by the store. */
    public FeedLost(String message, long lostSequence, long firstSequence) {
        super(message);
        this.lostSequence = lostSequence;
        this.firstSequence = firstSequence;
    }

    /** Returns the sequence number of the first operation that is gone; 1 if not known. */
    public long lostSequence() {
        return lostSequence;
    }

    /** Returns that of the first one that is left, or {@link #NOTHING}. */
    public long firstSequence() {
        return firstSequence;
    }
}
