package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.RaftHost;
import dev.logkv.cluster.replica.DiskShare;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.ClusterProvider;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Opens a node's directory, and founds or joins a cluster if the node is not a member yet. */
public final class NodeOpener {
    /** How long a joining node waits for the cluster, which may be starting at the same time. */
    private static final Duration JOIN_PATIENCE = Duration.ofSeconds(60);

    private NodeOpener() {}

    /** Implements {@link ClusterProvider#recordedAddress}. */
    public static Optional<NodeAddress> recordedAddress(Path directory) {
        try {
            return Optional.ofNullable(NodeDirectory.identity(directory)).map(Identity::address);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /**
     * Implements {@link ClusterProvider#open}.
     *
     * @param monotonic the node's monotonic clock, in nanoseconds
     */
    public static Cluster open(NodeSettings settings, LongSupplier monotonic) {
        var clock = new NodeClock(settings.clock(), monotonic);
        var opened = new ArrayDeque<Closeable>();
        try {
            Identity recorded = NodeDirectory.identity(settings.directory());
            check(settings, recorded);
            boolean recovers = settings.start() instanceof NodeSettings.Recover;
            String candidate = candidate(settings, recorded);
            String id =
                    recorded == null || recovers
                            ? Objects.requireNonNullElseGet(candidate, Identity::newId)
                            : recorded.id();
            var network = new PeerNetwork(settings.credentials());
            opened.push(network);
            // Bind the Raft port first, so that the directory stays unchanged if the port is in
            // use.
            var raft = new RaftHost(id, settings, network, clock);
            opened.push(raft);
            boolean resumes = candidate != null && NodeDirectory.isFounding(settings.directory());
            int shards = recorded == null && !resumes ? prepare(settings) : 0;
            var directory = new NodeDirectory(settings.directory());
            opened.push(directory);
            if (!Objects.equals(recorded, NodeDirectory.identity(settings.directory()))
                    || !Objects.equals(candidate, candidate(settings, recorded))) {
                throw new IllegalStateException(
                        "another node has started in " + settings.directory());
            }
            Identity identity =
                    recorded != null
                            ? resume(directory, network, settings, recorded, id)
                            : switch (settings.start()) {
                                case NodeSettings.Join join ->
                                        join(directory, network, join, id, settings, clock);
                                case NodeSettings.Bootstrap peers ->
                                        new Bootstrap(
                                                        directory, settings, peers, network, id,
                                                        clock)
                                                .run();
                                default ->
                                        Founding.found(
                                                directory,
                                                settings,
                                                new Identity(
                                                        UUID.randomUUID(), id, settings.address()),
                                                shards,
                                                FoundingStores.settingsOf(
                                                        settings.directory(), shards));
                            };
            directory.endCandidacy();
            new Hello(
                            id,
                            Hello.State.MEMBER,
                            identity.cluster().toString(),
                            "",
                            "",
                            directory.charter(identity),
                            settings.authenticatesClients())
                    .offer(network);
            var node = new ClusterNode(settings, identity, directory, network, raft, clock);
            opened.clear();
            return node;
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        } finally {
            opened.forEach(NodeOpener::closeAfterFailure);
        }
    }

    private static @Nullable String candidate(NodeSettings settings, @Nullable Identity recorded)
            throws IOException {
        return recorded == null && settings.start() instanceof NodeSettings.Bootstrap
                ? NodeDirectory.candidate(settings.directory())
                : null;
    }

    private static void closeAfterFailure(Closeable part) {
        try {
            part.close();
        } catch (IOException | RuntimeException e) {
            Problems.LOG.log(Level.DEBUG, "cannot close a node that has failed to start", e);
        }
    }

    private static void check(NodeSettings settings, @Nullable Identity recorded) {
        int shards =
                switch (settings.start()) {
                    case NodeSettings.Found found -> found.shards();
                    case NodeSettings.Bootstrap peers -> peers.shards();
                    default -> 1;
                };
        var _ = DiskShare.storeBytesMax(settings, Math.max(1, shards));
        Path directory = settings.directory();
        boolean recovers = settings.start() instanceof NodeSettings.Recover;
        if (recorded == null && (recovers || settings.start() instanceof NodeSettings.Restart)) {
            throw new IllegalStateException(
                    directory + " does not belong to a member of a cluster");
        }
        if (recorded != null && settings.start() instanceof NodeSettings.Found) {
            throw new IllegalStateException(
                    directory
                            + " already belongs to a member of a cluster; start it without --cluster-init. With that flag, the node would create another cluster if it lost its disk");
        }
        if (recorded != null && !recovers && !recorded.address().equals(settings.address())) {
            throw new IllegalStateException(
                    "the cluster knows this node as "
                            + recorded.address().forClients()
                            + " with Raft port "
                            + recorded.address().raftPort()
                            + "; to change the address, remove the node from the cluster and rejoin with an empty directory");
        }
    }

    /**
     * Prepares the restart of a member, and returns its identity: {@code recorded}, or a new
     * identity if the node was told to recover the cluster.
     */
    private static Identity resume(
            NodeDirectory directory,
            PeerNetwork network,
            NodeSettings settings,
            Identity recorded,
            String id)
            throws IOException {
        if (settings.start() instanceof NodeSettings.Recover(String cluster)) {
            return new Recovery(directory, settings, () -> {}).run(recorded, cluster, id, network);
        }
        Recovery.checkFinished(directory, recorded);
        // Fetch the newest placement before serving, in case this node was removed while it was
        // down.
        Placement newer = Gossip.newerPlacement(network, recorded, directory.placement());
        if (newer != null) {
            directory.save(newer);
        }
        return recorded;
    }

    /**
     * Converts the directory to a node's layout. Returns the number of shards if this node creates
     * a cluster alone, otherwise 0.
     */
    private static int prepare(NodeSettings settings) {
        if (settings.start() instanceof NodeSettings.Found(int shards)) {
            checkHeap(shards);
            return DirectoryConversion.forFounding(
                    settings.directory(), shards, settings.preparer());
        }
        if (settings.start() instanceof NodeSettings.Bootstrap peers) {
            checkHeap(
                    Math.min(
                            peers.shards(),
                            Math.ceilDiv(3 * peers.shards(), peers.peers().size())));
        }
        DirectoryConversion.forJoining(settings.directory());
        return 0;
    }

    private static void checkHeap(int shards) {
        if (shards * ShardReplica.HEAP_BYTES > Runtime.getRuntime().maxMemory()) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "the first three nodes hold all %d shards, which needs a heap of at least %,d MiB; set -Xmx in LOGKV_JAVA_OPTIONS",
                            shards,
                            (shards * ShardReplica.HEAP_BYTES) >> 20));
        }
    }

    private static Identity join(
            NodeDirectory directory,
            PeerNetwork network,
            NodeSettings.Join join,
            String id,
            NodeSettings settings,
            NodeClock clock)
            throws IOException {
        NodeAddress address = settings.address();
        new Hello(id, Hello.State.JOINING, "", "", "", null, settings.authenticatesClients())
                .offer(network);
        var problems = new Problems(clock);
        Placement placement =
                RetryException.retry(
                        clock,
                        JOIN_PATIENCE,
                        () -> {
                            try {
                                return Administration.requestJoin(
                                        network,
                                        join.member().get(),
                                        id,
                                        address,
                                        settings.policy().zone());
                            } catch (UncheckedIOException | RetryException e) {
                                problems.warn("cannot join yet: " + e.getMessage());
                                throw new RetryException(
                                        "cannot join the cluster: " + e.getMessage());
                            }
                        });
        return Founding.join(directory, new Identity(placement.cluster(), id, address), placement);
    }
}
