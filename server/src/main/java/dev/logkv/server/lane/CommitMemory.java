package dev.logkv.server.lane;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Limits the total memory of the {@link Round rounds} that are committing or running on shard
 * threads. Each round is bounded, but commits may hang on many shards at once, so new rounds wait
 * while the total exceeds the limit.
 */
final class CommitMemory {
    private final Executor loop;
    private final long bytesMax;
    private final ArrayDeque<Runnable> postponed = new ArrayDeque<>();
    private long heldBytes;

    CommitMemory(Executor loop, long bytesMax) {
        this.loop = loop;
        this.bytesMax = bytesMax;
    }

    boolean isExhausted() {
        return heldBytes > bytesMax;
    }

    /** Runs a round once the memory is no longer exhausted. */
    void postpone(Runnable round) {
        postponed.add(round);
    }

    void hold(long bytes) {
        heldBytes += bytes;
    }

    void release(long bytes) {
        heldBytes -= bytes;
        while (!postponed.isEmpty() && !isExhausted()) {
            loop.execute(postponed.remove());
        }
    }
}
