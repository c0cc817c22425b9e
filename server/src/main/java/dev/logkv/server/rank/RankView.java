package dev.logkv.server.rank;

import dev.logkv.Range;
import org.jspecify.annotations.Nullable;

/**
 * The rank trees as one keyspace sees them. A lane's own keyspace has a {@link RankIndex}, which
 * builds and maintains trees. This base class has no trees, so its queries scan the store.
 */
public class RankView {
    public static final RankView NONE = new RankView();

    RankView() {}

    /** Counts a key that has entered the score index of a set (1), or has left it (-1). */
    public void count(long id, byte[] key, int change) {}

    /** Records that the current command has created a value, whose id a rollback frees again. */
    public void markNew(long id) {}

    /** Drops the trees of the sets in a range of the scores bucket, because they are deleted. */
    public void drop(Range deleted) {}

    /** Returns a read-only view for a frozen copy of the keyspace. Any thread may use it. */
    public RankView frozen() {
        return this;
    }

    /** Returns a read-only view for a rehearsal, whose results may be wrong. */
    public RankView forRehearsal() {
        return this;
    }

    /**
     * Returns whether a set has a tree that is {@linkplain RankTree#isMostlyBuilt mostly built}.
     */
    boolean hasTree(long id) {
        return false;
    }

    /** Returns the range to which a target can be narrowed, or null if that is the whole set. */
    @Nullable Span find(KeyRanks set, Target target) {
        return null;
    }
}
