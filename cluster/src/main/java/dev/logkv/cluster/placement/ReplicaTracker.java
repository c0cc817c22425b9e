package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the nodes' status reports which replicas keep up with their leaders, and for how
 * long each member has been unresponsive. Thread-safe.
 *
 * <p>For each replica, the tracker notes the leader's applied index as a <i>goal</i>, with the
 * current time. Once the replica reports that index, it is known to have all writes up to that
 * time, and gets a new goal. Counting missing entries would mislead: the count is 0 for a replica
 * that is cut off from an idle leader, and large for a replica that keeps up with a busy leader.
 */
public final class ReplicaTracker {
    /**
     * A replica counts as current if it is less than this many report intervals behind its leader.
     */
    private static final int INTERVALS_MAX = 8;

    /**
     * The most that one update adds to a member's outage time. A longer gap between updates means
     * that this node itself was paused.
     */
    private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private record Key(String id, long run, int shard) {}

    /**
     * A point in time at which a leader had not applied more than a goal.
     *
     * @param nanos when this node noted the goal
     * @param millis the result of {@link #confirmedMillis} at that time
     */
    private record Noted(long nanos, long millis) {}

    private record Proof(long goal, Noted noted, @Nullable Noted proven) {}

    private final Reports reports;
    private final Clocks clocks;
    private final NodeClock clock;
    private final Map<Key, Proof> proofs = new HashMap<>();
    private final Map<String, Long> silentNanos = new HashMap<>();
    private long updatedNanos;

    ReplicaTracker(Reports reports, Clocks clocks, NodeClock clock) {
        this.clocks = clocks;
        this.reports = reports;
        this.clock = clock;
        updatedNanos = clock.nanos();
    }

    /** Updates each replica's progress and each member's outage time from the latest reports. */
    public synchronized void update(Placement placement) {
        long now = clock.nanos();
        long step = Math.min(now - updatedNanos, STEP_NANOS_MAX);
        updatedNanos = now;
        var leaders = new HashMap<Integer, Reports.Leader>();
        var present = new HashSet<Key>();
        for (Placement.Member member : placement.members()) {
            String id = member.id();
            Report report = reports.last(id);
            if (report == null) {
                continue;
            }
            for (Report.Copy copy : report.copies()) {
                var key = new Key(id, report.run(), copy.shard());
                present.add(key);
                Reports.Leader leader = leaders.computeIfAbsent(copy.shard(), reports::leader);
                if (leader != null
                        && follows(id, copy.shard())
                        && copy.term() == leader.copy().term()) {
                    var noted = new Noted(now, confirmedMillis(leader));
                    advance(key, copy.applied(), leader.copy().applied(), noted);
                }
            }
        }
        proofs.keySet().retainAll(present);
        for (Placement.Member member : placement.members()) {
            if (!reports.servesAny(member.id())) {
                silentNanos.merge(member.id(), step, Long::sum);
            } else if (silentNanos.containsKey(member.id())
                    && hasRecovered(member.id(), placement)) {
                silentNanos.remove(member.id());
            }
        }
        silentNanos.keySet().removeIf(id -> placement.member(id) == null);
    }

    /** Returns whether a member's replica hears from a leader, and has recently caught up. */
    public boolean isCurrent(String id, int shard) {
        return follows(id, shard)
                && behindMillis(id, shard).orElse(Long.MAX_VALUE)
                        < INTERVALS_MAX * reports.intervalMillis();
    }

    /**
     * Returns how long ago a replica was last up to date, or empty if it has not caught up since
     * its node started.
     */
    public OptionalLong behindMillis(String id, int shard) {
        Noted proven = proven(id, shard);
        return proven == null
                ? OptionalLong.empty()
                : OptionalLong.of(TimeUnit.NANOSECONDS.toMillis(clock.nanos() - proven.nanos));
    }

    /**
     * Returns a time before which a replica has every acknowledged write, in epoch milliseconds, or
     * 0 if none is known. Unlike {@link #behindMillis}, this does not depend on when the reports
     * arrived, so it also holds after a pause of this node.
     */
    public long completeMillis(String id, int shard) {
        Noted proven = proven(id, shard);
        return proven == null ? 0 : proven.millis;
    }

    private synchronized @Nullable Noted proven(String id, int shard) {
        Report report = reports.last(id);
        Proof proof = report == null ? null : proofs.get(new Key(id, report.run(), shard));
        return proof == null ? null : proof.proven;
    }

    /**
     * Returns a member's outage time, or 0 if it is working now. An outage is any time in which no
     * node reaches the member, or its disk hangs. The total is reset only when the member's
     * replicas have caught up, so it keeps growing for a node in a crash loop.
     */
    public synchronized long silentMillis(String id) {
        return reports.servesAny(id)
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(silentNanos.getOrDefault(id, 0L));
    }

    private boolean hasRecovered(String id, Placement placement) {
        return IntStream.range(0, placement.replicas().size())
                .filter(shard -> placement.replicas().get(shard).contains(id))
                .allMatch(shard -> isCurrent(id, shard));
    }

    /**
     * Returns the time of a leader's report, or the earlier time at which a majority of the voters
     * last reported that leader's term. No other leader can have acknowledged a write before that
     * time. Returns 0 without such a majority.
     */
    private long confirmedMillis(Reports.Leader leader) {
        List<String> voters = leader.copy().configuration().voters();
        long[] times = voters.stream().mapToLong(id -> millisInTerm(id, leader)).sorted().toArray();
        return times.length == 0 ? 0 : Math.min(leader.millis(), times[(times.length - 1) / 2]);
    }

    /**
     * Returns the time of a voter's recent report in the leader's term, by the leader's clock, or
     * 0.
     */
    private long millisInTerm(String id, Reports.Leader leader) {
        Report report = reports.recent(id);
        Report.Copy copy = report == null ? null : report.copy(leader.copy().shard());
        return report != null && copy != null && copy.term() == leader.copy().term()
                ? report.clockMillis() - clocks.offsetMillis(id) + clocks.offsetMillis(leader.id())
                : 0;
    }

    private void advance(Key key, long applied, long goal, Noted now) {
        Proof proof = proofs.get(key);
        if (applied >= goal) {
            proofs.put(key, new Proof(goal, now, now));
        } else if (proof == null) {
            proofs.put(key, new Proof(goal, now, null));
        } else if (applied >= proof.goal()) {
            proofs.put(key, new Proof(goal, now, proof.noted()));
        }
    }

    private boolean follows(String id, int shard) {
        Report report = reports.recent(id);
        Report.Copy copy = report == null ? null : report.copy(shard);
        return report != null
                && copy != null
                && copy.isRunning()
                && !report.details().leaderless().contains(shard);
    }
}
