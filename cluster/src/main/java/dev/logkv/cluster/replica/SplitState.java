package dev.logkv.cluster.replica;

import dev.logkv.LogKVException;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Splitting;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A replica's progress through the split of its shard. A request to split is kept only in memory,
 * and lapses when the Raft term changes. Thread-safe.
 */
public final class SplitState implements Splitting {
    private record Request(SlotRange slots, long term) {}

    private record Half(SlotRange slots, List<Effects.Changes> changes) {}

    private final ReplicaStore store;
    private final RaftGroup group;
    private final AtomicLong progress = new AtomicLong();
    private volatile @Nullable Request request;

    /**
     * The slots and initial writes of the new shard, if the next commit performs the split;
     * otherwise null. Used only by the server's thread.
     */
    private @Nullable Half half;

    SplitState(ReplicaStore store, RaftGroup group) {
        this.store = store;
        this.group = group;
    }

    /**
     * Requests a split in half. It takes effect only while this replica leads and has exactly these
     * slots.
     */
    public void request(SlotRange slots) {
        request = new Request(slots, group.term());
    }

    /** Flushes the store, so that the split has less to copy. A failure is only logged. */
    public void flush() {
        try {
            store.store().flush();
        } catch (LogKVException e) {
            Problems.LOG.log(Level.DEBUG, "cannot flush before a split", e);
        }
    }

    /**
     * Returns this replica's split state for the node's report, or null if no split is in progress.
     */
    public Report.@Nullable Split report(Placement placement) {
        boolean isBusy = wanted() != null || leftovers() != Leftovers.NONE;
        Applied applied = store.applied();
        ShardId shard = applied.shard();
        return isBusy || !applied.slots().equals(placement.slots(shard.index()))
                ? new Report.Split(
                        shard.index(), shard.generation(), applied.slots().last(), progress.get())
                : null;
    }

    @Override
    public Leftovers leftovers() {
        return store.leftovers();
    }

    @Override
    public @Nullable SlotRange wanted() {
        Request last = request;
        return last != null
                        && last.term() == group.term()
                        && group.leads()
                        && last.slots().equals(store.applied().slots())
                ? last.slots().upperHalf()
                : null;
    }

    @Override
    public void abandon(String reason) {
        request = null;
        Problems.logLater(Level.WARNING, store.applied().shard() + " was not split: " + reason);
    }

    @Override
    public void addProgress(long keys) {
        progress.addAndGet(keys);
    }

    @Override
    public void splitWithRound(SlotRange slots, List<Effects.Changes> changes) {
        half = new Half(slots, changes);
    }

    void beginRound() {
        half = null;
    }

    /**
     * Returns the log entry for a round of commands: a split entry if the round performs the split,
     * otherwise the round itself.
     */
    Entry entryOf(Entry.Round round) {
        return half == null ? round : new Entry.Split(round, half.slots().first(), half.changes());
    }
}
