package dev.logkv.engine.backup.restore;

import dev.logkv.BackupStorage;
import dev.logkv.engine.backup.repository.ForwardingStorage;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.SystemLog;
import java.io.IOException;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries the reads of a storage during an outage. Reads are retried only after at least one read
 * has succeeded, so that a wrong address fails at once. Thread-safe.
 */
final class PatientStorage extends ForwardingStorage {
    private static final long PATIENCE_MINUTES = 15;
    private static final long PAUSE_MILLIS_MAX = 8_000;
    private static final long WARNING_MILLIS = 60_000;

    private final Scheduler scheduler;
    private final AtomicBoolean hasAnswered;
    private final BooleanSupplier isAborted;

    /** The earliest time, on the scheduler's clock, at which the next failure may be logged. */
    private final AtomicLong warningMillis = new AtomicLong(Long.MIN_VALUE);

    private interface Read<T extends @Nullable Object> {
        T run() throws IOException;
    }

    PatientStorage(
            BackupStorage target,
            Scheduler scheduler,
            AtomicBoolean hasAnswered,
            BooleanSupplier isAborted) {
        super(target);
        this.scheduler = scheduler;
        this.hasAnswered = hasAnswered;
        this.isAborted = isAborted;
    }

    @Override
    public byte @Nullable [] get(String name, long offset, int bytesMax) throws IOException {
        return this.<byte @Nullable []>repeat(() -> target.get(name, offset, bytesMax));
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        return repeat(() -> target.list(prefix));
    }

    @Override
    public SortedMap<String, Long> listAfter(String prefix, String name) throws IOException {
        return repeat(() -> target.listAfter(prefix, name));
    }

    private <T extends @Nullable Object> T repeat(Read<T> read) throws IOException {
        long endMillis = Long.MAX_VALUE;
        for (long pauseMillis = 500; ; pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)) {
            try {
                T result = read.run();
                hasAnswered.set(true);
                return result;
            } catch (Unavailable outage) {
                long now = scheduler.millis();
                // The timeout starts at the first failure, because on a slow link the request
                // itself can take as long as the timeout.
                endMillis = Math.min(endMillis, now + TimeUnit.MINUTES.toMillis(PATIENCE_MINUTES));
                if (!hasAnswered.get() || now >= endMillis || isAborted.getAsBoolean()) {
                    throw outage;
                }
                if (warningMillis.getAndUpdate(due -> due <= now ? now + WARNING_MILLIS : due)
                        <= now) {
                    SystemLog.logNow(
                            System.Logger.Level.WARNING,
                            "%s is unavailable; trying again for up to %s minutes: %s"
                                    .formatted(location(), PATIENCE_MINUTES, outage.getMessage()));
                }
                scheduler.pause(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
            }
        }
    }
}
