package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import java.util.concurrent.TimeUnit;

/**
 * Delays a handover that is only for balance. Not thread-safe.
 *
 * <p>A handover is another election, and on overloaded nodes as slow as the last one. So a shard
 * first serves for as long as it has had no leader.
 */
final class BalanceDelay {
    /** The delay after a failed handover, and the longest after an election. */
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final NodeClock clock;
    private long ledNanos;
    private long endNanos;

    BalanceDelay(NodeClock clock) {
        this.clock = clock;
        ledNanos = clock.nanos();
        endNanos = ledNanos;
    }

    /** Notes whether any replica leads now. */
    void observe(boolean hasLeader) {
        if (hasLeader) {
            ledNanos = clock.nanos();
        } else {
            extend(Math.min(clock.nanos() - ledNanos, NANOS_MAX));
        }
    }

    void handoverFailed() {
        extend(NANOS_MAX);
    }

    boolean isOver() {
        return clock.nanos() - endNanos >= 0;
    }

    private void extend(long nanos) {
        long end = clock.nanos() + nanos;
        if (end - endNanos > 0) {
            endNanos = end;
        }
    }
}
