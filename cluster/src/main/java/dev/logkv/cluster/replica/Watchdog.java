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
 * Keeps a slow or hung disk from stopping a shard. It runs in the node's periodic task, since the
 * shard's own thread may be waiting for that disk. Not thread-safe.
 *
 * <p>It makes a stuck leader step down, which Raft would never do, because heartbeats need no disk.
 * It also raises the election timeout, because an election needs time for several fsyncs. A
 * <i>failed term</i> is a Raft term that has begun since the shard last had a working leader.
 */
final class Watchdog {
    /** The minimum time that a leader waits for an entry to be applied before it steps down. */
    private static final long STUCK_MILLIS_MIN = 4_000;

    /** An election takes up to this many fsyncs. */
    private static final int ELECTION_FSYNCS = 4;

    private static final long TIMEOUT_MILLIS_MAX = 20_000;
    private static final int DOUBLINGS_MAX = 3;

    /**
     * After the replica's start, the election timeout backs off as if this many terms had failed.
     */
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
        // A group from a split or a recovery starts on a node that is already warmed up.
        isWarm = replica.isNewGroup();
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
        // Include this node's own fsync latency, so that nodes with faster disks become candidates
        // first.
        group.setElectionTimeout(
                timeoutMillis(
                        electionTimeout.toMillis(),
                        Math.max(quorumMillis, view.fsyncs().millis()),
                        backoffTerms(isWarm, group.term() - ledTerm)));
        stepDownIfStuck(
                stuckMillis(electionTimeout.toMillis(), quorumMillis, group.term() - ledTerm));
    }

    /**
     * Returns how long a leader may wait for an entry to be applied before it steps down. The limit
     * doubles with each failed term; otherwise, on overloaded nodes, every new leader would step
     * down before its first commit.
     */
    static long stuckMillis(long configuredMillis, long fsyncMillis, long failedTerms) {
        long base = Math.max(STUCK_MILLIS_MIN, 2 * timeoutMillis(configuredMillis, fsyncMillis, 0));
        return base << Math.clamp(failedTerms, 0, DOUBLINGS_MAX);
    }

    /**
     * Returns the number of failed terms to use for the election timeout's backoff. Until the
     * replica has seen its first leader, this is at least {@link #COLD_TERMS}, because the nodes
     * need time to load code and connect. Before any election it is 0, so that the first election
     * starts promptly.
     */
    static long backoffTerms(boolean isWarm, long failedTerms) {
        return isWarm || failedTerms == 0 ? failedTerms : Math.max(failedTerms, COLD_TERMS);
    }

    /**
     * Returns the election timeout. It is long enough for an election's fsyncs, and doubles with
     * every second failed term.
     */
    static long timeoutMillis(long configuredMillis, long fsyncMillis, long failedTerms) {
        long base =
                Math.max(
                        configuredMillis,
                        ELECTION_FSYNCS * Math.clamp(fsyncMillis, 0, TIMEOUT_MILLIS_MAX));
        long backedOff = base << Math.clamp(failedTerms / 2, 0, DOUBLINGS_MAX);
        return Math.max(configuredMillis, Math.min(backedOff, TIMEOUT_MILLIS_MAX));
    }

    /**
     * Returns the lowest fsync latency that a majority of the voters achieves, or 0 if fewer than a
     * majority have reported recently.
     */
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
     * Returns whether this replica leads with a slow disk although a majority has fast disks. Such
     * a leader may be stuck without a pending entry: reads create no entries, and writes may block
     * before they reach the log.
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
