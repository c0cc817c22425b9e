package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The latest report of each node, this one included. Thread-safe. */
public final class Reports {
    private static final long INTERVAL_MILLIS_MIN = 500;

    /** Every node asks every other, so a large cluster asks less often. */
    private static final long INTERVAL_MILLIS_PER_MEMBER = 20;

    /** A node is unreachable after this many intervals without a report. */
    private static final int MISSED_MAX = 4;

    private record Received(Report report, long nanos) {}

    /** A replica that has reported that it leads. */
    public record Leader(String id, Report.Copy copy) {}

    private final Map<String, Received> latest = new ConcurrentHashMap<>();
    private final NodeClock clock;
    private final long startNanos;
    private volatile long intervalMillis = INTERVAL_MILLIS_MIN;

    Reports(NodeClock clock) {
        this.clock = clock;
        startNanos = clock.nanos();
    }

    public void add(Report report) {
        latest.merge(
                report.id(),
                new Received(report, clock.nanos()),
                (old, next) ->
                        old.report.run() == report.run() && old.report.serial() > report.serial()
                                ? old
                                : next);
    }

    /** Forgets the nodes that are not members. */
    public void retain(Placement placement) {
        latest.keySet().removeIf(id -> placement.member(id) == null);
        intervalMillis =
                Math.max(
                        INTERVAL_MILLIS_MIN,
                        INTERVAL_MILLIS_PER_MEMBER * placement.members().size());
    }

    public long intervalMillis() {
        return intervalMillis;
    }

    public boolean isReachable(String id) {
        Received received = latest.get(id);
        return received != null && isRecent(received.nanos);
    }

    /** Returns whether this node has run for long enough to know which members are reachable. */
    public boolean isComplete(Placement placement) {
        return !isRecent(startNanos)
                || placement.members().stream().allMatch(member -> isReachable(member.id()));
    }

    /** Returns a node's last report, however old, or null. */
    public @Nullable Report last(String id) {
        Received received = latest.get(id);
        return received == null ? null : received.report;
    }

    /** Returns a node's report if it is reachable, or null. */
    public @Nullable Report recent(String id) {
        return isReachable(id) ? last(id) : null;
    }

    /** Returns a reachable node's replica of a shard, or null. */
    public Report.@Nullable Copy copy(String id, int shard) {
        Report report = recent(id);
        return report == null ? null : report.copy(shard);
    }

    /** Returns the reachable node that leads a shard in the highest term, or null. */
    public @Nullable Leader leader(int shard) {
        Leader leader = null;
        for (String id : latest.keySet()) {
            Report.Copy copy = copy(id, shard);
            if (copy != null
                    && copy.leads()
                    && (leader == null || copy.term() > leader.copy.term())) {
                leader = new Leader(id, copy);
            }
        }
        return leader;
    }

    private boolean isRecent(long thenNanos) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - thenNanos)
                < MISSED_MAX * intervalMillis;
    }
}
