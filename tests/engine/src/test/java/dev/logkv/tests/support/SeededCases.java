package dev.logkv.tests.support;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs an unbounded stream of test cases on all processors until a stop condition holds. Each seed
 * yields a list of cases. A case runs on one thread and depends only on its seed.
 */
public final class SeededCases<T> {

    private final LongFunction<List<T>> batches;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    // Guarded by this.
    private List<T> batch = List.of();
    private int next;
    private long seeds;
    private int started;

    private SeededCases(LongFunction<List<T>> batches) {
        this.batches = batches;
    }

    /** Creates a stream from a function that returns the cases of each seed, starting at seed 0. */
    public static <T> SeededCases<T> of(LongFunction<List<T>> batches) {
        return new SeededCases<>(batches);
    }

    /**
     * Starts cases in order, and returns when all started cases have finished.
     *
     * @param enough the stop condition; receives the number of started cases before each new one
     * @throws AssertionError if a case fails; no further case is started
     */
    public void run(IntPredicate enough, Consumer<T> action) {
        int threads = Runtime.getRuntime().availableProcessors();
        try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
            for (int i = 0; i < threads; i++) {
                executor.execute(() -> work(enough, action));
            }
        }
        Throwable found = failure.get();
        if (found != null) {
            throw new AssertionError(found.getMessage(), found);
        }
    }

    private void work(IntPredicate enough, Consumer<T> action) {
        try {
            for (T one = take(enough); one != null; one = take(enough)) {
                action.accept(one);
            }
        } catch (Throwable t) {
            failure.compareAndSet(null, t);
        }
    }

    private synchronized @Nullable T take(IntPredicate enough) {
        if (failure.get() != null || enough.test(started)) {
            return null;
        }
        if (next == batch.size()) {
            batch = batches.apply(seeds++);
            next = 0;
        }
        started++;
        return requireNonNull(batch.get(next++));
    }
}
