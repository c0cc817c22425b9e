package dev.logkv.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedConsumer;

/**
 * Two rules of Raft that Ratis's server does not keep. It answers requests for any node, so a new
 * node at a voter's address would be counted as that voter. And it grants a vote before the rename
 * of the vote's file is durable, so it could vote again after a power loss.
 */
final class RaftInterceptor implements ServerInterceptor {
    private final String id;
    private final CheckedConsumer<RaftGroupId, IOException> voteSyncer;

    RaftInterceptor(String id, CheckedConsumer<RaftGroupId, IOException> voteSyncer) {
        this.id = id;
        this.voteSyncer = voteSyncer;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var syncing =
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(R reply) {
                        if (reply instanceof RequestVoteReplyProto vote) {
                            sync(vote.getServerReply());
                        }
                        super.sendMessage(reply);
                    }
                };
        return new SimpleForwardingServerCallListener<>(next.startCall(syncing, headers)) {
            private boolean isRefused;

            @Override
            public void onMessage(Q request) {
                if (!isRefused && isForAnotherNode(request)) {
                    isRefused = true;
                    call.close(
                            Status.NOT_FOUND.withDescription("this address now belongs to " + id),
                            new Metadata());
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

    private boolean isForAnotherNode(Object request) {
        RaftRpcRequestProto header =
                switch (request) {
                    case AppendEntriesRequestProto append -> append.getServerRequest();
                    case RequestVoteRequestProto vote -> vote.getServerRequest();
                    case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
                    case StartLeaderElectionRequestProto election -> election.getServerRequest();
                    default -> null;
                };
        return header != null && !header.getReplyId().toStringUtf8().equals(id);
    }

    private void sync(RaftRpcReplyProto vote) {
        try {
            if (vote.getSuccess()) {
                voteSyncer.accept(ProtoUtils.toRaftGroupId(vote.getRaftGroupId()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
