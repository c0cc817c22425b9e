package dev.logkv.engine.backup.repository;

import dev.logkv.BackupStorage;
import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;

/**
 * Uploads chunks, and adapts the {@link Pace} to the time that they take. It measures the latency
 * on the uploads of heads, which are small. Thread-safe.
 */
final class Uplink {
    /** 1 Mbit/s. The time that a head's bytes would take at this rate is not latency. */
    private static final long SLOW_BYTES_PER_MILLI = 125;

    /** The highest latency. A longer request has probably been retried. */
    private static final long LATENCY_MILLIS_MAX = 10_000;

    /** The age at which a measurement of the latency is outdated. */
    private static final long MEASUREMENT_MILLIS_MAX = 30_000;

    private final BackupStorage storage;
    private final Scheduler scheduler;
    private final Pace.Medium medium;
    private volatile Pace pace;

    // The uploads in flight. Guarded by this object.
    private int requests;
    private long loadBytes;

    // The last measurement, and the times of the last two. Guarded by this object.
    private long measuredMillis = LATENCY_MILLIS_MAX;
    private long measuredAtMillis;
    private long previousAtMillis;

    /** The lower of the last two measurements, since one request may have stalled. */
    private long latencyMillis;

    /** Whether the last chunk was slow, and the latency outdated. */
    private volatile boolean needsMeasurement;

    Uplink(BackupStorage storage, Scheduler scheduler, Pace.Medium medium) {
        this.storage = storage;
        this.scheduler = scheduler;
        this.medium = medium;
        pace = medium.slowest();
        measuredAtMillis = scheduler.millis();
        previousAtMillis = measuredAtMillis;
    }

    Pace pace() {
        return pace;
    }

    /** Returns whether a rise of the latency may be the reason why uploads are slow. */
    boolean needsMeasurement() {
        return needsMeasurement;
    }

    /**
     * Creates a head, and measures the latency. A head that a chunk may have delayed does not
     * count.
     */
    boolean putIfAbsent(String name, byte[] stored) throws IOException {
        boolean isIdle = isIdle();
        long began = scheduler.millis();
        boolean isCreated = storage.putIfAbsent(name, stored);
        if (isCreated && isIdle && isIdle()) {
            long millis = scheduler.millis() - began;
            measured(
                    Math.clamp(
                            millis - stored.length / SLOW_BYTES_PER_MILLI, 0, LATENCY_MILLIS_MAX));
        }
        return isCreated;
    }

    private synchronized boolean isIdle() {
        return requests == 0;
    }

    private synchronized void measured(long millis) {
        latencyMillis = Math.min(millis, measuredMillis);
        measuredMillis = millis;
        previousAtMillis = measuredAtMillis;
        measuredAtMillis = scheduler.millis();
        needsMeasurement = false;
    }

    private boolean isOutdated() {
        return scheduler.millis() - previousAtMillis > MEASUREMENT_MILLIS_MAX;
    }

    /** Uploads a chunk. The pace counts its bytes before compression, as the writer cuts them. */
    void put(String name, byte[] stored, int chunkBytes) throws IOException {
        long began = scheduler.millis();
        int requestsBefore;
        long bytesBefore;
        synchronized (this) {
            requestsBefore = ++requests;
            bytesBefore = loadBytes += chunkBytes;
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
                loadBytes -= chunkBytes;
                var sample = new Pace.Sample(chunkBytes, millis, count, bytes, latencyMillis);
                Pace next = pace.after(sample, medium);
                needsMeasurement = isStored && sample.isSlow(medium) && isOutdated();
                // A timeout lowers the pace, but a quick failure does not raise it.
                pace = isStored || next.windowBytes() < pace.windowBytes() ? next : pace;
            }
        }
    }
}
