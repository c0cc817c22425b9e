package dev.logkv.server.executor;

import java.util.Arrays;

/**
 * Measures the rounds of a lane for the {@link Latencies}. It reads the clock once for a client's
 * turn and twice for a round, and not at all unless the executor measures latencies.
 */
final class RoundTimer {
    private final Executor executor;

    // For each turn of the round: when its client was queued, and how many requests it ran.
    private long[] queuedNanos = new long[0];
    private int[] requests = new int[0];
    private int turns;

    private long commitNanos;

    RoundTimer(Executor executor) {
        this.executor = executor;
    }

    void queued(Client client) {
        if (executor.latencies() != null) {
            client.queuedNanos = System.nanoTime();
        }
    }

    void ranTurn(Client client, int count) {
        if (count == 0 || executor.latencies() == null) {
            return;
        }
        if (turns == requests.length) {
            queuedNanos = Arrays.copyOf(queuedNanos, 2 * turns + 1);
            requests = Arrays.copyOf(requests, 2 * turns + 1);
        }
        queuedNanos[turns] = client.queuedNanos;
        requests[turns++] = count;
    }

    void beginCommit() {
        if (executor.latencies() != null) {
            commitNanos = System.nanoTime();
        }
    }

    /** Records the round, whose replies are about to be sent. */
    void endCommit(boolean hasWrites) {
        Latencies latencies = executor.latencies();
        if (latencies == null) {
            return;
        }
        long nanos = System.nanoTime();
        if (hasWrites) {
            latencies.commits().record(nanos - commitNanos, 1);
        }
        for (int i = 0; i < turns; i++) {
            latencies.requests().record(nanos - queuedNanos[i], requests[i]);
        }
        turns = 0;
    }
}
