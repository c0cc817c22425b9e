package dev.logkv.cluster;

import java.io.IOException;
import java.util.HashSet;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Syncs a replica's store and purges its Raft log. Entries are kept while another replica needs
 * them, so that a restarted node does not need a snapshot, but only up to a limit. Not thread-safe.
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

    private final NodeContext node;
    private final ShardReplica replica;
    private final RaftDirectory directory;
    private long syncedBytes;
    private long syncedNanos = System.nanoTime();

    LogRetention(NodeContext node, ShardReplica replica, RaftDirectory directory) {
        this.node = node;
        this.replica = replica;
        this.directory = directory;
    }

    void step(long storeBytes, boolean isDiskFull) throws IOException {
        ReplicaStore store = replica.replicaStore();
        RaftLog log = replica.division().getRaftLog();
        if (replica.appliedBytes() - syncedBytes < (isDiskFull ? STEP_BYTES / 16 : STEP_BYTES)
                && store.applied().index() - store.synced().index() < STEP_ENTRIES
                && System.nanoTime() - syncedNanos < STEP_NANOS
                // The leader waits to hear that this replica has the entries before its log.
                && replica.machine().neededIndex() <= log.getSnapshotIndex()) {
            return;
        }
        purge(storeBytes, isDiskFull);
    }

    void purge(long storeBytes, boolean isDiskFull) throws IOException {
        ReplicaStore store = replica.replicaStore();
        RaftLog log = replica.division().getRaftLog();
        syncedBytes = replica.appliedBytes();
        syncedNanos = System.nanoTime();
        store.sync();
        long synced = store.synced().index();
        log.updateSnapshotIndex(synced);
        long entriesMax = node.memoryBytes() / HEAP_BYTES_PER_ENTRY / Math.max(1, replicaCount());
        double fullness =
                Math.max(
                        (double) directory.logBytes()
                                / Math.clamp(storeBytes, ABSENT_BYTES_MIN, ABSENT_BYTES_MAX),
                        (double) (synced - log.getStartIndex())
                                / Math.max(entriesMax, STEP_ENTRIES));
        boolean waits = !isDiskFull && fullness < REACHABLE_FACTOR;
        var _ =
                log.purge(
                        waits
                                ? Math.min(synced, neededAfter(log.getStartIndex(), fullness < 1))
                                : synced);
    }

    /** Returns the lowest index after which another replica needs the log, and can still use it. */
    private long neededAfter(long start, boolean includesUnreachable) {
        var others = new HashSet<>(node.placement().replicas().get(replica.shard()));
        others.addAll(replica.configuration().voters());
        others.remove(node.id());
        long index = Long.MAX_VALUE;
        for (String id : others) {
            boolean isReachable = node.reports().isReachable(id);
            Report report = node.reports().last(id);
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
        return node.placement().replicas().stream()
                .filter(assigned -> assigned.contains(node.id()))
                .count();
    }
}
