package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.cluster.raft.RaftGroup;
import java.io.IOException;
import java.util.HashSet;
import java.util.concurrent.TimeUnit;

/**
 * Syncs a replica's store and purges its Raft log, in that order: the log is the only durable copy
 * of what the store has not synced. It runs on the shard's thread. Not thread-safe.
 *
 * <p>Entries are kept while another replica needs them, so that a restarted node does not need a
 * snapshot, but only up to a limit. Followers keep them too, since any of them may lead next.
 */
final class LogRetention {
    // The store is synced, and the log is purged, when one of these has passed.
    private static final long STEP_BYTES = 16 << 20;
    private static final long STEP_ENTRIES = 16_384;
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The log for an unreachable replica may be as large as the store, within these bounds. */
    private static final long ABSENT_BYTES_MIN = 128 << 20;

    private static final long ABSENT_BYTES_MAX = 1 << 30;

    /** A reachable replica is waited for this many times as long, or it might never catch up. */
    private static final int REACHABLE_FACTOR = 4;

    /** Ratis indexes each entry in the heap. This is several times what that takes. */
    private static final long HEAP_BYTES_PER_ENTRY = 1 << 10;

    private final ShardReplica replica;
    private final RaftDirectory directory;
    private final long memoryBytes;
    private final ClusterView view;
    private final NodeClock clock;
    private long syncedBytes;
    private long syncedNanos;

    LogRetention(
            ShardReplica replica,
            RaftDirectory directory,
            long memoryBytes,
            ClusterView view,
            NodeClock clock) {
        this.replica = replica;
        this.directory = directory;
        this.memoryBytes = memoryBytes;
        this.view = view;
        this.clock = clock;
        syncedNanos = clock.nanos();
    }

    void step(long storeBytes, boolean isDiskFull) throws IOException {
        ReplicaStore store = replica.replicaStore();
        RaftGroup group = replica.group();
        if (replica.appliedBytes() - syncedBytes < (isDiskFull ? STEP_BYTES / 16 : STEP_BYTES)
                && store.applied().index() - store.synced().index() < STEP_ENTRIES
                && clock.nanos() - syncedNanos < STEP_NANOS
                // The leader waits to hear that this replica has the entries before its log.
                && group.neededIndex() <= group.snapshotIndex()) {
            return;
        }
        purge(storeBytes, isDiskFull);
    }

    void purge(long storeBytes, boolean isDiskFull) throws IOException {
        ReplicaStore store = replica.replicaStore();
        RaftGroup group = replica.group();
        syncedBytes = replica.appliedBytes();
        syncedNanos = clock.nanos();
        store.sync();
        long synced = store.synced().index();
        group.setSnapshotIndex(synced);
        long entriesMax = memoryBytes / HEAP_BYTES_PER_ENTRY / Math.max(1, replicaCount());
        double fullness =
                Math.max(
                        (double) directory.logBytes()
                                / Math.clamp(storeBytes, ABSENT_BYTES_MIN, ABSENT_BYTES_MAX),
                        (double) (synced - group.startIndex())
                                / Math.max(entriesMax, STEP_ENTRIES));
        boolean waits = !isDiskFull && fullness < REACHABLE_FACTOR;
        var _ =
                group.purge(
                        waits
                                ? Math.min(synced, neededAfter(group.startIndex(), fullness < 1))
                                : synced);
    }

    /** Returns the lowest index after which another replica needs the log, and can still use it. */
    private long neededAfter(long start, boolean includesUnreachable) {
        var others = new HashSet<>(view.placement().replicas().get(replica.shard()));
        others.addAll(replica.configuration().voters());
        others.remove(view.id());
        long index = Long.MAX_VALUE;
        for (String id : others) {
            boolean isReachable = view.reports().isReachable(id);
            Report report = view.reports().last(id);
            Report.Copy copy = report == null ? null : report.copy(replica.shard());
            long applied = copy == null || copy.applied() < 0 ? start - 1 : copy.applied();
            // One that is behind the log may be copying a snapshot that it has not reported yet.
            if (isReachable || (includesUnreachable && applied >= start - 1)) {
                index = Math.min(index, Math.max(applied, start - 1));
            }
        }
        return index;
    }

    private long replicaCount() {
        return view.placement().replicas().stream()
                .filter(assigned -> assigned.contains(view.id()))
                .count();
    }
}
