package dev.logkv.cluster.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Corrects four ways in which Ratis's server breaks the rules of Raft:
 *
 * <ul>
 *   <li>Ratis answers requests addressed to any node id, so a new node at an old voter's address
 *       would count as that voter.
 *   <li>Ratis grants a vote, and acknowledges an entry, before {@linkplain VoteFile the term} is
 *       durable.
 *   <li>Ratis acknowledges a resent entry while the first copy still awaits its fsync. Once a write
 *       has failed, it also acknowledges replacements of earlier entries without writing them.
 *   <li>Ratis reports entries as committed before they are fsynced. This class caps the reported
 *       commit index at the applied index, and {@link Appender} and {@link RaftGroup#othersWith}
 *       rely on that.
 * </ul>
 *
 * <p>Requests for a group that is starting are refused too. An append would start the group's
 * follower thread, and Ratis would then fail to start the group.
 */
final class RaftInterceptor implements ServerInterceptor {
    private final String id;
    private final Predicate<RaftGroupId> isStarting;
    private final CheckedFunction<RaftGroupId, RaftServer.Division, IOException> divisions;

    RaftInterceptor(
            String id,
            Predicate<RaftGroupId> isStarting,
            CheckedFunction<RaftGroupId, RaftServer.Division, IOException> divisions) {
        this.id = id;
        this.isStarting = isStarting;
        this.divisions = divisions;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var syncing =
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(R reply) {
                        super.sendMessage(durable(reply));
                    }
                };
        return new SimpleForwardingServerCallListener<>(next.startCall(syncing, headers)) {
            private boolean isRefused;

            @Override
            public void onMessage(Q request) {
                Status refusal = refusal(request);
                if (!isRefused && !refusal.isOk()) {
                    isRefused = true;
                    call.close(refusal, new Metadata());
                }
                if (!isRefused) {
                    super.onMessage(request);
                }
            }

            @Override
            public void onHalfClose() {
                if (!isRefused) {
                    super.onHalfClose();
                }
            }
        };
    }

    Status refusal(Object request) {
        RaftRpcRequestProto header =
                switch (request) {
                    case AppendEntriesRequestProto append -> append.getServerRequest();
                    case RequestVoteRequestProto vote -> vote.getServerRequest();
                    case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
                    case StartLeaderElectionRequestProto election -> election.getServerRequest();
                    default -> null;
                };
        if (header == null) {
            return Status.OK;
        }
        if (!header.getReplyId().toStringUtf8().equals(id)) {
            return Status.NOT_FOUND.withDescription("this address now belongs to " + id);
        }
        return isStarting.test(ProtoUtils.toRaftGroupId(header.getRaftGroupId()))
                ? Status.UNAVAILABLE.withDescription("the replica is starting")
                : Status.OK;
    }

    /**
     * Returns a reply that is safe to send: a granted vote is made durable first, and an append
     * reply acknowledges only fsynced entries.
     */
    @SuppressWarnings("unchecked") // a reply keeps its type
    <R> R durable(R reply) {
        try {
            if (reply instanceof RequestVoteReplyProto vote && vote.getServerReply().getSuccess()) {
                voteFile(division(vote.getServerReply())).markAndSync(vote.getTerm());
            }
            return reply instanceof AppendEntriesReplyProto append
                    ? (R) limitToFlushed(append)
                    : reply;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Turns the acknowledgement of entries that are not fsynced yet into a rejection, so that the
     * leader resends them. Also caps the reply's commit index at the applied index.
     */
    private AppendEntriesReplyProto limitToFlushed(AppendEntriesReplyProto reply)
            throws IOException {
        RaftServer.Division division;
        try {
            division = division(reply.getServerReply());
        } catch (IOException _) {
            // The group has just stopped.
            return limit(limitCommit(reply, -1), reply.getFollowerCommit());
        }
        if (reply.getMatchIndex() >= 0) {
            voteFile(division).mark(reply.getTerm());
        }
        RaftLog log = division.getRaftLog();
        var machine = (RatisStateMachine) division.getStateMachine();
        long applied = Math.min(machine.appliedIndex(), log.getLastCommittedIndex());
        return limit(
                limitCommit(reply, applied),
                machine.hasLogFailed() ? applied : log.getFlushIndex());
    }

    private static AppendEntriesReplyProto limitCommit(
            AppendEntriesReplyProto reply, long committed) {
        return reply.getFollowerCommit() <= committed
                ? reply
                : reply.toBuilder().setFollowerCommit(committed).build();
    }

    private static AppendEntriesReplyProto limit(AppendEntriesReplyProto reply, long flushed) {
        return reply.getMatchIndex() <= flushed
                ? reply
                : reply.toBuilder()
                        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                        .setResult(AppendEntriesReplyProto.AppendResult.INCONSISTENCY)
                        .setMatchIndex(-1)
                        .setNextIndex(flushed + 1)
                        .build();
    }

    private static VoteFile voteFile(RaftServer.Division division) {
        return ((RatisStateMachine) division.getStateMachine()).voteFile();
    }

    private RaftServer.Division division(RaftRpcReplyProto header) throws IOException {
        return divisions.apply(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    }
}
