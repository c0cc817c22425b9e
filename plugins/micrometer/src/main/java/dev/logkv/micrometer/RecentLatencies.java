package dev.logkv.micrometer;

import dev.logkv.Latencies;
import dev.logkv.Latencies.Latency;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import io.micrometer.core.instrument.Clock;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A two-minute sliding window over a store's latencies, computed from samples of its cumulative
 * histograms. A timer also takes samples, so the window does not depend on how often the registry
 * is read. Thread-safe.
 */
final class RecentLatencies {

    static final long TIMER_SECONDS = 30;

    /**
     * Runs a task once, after {@link #TIMER_SECONDS}. The JDK's timers would not do: their thread
     * never ends, and keeps the class loader of the code that started it.
     */
    static final Consumer<Runnable> COMMON_TIMER =
            task ->
                    Thread.ofVirtual()
                            .inheritInheritableThreadLocals(false)
                            .start(() -> {
                                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(TIMER_SECONDS));
                                task.run();
                            });

    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(2);

    /**
     * The minimum interval between retained samples, which bounds their number under frequent
     * reads.
     */
    private static final long SPACING_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** The cumulative latencies at a point in time. */
    record Sample(long nanos, Latencies latencies, Latency diskReads) {}

    private final LogKV store;
    private final Clock clock;

    /** The retained samples, oldest first. Guarded by this. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    private RecentLatencies(LogKV store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    /**
     * Creates an instance that takes periodic samples until the store is closed or the instance is
     * garbage collected.
     */
    static RecentLatencies start(
            LogKV store, Clock clock, Latency diskReads, Consumer<Runnable> timer) {
        var recent = new RecentLatencies(store, clock);
        recent.sample(diskReads);
        schedule(new WeakReference<>(recent), timer);
        return recent;
    }

    private static void schedule(WeakReference<RecentLatencies> held, Consumer<Runnable> timer) {
        timer.accept(() -> {
            RecentLatencies recent = held.get();
            try {
                if (recent != null) {
                    recent.sample(recent.diskReads(), 0); // always retained, to bound the gaps
                    schedule(held, timer);
                }
            } catch (IllegalStateException closed) {
                // The store is closed: stop sampling.
            }
        });
    }

    /**
     * The cumulative latencies at both ends of the window.
     *
     * @param start the oldest retained sample, at most two minutes old
     */
    record Window(Sample start, Sample end) {}

    /**
     * Returns the window that ends now.
     *
     * @param diskReads the cumulative disk read latencies from the store's statistics, which the
     *     caller has just read
     * @throws IllegalStateException if the store is closed
     */
    Window sample(Latency diskReads) {
        return sample(diskReads, SPACING_NANOS);
    }

    /**
     * Returns the cumulative disk read latencies, or those of the last sample if the store cannot
     * report its statistics.
     */
    private synchronized Latency diskReads() {
        try {
            return store.stats().cache().diskReads();
        } catch (LogKVException ignored) {
            return samples.getLast().diskReads();
        }
    }

    /** Takes a sample, and retains it if the previous one is at least {@code spacingNanos} old. */
    private synchronized Window sample(Latency diskReads, long spacingNanos) {
        long now = clock.monotonicTime();
        var sample = new Sample(now, store.latencies(), diskReads);
        if (samples.isEmpty() || now - samples.getLast().nanos() >= spacingNanos) {
            samples.addLast(sample);
        }
        while (now - samples.getFirst().nanos() >= WINDOW_NANOS) {
            samples.removeFirst();
        }
        return new Window(samples.getFirst(), sample);
    }
}
