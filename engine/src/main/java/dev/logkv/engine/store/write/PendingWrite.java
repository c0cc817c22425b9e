package dev.logkv.engine.store.write;

import org.jspecify.annotations.Nullable;

/**
 * A synced write that is queued for group commit. The committing thread fills in the result, and
 * the writer waits on {@link #answer()}.
 */
public final class PendingWrite {

    private final Mutation mutation;
    private final Answer<Boolean> answer = new Answer<>();

    private long from;
    private long to;
    private long lastSequence;
    private @Nullable Throwable rejection;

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

    /** Returns whether this write has a record in the log. */
    boolean isAppended() {
        return to > 0;
    }

    /**
     * Records why this write was rejected. The writer gets the exception at {@link #acknowledge}.
     */
    void reject(Throwable reason) {
        rejection = reason;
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

    /**
     * Releases the writer, with success or with the recorded rejection. Call it once the write, and
     * all data that the write has read, is durable and visible.
     */
    void acknowledge() {
        if (rejection == null) {
            answer.complete(true);
        } else {
            answer.fail(rejection);
        }
    }

    /** Releases the writer with an exception. */
    void fail(Throwable reason) {
        answer.fail(reason);
    }

    /** Returns the outcome that the writer waits for. Success means durable and visible. */
    public Answer<Boolean> answer() {
        return answer;
    }
}
