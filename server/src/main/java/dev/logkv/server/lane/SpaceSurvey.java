package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Victim;
import dev.logkv.server.keyspace.VictimSearch;
import java.util.List;

/**
 * The measured space use of a store that has a maximum disk size (its <i>bound</i>), and the keys
 * chosen for eviction. A store is <i>starved</i> if it has had no room for writes for a while.
 *
 * @param storedBytes the live data and the garbage; 0 unless the store is starved
 * @param isFull whether the live data must shrink, and no key may be evicted
 * @param isShort whether the victims are too few, and another survey would find more
 */
record SpaceSurvey(
        long liveBytes,
        long storedBytes,
        long keys,
        List<Victim> victims,
        boolean isFull,
        boolean isShort) {
    /** Live data may take 1/2 of the bound. Garbage, the log and compactions need the rest. */
    static final int LIVE_PART = 2;

    /** If a starved store's garbage is below 1/32 of the bound, at least 1/32 is evicted. */
    private static final int STARVED_PART = 32;

    /**
     * Takes a survey, which waits for the disk.
     *
     * @param isStarved whether the store has had no room for a while. That happens below the limit
     *     if the disk itself is full, or if large files need a large reserve for their compaction
     */
    static SpaceSurvey take(
            LogKV store, Keyspace keyspace, VictimSearch search, boolean isStarved) {
        long live = store.liveBytes();
        long stored = isStarved ? storedBytes(store.stats()) : 0;
        long excess = live - store.diskBytesMax() / LIVE_PART;
        // Cap the amount to evict by the store's size: the disk may be far smaller than the bound.
        long relief = Math.min(store.diskBytesMax(), LIVE_PART * stored) / STARVED_PART;
        // Evict extra only if the local store lacks room. The shortage may instead be on another
        // replica, whose amount of garbage is unknown here.
        boolean lacksRoom =
                isStarved && store.headroomBytes() < store.diskBytesMax() / STARVED_PART;
        long wanted = lacksRoom && stored - live < relief ? Math.max(excess, relief) : excess;
        try {
            long keys = keyspace.countKeys(false);
            if (wanted <= 0 || !search.hasCandidates(keyspace)) {
                return new SpaceSurvey(live, stored, keys, List.of(), wanted > 0, false);
            }
            List<Victim> victims = search.find(keyspace, wanted);
            boolean isShort = victims.stream().mapToLong(Victim::bytes).sum() < wanted;
            return new SpaceSurvey(live, stored, keys, victims, false, isShort);
        } finally {
            keyspace.overlay().drain(); // closes its cursors
        }
    }

    static long storedBytes(Stats stats) {
        Stats.TreeStats tree = stats.tree();
        return stats.logBytes() + tree.bytes() + tree.valueBytes() + tree.releasableBytes();
    }
}
