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
    /** A slower reply says too little about the other node's clock. */
    private static final long CLOCK_DELAY_NANOS_MAX =
            TimeUnit.MILLISECONDS.toNanos(Clocks.TOLERANCE_MILLIS / 2);

    /**
     * A node is logged as unreachable after this many failures in a row; one that joins has a few.
     */
    private static final int FAILURES_LOGGED = 8;

    private final NodeContext node;
    private final Supplier<Report> own;
    private final Set<String> asking = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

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
                                .whenComplete((_, failure) -> answered(member, failure));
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
        if (System.nanoTime() - sentNanos < CLOCK_DELAY_NANOS_MAX) {
            node.clocks().add(theirs.id(), theirs.clockMillis());
        }
        node.reports().add(theirs);
        byte[] newer = reply.getOptionalArray();
        if (newer != null) {
            node.adopt(Placement.decode(newer));
        }
    }

    private void answered(Placement.Member member, @Nullable Throwable failure) {
        String id = member.id();
        if (failure == null) {
            Integer count = failures.remove(id);
            if (count != null && count >= FAILURES_LOGGED) {
                Problems.info(member + " is reachable again");
            }
        } else if (failures.merge(id, 1, Integer::sum) == FAILURES_LOGGED) {
            Problems.LOG.log(
                    Level.WARNING, member + " is unreachable: " + Problems.rootMessage(failure));
        }
        asking.remove(id);
    }
}
