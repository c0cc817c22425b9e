package dev.logkv.testkit.crash;

import java.util.concurrent.CompletableFuture;

/** A synced write that was queued for group commit without waiting for its outcome. */
public interface QueuedWrite {

    /** Completes when the write is acknowledged, or has failed. */
    CompletableFuture<?> acknowledged();

    /**
     * Returns the sequence number of its last operation, or 0 if no part of the write reached the
     * log.
     */
    long lastSequence();
}
