package dev.logkv.server.measure;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** When each shard thread began its current work, by {@link System#nanoTime}. Thread-safe. */
public final class BusyThreads {
    private final Map<Thread, Long> sinceNanos = new ConcurrentHashMap<>();

    /** Counts the calling thread as busy until it calls {@link #end}. */
    public void begin(long nanos) {
        sinceNanos.put(Thread.currentThread(), nanos);
    }

    /** Resets the calling thread's start time if the thread is busy, and returns whether it is. */
    public boolean renew(long nanos) {
        return sinceNanos.replace(Thread.currentThread(), nanos) != null;
    }

    public void end() {
        sinceNanos.remove(Thread.currentThread());
    }

    /** Returns the age of the oldest running work, or 0 if there is none. */
    public long longestNanos(long nanos) {
        return sinceNanos.values().stream().mapToLong(since -> nanos - since).max().orElse(0);
    }
}
