package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.LostMajority;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.placement.Reports;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.replica.Entry;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the {@link Placement}, which lists the cluster's members and assigns replicas to them.
 * Any node accepts a request and forwards it to the leader of shard 0, which commits the
 * placement's next version. The methods block. Thread-safe.
 *
 * <p>The leader computes the change from the placement in its store. If the leader is deposed
 * meanwhile, or another version commits first, the log entry fails or is skipped, and the request
 * is retried. A request whose reply was lost is retried too, so it may run on a placement that
 * already includes its change.
 */
final class Administration {
    /** How long a request waits for shard 0 to elect a leader. */
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    private final ClusterView view;
    private final Peers peers;
    private final NodeClock clock;
    private final IntFunction<@Nullable ShardReplica> replicas;
    private final Consumer<Placement> onPlacement;

    /**
     * Creates the administration of a node.
     *
     * @param replicas returns the node's running replica of a shard, or null
     * @param onPlacement the listener for committed placements; it may receive outdated versions
     */
    Administration(
            ClusterView view,
            Peers peers,
            NodeClock clock,
            IntFunction<@Nullable ShardReplica> replicas,
            Consumer<Placement> onPlacement) {
        this.view = view;
        this.peers = peers;
        this.clock = clock;
        this.replicas = replicas;
        this.onPlacement = onPlacement;
    }

    /**
     * Registers the handlers of administrative requests.
     *
     * @param sizes measures the live bytes of each shard, for rebalancing
     */
    void start(Supplier<IntToLongFunction> sizes) {
        peers.serve(PeerNetwork.Method.RECOVER, this::answerRecovery);
        peers.network().serve(PeerNetwork.Method.JOIN, this::join);
        serve(
                PeerNetwork.Method.REMOVE,
                (request, planner, _) -> planner.remove(request.getString()));
        serve(
                PeerNetwork.Method.CANCEL_REMOVAL,
                (request, planner, _) -> planner.cancelRemoval(request.getString()));
        serve(
                PeerNetwork.Method.MOVE_LEADER,
                (request, planner, _) ->
                        planner.preferLeader(request.getInt(), request.getString()));
        serve(
                PeerNetwork.Method.CONFIGURE,
                (request, planner, _) ->
                        planner.configure(request.getString(), request.getString()));
        serve(
                PeerNetwork.Method.RAISE_FORMAT,
                (request, planner, _) -> raise(planner, request.getInt()));
        serve(
                PeerNetwork.Method.REBALANCE,
                (_, planner, reply) ->
                        reply.putString(
                                Objects.requireNonNullElse(
                                        planner.weighing(sizes.get()).rebalance(), "")));
    }

    /**
     * Asks a member to add a node to the cluster, and returns the placement that includes the node.
     */
    static Placement requestJoin(
            PeerNetwork network, String member, String id, NodeAddress address, String zone) {
        return Placement.decode(
                network.call(
                                member,
                                PeerNetwork.Method.JOIN,
                                joinRequest(id, address, Encoder.FORMAT, false, zone))
                        .getArray());
    }

    void remove(String id) {
        ask(PeerNetwork.Method.REMOVE, peers.request().putString(id));
    }

    void cancelRemoval(String id) {
        ask(PeerNetwork.Method.CANCEL_REMOVAL, peers.request().putString(id));
    }

    void moveLeader(int shard, String id) {
        ask(PeerNetwork.Method.MOVE_LEADER, peers.request().putInt(shard).putString(id));
    }

    void configure(String name, String value) {
        ask(PeerNetwork.Method.CONFIGURE, peers.request().putString(name).putString(value));
    }

    /** Raises the cluster's format, or fails unless every member has recently reported it. */
    void raiseFormat(int format) {
        if (view.placement().format() < format) {
            checkSupported(view.placement(), format);
            ask(PeerNetwork.Method.RAISE_FORMAT, peers.request().putInt(format));
        }
    }

    /**
     * Recovers a shard that has lost its majority, from the replica on the node {@code survivor}.
     * The leader of shard 0 normally commits the recovery. If shard 0 itself is lost, the survivor
     * issues the new placement alone.
     */
    void recover(int shard, String survivor) {
        ask(
                shard == 0 ? () -> view.placement().member(survivor) : this::leader,
                PeerNetwork.Method.RECOVER,
                peers.request().putInt(shard).putString(survivor));
    }

    /**
     * Returns whether this node leads shard 0 and knows of a split that the placement lacks, so
     * that it should call {@link #recordSplit}. Never blocks.
     */
    boolean knowsUnrecordedSplit() {
        return leaderOfShard0() != null
                && view.reports().unrecordedSplit(view.placement()).isPresent();
    }

