package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Compares this node's clock with those of the others. A leader whose clock ran ahead would expire
 * keys early on every replica, which cannot be undone. Thread-safe.
 *
 * <p>The others' readings are extrapolated with the monotonic clock. A jump of this node's clock is
 * therefore noticed by the very round that reads it, and not only at the next report.
 */
public final class Clocks {
    /** Clocks that differ by at most this much agree. */
    public static final long TOLERANCE_MILLIS = 2_000;

    private final NodeClock clock;

    /** For each reachable node, its clock minus the monotonic one. */
    private final Map<String, Long> bases = new ConcurrentHashMap<>();

    /** The same difference for this node's clock, when it last agreed with the majority. */
    private volatile long agreedBase;

    private volatile boolean hasAgreed;

    Clocks(NodeClock clock) {
        this.clock = clock;
        agreedBase = baseOf(clock.millis());
    }

    /**
     * Records a reading that another node has taken since a {@link NodeClock#nanos}. Within that
     * uncertainty it counts as close to this node's clock, so that a slow reply is no disagreement.
     */
    public void add(String id, long millis, long sinceNanos) {
        long earliest = baseOf(millis);
        long latest = Math.max(earliest, millis - TimeUnit.NANOSECONDS.toMillis(sinceNanos));
        bases.put(id, Math.clamp(baseOf(clock.millis()), earliest, latest));
    }

    public void retain(Predicate<String> isReachable) {
        bases.keySet().removeIf(isReachable.negate());
    }

    /** Returns how far a node's clock is ahead of this one's, or 0 if that is unknown. */
    public long offsetMillis(String id) {
        Long base = bases.get(id);
        return base == null ? 0 : base - baseOf(clock.millis());
    }

    /**
     * Returns whether a current reading of this node's clock agrees with most clocks. In a tie it
     * does, unless this clock has jumped.
     *
     * @param isAlone whether to trust any reading if no other clock is known
     */
    public boolean agrees(long millis, boolean isAlone) {
        long own = baseOf(millis);
        if (bases.isEmpty()) {
            return isAlone || (hasAgreed && Math.abs(agreedBase - own) <= TOLERANCE_MILLIS);
        }
        int votes = 1;
        for (long base : bases.values()) {
            votes += Math.abs(base - own) <= TOLERANCE_MILLIS ? 1 : -1;
        }
        if (votes > 0) {
            agreedBase = own;
            hasAgreed = true;
        }
        return votes >= 0 && Math.abs(agreedBase - own) <= TOLERANCE_MILLIS;
    }

    private long baseOf(long millis) {
        return millis - TimeUnit.NANOSECONDS.toMillis(clock.nanos());
    }
}
