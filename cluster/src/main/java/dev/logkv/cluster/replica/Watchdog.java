package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Reports;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.server.spi.Topology;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a slow or hung disk from stopping a shard. It runs on the node's tick, since the shard's
 * own thread may be waiting for that disk. Not thread-safe.
 *
 * <p>Heartbeats need no disk, so Raft alone never replaces a leader that commits nothing. And a
 * vote takes several fsyncs, so no election succeeds within a timeout that is too short for them.
 */
final class Watchdog {
    /** A leader that has waited this long for an entry steps down. */
    private static final long STUCK_MILLIS_MIN = 4_000;

    /** An election takes up to this many fsyncs. */
    private static final int ELECTION_FSYNCS = 4;

    private static final long TIMEOUT_MILLIS_MAX = 20_000;
    private static final int DOUBLINGS_MAX = 3;

    /** The first elections after a start count as this many failed terms. */
    private static final int COLD_TERMS = 4;

    private final ShardReplica replica;
    private final Duration electionTimeout;
    private final ClusterView view;
    private final NodeClock clock;
    private boolean isWarm;
    private long ledTerm;
    private long appliedIndex;
    private long progressNanos;

    Watchdog(ShardReplica replica, Duration electionTimeout, ClusterView view, NodeClock clock) {
        this.replica = replica;
        this.electionTimeout = electionTimeout;
        this.view = view;
        this.clock = clock;
        isWarm = replica.isNewGroup(); // a split or a recovery, on a node that was running
        ledTerm = replica.group().term();
        progressNanos = clock.nanos();
    }

    void step() {
        RaftGroup group = replica.group();
        replica.checkTimeout();
        if (view.reports().leader(replica.shard()) != null) {
            isWarm = true;
            ledTerm = group.term();
        }
        long quorumMillis = quorumFsyncMillis();
        // With its own latency, a node with a slow disk lets the others stand first.
        group.setElectionTimeout(
                timeoutMillis(
                        electionTimeout.toMillis(),
                        Math.max(quorumMillis, view.fsyncs().millis()),
                        backoffTerms(isWarm, group.term() - ledTerm)));
        stepDownIfStuck(
                stuckMillis(electionTimeout.toMillis(), quorumMillis, group.term() - ledTerm));
    }

    /**
     * Returns how long a leader may wait for an entry. That doubles with each term in which none
     * has served, or overloaded nodes would depose every new leader before its first commit.
     */
    static long stuckMillis(long configuredMillis, long fsyncMillis, long failedTerms) {
        long base = Math.max(STUCK_MILLIS_MIN, 2 * timeoutMillis(configuredMillis, fsyncMillis, 0));
        return base << Math.clamp(failedTerms, 0, DOUBLINGS_MAX);
    }

    /**
     * Returns the failed terms that the timeout allows for. After a start, the first leader needs
     * time to load code and to connect. The wait for the first candidate stays short.
     */
    static long backoffTerms(boolean isWarm, long failedTerms) {
        return isWarm || failedTerms == 0 ? failedTerms : Math.max(failedTerms, COLD_TERMS);
    }

    /** Returns a timeout that allows for the fsyncs, and doubles with every second failed term. */
    static long timeoutMillis(long configuredMillis, long fsyncMillis, long failedTerms) {
        long base =
                Math.max(
                        configuredMillis,
                        ELECTION_FSYNCS * Math.clamp(fsyncMillis, 0, TIMEOUT_MILLIS_MAX));
        long backedOff = base << Math.clamp(failedTerms / 2, 0, DOUBLINGS_MAX);
        return Math.max(configuredMillis, Math.min(backedOff, TIMEOUT_MILLIS_MAX));
    }

    /** Returns the latency of the slowest disk in the fastest majority that is left. */
    private long quorumFsyncMillis() {
        Reports reports = view.reports();
        List<String> voters = replica.configuration().voters();
        return voters.stream()
                .filter(reports::isHeard)
                .mapToLong(reports::fsyncMillis)
                .sorted()
                .skip(voters.size() / 2)
                .findFirst()
                .orElse(0);
    }

    /**
     * Such a leader may wait for no entry: reads need none, and its writes may be stuck earlier.
     */
    private boolean leadsOnASlowDisk() {
        return replica.group().isElected()
                && view.fsyncs().millis() >= Topology.Member.SLOW_FSYNC_MILLIS
                && quorumFsyncMillis() < Topology.Member.SLOW_FSYNC_MILLIS;
    }

    private void stepDownIfStuck(long limitMillis) {
        long applied = replica.replicaStore().applied().index();
        if (applied != appliedIndex
                || !(replica.isWaitingLeader() || leadsOnASlowDisk())
                || replica.group().hasOneVoter()) {
            appliedIndex = applied;
            progressNanos = clock.nanos();
        } else if (TimeUnit.NANOSECONDS.toMillis(clock.nanos() - progressNanos) >= limitMillis) {
            progressNanos = clock.nanos();
            replica.group().stepDown();
            Problems.logLater(
                    Level.WARNING,
                    "shard "
                            + replica.shard()
                            + ": no entry was applied for "
                            + limitMillis / 1_000
                            + " seconds, so this node stops leading; check the disks");
        }
    }
}
