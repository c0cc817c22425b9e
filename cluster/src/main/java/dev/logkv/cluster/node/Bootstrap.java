package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --cluster-peers} for a node with an empty directory. The node joins the cluster
 * of the listed peers, or founds (creates) one with them if there is none. The protocol must never
 * create two clusters.
 *
 * <p>Each node polls all peers with a {@link Hello}. Only the first peer in the list may found the
 * cluster. It needs two consecutive polls in which all peers answer {@code EMPTY}, with unchanged
 * ids and with the same peer list and shard count. A node stops answering {@code EMPTY}
 * <i>before</i> it asks to join a cluster, and never gives that answer under an id that has been a
 * member's. So at some instant between the two polls, no peer belonged to a cluster or was about to
 * join one.
 *
 * <p>An old cluster may still run on nodes that are not listed. Those nodes keep requesting status
 * reports from all its members. The founder therefore waits a few seconds first, and a peer that
 * receives such a request does not answer {@code EMPTY}. A list with a single peer never founds a
 * cluster, because losing that peer's disk would then create a second cluster.
 *
 * <p>The founder writes a {@link Charter}, the cluster's initial state, which lists the peers by
 * id. Each peer creates its replicas from the charter. A node keeps its id across restarts, so the
 * new cluster loses a voter only if a disk is lost. A node that is not in the charter joins in the
 * usual way.
 *
 * <p>If there are backups, the founder instead restores them, and founds the cluster alone, or it
 * refuses. It checks the peers again after a restore, which can take long.
 */
final class Bootstrap {
    /** The number of {@link RetryException#pause} calls between two polls of the peers. */
    private static final int PAUSES = 2;

    // The minimum wait before founding a cluster: after this node's start, and after the last
    // request from an existing cluster.
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The pause after the backups have prevented the founding. */
    private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Request(UUID cluster, long nanos) {}

    private final NodeDirectory directory;
    private final NodeSettings node;
    private final NodeSettings.Bootstrap given;
    private final PeerNetwork network;
    private final String id;
    private final Problems problems;
    private final String intent;
    private final NodeClock clock;
    private final long startNanos;
    private volatile @Nullable Request lastRequest;

    /** Whether backups have been restored into {@link NodeDirectory#staging}. */
    private boolean hasRestored;

    /** When the backups may be read again, on the monotonic clock. */
    private long retryNanos;

    Bootstrap(
            NodeDirectory directory,
            NodeSettings node,
            NodeSettings.Bootstrap given,
            PeerNetwork network,
            String id,
            NodeClock clock) {
        this.directory = directory;
        this.node = node;
        this.given = given;
        this.network = network;
        this.id = id;
        this.clock = clock;
        startNanos = clock.nanos();
        retryNanos = startNanos;
        problems = new Problems(clock);
        intent =
                given.peers().stream()
                                .map(peer -> peer.forClients() + "@" + peer.raftPort())
                                .toList()
                        + " with --shards "
                        + given.shards();
    }

    /**
     * Polls the peers until this node has joined or founded a cluster, and returns its identity.
     * There is no timeout, but an interrupt ends the wait.
     */
    Identity run() throws IOException {
        directory.becomeCandidate(id);
        if (!new DirectoryConversion(directory.staging(), () -> {}).isRestoring()) {
            DurableFiles.deleteRecursively(directory.staging()); // its data may be outdated
        }
        announce(Hello.State.EMPTY);
        network.serve(PeerNetwork.Method.REPORT, (request, _) -> refuse(request));
        Map<NodeAddress, Hello> last = Map.of();
        while (!Thread.currentThread().isInterrupted()) {
            var silences = new ArrayList<String>();
            Map<NodeAddress, Hello> answers = askAll(silences);
            try {
                Identity identity = step(answers, answers.equals(last), silences);
                if (identity != null) {
                    DurableFiles.deleteRecursively(directory.staging());
                    return identity;
                }
            } catch (RetryException e) {
                problems.warn("waiting for the cluster: " + e.getMessage());
            }
            announce(recentRequest() == null ? Hello.State.EMPTY : Hello.State.JOINING);
            last = answers;
            for (int i = 0; i < PAUSES; i++) {
                RetryException.pause();
            }
        }
        throw new IllegalStateException("interrupted while waiting for the cluster's peers");
    }

