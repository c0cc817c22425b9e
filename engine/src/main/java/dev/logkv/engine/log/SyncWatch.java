package dev.logkv.engine.log;

import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Lets a reader of the log wait for the next fsync instead of polling. A reader takes the {@link
 * #next} latch before it looks for new records, so that it misses no fsync in between. Thread-safe.
 */
public final class SyncWatch {

    /** The latch for the next fsync, or null if no reader has asked for it. Guarded by this. */
    private @Nullable CountDownLatch next;

    /** Returns a latch that opens at the next call of {@link #wakeReaders}. */
    public synchronized CountDownLatch next() {
        if (next == null) {
            next = new CountDownLatch(1);
        }
        return next;
    }

    /** Wakes all waiting readers, after an fsync or because a feed or the store has closed. */
    public synchronized void wakeReaders() {
        if (next != null) {
            next.countDown();
            next = null;
        }
    }
}
