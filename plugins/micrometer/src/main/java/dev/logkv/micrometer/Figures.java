package dev.logkv.micrometer;

import dev.logkv.Latencies.Latency;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Stats;
import dev.logkv.micrometer.RecentLatencies.Sample;
import io.micrometer.core.instrument.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Caches a store's statistics and latencies for one second, because a registry reads its meters one
 * at a time. Retains the last values after the store is closed. Thread-safe.
 */
final class Figures {

    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LogKV store;
    private final Clock clock;
    private final RecentLatencies recent;

    // Guarded by this.
    private Stats stats;
    private RecentLatencies.Window window;
    private long askedNanos;
    private boolean isClosed;

    /** Whether the store is open, but could not report its stats. */
    private boolean isFailing;

    Figures(LogKV store, Clock clock, Consumer<Runnable> timer) {
        this.store = store;
        this.clock = clock;
        this.stats = store.stats();
        this.recent = RecentLatencies.start(store, clock, stats.cache().diskReads(), timer);
        this.window = recent.sample(stats.cache().diskReads());
        this.askedNanos = clock.monotonicTime();
    }

    synchronized Stats stats() {
        ask();
        return stats;
    }

    synchronized Sample latest() {
        ask();
        return window.end();
    }

    /** Returns a gauge value, or {@code NaN} if the store is closed or cannot report its stats. */
    synchronized double present(ToDoubleFunction<Stats> figure) {
        ask();
        return isClosed || isFailing ? Double.NaN : figure.applyAsDouble(stats);
    }

    /** Returns 1 if the store is writable, 0 if it has failed, or {@code NaN} if it is closed. */
    synchronized double writable() {
        ask();
        if (isClosed) {
            return Double.NaN;
        }
        return isFailing || stats.readOnlyReason().isPresent() ? 0 : 1;
    }

    /**
     * Returns a latency percentile over the last one to two minutes, in nanoseconds, or {@code NaN}
     * if there were no operations or the store is closed.
     */
    synchronized double recent(Function<Sample, Latency> operation, double percent) {
        ask();
        Latency latency = operation.apply(window.end()).since(operation.apply(window.start()));
        return isClosed || latency.count() == 0 ? Double.NaN : latency.percentile(percent);
    }

    private void ask() {
        long now = clock.monotonicTime();
        if (now - askedNanos < FRESH_NANOS) {
            return;
        }
        askedNanos = now;
        try {
            askStats();
            window = recent.sample(stats.cache().diskReads());
            isClosed = false;
        } catch (IllegalStateException e) {
            isClosed = true;
        }
    }

    private void askStats() {
        try {
            stats = store.stats();
            isFailing = false;
        } catch (LogKVException e) {
            isFailing = true;
        }
    }
}
