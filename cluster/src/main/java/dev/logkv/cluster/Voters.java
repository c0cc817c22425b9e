package dev.logkv.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeer;

/** The rules by which a shard's leader changes its voters, one at a time. */
final class Voters {
    private Voters() {}

    /**
     * Starts the next change towards the placement, if there is one. A member is added only when it
     * runs on a snapshot, and Ratis gives it a vote only when it has also caught up with the log.
     * Others are removed after that. The leader never removes itself; it hands over first.
     */
    static CompletableFuture<?> adjust(NodeContext node, ShardReplica leader) {
        Placement placement = node.placement();
        List<String> assigned = placement.replicas().get(leader.shard());
        Report.Configuration configuration = leader.configuration();
        if (configuration.isStable()) {
            for (String id : assigned) {
                Placement.Member member = placement.member(id);
                Report.Copy copy = node.reports().copy(id, leader.shard());
                if (member != null
                        && copy != null
                        && copy.isRunning()
                        && !configuration.voters().contains(id)) {
                    return change(node, leader, member.peer(), true);
                }
            }
            for (RaftPeer voter : leader.voters()) {
                String id = voter.getId().toString();
                if (configuration.voters().containsAll(assigned)
                        && !assigned.contains(id)
                        && !id.equals(node.id())) {
                    return change(node, leader, voter, false);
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
    static void checkMayStartAfresh(NodeContext node, ShardReplica leader, RaftPeer newcomer) {
        leader.commitAndWait(new Entry.Barrier());
        if (!leader.configuration().isStable()) {
            throw new RetryException("the shard's voters are changing");
        }
        for (RaftPeer voter : leader.voters()) {
            if (voter.getId().equals(newcomer.getId())
                    || voter.getAddress().equals(newcomer.getAddress())) {
                var _ = change(node, leader, voter, false);
                throw new RetryException("its former vote must be removed first");
            }
        }
    }

    private static CompletableFuture<?> change(
            NodeContext node, ShardReplica leader, RaftPeer peer, boolean adds) {
        List<RaftPeer> current = leader.voters();
        var next = new ArrayList<>(current);
        next.remove(peer);
        if (adds) {
            next.add(peer);
        }
        // Otherwise the change could not commit, and nor could any write after it.
        long reachable = next.stream().filter(each -> runs(node, leader.shard(), each)).count();
        if (2 * reachable <= next.size()) {
            return CompletableFuture.completedFuture(false);
        }
        String name = node.placement().name(peer.getId().toString());
        return node.raft()
                .reconfigure(leader.division().getMemberId().getGroupId(), current, next)
                .thenAccept(
                        reply -> {
                            if (reply.isSuccess()) {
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

    private static boolean runs(NodeContext node, int shard, RaftPeer peer) {
        Report.Copy copy = node.reports().copy(peer.getId().toString(), shard);
        return copy != null && copy.isRunning();
    }
}
