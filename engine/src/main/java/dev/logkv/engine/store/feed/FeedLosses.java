package dev.logkv.engine.store.feed;

import dev.logkv.FeedLost;
import dev.logkv.LogKVException;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.retention.LogGap;
import org.jspecify.annotations.Nullable;

/**
 * Factory methods for {@link FeedLost} exceptions, whose messages give the cause and the remedy.
 */
public final class FeedLosses {

    private static final String REMEDY = ": begin again with a snapshot";

    private FeedLosses() {}

    /** Explains a gap in the log. */
    public static FeedLost of(LogGap gap) {
        long sequence = gap.wanted().nextSequence();
        return gap.isReplaced()
                ? because(
                        "the store's files were deleted or replaced, as by a restore or an older"
                                + " copy, and do not continue this feed after operation "
                                + (sequence - 1),
                        sequence)
                : notKept(sequence, gap.first());
    }

    /**
     * Reports changes that the store has deleted.
     *
     * @param first where the remaining log starts, or null
     */
    public static FeedLost notKept(long lostSequence, @Nullable LogPosition first) {
        String cause = "the store has not kept the changes from operation " + lostSequence + " on";
        return first == null
                ? because(cause, lostSequence)
                : new FeedLost(
                        cause
                                + "; the oldest change available is operation "
                                + first.nextSequence()
                                + REMEDY,
                        lostSequence,
                        first.nextSequence());
    }

    /** Adds the remedy to corruption found by a feed. The file may be one that only feeds need. */
    public static LogKVException.Corruption withRemedy(LogKVException.Corruption cause) {
        var explained =
                new LogKVException.Corruption(
                        cause.file(),
                        cause.offset(),
                        cause.problem()
                                + "; the feed cannot read past this part of the log or"
                                + " of a retained bulk load"
                                + REMEDY);
        explained.addSuppressed(cause);
        return explained;
    }

    /** Reports that no part of the log continues a feed. */
    public static FeedLost because(String cause, long lostSequence) {
        return new FeedLost(cause + REMEDY, lostSequence, FeedLost.NOTHING);
    }
}
