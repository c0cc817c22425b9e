package dev.logkv.engine.backup.repository;

import dev.logkv.ProgressListener;

/** Counts the bytes that an operation has processed, and reports them. Not thread-safe. */
public final class ProgressCounter {
    private final ProgressListener listener;
    private final long total;
    private long done;
    private long newBytes;

    public ProgressCounter(ProgressListener listener, long total) {
        this.listener = listener;
        this.total = total;
    }

    public static ProgressCounter none() {
        return new ProgressCounter(ProgressListener.NONE, 0);
    }

    /** Counts bytes as done. The listener may throw to abort the operation. */
    public void add(long bytes) {
        done += bytes;
        listener.progress(Math.min(done, total), total);
    }

    /** Counts bytes that were added to the repository or rewritten. */
    public void addNew(long bytes) {
        newBytes += bytes;
    }

    public long newBytes() {
        return newBytes;
    }
}
