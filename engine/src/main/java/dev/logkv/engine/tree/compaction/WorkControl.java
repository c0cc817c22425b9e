package dev.logkv.engine.tree.compaction;

import java.util.function.BooleanSupplier;

/**
 * Lets the caller of a flush or compaction step cancel it and learn how many bytes it wrote. An
 * instance serves one flush or step, on the thread that runs it.
 */
public final class WorkControl {

    /**
     * Operations between cancellation checks: few enough to stop promptly, and enough to make the
     * checks negligible.
     */
    private static final int OPERATIONS_BETWEEN = 256;

    /** Returns a control that is never cancelled. */
    public static WorkControl neverCancelled() {
        return new WorkControl(() -> false);
    }

    private final BooleanSupplier stopped;
    private int operations;
    private long writtenBytes;

    /**
     * @param stopped polled periodically; true cancels the work, which then deletes its output
     */
    public WorkControl(BooleanSupplier stopped) {
        this.stopped = stopped;
    }

    /**
     * Returns the bytes written, including output that has since been deleted. This is the disk
     * space that the work needed; after a failure, about as much is free again.
     */
    public long writtenBytes() {
        return writtenBytes;
    }

    void ended(long writtenBytes) {
        this.writtenBytes = writtenBytes;
    }

    /** Returns whether the work is cancelled. For code that does not count operations. */
    public boolean isStopped() {
        return stopped.getAsBoolean();
    }

    /** Counts an operation and returns whether to continue. */
    boolean shouldContinue() {
        return ++operations % OPERATIONS_BETWEEN != 0 || !stopped.getAsBoolean();
    }
}
