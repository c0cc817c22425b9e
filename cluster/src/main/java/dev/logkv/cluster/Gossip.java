package dev.logkv.cluster;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Exchanges reports with every other member, and fetches newer placements. Thread-safe. */
final class Gossip {
    /** A node is logged as unreachable after this time; one that joins fails for a moment too. */
    private static final long LOGGED_NANOS = TimeUnit.SECONDS.toNanos(4);

    /**
     * After a longer partition, Ratis gets new connections. On the old ones, TCP would wait up to
     * as long again before it retransmits.
     */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(PeerNetwork.PING_SECONDS);

    private record Outage(long sinceNanos, boolean isLogged) {}

    private final NodeContext node;
    private final Supplier<Report> own;
    private final Set<String> asking = ConcurrentHashMap.newKeySet();
    private final Map<String, Outage> outages = new ConcurrentHashMap<>();

    Gossip(NodeContext node, Supplier<Report> own) {
        this.node = node;
        this.own = own;
    }

    void start() {
        node.serve(PeerNetwork.Method.REPORT, this::answer);
    }

    /** Sends a report to the members that have answered the last one. */
    void exchange(Report report) {
        Encoder request = report.writeTo(node.request());
        for (Placement.Member member : node.placement().members()) {
            if (!member.id().equals(node.id()) && asking.add(member.id())) {
                long sentNanos = System.nanoTime();
                var _ =
                        node.network()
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
        Placement placement = node.placement();
        if (placement.member(theirs.id()) != null) {
            node.reports().add(theirs);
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
        node.clocks().add(theirs.id(), theirs.clockMillis(), sentNanos);
        node.reports().add(theirs);
        byte[] newer = reply.getOptionalArray();
        if (newer != null) {
            node.adopt(Placement.decode(newer));
        }
    }

    private void answered(Placement.Member member, long sentNanos, @Nullable Throwable failure) {
        String id = member.id();
        Outage outage = outages.computeIfAbsent(id, _ -> new Outage(sentNanos, false));
        long nanos = System.nanoTime() - outage.sinceNanos();
        if (failure == null) {
            outages.remove(id);
            if (outage.isLogged()) {
                Problems.info(member + " is reachable again");
            }
            if (outage.isLogged() && nanos >= RECONNECT_NANOS) {
                node.raft().reconnect(id);
            }
        } else if (!outage.isLogged() && nanos >= LOGGED_NANOS) {
            outages.put(id, new Outage(outage.sinceNanos(), true));
            Problems.LOG.log(
                    Level.WARNING, member + " is unreachable: " + Problems.rootMessage(failure));
        }
        asking.remove(id);
    }
}
