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
    // The store is synced and the log purged after this many bytes, entries or nanoseconds,
    // whichever comes first.
    private static final long STEP_BYTES = 16 << 20;
    private static final long STEP_ENTRIES = 16_384;
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The log kept for an unreachable replica is limited to the store's size, clamped to these
     * bounds.
     */
    private static final long ABSENT_BYTES_MIN = 128 << 20;

    private static final long ABSENT_BYTES_MAX = 1 << 30;

    /**
     * The log kept for a reachable replica is limited to this multiple of the limit for an
     * unreachable replica, or to twice the store's size if that is more. If more is written while a
     * replica copies a snapshot, it could not catch up anyway.
     */
    private static final int REACHABLE_FACTOR = 4;

    /**
     * The estimated heap size of Ratis's index record for one log entry. The indexes of all logs on
     * a node are together limited to {@code memoryBytes}.
     */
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
                // Sync at once if the leader is waiting for this replica's snapshot index to reach
                // the start of the leader's log.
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
                        // Leave room for the growth until the next purge: STEP_BYTES, plus what
                        // arrives before the purge runs.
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

    /**
     * Flushes the store every few megabytes while the leader prepares a split. That shortens the
     * split, which blocks the shard's commands while it copies and replays the unflushed data.
     */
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

    /**
     * Returns the fraction of its heap allowance that the index of this shard's log uses. The
     * result reaches 1 only if this log exceeds its equal share, and all logs together exceed the
     * node's budget.
     */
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

    /**
     * Returns the highest index up to which the log can be purged without dropping entries that
     * another replica needs.
     *
     * @param start the first index in the log
     * @param includesUnreachable whether to keep entries for unreachable replicas that could still
     *     catch up from this log
     */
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
            // A reachable replica counts even if it is behind the log's start: it may be copying a
            // snapshot that it has not reported yet.
            if (isReachable || (includesUnreachable && applied >= start - 1)) {
                index = Math.min(index, Math.max(applied, start - 1));
            }
        }
        return index;
    }
}
