package dev.logkv.server.rank;

import dev.logkv.Range;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace's access to the {@linkplain RankTree rank trees} of large sorted sets. The keyspace in
 * which commands normally run has a {@link RankIndex}, which builds and maintains trees. This base
 * class has no trees, so its queries scan the store.
 */
public class RankView {
    public static final RankView NONE = new RankView();

    RankView() {}

    /** Counts a key that has entered the score index of a set (1), or has left it (-1). */
    public void count(long id, byte[] key, int change) {}

    /**
     * Records that the current command has created a set. A rollback must drop the set's tree,
     * because the id will be reused.
     */
    public void markNew(long id) {}

    /** Drops the trees of the sets in a range of the scores bucket, because they are deleted. */
    public void drop(Range deleted) {}

    /** Returns a read-only view for a frozen copy of the keyspace. Any thread may use it. */
    public RankView frozen() {
        return this;
    }

    /**
     * Returns a read-only view for a rehearsal: a dry run that only loads a command's data into the
     * cache. The view may give wrong ranks.
     */
    public RankView forRehearsal() {
        return this;
    }

    /**
     * Returns whether a set has a tree that is {@linkplain RankTree#isMostlyBuilt mostly built}.
     */
    boolean hasTree(long id) {
        return false;
    }

    /** Returns a key range that contains the target, or null if the whole set must be scanned. */
    @Nullable Span find(KeyRanks set, Target target) {
        return null;
    }
}
