package dev.logkv.server;

import dev.logkv.LogKV;
import dev.logkv.server.acl.User;
import dev.logkv.server.client.BlockingClient;
import dev.logkv.server.client.ClientTls;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.client.ErrorReply;
import dev.logkv.server.net.Listener;
import dev.logkv.server.net.Tls;
import dev.logkv.server.net.TlsIdentity;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.ClusterProvider;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Derives a node's settings from the options and its directory, and opens the cluster module. */
final class NodeStartup {
    /**
     * The default Raft port is the client port plus this offset, as for Redis Cluster's bus port.
     */
    private static final int RAFT_PORT_OFFSET = 10_000;

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    /**
     * How long a node with a peer list waits for its own host name to resolve. A container's name
     * may appear in DNS only some time after the container starts.
     */
    private static final int RESOLVE_SECONDS_MAX = 300;

    private final Path directory;
    private final ClusterProvider provider;
    private final ClusterOptions given;
    private final @Nullable NodeAddress recorded;

    /** The ports that the node binds, with the advertised host. */
    private final NodeAddress bound;

    private final NodeAddress address;
    private final ServerOptions options;

    /**
     * Checks the options against the directory. Changes nothing.
     *
     * @throws IllegalArgumentException if they are incomplete, or contradict the recorded address
     */
    NodeStartup(Path directory, ServerOptions options, ClusterProvider provider) {
        this.directory = directory;
        this.provider = provider;
        given = options.cluster();
        recorded = provider.recordedAddress(directory).orElse(null);
        NodeName name = given.advertised();
        if (recorded == null) {
            bound = newAddress(options);
            address = name == null ? bound : name.completeLike(bound);
        } else {
            bound = checkedAddress(recorded, options);
            address = checkedName(recorded, bound);
        }
        InetAddress bind =
                Objects.requireNonNullElseGet(
                        options.ports().bind(), () -> resolve(address.host()));
        this.options = options.listeningOn(bind, bound.port());
        if (!bind.isLoopbackAddress() && given.credentials() == null) {
            throw new IllegalArgumentException(
                    "a node on %s requires cluster TLS (a certificate, a key and a CA), because other machines can reach its Raft port"
                            .formatted(bind.getHostAddress()));
        }
        if (given.credentials() != null
                && (recorded != null || name != null || given.peers().isEmpty())) {
            NodeCertificate.check(given.credentials().chain().getFirst(), address.host());
        }
        InetSocketAddress http = options.ports().httpAddress();
        if (bound.raftPort() == bound.port()
                || (http != null && http.getPort() == bound.raftPort())) {
            throw new IllegalArgumentException(
                    "the Raft port is %s; it must differ from the client and HTTP ports"
                            .formatted(bound.raftPort()));
        }
    }

    /** Returns the startup of a node, or nothing for a standalone server. */
    static Optional<NodeStartup> of(Path directory, ServerOptions options) {
        if (options.cluster().foundsOrJoins() || ClusterProvider.isMember(directory)) {
            return Optional.of(new NodeStartup(directory, options, loadProvider()));
        }
        if (options.cluster().describesNode()) {
            // Refuse to start as a standalone server. This may be a node whose disk was wiped, and
            // serving an empty store at its address would mislead clients.
            throw new IllegalArgumentException(
                    "%s does not belong to a cluster, but cluster options are set; create a cluster or join one"
                            .formatted(directory));
        }
        return Optional.empty();
    }

    /** Returns the options with the node's bind address and port. */
    ServerOptions options() {
        return options;
    }

