package dev.logkv.cluster;

import dev.logkv.server.spi.NodeSettings;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.function.CheckedSupplier;

/** The node's Ratis server, which runs the groups of all its replicas on one port. Thread-safe. */
final class RaftHost implements Closeable {
    /** The state machines of the groups that are starting. */
    private final Map<RaftGroupId, StateMachine> machines = new ConcurrentHashMap<>();

    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final RaftServer server;

    /** Binds the Raft port, on which the network's requests are served too. */
    RaftHost(String id, NodeSettings settings, PeerNetwork network) throws IOException {
        ExitUtils.disableSystemExit(); // Ratis would end the process if it cannot bind the port
        var parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, _) ->
                        builder.permitKeepAliveTime(PeerNetwork.PING_SECONDS / 2, TimeUnit.SECONDS)
                                .addService(network.service())
                                .intercept(
                                        new RaftInterceptor(
                                                id, machines::containsKey, this::division)));
        if (network.tls() != null) {
            GrpcConfigKeys.TLS.setConf(parameters, network.tls());
        }
        server =
                RaftServer.newBuilder()
                        .setServerId(RaftPeerId.valueOf(id))
                        .setProperties(
                                RaftSettings.properties(
                                        settings, settings.directory().resolve("node")))
                        .setParameters(parameters)
                        .setStateMachineRegistry(
                                group -> Objects.requireNonNull(machines.get(group)))
                        .build();
        try {
            server.start();
        } catch (ExitUtils.ExitException e) {
            ExitUtils.clear();
            server.getServerRpc().close();
            throw new IOException(
                    "cannot listen on the Raft port "
                            + settings.bind().getHostAddress()
                            + ":"
                            + settings.address().raftPort()
                            + ": "
                            + Problems.rootMessage(e),
                    e);
        }
    }

    /** Starts a group from its files. */
    synchronized RaftServer.Division start(RaftDirectory directory, StateMachine machine)
            throws IOException {
        RaftGroupId group = directory.shard().group();
        machines.put(group, machine);
        // Ratis has no directory per group, but reads this property whenever it starts one.
        RaftServerConfigKeys.setStorageDir(
                server.getProperties(), List.of(directory.root().toFile()));
        try {
            check(
                    server.groupManagement(
                            GroupManagementRequest.newAdd(
                                    client,
                                    server.getId(),
                                    nextCall(),
                                    RaftGroup.valueOf(group),
                                    false)));
        } finally {
            machines.remove(group);
        }
        return server.getDivision(group);
    }

    /** Stops a group, and keeps its files. */
    void stop(RaftGroupId group) throws IOException {
        check(
                server.groupManagement(
                        GroupManagementRequest.newRemove(
                                client, server.getId(), nextCall(), group, false, false)));
    }

    /** Replaces Ratis's connections to a node, in the background. */
    void reconnect(String id) {
        Thread.startVirtualThread(
                () ->
                        server.getServerRpc()
                                .handleException(
                                        RaftPeerId.valueOf(id),
                                        new IOException("reconnect"),
                                        true));
    }

    long nextCall() {
        return calls.incrementAndGet();
    }

    /** Returns whether an entry was proposed by this run of this node, with a call id. */
    boolean isCall(StateMachineLogEntryProto entry, long call) {
        return entry.getCallId() == call && entry.getClientId().equals(client.toByteString());
    }

    /** Appends an entry to the log, on the calling thread, if the replica leads. */
    CompletableFuture<RaftClientReply> propose(
            RaftServer.Division division, long call, byte[] entry) {
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(server.getId())
                        .setGroupId(division.getMemberId().getGroupId())
                        .setCallId(call)
                        .setType(RaftClientRequest.writeRequestType())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                        .build();
        // The server's method of the same name would wait for another thread to do this.
        return attempt(
                () ->
                        ((RaftClientAsynchronousProtocol) division)
                                .submitClientRequestAsync(request));
    }

    /** Changes the voters of a group, if they are still the expected ones. */
    CompletableFuture<RaftClientReply> reconfigure(
            RaftGroupId group, List<RaftPeer> expected, List<RaftPeer> voters) {
        var arguments =
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(expected)
                        .setServersInNewConf(voters)
                        .build();
        return attempt(
                () ->
                        server.setConfigurationAsync(
                                new SetConfigurationRequest(
                                        client, server.getId(), group, nextCall(), arguments)));
    }

    CompletableFuture<RaftClientReply> transferLeadership(
            RaftGroupId group, String successor, long timeoutMillis) {
        return attempt(
                () ->
                        server.transferLeadershipAsync(
                                new TransferLeadershipRequest(
                                        client,
                                        server.getId(),
                                        group,
                                        nextCall(),
                                        RaftPeerId.valueOf(successor),
                                        timeoutMillis)));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private RaftServer.Division division(RaftGroupId group) throws IOException {
        return server.getDivision(group);
    }

    private static void check(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException());
        }
    }

    private static CompletableFuture<RaftClientReply> attempt(
            CheckedSupplier<CompletableFuture<RaftClientReply>, IOException> request) {
        try {
            return request.get();
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
