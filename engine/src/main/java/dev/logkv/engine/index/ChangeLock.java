package dev.logkv.engine.index;

import dev.logkv.engine.task.SpareCarriers;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A reentrant lock that virtual threads on Java 21 can take inside their own monitors. A thread
 * that waits inside a monitor keeps its carrier, and such threads can occupy all carriers. The
 * holder therefore keeps its carrier too, by running inside a monitor. Waiters poll, because the
 * first thread in the queue may have no carrier.
 */
final class ChangeLock {

    private static final long POLL_MILLIS = 50;

    private final ReentrantLock lock = new ReentrantLock();

    /** Runs an action under the lock. An interrupt does not end the wait. */
    <R> R call(Supplier<R> action) {
        boolean isInterrupted = false;
        for (boolean isLocked = lock.tryLock(); !isLocked; ) {
            try (var ignored = SpareCarriers.watch()) { // the holder may run application code
                isLocked = lock.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        try {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
            synchronized (this) {
                return SpareCarriers.callPinned(action);
            }
        } finally {
            lock.unlock();
        }
    }

    void run(Runnable action) {
        call(
                () -> {
                    action.run();
                    return true;
                });
    }

    boolean isHeld() {
        return lock.isHeldByCurrentThread();
    }
}
