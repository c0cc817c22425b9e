package dev.logkv.engine.backup.repository;

import dev.logkv.BackupStorage;
import dev.logkv.engine.task.Scheduler;
import java.io.IOException;

/** Uploads chunks, and adapts the {@link Pace} to the time that they take. Thread-safe. */
final class Uplink {
    private final BackupStorage storage;
    private final Scheduler scheduler;
    private final Pace.Medium medium;
    private volatile Pace pace;

    // The uploads in flight. Guarded by this object.
    private int requests;
    private long loadBytes;

    Uplink(BackupStorage storage, Scheduler scheduler, Pace.Medium medium) {
        this.storage = storage;
        this.scheduler = scheduler;
        this.medium = medium;
        pace = medium.slowest();
    }

    Pace pace() {
        return pace;
    }

    void put(String name, byte[] stored) throws IOException {
        long began = scheduler.millis();
        int requestsBefore;
        long bytesBefore;
        synchronized (this) {
            requestsBefore = ++requests;
            bytesBefore = loadBytes += stored.length;
        }
        boolean isStored = false;
        try {
            storage.put(name, stored);
            isStored = true;
        } finally {
            long millis = scheduler.millis() - began;
            synchronized (this) {
                int count = Math.max(requestsBefore, requests--);
                long bytes = Math.max(bytesBefore, loadBytes);
                loadBytes -= stored.length;
                Pace next =
                        pace.after(new Pace.Sample(stored.length, millis, count, bytes), medium);
                // A timeout lowers the pace, but a quick failure does not raise it.
                pace = isStored || next.windowBytes() < pace.windowBytes() ? next : pace;
            }
        }
    }
}
