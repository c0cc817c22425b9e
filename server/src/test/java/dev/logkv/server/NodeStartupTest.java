package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.build.TestIdentity;
import dev.logkv.server.net.TlsFiles;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.ClusterProvider;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.FakeCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a node's settings follow from its options and its directory. */
@Tag("slow")
class NodeStartupTest {

    @TempDir Path temp;
    private NodeAddress recorded;
    private NodeSettings opened;

    private final ClusterProvider provider =
            new ClusterProvider() {
                @Override
                public void warmUp(Path scratch) {}

                @Override
                public Optional<NodeAddress> recordedAddress(Path directory) {
                    return Optional.ofNullable(recorded);
                }

                @Override
                public Cluster open(NodeSettings settings) {
                    opened = settings;
                    return null;
                }
            };

    @Test
    void newNode_hasTheGivenAddress_andFailsBeforeOpeningIfItsPortIsInUse() throws IOException {
        ServerOptions.Builder options =
                ServerOptions.builder().clusterInit(6).raftPort(9).advertise("127.0.0.1");
        int port;
        try (var used = new ServerSocket(0, 1, address("127.0.0.1"))) {
            port = used.getLocalPort();
            assertThatThrownBy(() -> open(options.port(port)))
                    .isInstanceOf(UncheckedIOException.class);
            assertThat(opened).isNull();
        }

        open(options);

        assertThat(opened.start()).isEqualTo(new NodeSettings.Found(6));
        assertThat(opened.address()).isEqualTo(new NodeAddress("127.0.0.1", port, 9));
    }

    @Test
    void restart_withoutOptions_listensOnTheRecordedAddress() {
        recorded = new NodeAddress("127.0.0.2", 7001, 9);

        ServerOptions options = open(ServerOptions.builder());

        assertThat(options.address()).isEqualTo(new InetSocketAddress(address("127.0.0.2"), 7001));
        assertThat(opened.start()).isEqualTo(new NodeSettings.Restart());
        assertThat(opened.address()).isEqualTo(recorded);
        assertThat(opened.bind()).isEqualTo(address("127.0.0.2"));
    }

    @Test
    void restart_withAnotherAddress_isRefused() {
        recorded = new NodeAddress("127.0.0.2", 7001, 9);

        refuses(ServerOptions.builder().port(6379), "has the port 7001, not 6379");
        refuses(ServerOptions.builder().raftPort(8), "has the Raft port 9, not 8");
        refuses(ServerOptions.builder().advertise("db1"), "host 127.0.0.2, not db1");
        refuses(ServerOptions.builder().bind(address("127.0.0.1")), "127.0.0.2, not 127.0.0.1");
    }

    @Test
    void restart_onAHostBeyondLoopback_stillNeedsAuthentication() {
        recorded = new NodeAddress("192.0.2.1", 7001, 9);

        refuses(ServerOptions.builder(), "requires a password or mutual TLS");
        refuses(ServerOptions.builder().password("secret"), "requires cluster TLS");
    }

    @Test
    void newNode_withAnUnusableAddress_isRefused() {
        refuses(founder().port(0), "needs a fixed port");
        refuses(founder().port(55_536), "would be 65536");
        refuses(founder().port(7001).raftPort(7001), "must differ");
        refuses(founder().port(7001).httpPort(17_001), "Raft port is 17001");
        refuses(founder().bind(address("0.0.0.0")).password("secret"), "must advertise");
        refuses(founder().join("db1", 6379), "not both");
        refuses(founder().advertise("db_4"), "cannot connect to");
        refuses(founder().advertise("127.0.0.400"), "cannot connect to");
        refuses(
                founder().clusterPeers(List.of("db1:6379"), 1),
                "creates or joins their cluster automatically");
        assertThatThrownBy(() -> founder().clusterInit(257)).hasMessageContaining("shards is 257");
        assertThatThrownBy(() -> founder().advertise("::"))
                .hasMessageContaining("cannot advertise");
        assertThatThrownBy(() -> founder().advertise("redis://db1"))
                .hasMessageContaining("not a host");
    }

