package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.server.spi.Topology;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** How long the fsyncs of this node's disk take. Thread-safe. */
public final class FsyncLatency {
    /** A single fsync counts once it has waited for this long. */
    private static final long OUTLIER_MILLIS = 2_000;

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

    /** Returns the median of the last three, or the wait for the current one if that is long. */
    public synchronized long millis() {
        long median = Arrays.stream(recentMillis).sorted().toArray()[1];
        long waited = waitedMillis();
        return waited >= OUTLIER_MILLIS ? Math.max(waited, median) : median;
    }

    private long waitedMillis() {
        return begunNanos == null ? 0 : TimeUnit.NANOSECONDS.toMillis(clock.nanos() - begunNanos);
    }
}
