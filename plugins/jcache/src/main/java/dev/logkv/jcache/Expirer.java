package dev.logkv.jcache;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.cache.CacheException;
import javax.cache.event.EventType;

/**
 * The background task that removes expired entries and notifies expiry listeners. It follows the
 * expiry index of {@link Content}, so it also finds entries that were written before the
 * application restarted.
 */
final class Expirer {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private final Content content;
    private final Entries<?, ?> entries;
    private final InstantSource clock;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    Expirer(Content content, Entries<?, ?> entries, InstantSource clock) {
        this.content = content;
        this.entries = entries;
        this.clock = clock;
    }

    /**
     * Schedules the task to run every second, if the cache has an expiry index or now needs one.
     */
    void begin(Listeners<?, ?> listeners, ScheduledExecutorService worker) {
        if (listeners.hear(EventType.EXPIRED)) {
            content.keepExpired();
        }
        if (content.hasKept() && isRunning.compareAndSet(false, true)) {
            try {
                Runnable task = Background.logged("cannot scan for expired entries", this::expire);
                var ignored = worker.scheduleWithFixedDelay(task, 1, 1, TimeUnit.SECONDS);
            } catch (OutOfMemoryError e) {
                isRunning.set(false);
                throw e;
            }
        }
    }

    /** Removes all indexed entries that have expired, and notifies the listeners. */
    void expire() {
        long now = clock.millis();
        byte[] last = null;
        try {
            for (List<byte[]> due = content.due(null, now);
                    !due.isEmpty();
                    due = content.due(last, now)) {
                for (byte[] line : due) {
                    expire(line);
                }
                last = due.getLast();
            }
        } catch (IllegalStateException e) {
            LOG.log(System.Logger.Level.DEBUG, "the cache was closed or destroyed", e);
        }
    }

    private void expire(byte[] line) {
        try {
            entries.expire(line);
        } catch (CacheException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot expire an entry or notify its listeners",
                    e);
        }
    }
}