    @Test
    void clusterCertificate_forAnotherHost_isRefused() throws Exception {
        Path identity = TestIdentity.server().write(temp);
        ServerOptions.Builder options =
                ServerOptions.builder().clusterTls(identity, identity, identity);

        recorded = new NodeAddress("127.0.0.2", 7001, 9);
        refuses(options, "does not name the node's host 127.0.0.2");
        recorded = new NodeAddress("127.0.0.1", 7001, 9);
        open(options);
        assertThat(opened.credentials().authorities()).isEqualTo(opened.credentials().chain());
    }

    @Test
    @Tag("long")
    void clusterCertificate_ofAnotherAuthority_isNotTrusted() throws Exception {
        Path own = TestIdentity.server().write(temp);
        Path other = TestIdentity.client().write(temp);

        assertThat(NodeCertificate.trustsItself(new TlsFiles(own, own, own).current())).isTrue();
        assertThat(NodeCertificate.trustsItself(new TlsFiles(other, other, own).current()))
                .isFalse();
    }

    @Test
    void dnsName_matchesWithoutCase_andAWildcardOneLabel() {
        assertThat(NodeCertificate.matches("DB1.example", "db1.Example.")).isTrue();
        assertThat(NodeCertificate.matches("*.example", "db1.example")).isTrue();
        assertThat(NodeCertificate.matches("*.example", "a.db1.example")).isFalse();
        assertThat(NodeCertificate.matches("db1.example", "db1-example")).isFalse();
    }

    @Test
    void nodesOptions_onAnEmptyDirectory_startNoStandaloneServer() {
        assertThatThrownBy(() ->
                        LogKVServer.start(
                                temp, ServerOptions.builder().port(0).raftPort(9).build()))
                .hasMessageContaining("does not belong to a cluster");
        assertThat(temp).isEmptyDirectory();
    }

    @Test
    void join_tellsARefusalFromAConnectionFailure() throws Exception {
        recorded = new NodeAddress("127.0.0.1", 1, 9);
        Path identity = TestIdentity.server().write(temp);
        ServerOptions.Builder options =
                ServerOptions.builder().mutualTls(identity, identity, identity).password("secret");
        try (LogKV store = LogKV.inMemory();
                var standalone = LogKVServer.start(store, options.port(0).build())) {
            options.port(1).join("127.0.0.1", standalone.address().getPort());

            joinFails(options, IllegalStateException.class, "must be a node of a LogKV cluster");
            joinFails(options.password("wrong"), IllegalStateException.class, "the same password");
            Path stranger = TestIdentity.client().write(temp);
            joinFails(
                    options.tls(stranger, stranger),
                    IllegalStateException.class,
                    "not from a trusted authority");
        }
        joinFails(options, UncheckedIOException.class, "cannot reach 127.0.0.1:");
        joinFails(
                options.join("127.0.0.1", 1), IllegalArgumentException.class, "cannot join itself");
    }

    @Test
    void join_asANamedUser_needsItsPasswordAndPermission() {
        recorded = new NodeAddress("127.0.0.1", 1, 9);
        Path users = AclFiles.write(temp, "user a on #(pw) +cluster|raftaddress\nuser b on #(pw)");
        ServerOptions.Builder options = ServerOptions.builder().aclFile(users);
        try (var member = LogKVServer.start(new FakeCluster(1), options.port(0).build())) {
            options.port(1).join("127.0.0.1", member.address().getPort());

            joinFails(options, IllegalStateException.class, "give a user and password");
            joinFails(options.joinAs("a", "x"), IllegalStateException.class, "WRONGPASS");
            joinFails(
                    options.joinAs("b", "pw"), IllegalStateException.class, "+cluster|raftaddress");
            open(options.joinAs("a", "pw"));
            assertThat(((NodeSettings.Join) opened.start()).member().get()).matches(".+:\\d+");
        }
    }

    private void joinFails(ServerOptions.Builder options, Class<?> type, String reason) {
        open(options);
        assertThatThrownBy(((NodeSettings.Join) opened.start()).member()::get)
                .isInstanceOf(type)
                .hasMessageContaining(reason);
    }

    private void refuses(ServerOptions.Builder options, String reason) {
        assertThatThrownBy(() -> open(options))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    private ServerOptions open(ServerOptions.Builder options) {
        var startup = new NodeStartup(temp, options.build(), provider);
        startup.open(_ -> {});
        return startup.options();
    }

    private static ServerOptions.Builder founder() {
        return ServerOptions.builder().clusterInit(0);
    }

    private static InetAddress address(String literal) {
        return InetAddress.ofLiteral(literal);
    }
}