    /**
     * Adds the shard that a split has created to the placement, which gives the shard its number.
     * Requests for both halves wait until then.
     */
    void recordSplit() {
        change(planner ->
                view.reports()
                        .unrecordedSplit(planner.current())
                        .ifPresent(split -> {
                            Reports.Leader leader = view.reports().leader(split.shard());
                            planner.recordSplit(
                                    split.shard(),
                                    split.lastSlot(),
                                    leader == null ? null : leader.id());
                        }));
    }

    Optional<String> rebalance() {
        return Optional.of(ask(PeerNetwork.Method.REBALANCE, peers.request()).getString())
                .filter(move -> !move.isEmpty());
    }

    /**
     * Makes the automatic placement changes, if this node leads shard 0: updates the members'
     * details, and reassigns the replicas of lost members.
     *
     * @param repairAfter how long a member may be unresponsive before its replicas are reassigned
     */
    void maintain(Duration repairAfter) {
        ShardReplica replica = leaderOfShard0();
        if (replica == null) {
            return;
        }
        // Publish the stored placement. The node that proposed it may have timed out or crashed
        // before the commit, and so never published it.
        onPlacement.accept(Objects.requireNonNull(ReplicaStore.placement(replica.store())));
        changeIfNeeded(this::tidy);
        var repair = new AtomicReference<@Nullable String>();
        Predicate<String> isLost = id -> view.tracker().silentMillis(id) >= repairAfter.toMillis();
        changeIfNeeded(
                planner -> repair.set(planner.repair(isLost, this::roomBytes, this::shardBytes)));
        if (repair.get() != null) {
            Problems.LOG.log(System.Logger.Level.WARNING, repair.get());
        }
    }

    private long roomBytes(String id) {
        Report report = view.reports().recent(id);
        return report == null ? 0 : report.headroomBytes() - ShardReplica.RESERVE_BYTES;
    }

    private long shardBytes(int shard) {
        Reports.Leader leader = view.reports().leader(shard);
        return leader == null ? Long.MAX_VALUE : leader.copy().bytes();
    }

    /**
     * Records each member's zone, allows the default format and the new tables once all members
     * support them, and drops the leaving members that no longer vote in any shard.
     */
    private void tidy(Planner planner) {
        Placement placement = view.placement();
        int format = Encoder.FORMAT;
        for (Placement.Member member : placement.members()) {
            Report report = view.reports().recent(member.id());
            format = Math.min(format, report == null ? 1 : report.formatMax());
            if (report != null) {
                planner.setZone(member.id(), report.details().zone());
            }
            if (member.isLeaving() && hasNoVote(member.id(), placement)) {
                planner.forget(member.id());
            }
        }
        int wanted =
                placement.format() >= Encoder.SEARCH_FORMAT
                        ? Encoder.FORMAT
                        : Encoder.DEFAULT_FORMAT;
        if (format >= wanted && wanted > placement.format()) {
            planner.configure(Topology.FORMAT, Integer.toString(wanted));
        }
        if (format >= Encoder.TABLES_FORMAT
                && !placement.allowsNewTables()
                && planner.current().members().equals(placement.members())) {
            planner.configure(Placement.TABLES, Integer.toString(Encoder.TABLES_FORMAT));
        }
    }

    private void raise(Planner planner, int format) {
        if (planner.current().format() < format) {
            checkSupported(planner.current(), format);
            planner.configure(Topology.FORMAT, Integer.toString(format));
        }
    }

    private void checkSupported(Placement placement, int format) {
        for (Placement.Member member : placement.members()) {
            Report report = view.reports().recent(member.id());
            if (report == null || report.formatMax() < format) {
                throw new IllegalStateException(
                        "the node "
                                + member
                                + (report == null ? " does not answer" : " is not upgraded"));
            }
        }
    }

    private void changeIfNeeded(Consumer<Planner> change) {
        Placement current = view.placement();
        if (view.reports().isComplete(current) && !plan(current, change).equals(current)) {
            change(change);
        }
    }

    private boolean hasNoVote(String id, Placement placement) {
        return IntStream.range(0, placement.replicas().size())
                .mapToObj(shard -> Optional.ofNullable(view.reports().leader(shard)))
                .allMatch(leader ->
                        leader.isPresent() && leader.get().copy().configuration().excludes(id));
    }

    private static Encoder joinRequest(
            String id, NodeAddress address, int formatMax, boolean isForwarded, String zone) {
        return new Encoder()
                .putString(id)
                .putAddress(address)
                .putByte(formatMax)
                .putBoolean(isForwarded)
                .putString(zone);
    }

