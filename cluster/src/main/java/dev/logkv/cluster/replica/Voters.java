package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.Voter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The rules by which a shard's leader changes its voters, one at a time.
 *
 * <p>Moving a replica adds the new voter before it removes the old voter, so it never lowers the
 * number of copies. Each change is a compare-and-set on the voters that the leader saw, so two
 * threads may propose changes at once.
 */
final class Voters {
    private Voters() {}

    /**
     * Starts the next membership change that brings the voters closer to the placement, if any. An
     * assigned member is added once its replica has copied a snapshot and is running; Ratis lets it
     * vote once it has also caught up with the log. Unassigned voters are removed only when all
     * assigned members vote. The leader never removes itself; it transfers leadership first.
     */
    static CompletableFuture<?> adjust(ClusterView view, ShardReplica leader) {
        Placement placement = view.placement();
        List<String> assigned = placement.replicas().get(leader.shard());
        Report.Configuration configuration = leader.configuration();
        if (configuration.isStable()) {
            for (String id : assigned) {
                Placement.Member member = placement.member(id);
                if (member != null
                        && runs(view, leader.shard(), id)
                        && !configuration.voters().contains(id)) {
                    return change(view, leader, Voter.of(id, member.address()), true);
                }
            }
            for (Voter voter : leader.group().configuration().voters()) {
                String id = voter.id();
                if (configuration.voters().containsAll(assigned)
                        && !assigned.contains(id)
                        && !id.equals(view.id())) {
                    return change(view, leader, voter, false);
                }
            }
        }
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Throws unless a node may start a replica with empty Raft files. A current voter must not,
     * because it has forgotten its log, and could help to elect a leader that lacks acknowledged
     * writes. If a voter has the node's id or address, this method starts to remove that voter
     * before it throws, so that a retry succeeds.
     */
    static void checkMayStartAfresh(ClusterView view, ShardReplica leader, Voter newcomer) {
        leader.commitAndWait(new Entry.Barrier());
        if (!leader.configuration().isStable()) {
            throw new RetryException("the shard's voters are changing");
        }
        for (Voter voter : leader.group().configuration().voters()) {
            if (voter.id().equals(newcomer.id()) || voter.address().equals(newcomer.address())) {
                var _ = change(view, leader, voter, false);
                throw new RetryException(
                        "the node's previous replica must first be removed from the shard's voters");
            }
        }
    }

    private static CompletableFuture<?> change(
            ClusterView view, ShardReplica leader, Voter changed, boolean adds) {
        List<Voter> current = leader.group().configuration().voters();
        var next = new ArrayList<>(current);
        next.removeIf(voter -> voter.id().equals(changed.id()));
        if (adds) {
            next.add(changed);
        }
        // Require a running majority of the new voters. Without it, neither the change nor any
        // later write could commit.
        long reachable =
                next.stream().filter(each -> runs(view, leader.shard(), each.id())).count();
        if (2 * reachable <= next.size()) {
            return CompletableFuture.completedFuture(false);
        }
        String name = view.placement().name(changed.id());
        return leader.group()
                .reconfigure(current, next)
                .thenAccept(isChanged -> {
                    if (isChanged) {
                        Problems.info(
                                "shard "
                                        + leader.shard()
                                        + ": "
                                        + name
                                        + (adds ? " has become a voter" : " is no longer a voter"));
                    }
                });
    }

    private static boolean runs(ClusterView view, int shard, String id) {
        Report.Copy copy = view.reports().copy(id, shard);
        return copy != null && copy.isRunning() && view.reports().works(id);
    }
}
