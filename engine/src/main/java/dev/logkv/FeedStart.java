package dev.logkv;

/** Where a {@link ChangeFeed} begins. */
public sealed interface FeedStart {

    /** Returns the present: the feed has what is written from now on. */
    static FeedStart now() {
        return new Now();
    }

    /**
     * Returns the present, together with all that the store has: {@link ChangeFeed#snapshot} shows
     * that, and the feed has what came after it.
     */
    static FeedStart snapshot() {
        return new WithSnapshot();
    }

    /** Returns the oldest change that the log still has. */
    static FeedStart oldest() {
        return new Oldest();
    }

    /**
     * Returns the place after a sequence number: that of a {@link ChangeBatch}, of a {@link
     * Snapshot} or of a {@link Checkpoint}. The number is of this store alone: one that was
     * restored or repaired may have given it to something else. A {@link FeedPosition} detects
     * that.
     */
    static FeedStart after(long sequence) {
        return new After(sequence);
    }

    /** See {@link #now}. */
    record Now() implements FeedStart {}

    /** See {@link #snapshot}. */
    record WithSnapshot() implements FeedStart {}

    /** See {@link #oldest}. */
    record Oldest() implements FeedStart {}

    /** See {@link #after}. */
    record After(long sequence) implements FeedStart {

        public After {
            if (sequence < 0) {
                throw new IllegalArgumentException("sequence number " + sequence + ", at least 0");
            }
        }
    }
}
