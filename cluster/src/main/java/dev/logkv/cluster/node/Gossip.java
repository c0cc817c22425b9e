package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.cluster.raft.RaftHost;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.Topology;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges status reports with every other member, and fetches newer placements. Thread-safe.
 *
 * <p>One request per member is in flight, so a silent member neither delays the others nor builds
 * up a queue. Only replies are used to compare clocks, because the round-trip time bounds the age
 * of a reply, whereas the age of an incoming request is unknown.
 */
final class Gossip {
    /**
     * How long requests to a node must fail before it is logged as unreachable. Short outages are
     * normal, for example while a node joins.
     */
    private static final long LOGGED_NANOS = TimeUnit.SECONDS.toNanos(4);

    /**
     * How long a follower may be silent on Ratis's connection, although it answers report requests,
     * before that connection is replaced.
     */
    private static final long RECONNECT_MILLIS = 4_000;

    /** How long a starting node waits to hear of a newer placement. */
    private static final long START_MILLIS_MAX = 2_000;

    private record Outage(long sinceNanos, boolean isLogged) {}

    private final ClusterView view;
    private final Peers peers;
    private final RaftHost raft;
    private final NodeClock clock;
    private final Supplier<Report> own;
    private final Consumer<Placement> onPlacement;
    private final Set<String> asking = ConcurrentHashMap.newKeySet();

    /**
     * The members that get another report as soon as they answer, because this node's state changed
     * after the pending request was sent.
     */
    private final Set<String> outdated = ConcurrentHashMap.newKeySet();

    private final Runnable onNews;
    private final Map<String, Outage> outages = new ConcurrentHashMap<>();
    private final Map<String, Long> runs = new ConcurrentHashMap<>();
    private final Map<String, Long> reconnectedNanos = new ConcurrentHashMap<>();

    /**
     * Creates the gossip of a node.
     *
     * @param own supplies the current report of this node
     * @param onPlacement the listener for newer placements received from other nodes
     * @param onNews called when another node reports a newer placement, which the next exchange
     *     fetches
     */
    Gossip(
            ClusterView view,
            Peers peers,
            RaftHost raft,
            NodeClock clock,
            Supplier<Report> own,
            Consumer<Placement> onPlacement,
            Runnable onNews) {
        this.onNews = onNews;
        this.view = view;
        this.peers = peers;
        this.raft = raft;
        this.clock = clock;
        this.own = own;
        this.onPlacement = onPlacement;
    }

    /**
     * Returns a {@code REPORT} request with an empty sender id. The receiver answers it, but does
     * not store the report in it.
     */
    static Encoder strangersRequest(UUID cluster, long placementVersion) {
        return new Report(
                        "",
                        0,
                        0,
                        Encoder.FORMAT,
                        placementVersion,
                        0,
                        0,
                        false,
                        List.of(),
                        Report.Details.NONE)
                .writeTo(new Encoder().putUuid(cluster));
    }

