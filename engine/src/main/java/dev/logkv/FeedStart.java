package dev.logkv;

/** The starting point of a {@link ChangeFeed}. Immutable and thread-safe. */
public sealed interface FeedStart {

    /** Starts at the current end of the log: the feed returns only later writes. */
    static FeedStart now() {
        return new Now();
    }

    /**
     * Starts with the store's current content. {@link ChangeFeed#snapshot} provides the existing
     * data, and the feed returns all later writes.
     */
    static FeedStart snapshot() {
        return new WithSnapshot();
    }

    /** Starts at the oldest change that is still in the log. */
    static FeedStart oldest() {
        return new Oldest();
    }

    /**
     * Starts after a sequence number, such as that of a {@link ChangeBatch}, a {@link Snapshot} or
     * a {@link Checkpoint}. The number is meaningful only in its own store: a restored or repaired
     * store may have reused it for another operation. A {@link FeedPosition} detects that.
     *
     * @throws IllegalArgumentException if the sequence number is negative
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
                throw new IllegalArgumentException(
                        "sequence number is " + sequence + "; must be at least 0");
            }
        }
    }
}