    private Map<NodeAddress, Hello> askAll(List<String> silences) {
        var asked = new LinkedHashMap<NodeAddress, CompletableFuture<Hello>>();
        given.peers().forEach(peer -> asked.put(peer, Hello.ask(network, peer.forNodes())));
        var answers = new LinkedHashMap<NodeAddress, Hello>();
        asked.forEach((peer, answer) -> {
            try {
                answers.put(peer, answer.join());
            } catch (CompletionException e) {
                silences.add(Problems.rootMessage(e));
            }
        });
        return answers;
    }

    private @Nullable Identity step(
            Map<NodeAddress, Hello> answers, boolean isRepeated, List<String> silences)
            throws IOException {
        List<NodeAddress> own =
                answers.keySet().stream()
                        .filter(peer -> Objects.requireNonNull(answers.get(peer)).id().equals(id))
                        .toList();
        checkDistinct(answers);
        if (given.isFallbackGiven() && !own.isEmpty() && !own.getFirst().equals(given.fallback())) {
            network.disconnect(own.getFirst().forNodes());
            throw new RetryException(
                    "--cluster-peers lists this node as %s@%s, which differs from --advertise; use the same address, or omit --advertise"
                            .formatted(own.getFirst().forClients(), own.getFirst().raftPort()));
        }
        answers.forEach(this::checkPassword);
        var members = new LinkedHashMap<>(answers);
        members.values().removeIf(hello -> hello.state() != Hello.State.MEMBER);
        if (!members.isEmpty()) {
            return enter(members, own.isEmpty() ? fallback(silences) : own.getFirst());
        }
        if (!silences.isEmpty()) {
            throw new RetryException(
                    "no peer belongs to a cluster yet; all peers must be reachable to create one: "
                            + String.join("; ", silences));
        }
        answers.forEach(this::checkIntent);
        checkMayFound();
        boolean founds =
                isRepeated
                        && clock.nanos() - startNanos >= START_NANOS
                        && own.equals(List.of(given.peers().getFirst()))
                        && answers.values().stream()
                                .allMatch(hello -> hello.state() == Hello.State.EMPTY);
        if (!founds || clock.nanos() - retryNanos < 0) {
            return null;
        } else if (hasRestored) {
            return foundAlone();
        }
        try {
            hasRestored = given.firstData().test(directory.staging());
        } catch (RuntimeException e) {
            retryNanos = clock.nanos() + REFUSAL_NANOS;
            throw new RetryException("cannot create a cluster: " + e.getMessage());
        }
        return hasRestored ? null : found(answers);
    }

    /** Founds a cluster from the restored stores, which the other peers then join. */
    private Identity foundAlone() throws IOException {
        int shards = DirectoryConversion.forFounding(directory.staging(), 0, node.preparer());
        directory.installStaged();
        return Founding.found(
                directory,
                node,
                new Identity(UUID.randomUUID(), id, given.peers().getFirst()),
                shards,
                FoundingStores.settingsOf(directory.root(), shards));
    }

    /**
     * Returns the address with which this node joins if none of the peer addresses has answered
     * with its id.
     *
     * @param silences the error messages of the peers that did not answer
     */
    private NodeAddress fallback(List<String> silences) {
        NodeAddress address = given.fallback();
        if (address != null && (given.isFallbackGiven() || silences.isEmpty())) {
            return address;
        }
        String advice = "if this node is not listed in --cluster-peers, start it with --advertise";
        throw silences.isEmpty()
                ? new RetryException("none of the peer addresses belongs to this node; " + advice)
                : new RetryException(
                        "this node may be one of the peers that do not answer ("
                                + String.join("; ", silences)
                                + "); "
                                + advice);
    }

    private void refuse(Decoder report) {
        lastRequest = new Request(report.getUuid(), clock.nanos());
        throw new RetryException("the node has an empty directory, and waits to join");
    }

