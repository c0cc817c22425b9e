package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.Clocks;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.server.spi.Replica;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The periodic duties of a replica while it leads: transferring leadership, changing the voters and
 * setting the shard's time back. It runs on the shard's thread. Not thread-safe.
 *
 * <p>Each step compares the group with the placement afresh, and remembers no plan. A new leader
 * therefore continues moving a replica wherever its predecessor stopped.
 *
 * <p>A handover waits only for events: the leader lets its last round finish, sends the successor
 * the rest of the log, and asks it to stand. Voters report the new leader a tick later, because
 * those reports would compete with the election for the CPU. The pause is an election and the first
 * commit of a term: four round trips and about ten fsyncs in a row.
 */
final class Leadership {
    /**
     * The timeout of a leadership transfer. It is short because the shard serves no commands
     * meanwhile.
     */
    private static final long HANDOVER_MILLIS_MAX = 2_000;

    /** How long a leadership transfer waits for clients to confirm the jobs that they have got. */
    private static final long DRAIN_MILLIS_MAX = 1_500;

    /** How long a leadership transfer waits for the commands in progress to commit. */
    private static final long ROUND_MILLIS_MAX = 500;

    /**
     * A follower can become the next leader only if it has answered within this time, and lacks at
     * most {@link #SUCCESSOR_LAG_MAX} entries.
     */
    private static final long SUCCESSOR_SILENCE_MILLIS_MAX = 600;

    private static final long SUCCESSOR_LAG_MAX = 64;

    /**
     * If the shard's time is more than this far ahead of the nodes' clocks, it is set back. With a
     * smaller lead, it just stops advancing until the clocks catch up.
     */
    private static final long REWIND_MILLIS = 2 * Clocks.TOLERANCE_MILLIS + 1_000;

    private final ShardReplica replica;
    private final ClusterView view;
    private final NodeClock clock;
    private final ReplicaListener listener;
    private final BalanceDelay delay;
    private CompletableFuture<?> reconfiguration = CompletableFuture.completedFuture(true);

    Leadership(ShardReplica replica, ClusterView view, NodeClock clock, ReplicaListener listener) {
        this.replica = replica;
        this.view = view;
        this.clock = clock;
        this.listener = listener;
        delay = new BalanceDelay(clock);
    }

    /**
     * Transfers leadership, changes the voters or corrects the shard's time, if that is due.
     *
     * @param mustLeave whether the replica should not lead, whatever the placement says
     */
    void step(boolean mustLeave) {
        standIfFirst();
        boolean leads = replica.leads();
        delay.observe(leads || view.reports().leader(replica.shard()) != null);
        if (!leads) {
            return;
        }
        Placement placement = view.placement();
        List<String> assigned = placement.replicas().get(replica.shard());
        String preferred = placement.preferredLeader(replica.shard());
        boolean leaves = mustLeave || !view.mayLead() || !assigned.contains(view.id());
        boolean balances = preferred != null && !preferred.equals(view.id()) && delay.isOver();
        if ((leaves || balances)
                && reconfiguration.isDone()
                && replica.configuration().isStable()) {
            Optional<String> successor =
                    successors().stream()
                            .filter(id -> leaves || id.equals(preferred))
                            .filter(id ->
                                    assigned.contains(id)
                                            || assigned.contains(view.id())
                                            || !view.mayLead())
                            .min(
                                    Comparator.comparingInt(id ->
                                            Math.floorMod(
                                                    assigned.indexOf(id), assigned.size() + 1)));
            if (successor.isPresent()) {
                handOver(successor.get());
                return;
            }
        }
        if (reconfiguration.isDone()) {
            reconfiguration = Voters.adjust(view, replica);
        }
        rewindIfAhead();
    }

    /**
     * Starts the first election of a new Raft group, if this node is the preferred leader and a
     * majority is running. Clients would otherwise wait for an election timeout.
     */
    private void standIfFirst() {
        if (replica.isNewGroup()
                && view.id().equals(view.placement().preferredLeader(replica.shard()))
                && 2
                                * view.reports().copies(replica.shard()).stream()
                                        .filter(Report.Copy::isRunning)
                                        .count()
                        > replica.configuration().voters().size()) {
            replica.group().stand();
        }
    }

    private List<String> successors() {
        Map<String, Long> lags = replica.group().lags();
        var successors = new ArrayList<String>();
        for (RaftGroup.Follower follower : replica.group().followers()) {
            String id = follower.id();
            Report report = view.reports().recent(id);
            Report.Copy copy = report == null ? null : report.copy(replica.shard());
            if (report != null
                    && report.mayLead()
                    && copy != null
                    && copy.isRunning()
                    && follower.silenceMillis() <= SUCCESSOR_SILENCE_MILLIS_MAX
                    && lags.getOrDefault(id, Long.MAX_VALUE) <= SUCCESSOR_LAG_MAX) {
                successors.add(id);
            }
        }
        return successors;
    }

    private void handOver(String successor) {
        Replica.Drain drain = replica.drain();
        if (drain == null) {
            transfer(successor);
            return;
        }
        try {
            drain.begin()
                    .thenApply(_ -> true)
                    .completeOnTimeout(false, DRAIN_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
            transfer(successor);
        } finally {
            drain.end();
        }
    }

    private void transfer(String successor) {
        CompletableFuture<Boolean> lastRound = replica.suspend();
        try {
            replica.group().hurry(successor, replica.group().lastIndex());
            lastRound.completeOnTimeout(false, ROUND_MILLIS_MAX, TimeUnit.MILLISECONDS).join();
            replica.group().hurry(successor, replica.group().lastIndex());
            boolean succeeded =
                    replica.group()
                            .transferLeadership(successor, HANDOVER_MILLIS_MAX)
                            .orTimeout(2 * HANDOVER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                            .exceptionally(_ -> false)
                            .join();
            if (!succeeded) {
                delay.handoverFailed();
            }
        } finally {
            replica.resume();
            listener.roleChanged();
        }
    }

    private void rewindIfAhead() {
        Clocks.Time time = replica.servedTime(clock.millis());
        Applied applied = replica.replicaStore().applied();
        if (time != null && time.isAgreed() && applied.millis() - time.millis() > REWIND_MILLIS) {
            long now = time.millis();
            replica.commitAndWait(
                    new Entry.Rewind(
                            new Entry.Basis(replica.group().term(), applied.accepted()), now));
            Problems.LOG.log(
                    Level.WARNING,
                    "shard "
                            + replica.shard()
                            + ": the clocks of most nodes were set back from "
                            + Instant.ofEpochMilli(applied.millis())
                            + " to "
                            + Instant.ofEpochMilli(now)
                            + "; keys expire by the new time");
        }
    }
}
