package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.Activity;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.server.spi.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest status report of each node, including this node. Thread-safe.
 *
 * <p>A node is <i>heard</i> if its last report is recent, regardless of which node began the
 * exchange. It is <i>reachable</i> only if it also answers this node's requests, because Raft needs
 * connections in that direction. A pending request counts as unanswered after {@link #MISSED_MAX}
 * report intervals, even if it has not timed out.
 */
public final class Reports {
    private static final long INTERVAL_MILLIS_MIN = 500;

    /**
     * The report interval per cluster member. Every node polls every other node, so the interval
     * grows with the cluster to limit the traffic.
     */
    private static final long INTERVAL_MILLIS_PER_MEMBER = 20;

    /**
     * The number of report intervals for which a report counts as recent. The same limit applies on
     * an idle node, which polls only half as often.
     */
    private static final int MISSED_MAX = 4;

    private record Received(Report report, long nanos) {}

    /** A replica that has reported that it leads, with its clock's reading in that report. */
    public record Leader(String id, Report.Copy copy, long millis) {}

    private final Map<String, Received> latest = new ConcurrentHashMap<>();
    private final Set<String> answering = ConcurrentHashMap.newKeySet();

    /** The send time of the pending request to each node, by node id. */
    private final Map<String, Long> askedNanos = new ConcurrentHashMap<>();

    private final NodeClock clock;
    private final Activity activity;
    private final long startNanos;
    private volatile long intervalMillis = INTERVAL_MILLIS_MIN;

    Reports(NodeClock clock, Activity activity) {
        this.activity = activity;
        this.clock = clock;
        startNanos = clock.nanos();
    }

    /** Stores a report unless a later one is known. A changed report counts as activity. */
    public void add(Report report) {
        Report previous = last(report.id());
        if (previous == null || report.differsFrom(previous)) {
            activity.record();
        }
        latest.merge(
                report.id(),
                new Received(report, clock.nanos()),
                (old, next) ->
                        old.report.run() == report.run() && old.report.serial() > report.serial()
                                ? old
                                : next);
    }

    /** Notes that a request to a node is in flight, until {@link #setAnswers}. */
    public void asked(String id) {
        askedNanos.put(id, clock.nanos());
    }

    /** Notes whether a node has answered the last request. */
    public void setAnswers(String id, boolean answers) {
        if (answers) {
            answering.add(id);
        } else {
            answering.remove(id);
            activity.record();
        }
        askedNanos.remove(id);
    }

    /** Forgets the nodes that are not members. */
    public void retain(Placement placement) {
        latest.keySet().removeIf(id -> placement.member(id) == null);
        answering.removeIf(id -> placement.member(id) == null);
        intervalMillis =
                Math.max(
                        INTERVAL_MILLIS_MIN,
                        INTERVAL_MILLIS_PER_MEMBER * placement.members().size());
    }

    public long intervalMillis() {
        return intervalMillis;
    }

    public boolean isReachable(String id) {
        Long asked = askedNanos.get(id);
        return (asked == null || isRecent(asked)) && answering.contains(id) && isHeard(id);
    }

    /** Returns whether a node is reachable, and its disk does not hang. */
    public boolean works(String id) {
        return isReachable(id) && fsyncMillis(id) < Topology.Member.HUNG_FSYNC_MILLIS;
    }

    /**
     * Returns whether a node's disk is not known to hang, and some node can reach it: either this
     * node, or another node whose recent report does not list it as unreachable. Reports in format
     * version 1 have no such list, and are ignored.
     */
    boolean servesAny(String id) {
        if (isReachable(id)
                || (isHeard(id) && fsyncMillis(id) >= Topology.Member.HUNG_FSYNC_MILLIS)) {
            return works(id);
        }
        return latest.keySet().stream()
                .filter(other -> !other.equals(id))
                .map(this::recent)
                .anyMatch(report -> report != null && !report.details().unreached().contains(id));
    }

    /** Returns the last fsync latency that a node has reported, or 0 if it has reported none. */
    public long fsyncMillis(String id) {
        Report report = last(id);
        return report == null ? 0 : report.details().fsyncMillis();
    }

    /** Returns a shard's voters as its leader reports them, or none if it has no leader. */
    public List<String> voters(int shard) {
        Leader leader = leader(shard);
        return leader == null ? List.of() : leader.copy().configuration().voters();
    }

    /** Returns the reported replicas of a shard, whether they run or not. */
    public List<Report.Copy> copies(int shard) {
        return latest.keySet().stream().flatMap(id -> Stream.ofNullable(copy(id, shard))).toList();
    }

    /**
     * Returns a shard split that some replica has applied but the placement does not record yet.
     */
    public Optional<Report.Split> unrecordedSplit(Placement placement) {
        return latest.values().stream()
                .flatMap(received -> received.report.details().splits().stream())
                .filter(split ->
                        split.shard() >= 0
                                && split.shard() < placement.replicas().size()
                                && split.generation() == placement.shard(split.shard()).generation()
                                && split.lastSlot() < placement.slots(split.shard()).last())
                .findAny();
    }

    public boolean isHeard(String id) {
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

    /** Returns a node's report if it is recent, or null. */
    public @Nullable Report recent(String id) {
        return isHeard(id) ? last(id) : null;
    }

    /**
     * Returns the state of a node's replica of a shard, or null if no recent report contains it.
     */
    public Report.@Nullable Copy copy(String id, int shard) {
        Report report = recent(id);
        return report == null ? null : report.copy(shard);
    }

    /**
     * Returns a shard's leader according to the recent reports, or null. If several nodes claim to
     * lead, the highest term wins.
     */
    public @Nullable Leader leader(int shard) {
        Leader leader = null;
        for (Received received : latest.values()) {
            Report report = received.report;
            Report.Copy copy = isRecent(received.nanos) ? report.copy(shard) : null;
            if (copy != null
                    && copy.leads()
                    && (leader == null || copy.term() > leader.copy.term())) {
                leader = new Leader(report.id(), copy, report.clockMillis());
            }
        }
        return leader;
    }

    private boolean isRecent(long thenNanos) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - thenNanos)
                < MISSED_MAX * intervalMillis;
    }
}