    private void checkMayFound() {
        if (given.peers().size() == 1) {
            throw new RetryException(
                    "cannot create a cluster with only one address in --cluster-peers; list all initial nodes, or start this node once with --cluster-init");
        }
        Request request = recentRequest();
        if (request != null) {
            throw new RetryException(
                    "no peer belongs to a cluster, but the cluster "
                            + request.cluster()
                            + " still has a member at this address; add one of its running nodes to --cluster-peers, or stop all its nodes");
        }
    }

    private @Nullable Request recentRequest() {
        Request request = lastRequest;
        return request != null && clock.nanos() - request.nanos() < REQUEST_NANOS ? request : null;
    }

    /**
     * Throws if two peer addresses lead to the same node. The cause may be a stale DNS result, so
     * both connections are dropped, which makes the next poll resolve the names again.
     */
    private void checkDistinct(Map<NodeAddress, Hello> answers) {
        var seen = new LinkedHashMap<String, NodeAddress>();
        answers.forEach((peer, hello) -> {
            NodeAddress twin = seen.put(hello.id(), peer);
            if (twin != null) {
                network.disconnect(twin.forNodes());
                network.disconnect(peer.forNodes());
                throw new RetryException(
                        "the peers %s and %s are the same node"
                                .formatted(twin.forClients(), peer.forClients()));
            }
        });
    }

    /** Keeps a node that would serve anyone from getting the data of nodes that do not. */
    private void checkPassword(NodeAddress peer, Hello hello) {
        if (hello.authenticatesClients() && !node.authenticatesClients()) {
            throw new RetryException(
                    "%s asks its clients for a password or a certificate, but this node does not; restart it with the same --password-file, --acl-file or --tls-ca"
                            .formatted(peer.forClients()));
        }
    }

    private void checkIntent(NodeAddress peer, Hello hello) {
        if (hello.state() == Hello.State.EMPTY && !hello.intent().equals(intent)) {
            throw new RetryException(
                    "settings differ: %s has %s, but this node has %s"
                            .formatted(peer.forClients(), hello.intent(), intent));
        }
    }

    private Identity found(Map<NodeAddress, Hello> peers) throws IOException {
        var founder = new Identity(UUID.randomUUID(), id, given.peers().getFirst());
        var planner =
                new Planner(Placement.ofFounder(founder, given.shards(), Map.of()), _ -> true);
        peers.forEach((address, hello) -> planner.join(hello.id(), address, hello.zone()));
        planner.setZone(id, node.policy().zone());
        while (planner.rebalance() != null) {
            // Balance completely: moves are free while the shards have no data.
        }
        Placement placement = planner.result().forNewCluster();
        return start(
                Charter.draft(placement, node.preparer(), directory.node().resolve("draft")),
                founder.address());
    }

    private Identity enter(Map<NodeAddress, Hello> members, NodeAddress own) throws IOException {
        List<String> clusters =
                members.values().stream()
                        .map(Hello::cluster)
                        .filter(cluster -> !cluster.isEmpty())
                        .distinct()
                        .toList();
        if (clusters.size() > 1) {
            throw new RetryException("the peers belong to different clusters, " + clusters);
        }
        announce(Hello.State.JOINING);
        var refusals = new ArrayList<String>();
        for (NodeAddress member : members.keySet()) {
            try {
                Charter charter = Hello.of(network, member.forNodes()).charter();
                Placement.Member named = charter == null ? null : charter.placement().member(id);
                if (charter != null && named != null) {
                    return start(charter, named.address());
                }
                Placement placement =
                        Administration.requestJoin(
                                network, member.forNodes(), id, own, node.policy().zone());
                return Founding.join(
                        directory, new Identity(placement.cluster(), id, own), placement);
            } catch (IllegalStateException e) {
                refusals.add(e.getMessage());
            }
        }
        throw new RetryException("cannot join yet: " + refusals.getFirst());
    }

    private Identity start(Charter charter, NodeAddress own) throws IOException {
        var identity = new Identity(charter.placement().cluster(), id, own);
        directory.becomeCandidate(id); // deletes what an earlier attempt has left
        directory.save(charter);
        Founding.create(directory, node, identity, charter.placement(), charter::fill);
        return identity;
    }

    private void announce(Hello.State state) {
        new Hello(id, state, "", node.policy().zone(), intent, null, node.authenticatesClients())
                .offer(network);
    }
}
