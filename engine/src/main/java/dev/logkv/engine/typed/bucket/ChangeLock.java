package dev.logkv.engine.typed.bucket;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The reentrant lock that serializes a bucket's index builds, migrations and other long changes.
 */
final class ChangeLock {

    private final ReentrantLock lock = new ReentrantLock();

    /** Runs an action under the lock. An interrupt does not end the wait. */
    <R> R call(Supplier<R> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    void run(Runnable action) {
        call(() -> {
            action.run();
            return true;
        });
    }

    boolean isHeld() {
        return lock.isHeldByCurrentThread();
    }
}