    private void join(Decoder request, Encoder reply) {
        String id = request.getString();
        NodeAddress address = request.getAddress();
        int formatMax = request.getByte();
        boolean isForwarded = request.getBoolean();
        String zone = request.getString();
        if (!id.matches("\\p{XDigit}{40}")
                || address.port() < 1
                || address.port() > 0xffff
                || !zone.matches("[\\w.-]{0,64}")) {
            throw new IllegalStateException("the request to join is malformed");
        }
        checkMayJoin(formatMax, view.placement());
        if (isForwarded) {
            addMember(id, address, zone, formatMax);
        } else {
            ask(PeerNetwork.Method.JOIN, joinRequest(id, address, formatMax, true, zone));
        }
        reply.putArray(view.placement().encode());
    }

    private static void checkMayJoin(int formatMax, Placement placement) {
        if (formatMax < placement.format()
                || (placement.allowsNewTables() && formatMax < Encoder.TABLES_FORMAT)) {
            throw new IllegalStateException(
                    "the cluster has been upgraded, and admits no node of an earlier release; upgrade the joining node");
        }
    }

    /**
     * Adds a node to the placement, after checking that it answers at its address. An unreachable
     * member would reduce the fault tolerance of its shards.
     */
    private void addMember(String id, NodeAddress address, String zone, int formatMax) {
        String answering;
        try {
            answering = Hello.of(peers.network(), address.forNodes()).id();
        } catch (RetryException e) {
            throw new RetryException(
                    "the cluster cannot reach the joining node at its advertised address: "
                            + e.getMessage());
        }
        if (!answering.equals(id)) {
            peers.network().disconnect(address.forNodes());
            throw new RetryException(
                    "another node, "
                            + Identity.shorten(answering)
                            + ", has the address "
                            + address.forNodes()
                            + " and is running");
        }
        try {
            change(planner -> {
                // The format may have risen since the first check.
                checkMayJoin(formatMax, planner.current());
                planner.join(id, address, zone);
            });
        } catch (IllegalStateException e) {
            // Let the joining node retry: the refusal may end when unreachable members return.
            throw new RetryException(String.valueOf(e.getMessage()));
        }
    }

    private synchronized void answerRecovery(Decoder request, Encoder reply) {
        int shard = request.getInt();
        String survivor = request.getString();
        Consumer<Planner> recovery =
                planner -> LostMajority.recover(planner, view.reports(), shard, survivor);
        if (shard == 0) {
            onPlacement.accept(plan(view.placement(), recovery));
        } else {
            change(recovery);
        }
        reply.putArray(view.placement().encode()).putArray(new Encoder().toBytes());
    }

    private interface Change {
        void plan(Decoder request, Planner planner, Encoder reply);
    }

    /**
     * Registers the handler of a request that changes the placement. The reply includes the new
     * placement, so that the requesting node learns of it at once.
     */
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
        return ask(this::leader, method, request);
    }

    private Decoder ask(
            Supplier<Placement.@Nullable Member> decider,
            PeerNetwork.Method method,
            Encoder request) {
        Decoder reply =
                RetryException.retry(
                        clock,
                        PATIENCE,
                        () -> {
                            Placement.Member member = decider.get();
                            if (member == null) {
                                throw noLeader();
                            }
                            return peers.network()
                                    .call(member.address().forNodes(), method, request);
                        });
        onPlacement.accept(Placement.decode(reply.getArray()));
        return method == PeerNetwork.Method.JOIN ? reply : new Decoder(reply.getArray(), "a reply");
    }

    /**
     * Computes and commits the next placement. If nothing changes, commits a no-op entry instead,
     * which confirms that this node still leads and has read the current placement.
     */
    private synchronized void change(Consumer<Planner> change) {
        ShardReplica replica = leaderOfShard0();
        if (replica == null || !view.reports().isComplete(view.placement())) {
            throw noLeader();
        }
        Placement current = Objects.requireNonNull(ReplicaStore.placement(replica.store()));
        Placement next = plan(current, change);
        replica.commitAndWait(next.equals(current) ? new Entry.Barrier() : new Entry.Place(next));
        onPlacement.accept(next);
    }

    private Placement plan(Placement current, Consumer<Planner> change) {
        var planner = new Planner(current, view.reports()::works, view.reports()::voters);
        change.accept(planner);
        return planner.result();
    }

    private Placement.@Nullable Member leader() {
        Reports.Leader leader = view.reports().leader(0);
        return leader == null ? null : view.placement().member(leader.id());
    }

    private @Nullable ShardReplica leaderOfShard0() {
        ShardReplica replica = replicas.apply(0);
        return replica != null && replica.leads() ? replica : null;
    }

    private static RetryException noLeader() {
        return new RetryException("shard 0, which stores the cluster's placement, has no leader");
    }
}
