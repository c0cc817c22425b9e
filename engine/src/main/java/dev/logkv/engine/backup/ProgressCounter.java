package dev.logkv.engine.backup;

import dev.logkv.ProgressListener;

/** Counts the bytes that an operation has processed, and reports them. Not thread-safe. */
final class ProgressCounter {
    private final ProgressListener listener;
    private final long total;
    private long done;

    ProgressCounter(ProgressListener listener, long total) {
        this.listener = listener;
        this.total = total;
    }

    static ProgressCounter none() {
        return new ProgressCounter(ProgressListener.NONE, 0);
    }

    /**
     * Counts bytes as done. The listener may throw to abort the operation, or copy the log
     * meanwhile.
     */
    void add(long bytes) {
        done += bytes;
        listener.progress(Math.min(done, total), total);
    }
}