    /**
     * Asks the other members for their placement. Returns the placement in the first reply if it is
     * valid and newer than {@code known}, otherwise null.
     */
    static @Nullable Placement newerPlacement(PeerNetwork network, Identity self, Placement known) {
        var first = new CompletableFuture<byte @Nullable []>();
        Encoder request = strangersRequest(self.cluster(), known.version());
        CompletableFuture<?>[] asked =
                known.members().stream()
                        .filter(member -> !member.id().equals(self.id()))
                        .map(member ->
                                network.send(
                                                member.address().forNodes(),
                                                PeerNetwork.Method.REPORT,
                                                request)
                                        .thenAccept(reply -> {
                                            var _ = Report.readFrom(reply);
                                            first.complete(reply.getOptionalArray());
                                        }))
                        .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(asked).whenComplete((_, _) -> first.complete(null));
        return first.completeOnTimeout(null, START_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .<@Nullable Placement>thenApply(
                        bytes -> bytes == null ? null : Placement.decode(bytes))
                .<@Nullable Placement>handle((newer, _) ->
                        newer != null && newer.version() > known.version() && known.fits(newer)
                                ? newer
                                : null)
                .join();
    }

    void start() {
        peers.serve(PeerNetwork.Method.REPORT, this::answer);
    }

    /**
     * Sends this node's report to each member that has no request pending.
     *
     * @param isNews whether this node's state has changed; if so, the remaining members get a
     *     report as soon as they answer
     */
    void exchange(Report report, boolean isNews) {
        Encoder request = requestOf(report);
        outdated.removeIf(id -> view.placement().member(id) == null);
        for (Map<String, ?> byId : List.of(outages, runs, reconnectedNanos)) {
            byId.keySet().removeIf(id -> view.placement().member(id) == null);
        }
        for (Placement.Member member : view.placement().members()) {
            if (!member.id().equals(view.id()) && !ask(member, request) && isNews) {
                outdated.add(member.id());
            }
        }
    }

    /**
     * Connects to a replica's other voters in advance, so that an election need not wait for
     * connections. On a leader, also reconnects to each follower that is silent although its node
     * is healthy.
     */
    void keepConnected(ShardReplica replica) {
        for (String voter : replica.configuration().voters()) {
            if (!voter.equals(view.id()) && view.reports().isReachable(voter)) {
                raft.connect(voter);
            }
        }
        for (RaftGroup.Follower follower : replica.group().followers()) {
            Long last = reconnectedNanos.get(follower.id());
            Report.Copy copy = view.reports().copy(follower.id(), replica.shard());
            if (follower.silenceMillis() >= RECONNECT_MILLIS
                    && copy != null
                    && copy.isRunning()
                    && view.reports().isReachable(follower.id())
                    && view.reports().fsyncMillis(follower.id()) < Topology.Member.SLOW_FSYNC_MILLIS
                    && (last == null
                            || TimeUnit.NANOSECONDS.toMillis(clock.nanos() - last)
                                    >= RECONNECT_MILLIS)) {
                reconnect(follower.id());
            }
        }
    }

    private Encoder requestOf(Report report) {
        return report.details().writeTo(report.writeTo(peers.request()));
    }

    /** Sends a report request to a member, or returns false if a request to it is still pending. */
    private boolean ask(Placement.Member member, Encoder request) {
        if (!asking.add(member.id())) {
            return false;
        }
        long sentNanos = clock.nanos();
        view.reports().asked(member.id());
        var _ =
                peers.network()
                        .send(member.address().forNodes(), PeerNetwork.Method.REPORT, request)
                        .thenAccept(reply -> receive(member, reply, sentNanos))
                        .whenComplete((_, failure) -> answered(member, sentNanos, failure));
        return true;
    }

    private void answer(Decoder request, Encoder reply) {
        Report theirs = Report.readFrom(request);
        Placement placement = view.placement();
        if (placement.member(theirs.id()) != null && !theirs.id().equals(view.id())) {
            Report last = view.reports().last(theirs.id());
            view.reports().add(theirs.withDetailsFrom(request));
            boolean hasNewPlacement =
                    theirs.placementVersion()
                            > Math.max(
                                    placement.version(),
                                    last == null ? 0 : last.placementVersion());
            if (hasNewPlacement) {
                onNews.run();
            }
        }
        Report ours = own.get();
        ours.writeTo(reply)
                .putArray(
                        placement.version() > theirs.placementVersion()
                                ? placement.encode()
                                : null);
        ours.details().writeTo(reply);
    }

    private void receive(Placement.Member member, Decoder reply, long sentNanos) {
        Report theirs = Report.readFrom(reply);
        byte[] newer = reply.getOptionalArray();
        boolean isAsked = theirs.id().equals(member.id());
        if (isAsked) {
            view.clocks().add(member.id(), theirs.clockMillis(), sentNanos);
            view.reports().add(theirs.withDetailsFrom(reply));
            view.reports().setAnswers(member.id(), true);
            Long run = runs.put(member.id(), theirs.run());
            if (run != null && run != theirs.run()) {
                // The node has restarted, so its host name may resolve to a new address.
                reconnect(member.id());
            }
        }
        if (newer != null) {
            onPlacement.accept(Placement.decode(newer));
        }
        if (!isAsked) {
            // Reconnect, unless the member is leaving: its replacement may then use its address.
            if (!member.isLeaving()) {
                peers.network().disconnect(member.address().forNodes());
            }
            throw new RetryException(
                    "the node "
                            + Identity.shorten(theirs.id())
                            + " now answers at this member's address");
        }
    }

    private void reconnect(String id) {
        reconnectedNanos.put(id, clock.nanos());
        raft.reconnect(id);
    }

    private void answered(Placement.Member member, long sentNanos, @Nullable Throwable failure) {
        String id = member.id();
        Outage outage = outages.computeIfAbsent(id, _ -> new Outage(sentNanos, false));
        long nanos = clock.nanos() - outage.sinceNanos();
        view.reports().setAnswers(id, failure == null);
        if (failure == null) {
            outages.remove(id);
            if (outage.isLogged()) {
                Problems.info(member + " is reachable again");
                // Reconnect now. TCP and gRPC have backed off on the old connections, and their
                // next retry may be as far away as the outage was long.
                reconnect(id);
            }
        } else if (!outage.isLogged() && nanos >= LOGGED_NANOS) {
            outages.put(id, new Outage(outage.sinceNanos(), true));
            Problems.LOG.log(
                    Level.WARNING, member + " is unreachable: " + Problems.rootMessage(failure));
        }
        asking.remove(id);
        if (outdated.remove(id) && failure == null) {
            ask(member, requestOf(own.get()));
        }
    }
}
