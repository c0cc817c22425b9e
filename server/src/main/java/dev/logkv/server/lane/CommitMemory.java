package dev.logkv.server.lane;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * The memory that the rounds of all lanes hold during their offloads and commits. Each round is
 * bounded, but a node may have many shards whose commits hang, so further rounds wait while the sum
 * is too large.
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
