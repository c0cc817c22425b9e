package dev.logkv.engine.index;

import dev.logkv.engine.task.SpareCarriers;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The reentrant lock that serializes a bucket's index builds, migrations and other long changes.
 *
 * <p>A plain lock could deadlock on Java 21. There, a virtual thread that waits inside a monitor
 * pins its carrier thread, and enough such waiters leave no carrier for the lock holder. The holder
 * therefore pins its own carrier, by running inside a monitor. Waiters poll, because the first
 * thread in the lock's queue may have no carrier to run on.
 */
final class ChangeLock {

    private static final long POLL_MILLIS = 50;

    private final ReentrantLock lock = new ReentrantLock();

    /** Runs an action under the lock. An interrupt does not end the wait. */
    <R> R call(Supplier<R> action) {
        boolean isInterrupted = false;
        for (boolean isLocked = lock.tryLock(); !isLocked; ) {
            // Allow spare carriers during the wait: the lock holder may run application code that
            // needs another virtual thread.
            try (var ignored = SpareCarriers.watch()) {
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