    /**
     * Opens the node. If its address is not recorded yet, first checks that the client and HTTP
     * ports are free, because opening records the address permanently.
     */
    Cluster open(Consumer<LogKV> preparer) {
        if (!address.equals(recorded)) {
            Listener.checkFree(options.address());
            Optional.ofNullable(options.ports().httpAddress()).ifPresent(Listener::checkFree);
        }
        if (given.shards() != null && recorded == null) {
            var _ = options.fill(directory, "");
        }
        return provider.open(
                new NodeSettings(
                        directory,
                        start(),
                        options.address().getAddress(),
                        address,
                        given.credentials(),
                        _ -> options.storeOptions(),
                        options.storeOptions().build().memoryBudget(),
                        options.get(Option.CLOCK),
                        preparer,
                        bound.raftPort(),
                        given.policy(),
                        authenticatesClients()));
    }

    private boolean authenticatesClients() {
        Tls tls = options.find(Option.TLS);
        return (tls != null && tls.isMutual())
                || options.users().read().all().stream().noneMatch(User::isOpen);
    }

    private static ClusterProvider loadProvider() {
        return ClusterProvider.find()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "a node of a cluster needs dev.logkv:logkv-cluster and its dependencies on the class path"));
    }

    private NodeAddress newAddress(ServerOptions options) {
        InetSocketAddress clients = options.address();
        if (clients.getPort() == 0) {
            throw new IllegalArgumentException(
                    "the port is 0, but a cluster node needs a fixed port, because other nodes redirect clients to it");
        }
        if (host() == null && given.peers().isEmpty() && clients.getAddress().isAnyLocalAddress()) {
            throw new IllegalArgumentException(
                    "a node that listens on all addresses must advertise the host at which clients and other nodes reach it");
        }
        int raftPort =
                Objects.requireNonNullElse(given.raftPort(), clients.getPort() + RAFT_PORT_OFFSET);
        if (raftPort > Option.PORT_MAX) {
            throw new IllegalArgumentException(
                    "the default Raft port, the port plus 10000, would be %s; set a Raft port of at most 65535"
                            .formatted(raftPort));
        }
        return new NodeAddress(
                Objects.requireNonNullElse(host(), NetUtil.toAddressString(clients.getAddress())),
                clients.getPort(),
                raftPort);
    }

    private @Nullable String host() {
        return given.advertised() == null ? null : given.advertised().host();
    }

    /** Returns whether the node's advertised ports may differ from the ports that it binds. */
    private boolean advertisesPorts() {
        return !given.peers().isEmpty()
                || (given.advertised() != null && given.advertised().port() != null);
    }

    /**
     * Returns the advertised address of a node that is already a member. It must match the recorded
     * address, unless the node is recovering a lost cluster: the new cluster has no other nodes yet
     * that rely on the old address.
     */
    private NodeAddress checkedName(NodeAddress fixed, NodeAddress ports) {
        NodeName name = given.advertised();
        if (given.lostCluster() != null) {
            return name != null ? name.completeLike(ports) : advertisesPorts() ? fixed : ports;
        }
        if (name != null) {
            checkSame("advertised host", name.host(), fixed.host());
            checkSame("advertised port", name.port(), fixed.port());
            checkSame("advertised Raft port", name.raftPort(), fixed.raftPort());
        }
        return fixed;
    }

    private NodeAddress checkedAddress(NodeAddress fixed, ServerOptions options) {
        if (advertisesPorts()) {
            // The recorded ports are the advertised ones, so derive the ports to bind from the
            // options, as at the first start.
            NodeAddress ports = newAddress(options);
            return new NodeAddress(fixed.host(), ports.port(), ports.raftPort());
        }
        if (given.lostCluster() != null) {
            return new NodeAddress(
                    Objects.requireNonNullElse(host(), fixed.host()),
                    Objects.requireNonNullElse(options.find(Option.PORT), fixed.port()),
                    Objects.requireNonNullElse(given.raftPort(), fixed.raftPort()));
        }
        checkSame("port", options.find(Option.PORT), fixed.port());
        checkSame("Raft port", given.raftPort(), fixed.raftPort());
        // Compare only a loopback bind address with the recorded host. Any other bind address may
        // differ from the host because of NAT.
        InetAddress bind = options.ports().bind();
        if (host() == null && bind != null && bind.isLoopbackAddress()) {
            checkSame(
                    "address",
                    NetUtil.toAddressString(bind),
                    NetUtil.toAddressString(resolve(fixed.host())));
        }
        return fixed;
    }

    private void checkSame(String name, @Nullable Object wanted, Object fixed) {
        if (wanted != null && !wanted.equals(fixed)) {
            throw new IllegalArgumentException(
                    "the node in %s has the %s %s, not %s; a node's address is fixed, so to change it, join a new node and remove this one"
                            .formatted(directory, name, fixed, wanted));
        }
    }

    private InetAddress resolve(String host) {
        for (int seconds = 0; ; seconds++) {
            try {
                return InetAddress.getAllByName(host)[0];
            } catch (UnknownHostException e) {
                String message = "cannot resolve the node's host " + host;
                if (given.peers().isEmpty()
                        || seconds == RESOLVE_SECONDS_MAX
                        || Thread.currentThread().isInterrupted()) {
                    throw new UncheckedIOException(message, new IOException(message, e));
                }
                if (seconds == 0) {
                    System.getLogger(NodeStartup.class.getName())
                            .log(System.Logger.Level.WARNING, message + " yet");
                }
                LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            }
        }
    }

    private NodeSettings.Bootstrap bootstrap() {
        List<NodeAddress> peers =
                given.peers().stream()
                        .map(peer -> peer.completeLike(bound))
                        .distinct()
                        .sorted(Comparator.comparing(NodeAddress::forNodes))
                        .toList();
        boolean isNamed = given.advertised() != null;
        return new NodeSettings.Bootstrap(
                peers,
                given.peerShards(),
                isNamed || !options.address().getAddress().isAnyLocalAddress() ? address : null,
                isNamed,
                staging -> options.fill(staging, " on all nodes"));
    }

    private NodeSettings.Start start() {
        if (given.shards() != null) {
            return new NodeSettings.Found(given.shards());
        }
        if (given.lostCluster() != null) {
            return new NodeSettings.Recover(given.lostCluster());
        }
        if (!given.peers().isEmpty() && recorded == null) {
            return bootstrap();
        }
        Endpoint member = given.member();
        return member == null
                ? new NodeSettings.Restart()
                : new NodeSettings.Join(() -> raftAddressOf(member));
    }

    private String raftAddressOf(Endpoint member) {
        if (member.equals(new Endpoint(address.host(), address.port()))) {
            throw new IllegalArgumentException(
                    "a node cannot join itself; give the address of a member, not " + member);
        }
        try (var client =
                new BlockingClient(member, options.joinLogin(), clientTls(), REPLY_TIMEOUT)) {
            return Objects.toString(client.call("CLUSTER", "RAFTADDRESS"));
        } catch (ErrorReply e) {
            throw new IllegalStateException("cannot join: " + e.getMessage() + advice(e), e);
        }
    }

    private static String advice(ErrorReply refusal) {
        if (refusal.code().equals("NOPERM")) {
            return "; the user that joins needs +cluster|raftaddress";
        }
        return refusal.isAboutPassword()
                ? "; all nodes need the same password, or give a user and password for joining"
                : "; it must be a node of a LogKV cluster";
    }

    /**
     * Returns the TLS settings for connecting to an existing member's client port, or null if this
     * node's own client port has no TLS. They trust the public CAs, this node's own certificate
     * chain, and its client and cluster CAs.
     */
    private @Nullable ClientTls clientTls() {
        Tls tls = options.find(Option.TLS);
        if (tls == null) {
            return null;
        }
        var trusted = new ArrayList<>(ClientTls.publicAuthorities());
        NodeSettings.Credentials own = tls.files().current();
        trusted.addAll(own.chain());
        trusted.addAll(own.authorities());
        if (given.credentials() != null) {
            trusted.addAll(given.credentials().authorities());
        }
        return new ClientTls(new TlsIdentity(own.key(), own.chain()), trusted);
    }
}
