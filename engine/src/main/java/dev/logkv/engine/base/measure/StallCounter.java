package dev.logkv.engine.base.measure;

import dev.logkv.Latencies.Cause;
import dev.logkv.Latencies.Stalls;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The count, total duration and maximum duration of the write stalls with one cause. Thread-safe.
 */
final class StallCounter {

    private final Cause cause;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong totalNanos = new AtomicLong();
    private final AtomicLong maxNanos = new AtomicLong();

    StallCounter(Cause cause) {
        this.cause = cause;
    }

    void add(long nanos) {
        count.incrementAndGet();
        totalNanos.addAndGet(nanos);
        maxNanos.accumulateAndGet(nanos, Math::max);
    }

    Stalls stalls() {
        return new Stalls(cause, count.get(), totalNanos.get(), maxNanos.get());
    }
}
