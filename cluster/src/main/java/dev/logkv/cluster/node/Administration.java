package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.cluster.placement.Reports;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.replica.Entry;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.NodeAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the placement. Any node accepts a request, and passes it to the leader of shard 0, which
 * commits the next version. The methods block. Thread-safe.
 *
 * <p>That leader plans from the placement in its store. If it was deposed meanwhile, or another
 * version came first, its entry fails or is skipped, and the request is planned again. A request
 * whose reply was lost is repeated too, so it may be planned on its own result.
 */
final class Administration {
    /** How long a request waits for shard 0 to elect a leader. */
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    private final ClusterView view;
    private final Peers peers;
    private final NodeClock clock;
    private final IntFunction<@Nullable ShardReplica> replicas;
    private final Consumer<Placement> adopter;

    /**
     * Creates the administration of a node.
     *
     * @param replicas returns the node's running replica of a shard, or null
     * @param adopter is given committed placements, which may be old
     */
    Administration(
            ClusterView view,
            Peers peers,
            NodeClock clock,
            IntFunction<@Nullable ShardReplica> replicas,
            Consumer<Placement> adopter) {
        this.view = view;
        this.peers = peers;
        this.clock = clock;
        this.replicas = replicas;
        this.adopter = adopter;
    }

    void start() {
        peers.network().serve(PeerNetwork.Method.JOIN, this::join);
        serve(
                PeerNetwork.Method.REMOVE,
                (request, planner, _) -> planner.remove(request.getString()));
        serve(
                PeerNetwork.Method.CONFIGURE,
                (request, planner, _) ->
                        planner.configure(request.getString(), request.getString()));
        serve(
                PeerNetwork.Method.REBALANCE,
                (_, planner, reply) ->
                        reply.putString(Objects.requireNonNullElse(planner.rebalance(), "")));
    }

    /** Asks a member to admit a node. Returns the placement that has it. */
    static Placement requestJoin(
            PeerNetwork network, String member, String id, NodeAddress address) {
        return Placement.decode(
                network.call(
                                member,
                                PeerNetwork.Method.JOIN,
                                joinRequest(id, address, Encoder.VERSION, false))
                        .getArray());
    }

    void remove(String id) {
        ask(PeerNetwork.Method.REMOVE, peers.request().putString(id));
    }

    void configure(String name, String value) {
        ask(PeerNetwork.Method.CONFIGURE, peers.request().putString(name).putString(value));
    }

    Optional<String> rebalance() {
        return Optional.of(ask(PeerNetwork.Method.REBALANCE, peers.request()).getString())
                .filter(move -> !move.isEmpty());
    }

    /** Spreads a placement that was committed after its proposer had given up or crashed. */
    void adoptCommitted() {
        ShardReplica replica = leaderOfShard0();
        if (replica != null) {
            adopter.accept(Objects.requireNonNull(ReplicaStore.placement(replica.store())));
        }
    }

    /** Drops the leaving members that no shard counts on, if this node leads shard 0. */
    void forgetLeavers() {
        Placement placement = view.placement();
        for (Placement.Member member : placement.members()) {
            if (member.isLeaving()
                    && leaderOfShard0() != null
                    && hasNoVote(member.id(), placement)) {
                change(planner -> planner.forget(member.id()));
            }
        }
    }

    private boolean hasNoVote(String id, Placement placement) {
        return IntStream.range(0, placement.replicas().size())
                .mapToObj(shard -> Optional.ofNullable(view.reports().leader(shard)))
                .allMatch(
                        leader ->
                                leader.isPresent()
                                        && leader.get().copy().configuration().excludes(id));
    }

    private static Encoder joinRequest(
            String id, NodeAddress address, int formatMax, boolean isForwarded) {
        return new Encoder()
                .putString(id)
                .putAddress(address)
                .putByte(formatMax)
                .putBoolean(isForwarded);
    }

    private void join(Decoder request, Encoder reply) {
        String id = request.getString();
        NodeAddress address = request.getAddress();
        int formatMax = request.getByte();
        if (request.getBoolean()) {
            change(planner -> planner.join(id, address));
        } else {
            ask(PeerNetwork.Method.JOIN, joinRequest(id, address, formatMax, true));
        }
        reply.putArray(view.placement().encode());
    }

    private interface Change {
        void plan(Decoder request, Planner planner, Encoder reply);
    }

    /** The reply ends with the placement, so that the asking node knows it at once. */
    private void serve(PeerNetwork.Method method, Change change) {
        peers.serve(
                method,
                (request, reply) -> {
                    var result = new Encoder();
                    change(planner -> change.plan(request, planner, result));
                    reply.putArray(view.placement().encode()).putArray(result.toBytes());
                });
    }

    /** Sends a request to the leader of shard 0, which may be this node. Returns its result. */
    private Decoder ask(PeerNetwork.Method method, Encoder request) {
        Decoder reply =
                RetryException.retry(
                        clock,
                        PATIENCE,
                        () -> {
                            Reports.Leader leader = view.reports().leader(0);
                            Placement.Member member =
                                    leader == null ? null : view.placement().member(leader.id());
                            if (member == null) {
                                throw noLeader();
                            }
                            return peers.network()
                                    .call(member.address().forNodes(), method, request);
                        });
        adopter.accept(Placement.decode(reply.getArray()));
        return method == PeerNetwork.Method.JOIN ? reply : new Decoder(reply.getArray(), "a reply");
    }

    /** Commits a change. Without one, a barrier proves that the placement was the current one. */
    private synchronized void change(Consumer<Planner> change) {
        ShardReplica replica = leaderOfShard0();
        if (replica == null || !view.reports().isComplete(view.placement())) {
            throw noLeader();
        }
        Placement current = Objects.requireNonNull(ReplicaStore.placement(replica.store()));
        var planner = new Planner(current, view.reports()::isReachable);
        change.accept(planner);
        Placement next = planner.result();
        replica.commitAndWait(next.equals(current) ? new Entry.Barrier() : new Entry.Place(next));
        adopter.accept(next);
    }

    private @Nullable ShardReplica leaderOfShard0() {
        ShardReplica replica = replicas.apply(0);
        return replica != null && replica.leads() ? replica : null;
    }

    private static RetryException noLeader() {
        return new RetryException("shard 0, which stores the cluster's placement, has no leader");
    }
}
