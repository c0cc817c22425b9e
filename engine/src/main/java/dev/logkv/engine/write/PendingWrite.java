package dev.logkv.engine.write;

import java.util.concurrent.CompletableFuture;

/**
 * A synced write that is queued for group commit. The committing thread fills in the result, and
 * the writer waits on {@link #acknowledged()}.
 */
public final class PendingWrite {

    private final Mutation mutation;
    private final CompletableFuture<Long> acknowledged = new CompletableFuture<>();

    private long from;
    private long to;
    private long lastSequence;

    PendingWrite(Mutation mutation) {
        this.mutation = mutation;
    }

    Mutation mutation() {
        return mutation;
    }

    /**
     * Records the offsets of the operations in the active segment, so that they can be indexed once
     * they are durable.
     */
    void appended(long from, long to, long lastSequence) {
        this.from = from;
        this.to = to;
        this.lastSequence = lastSequence;
    }

    long from() {
        return from;
    }

    long to() {
        return to;
    }

    public long lastSequence() {
        return lastSequence;
    }

    /** Releases the writer: the write is durable and visible. */
    void acknowledge() {
        acknowledged.complete(lastSequence);
    }

    /** Releases the writer with an exception. */
    void fail(Throwable reason) {
        acknowledged.completeExceptionally(reason);
    }

    /**
     * Returns a future that completes with the sequence number of the last operation once the write
     * is durable and visible.
     */
    public CompletableFuture<Long> acknowledged() {
        return acknowledged;
    }
}
