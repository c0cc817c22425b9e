package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import java.util.concurrent.TimeUnit;

/**
 * Delays a leadership transfer whose only purpose is to balance leaders across nodes. Not
 * thread-safe.
 *
 * <p>A transfer is another election, which on overloaded nodes takes as long as the previous
 * election. So after a period without a leader, the shard first serves requests for an equally long
 * period.
 */
final class BalanceDelay {
    /** The delay after a failed transfer, and the maximum delay after an election. */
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
