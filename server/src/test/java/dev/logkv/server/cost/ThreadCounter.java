package dev.logkv.server.cost;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts the threads that the current thread creates, directly or through those threads. It sees
 * only threads that inherit thread-locals, which the store's background threads do not. The JVM's
 * own count would include them, and the threads of other tests.
 */
final class ThreadCounter implements AutoCloseable {
    private static final InheritableThreadLocal<@Nullable AtomicLong> CURRENT =
            new InheritableThreadLocal<>() {
                @Override
                protected @Nullable AtomicLong childValue(@Nullable AtomicLong parents) {
                    if (parents != null) {
                        parents.incrementAndGet();
                    }
                    return parents;
                }
            };

    private final AtomicLong threads = new AtomicLong();

    ThreadCounter() {
        CURRENT.set(threads);
    }

    long threads() {
        return threads.get();
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
