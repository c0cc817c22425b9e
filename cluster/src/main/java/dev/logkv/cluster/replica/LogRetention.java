package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.placement.Reports;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.server.spi.Splitting;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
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

    /**
     * The log for a reachable replica may be this many times as large, or twice the store. If more
     * than that is written during a copy, the replica could not catch up anyway.
     */
    private static final int REACHABLE_FACTOR = 4;

    /** Ratis indexes each entry in the heap. The logs of a node may take its memory budget. */
    private static final long HEAP_BYTES_PER_ENTRY = 256;

    private final ShardReplica replica;
    private final RaftDirectory directory;
    private final long memoryBytes;
    private final ClusterView view;
    private final NodeClock clock;
    private long flushedBytes;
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
        flushBeforeSplit();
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
        long logBytes = directory.logBytes();
        long absentBytesMax = Math.clamp(storeBytes, ABSENT_BYTES_MIN, ABSENT_BYTES_MAX);
        double heapShare = heapShare(synced - group.startIndex());
        boolean waits =
                !isDiskFull
                        // It grows by a step, and by what arrives until that is noticed.
                        && logBytes
                                < DiskShare.logBytesMax(replica.store().diskBytesMax())
                                        - 2 * STEP_BYTES
                        && heapShare < 1
                        && logBytes < Math.max(REACHABLE_FACTOR * absentBytesMax, 2 * storeBytes);
        boolean waitsForAbsent = heapShare < 0.5 && logBytes < absentBytesMax;
        var _ =
                group.purge(
                        waits
                                ? Math.min(synced, neededAfter(group.startIndex(), waitsForAbsent))
                                : synced);
    }

    /** A split copies and replays the store's unflushed log, while the shard's commands wait. */
    private void flushBeforeSplit() {
        Reports.Leader leader =
                replica.appliedBytes() - flushedBytes < STEP_BYTES / 4
                        ? null
                        : view.reports().leader(replica.shard());
        Report report = leader == null ? null : view.reports().last(leader.id());
        if (report != null
                && report.split(directory.shard()).isPresent()
                && replica.splitting().leftovers() == Splitting.Leftovers.NONE) {
            flushedBytes = replica.appliedBytes();
            replica.splitting().flush();
        }
    }

    /** Returns the share of its heap that the log takes. It may use what the others leave. */
    private double heapShare(long entries) {
        Report own = view.reports().last(view.id());
        List<Report.Copy> copies = own == null ? List.of() : own.copies();
        long others = 0;
        for (Report.Copy copy : copies) {
            if (own != null && copy.isRunning() && copy.shard() != replica.shard()) {
                others += copy.applied() - own.indexMin(copy.shard());
            }
        }
        double entriesMax = (double) memoryBytes / HEAP_BYTES_PER_ENTRY;
        return Math.min(
                (entries + others) / entriesMax,
                entries / Math.max(entriesMax / Math.max(1, copies.size()), 2.0 * STEP_ENTRIES));
    }

    /** Returns the lowest index after which another replica needs the log, and can still use it. */
    private long neededAfter(long start, boolean includesUnreachable) {
        var others = new HashSet<>(view.placement().replicas().get(replica.shard()));
        others.addAll(replica.configuration().voters());
        others.remove(view.id());
        long index = Long.MAX_VALUE;
        for (String id : others) {
            boolean isReachable = view.reports().isHeard(id);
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
}
