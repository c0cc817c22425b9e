package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.raft.RaftHost;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges reports with every other member, and fetches newer placements. Thread-safe.
 *
 * <p>One request per member is in flight, so a silent member neither delays the others nor builds
 * up a queue. Only replies are used to compare clocks, because only there is the delay bounded by a
 * reading of this node's own clock.
 */
final class Gossip {
    /** A node is logged as unreachable after this time; one that joins fails for a moment too. */
    private static final long LOGGED_NANOS = TimeUnit.SECONDS.toNanos(4);

    /**
     * After a longer partition, Ratis gets new connections. On the old ones, TCP would wait up to
     * as long again before it retransmits.
     */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(PeerNetwork.PING_SECONDS);

    private record Outage(long sinceNanos, boolean isLogged) {}

    private final ClusterView view;
    private final Peers peers;
    private final RaftHost raft;
    private final NodeClock clock;
    private final Supplier<Report> own;
    private final Consumer<Placement> adopter;
    private final Set<String> asking = ConcurrentHashMap.newKeySet();
    private final Map<String, Outage> outages = new ConcurrentHashMap<>();

    /**
     * Creates the gossip of a node.
     *
     * @param own makes a current report of this node
     * @param adopter is given the newer placements that others send
     */
    Gossip(
            ClusterView view,
            Peers peers,
            RaftHost raft,
            NodeClock clock,
            Supplier<Report> own,
            Consumer<Placement> adopter) {
        this.view = view;
        this.peers = peers;
        this.raft = raft;
        this.clock = clock;
        this.own = own;
        this.adopter = adopter;
    }

    void start() {
        peers.serve(PeerNetwork.Method.REPORT, this::answer);
    }

    /** Sends a report to the members that have answered the last one. */
    void exchange(Report report) {
        Encoder request = report.writeTo(peers.request());
        for (Placement.Member member : view.placement().members()) {
            if (!member.id().equals(view.id()) && asking.add(member.id())) {
                long sentNanos = clock.nanos();
                var _ =
                        peers.network()
                                .send(
                                        member.address().forNodes(),
                                        PeerNetwork.Method.REPORT,
                                        request)
                                .thenAccept(reply -> receive(reply, sentNanos))
                                .whenComplete((_, failure) -> answered(member, sentNanos, failure));
            }
        }
    }

    private void answer(Decoder request, Encoder reply) {
        Report theirs = Report.readFrom(request);
        Placement placement = view.placement();
        if (placement.member(theirs.id()) != null) {
            view.reports().add(theirs);
        }
        own.get()
                .writeTo(reply)
                .putArray(
                        placement.version() > theirs.placementVersion()
                                ? placement.encode()
                                : null);
    }

    private void receive(Decoder reply, long sentNanos) {
        Report theirs = Report.readFrom(reply);
        view.clocks().add(theirs.id(), theirs.clockMillis(), sentNanos);
        view.reports().add(theirs);
        byte[] newer = reply.getOptionalArray();
        if (newer != null) {
            adopter.accept(Placement.decode(newer));
        }
    }

    private void answered(Placement.Member member, long sentNanos, @Nullable Throwable failure) {
        String id = member.id();
        Outage outage = outages.computeIfAbsent(id, _ -> new Outage(sentNanos, false));
        long nanos = clock.nanos() - outage.sinceNanos();
        if (failure == null) {
            outages.remove(id);
            if (outage.isLogged()) {
                Problems.info(member + " is reachable again");
            }
            if (outage.isLogged() && nanos >= RECONNECT_NANOS) {
                raft.reconnect(id);
            }
        } else if (!outage.isLogged() && nanos >= LOGGED_NANOS) {
            outages.put(id, new Outage(outage.sinceNanos(), true));
            Problems.LOG.log(
                    Level.WARNING, member + " is unreachable: " + Problems.rootMessage(failure));
        }
        asking.remove(id);
    }
}
