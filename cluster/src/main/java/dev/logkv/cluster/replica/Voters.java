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
 * <p>A move adds before it removes, so it never lowers the number of copies. Each change is a
 * compare-and-set on the voters that the leader saw, so two threads may propose changes at once.
 */
final class Voters {
    private Voters() {}

    /**
     * Starts the next change towards the placement, if there is one. A member is added only when it
     * runs on a snapshot, and Ratis gives it a vote only when it has also caught up with the log.
     * Others are removed after that. The leader never removes itself; it hands over first.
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
     * Fails unless a node may start a replica without a vote and a log. It must not while it is a
     * voter, or it could help to elect a leader that lacks acknowledged writes. That vote is
     * removed, so that a later attempt succeeds, and so is that of a former node at its address.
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
        // Otherwise the change could not commit, and nor could any write after it.
        long reachable =
                next.stream().filter(each -> runs(view, leader.shard(), each.id())).count();
        if (2 * reachable <= next.size()) {
            return CompletableFuture.completedFuture(false);
        }
        String name = view.placement().name(changed.id());
        return leader.group()
                .reconfigure(current, next)
                .thenAccept(
                        isChanged -> {
                            if (isChanged) {
                                Problems.info(
                                        "shard "
                                                + leader.shard()
                                                + ": "
                                                + name
                                                + (adds
                                                        ? " has become a voter"
                                                        : " is no longer a voter"));
                            }
                        });
    }

    private static boolean runs(ClusterView view, int shard, String id) {
        Report.Copy copy = view.reports().copy(id, shard);
        return copy != null && copy.isRunning() && view.reports().works(id);
    }
}
