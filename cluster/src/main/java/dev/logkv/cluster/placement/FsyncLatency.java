package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.server.spi.Topology;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How long the fsyncs of this node's disk take. Thread-safe. */
public final class FsyncLatency {
    /**
     * If the last or the pending fsync takes at least this long, it is reported without smoothing.
     */
    private static final long OUTLIER_MILLIS = 2_000;

    /**
     * The cap on the last fsync's latency, so that a single finished or failed fsync cannot mark
     * the disk as hung.
     */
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

    /**
     * Records the latency of the pending fsync. A failure is recorded as the latency of a hung
     * disk.
     */
    public synchronized void end(boolean hasFailed) {
        recentMillis[next] = hasFailed ? Topology.Member.HUNG_FSYNC_MILLIS : waitedMillis();
        next = (next + 1) % recentMillis.length;
        begunNanos = null;
    }

    /**
     * Returns the estimated latency, which is normally the median of the last three fsyncs. Two
     * rules can raise it, so that a slowdown shows early. The estimate is at least the shorter of
     * the last and the pending fsync, since the next median cannot be lower. And if the longer of
     * these two reaches {@link #OUTLIER_MILLIS}, the estimate is at least that duration.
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
