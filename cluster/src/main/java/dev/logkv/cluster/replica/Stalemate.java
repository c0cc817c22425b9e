package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.placement.Reports;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Resolves three states in which Ratis elects no leader although a majority is running. They arise
 * if the leader is lost just after a membership change or the shard's creation, and would last
 * until that leader returned. Not thread-safe.
 *
 * <ul>
 *   <li>A new voter does not vote until it has received a heartbeat. It is given a synthetic
 *       heartbeat.
 *   <li>A voter rejects the only eligible candidate, because it has missed the entry that made the
 *       candidate a member. Only a leader could send that entry, so the voter instead copies
 *       another replica's snapshot, which includes the configuration.
 *   <li>An initial voter still has an empty log, so candidates with committed entries ignore its
 *       vote. It also copies a snapshot, but only if the other running voters are not a majority.
 * </ul>
 */
final class Stalemate {
    /**
     * How long a shard must lack a leader before this class acts: longer than an ordinary election.
     */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ShardReplica replica;
    private final ClusterView view;
    private final NodeClock clock;
    private long ledNanos;

    Stalemate(ShardReplica replica, ClusterView view, NodeClock clock) {
        this.replica = replica;
        this.view = view;
        this.clock = clock;
        ledNanos = clock.nanos();
    }

    /**
     * Enables voting on this replica if the shard has had no leader for too long, and another
     * replica lists it as a voter. Returns true if the replica needs a snapshot before its vote can
     * count.
     */
    boolean step() {
        boolean isEmpty = replica.group().lastIndex() < 0;
        if (view.reports().leader(replica.shard()) != null
                || (isEmpty && canElectWithout(view.id(), replica.shard(), view.reports()))) {
            ledNanos = clock.nanos();
        }
        if (clock.nanos() - ledNanos < PATIENCE_NANOS) {
            return false;
        }
        Report.Configuration own = replica.configuration();
        for (Placement.Member member : view.placement().members()) {
            String id = member.id();
            Report.Copy copy = view.reports().copy(id, replica.shard());
            if (id.equals(view.id())
                    || copy == null
                    || copy.configuration().index() < own.index()
                    || !copy.configuration().voters().containsAll(List.of(id, view.id()))) {
                continue;
            }
            if (own.voters().contains(id) && (copy.applied() < 0 || !isEmpty)) {
                startVoting(id);
            } else if (copy.applied() > replica.replicaStore().applied().index()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether every replica with committed entries could get a majority from the running
     * voters, not counting the node {@code empty}, whose log is empty.
     */
    static boolean canElectWithout(String empty, int shard, Reports reports) {
        return reports.copies(shard).stream()
                .filter(copy -> copy.applied() >= 0)
                .map(copy -> copy.configuration().voters())
                .allMatch(voters ->
                        voters.isEmpty()
                                || voters.stream()
                                                .filter(id -> !id.equals(empty))
                                                .map(id -> reports.copy(id, shard))
                                                .filter(copy -> copy != null && copy.isRunning())
                                                .count()
                                        > voters.size() / 2);
    }

    private void startVoting(String voter) {
        try {
            replica.group().startVoting(voter);
        } catch (IOException e) {
            throw new RetryException(
                    "cannot make this replica a voter: " + Problems.rootMessage(e));
        }
    }
}
