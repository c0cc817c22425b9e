package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the reports have proven over time: which replicas keep up, and for how long a member has
 * been silent. Thread-safe.
 *
 * <p>A replica is given its leader's applied index as a goal. When it reports that index, it has
 * proven that it had caught up with the time of the goal, and gets the next. A lag in entries could
 * not show that: it is 0 for a replica that is cut off from an idle leader, and large for one that
 * keeps up with a busy one.
 */
public final class ReplicaTracker {
    /** A replica is current if it has caught up with a time within this many report intervals. */
    private static final int INTERVALS_MAX = 8;

    /** A longer time between updates is a pause of this node, and not the others' silence. */
    private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private record Key(String id, long run, int shard) {}

    private record Proof(long goal, long goalNanos, @Nullable Long provenNanos) {}

    private final Reports reports;
    private final NodeClock clock;
    private final Map<Key, Proof> proofs = new HashMap<>();
    private final Map<String, Long> silentNanos = new HashMap<>();
    private long updatedNanos;

    ReplicaTracker(Reports reports, NodeClock clock) {
        this.reports = reports;
        this.clock = clock;
        updatedNanos = clock.nanos();
    }

    /** Takes in the latest reports. */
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
                    advance(key, copy.applied(), leader.copy().applied(), now);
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
     * Returns how long ago a replica was last up to date, if it has been since its node's start.
     */
    public synchronized OptionalLong behindMillis(String id, int shard) {
        Report report = reports.last(id);
        Proof proof = report == null ? null : proofs.get(new Key(id, report.run(), shard));
        Long proven = proof == null ? null : proof.provenNanos();
        return proven == null
                ? OptionalLong.empty()
                : OptionalLong.of(TimeUnit.NANOSECONDS.toMillis(clock.nanos() - proven));
    }

    /**
     * Returns for how long no node has reached a member, or its disk has hung, since it last caught
     * up; or 0 while it answers. The outages of a node that crashes at each start thus add up.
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

    private void advance(Key key, long applied, long goal, long now) {
        Proof proof = proofs.get(key);
        if (applied >= goal) {
            proofs.put(key, new Proof(goal, now, now));
        } else if (proof == null) {
            proofs.put(key, new Proof(goal, now, null));
        } else if (applied >= proof.goal()) {
            proofs.put(key, new Proof(goal, now, proof.goalNanos()));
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
