package dev.logkv.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.TestIdentity;
import dev.logkv.cluster.node.TestNode;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NodeSettings;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests whom a node with TLS answers on its Raft port. */
@Tag("slow")
class RaftPortTest {
    @TempDir static Path root;
    private static TestNode node;
    private static volatile NodeSettings.Credentials latest;

    @BeforeAll
    static void found() throws GeneralSecurityException {
        TestIdentity identity = TestIdentity.server();
        List<X509Certificate> chain = List.of(identity.certificate());
        node = new TestNode(root);
        latest = new NodeSettings.Credentials(identity.privateKey(), chain, chain, null);
        node.credentials =
                new NodeSettings.Credentials(identity.privateKey(), chain, chain, () -> latest);
        node.start(new NodeSettings.Found(1));
        TestNode.await(() -> node.tryCommit(0, new Effects(List.of(), 0, false, true)));
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @Test
    void connect_afterARenewal_usesTheNewKeyAndAuthorities()
            throws IOException, GeneralSecurityException {
        NodeSettings.Credentials before = latest;
        TestIdentity renewed = TestIdentity.client();
        List<X509Certificate> chain = List.of(renewed.certificate());
        latest = new NodeSettings.Credentials(renewed.privateKey(), chain, chain, null);
        try {
            assertThat(firstByte(renewed, renewed)).isNotNegative();
            assertThat(requestVote(node.id()).getTerm()).isEqualTo(1);
            assertThatThrownBy(() -> firstByte(renewed, TestIdentity.server()))
                    .isInstanceOf(IOException.class);
        } finally {
            latest = before;
        }
    }

    @Test
    void connect_withoutACertificate_isRefused() throws IOException, GeneralSecurityException {
        assertThat(firstByte(TestIdentity.server(), TestIdentity.server())).isNotNegative();
        assertThatThrownBy(() -> firstByte(TestIdentity.server(), null))
                .isInstanceOf(IOException.class);
    }

    @Test
    void requestVote_forAFormerNodeAtThisAddress_isRefused() {
        assertThat(requestVote(node.id()).getTerm()).isEqualTo(1);
        assertThatThrownBy(() -> requestVote("former"))
                .hasMessageContaining("now belongs to " + node.id());
    }

    @Test
    void append_whileTheGroupStarts_isRefused() {
        var append =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(
                                RaftRpcRequestProto.newBuilder()
                                        .setReplyId(ByteString.copyFromUtf8(node.id()))
                                        .setRaftGroupId(group()))
                        .build();

        assertThat(new RaftInterceptor(node.id(), _ -> true, _ -> null).refusal(append).isOk())
                .isFalse();
        assertThat(new RaftInterceptor(node.id(), _ -> false, _ -> null).refusal(append).isOk())
                .isTrue();
    }

    @Test
    void reply_forAnEntryThatIsNotFlushed_asksForItAgain() {
        RaftServer.Division division = node.shard(0).group().division();
        var interceptor = new RaftInterceptor(node.id(), _ -> false, _ -> division);
        long flushed = division.getRaftLog().getFlushIndex();
        var durable =
                AppendEntriesReplyProto.newBuilder()
                        .setServerReply(RaftRpcReplyProto.newBuilder().setRaftGroupId(group()))
                        .setMatchIndex(flushed)
                        .build();

        assertThat(interceptor.durable(durable)).isSameAs(durable);
        assertThat(interceptor.durable(durable.toBuilder().setMatchIndex(flushed + 1).build()))
                .returns(AppendResult.INCONSISTENCY, AppendEntriesReplyProto::getResult)
                .returns(flushed + 1, AppendEntriesReplyProto::getNextIndex);
    }

    @Test
    void reply_toAHeartbeat_reportsNoCommitBeyondTheFlushedLog() {
        RaftServer.Division division = node.shard(0).group().division();
        var interceptor = new RaftInterceptor(node.id(), _ -> false, _ -> division);
        var header = RaftRpcReplyProto.newBuilder().setRaftGroupId(group()).setSuccess(true);
        var heartbeat =
                AppendEntriesReplyProto.newBuilder()
                        .setServerReply(header)
                        .setMatchIndex(-1)
                        .setFollowerCommit(1_000)
                        .build();

        AppendEntriesReplyProto reply = interceptor.durable(heartbeat);

        assertThat(reply.getServerReply().getSuccess()).isTrue();
        assertThat(reply.getFollowerCommit()).isBetween(0L, division.getRaftLog().getFlushIndex());
    }

    @Test
    void reply_thatPromisesSomething_isSentOnlyAfterItsTermIsMarked() throws IOException {
        RaftServer.Division division = node.shard(0).group().division();
        var interceptor = new RaftInterceptor(node.id(), _ -> false, _ -> division);
        Path current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        var header = RaftRpcReplyProto.newBuilder().setRaftGroupId(group()).setSuccess(true);
        var append = AppendEntriesReplyProto.newBuilder().setServerReply(header).setTerm(8).build();
        assertThat(current.resolve("term-1")).as("marked by the leader").isEmptyFile();

        interceptor.durable(
                RequestVoteReplyProto.newBuilder().setServerReply(header).setTerm(7).build());
        assertThat(current.resolve("term-7")).isEmptyFile();

        Path obstacle = Files.createDirectory(current.resolve("term-8"));
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> interceptor.durable(append))
                    .isInstanceOf(UncheckedIOException.class);
        }
        Files.delete(obstacle);
        interceptor.durable(append);
        assertThat(current.resolve("term-8")).isEmptyFile();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void start_withTls_loadsNoNativeLibraryOfNetty() throws IOException {
        assertThat(Files.readAllLines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1))
                .noneMatch(line -> line.matches(".*netty[^/]*\\.so.*"));
        assertThat(Epoll.isAvailable() || OpenSsl.isAvailable()).isFalse();
    }

    /** Returns the start of the greeting of HTTP/2. */
    private static int firstByte(TestIdentity trusted, TestIdentity own)
            throws IOException, GeneralSecurityException {
        try (var socket =
                (SSLSocket)
                        trusted.trustedBy(own)
                                .getSocketFactory()
                                .createSocket(node.address.host(), node.address.raftPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            return new DataInputStream(socket.getInputStream()).readUnsignedByte();
        }
    }

    private static RaftGroupIdProto group() {
        return ProtoUtils.toRaftGroupIdProtoBuilder(
                        RaftGroupId.valueOf(node.view().placement().shard(0).group()))
                .build();
    }

    private static RequestVoteReplyProto requestVote(String recipient) {
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("candidate"))
                        .setReplyId(ByteString.copyFromUtf8(recipient))
                        .setRaftGroupId(group());
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(node.address.host(), node.address.raftPort())
                        .proxyDetector(_ -> null)
                        .sslContext(GrpcUtil.buildSslContextForClient(node.peers().network().tls()))
                        .build();
        try {
            return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .requestVote(
                            RequestVoteRequestProto.newBuilder()
                                    .setServerRequest(header)
                                    .setPreVote(true)
                                    .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
