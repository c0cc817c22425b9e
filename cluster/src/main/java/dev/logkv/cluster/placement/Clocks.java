package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the time from this node's clock and those of the others. A leader whose clock ran ahead
 * would expire keys early on every replica, which cannot be undone. Thread-safe.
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

    /** The same difference for the last time on which most clocks agreed; null before that. */
    private volatile @Nullable Long agreedBase;

    /**
     * The time as far as the clocks tell.
     *
     * @param isAgreed whether most clocks show it now
     * @param isOwn whether it is from this node's clock, and that can be trusted
     */
    public record Time(long millis, boolean isAgreed, boolean isOwn) {}

    Clocks(NodeClock clock) {
        this.clock = clock;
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
     * Returns the time at a current reading of this node's clock, or null if no other clock has
     * been seen yet. It is that of most clocks. If they disagree, it continues the last time on
     * which they agreed. If they never have, it is the earliest, so that keys expire late rather
     * than early.
     *
     * @param isAlone whether to trust the reading if no other clock is known
     */
    public @Nullable Time time(long millis, boolean isAlone) {
        long own = baseOf(millis);
        if (bases.isEmpty() && isAlone) {
            return new Time(millis, true, true);
        }
        Long majority = bases.isEmpty() ? null : majority(own);
        if (majority != null) {
            agreedBase = majority;
        }
        Long agreed = majority != null ? majority : agreedBase;
        if (agreed != null) {
            boolean isOwn = agree(agreed, own) && (majority == null || majority == own);
            return new Time(isOwn ? millis : millis + agreed - own, majority != null, isOwn);
        }
        if (bases.isEmpty()) {
            return null;
        }
        return new Time(
                millis + bases.values().stream().reduce(own, Math::min) - own, false, false);
    }

    /** Returns the base of a clock with which most agree, preferably this node's; or null. */
    private @Nullable Long majority(long own) {
        if (hasMajority(own, own)) {
            return own;
        }
        return bases.values().stream()
                .filter(base -> hasMajority(base, own))
                .min(Long::compare)
                .orElse(null);
    }

    private boolean hasMajority(long candidate, long own) {
        int votes = agree(candidate, own) ? 1 : -1;
        for (long base : bases.values()) {
            votes += agree(candidate, base) ? 1 : -1;
        }
        return votes > 0;
    }

    private static boolean agree(long base, long other) {
        return Math.abs(base - other) <= TOLERANCE_MILLIS;
    }

    private long baseOf(long millis) {
        return millis - TimeUnit.NANOSECONDS.toMillis(clock.nanos());
    }
}
