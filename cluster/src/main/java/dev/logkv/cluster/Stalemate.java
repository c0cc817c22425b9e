package dev.logkv.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;

/**
 * Ends the two states in which Ratis elects no leader although a majority runs. Both follow a
 * change of the voters, and would last until the lost leader returned. Not thread-safe.
 */
final class Stalemate {
    /** Longer than an ordinary election. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final NodeContext node;
    private final ShardReplica replica;
    private long ledNanos = System.nanoTime();

    Stalemate(NodeContext node, ShardReplica replica) {
        this.node = node;
        this.replica = replica;
    }

    /**
     * Lets the replica vote if the others count on it. Returns true if it needs a snapshot for
     * that, because it refuses a candidate of whose admission it has not heard.
     */
    boolean step() {
        if (node.reports().leader(replica.shard()) != null) {
            ledNanos = System.nanoTime();
        }
        if (System.nanoTime() - ledNanos < PATIENCE_NANOS) {
            return false;
        }
        Report.Configuration own = replica.configuration();
        for (Placement.Member member : node.placement().members()) {
            String id = member.id();
            Report.Copy copy = node.reports().copy(id, replica.shard());
            if (id.equals(node.id())
                    || copy == null
                    || copy.configuration().index() < own.index()
                    || !copy.configuration().voters().containsAll(List.of(id, node.id()))) {
                continue;
            }
            if (own.voters().contains(id)) {
                activate(id);
            } else if (copy.applied() > replica.replicaStore().applied().index()) {
                return true;
            }
        }
        return false;
    }

    /**
     * A replica that was started as a newcomer, or in a joint configuration, votes only after a
     * leader's heartbeat. This is one that changes neither its term nor its log.
     */
    private void activate(String voter) {
        RaftServer.Division division = replica.division();
        DivisionInfo info = division.getInfo();
        if (info.getLifeCycleState() != LifeCycle.State.STARTING) {
            return;
        }
        RaftPeerId leader =
                Objects.requireNonNullElse(info.getLeaderId(), RaftPeerId.valueOf(voter));
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(
                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                        division.getMemberId().getGroupId()));
        try {
            division.getRaftServer()
                    .appendEntries(
                            AppendEntriesRequestProto.newBuilder()
                                    .setServerRequest(header)
                                    .setLeaderTerm(replica.term())
                                    .setLeaderCommit(-1)
                                    .build());
        } catch (IOException e) {
            throw new RetryException("cannot start to vote: " + Problems.rootMessage(e));
        }
    }
}
