package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.server.spi.Topology;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How long the fsyncs of this node's disk take. Thread-safe. */
public final class FsyncLatency {
    /** A single fsync counts once it has waited for this long, and until the next one ends. */
    private static final long OUTLIER_MILLIS = 2_000;

    /** A single fsync that has ended, even with an error, does not show that the disk hangs. */
    private static final long LAST_MILLIS_MAX = Topology.Member.HUNG_FSYNC_MILLIS - 1;

    private final NodeClock clock;
    private final long[] recentMillis = new long[3];
    private int next;
    private @Nullable Long begunNanos;

    FsyncLatency(NodeClock clock) {
        this.clock = clock;
    }

    public synchronized void begin() {
        begunNanos = clock.nanos();
    }

    /** Ends an fsync. One that has failed counts like one that hangs. */
    public synchronized void end(boolean hasFailed) {
        recentMillis[next] = hasFailed ? Topology.Member.HUNG_FSYNC_MILLIS : waitedMillis();
        next = (next + 1) % recentMillis.length;
        begunNanos = null;
    }

    /**
     * Returns at least the median of the last three. Of the last and the current one, the shorter
     * counts too, since the next median will be no less; or the longer, if it is an outlier.
     */
    public synchronized long millis() {
        long median = Arrays.stream(recentMillis).sorted().toArray()[1];
        long last =
                Math.min(
                        LAST_MILLIS_MAX,
                        recentMillis[Math.floorMod(next - 1, recentMillis.length)]);
        long waited = waitedMillis();
        long longer = Math.max(last, waited);
        return Math.max(median, longer >= OUTLIER_MILLIS ? longer : Math.min(last, waited));
    }

    private long waitedMillis() {
        return begunNanos == null ? 0 : TimeUnit.NANOSECONDS.toMillis(clock.nanos() - begunNanos);
    }
}
