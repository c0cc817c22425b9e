package dev.logkv.server.lane;

import dev.logkv.server.measure.Latencies;
import dev.logkv.server.measure.LatencySpikes;
import dev.logkv.server.measure.Statistics;
import java.util.Arrays;

/**
 * Measures the rounds of a lane for the {@link Latencies}. It reads the clock twice for a round,
 * and not at all unless latencies are measured.
 */
final class RoundTimer {
    private final Statistics statistics;

    // For each turn of the round: when its client was queued, and how many requests it ran.
    private long[] queuedNanos = new long[0];
    private int[] requests = new int[0];
    private int turns;

    private long commitNanos;
    private boolean timesCommit;

    RoundTimer(Statistics statistics) {
        this.statistics = statistics;
    }

    void countReply(long sinceNanos) {
        if (statistics.latencies() == null) {
            return;
        }
        if (turns > 0 && queuedNanos[turns - 1] == sinceNanos) {
            requests[turns - 1]++;
            return;
        }
        if (turns == requests.length) {
            queuedNanos = Arrays.copyOf(queuedNanos, 2 * turns + 1);
            requests = Arrays.copyOf(requests, 2 * turns + 1);
        }
        queuedNanos[turns] = sinceNanos;
        requests[turns++] = 1;
    }

    void beginCommit() {
        timesCommit = statistics.spikes().thresholdMillis() > 0;
        commitNanos = timesCommit ? System.nanoTime() : statistics.nanos();
    }

    /** Records the round's commit and request latencies, just before its replies are sent. */
    void endCommit(boolean hasWrites, long roundMillis) {
        if (timesCommit) {
            statistics
                    .spikes()
                    .record(
                            LatencySpikes.Event.COMMIT,
                            roundMillis,
                            System.nanoTime() - commitNanos);
        }
        Latencies latencies = statistics.latencies();
        if (latencies == null) {
            return;
        }
        long nanos = statistics.nanos();
        if (hasWrites) {
            latencies.commits().record(nanos - commitNanos, 1);
        }
        for (int i = 0; i < turns; i++) {
            latencies.requests().record(nanos - queuedNanos[i], requests[i]);
        }
        turns = 0;
    }
}
