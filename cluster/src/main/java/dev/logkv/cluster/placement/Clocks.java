package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Determines the time by comparing this node's clock with the other nodes' clocks. A leader whose
 * clock ran ahead would otherwise expire keys early on every replica, which cannot be undone.
 * Thread-safe.
 *
 * <p>Each clock is stored as a <i>base</i>: its reading minus this node's monotonic clock, in
 * milliseconds. That gives an estimate of every clock at any moment, so a jump of this node's clock
 * is noticed at once, and not only at the next status report.
 */
public final class Clocks {
    /** Clocks that differ by at most this much agree. */
    public static final long TOLERANCE_MILLIS = 2_000;

    private final NodeClock clock;

    /** The base of each reachable node's clock, by node id. */
    private final Map<String, Long> bases = new ConcurrentHashMap<>();

    /** The base on which a majority of clocks last agreed, or null if they never have. */
    private volatile @Nullable Long agreedBase;

    /**
     * The best estimate of the current time.
     *
     * @param isAgreed whether a majority of clocks agree on this time now
     * @param isOwn whether this node's clock is trusted, and is the source of this time
     */
    public record Time(long millis, boolean isAgreed, boolean isOwn) {}

    Clocks(NodeClock clock) {
        this.clock = clock;
    }

    /**
     * Records another node's clock reading, which was taken at an unknown moment between the
     * request and the reply. Assumes the moment that agrees best with this node's clock, so that a
     * slow reply does not look like clock skew.
     *
     * @param sinceNanos the {@link NodeClock#nanos} at which the request was sent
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
     * Returns the time on which a majority of clocks agree. Without a majority, extrapolates from
     * the last agreed time. If there has never been a majority, uses the earliest clock, so that
     * keys expire late rather than early.
     *
     * @param millis the current reading of this node's clock
     * @param isAlone whether to trust that reading if no other clock is known
     * @return the time, or null if there is nothing to compare with and {@code isAlone} is false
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

    /**
     * Returns the base of a clock that agrees with a majority, preferring this node's clock, or
     * null if there is no majority.
     */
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
