package dev.logkv.tests.concurrency;

import dev.logkv.build.Budget;
import dev.logkv.tests.support.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a stress test on several threads, each of which repeats one step. Writer threads run for a
 * number of steps, and then for the rest of their {@link Budget}; the other threads run until all
 * writers have finished. The first failure stops every thread.
 */
final class WorkerThreads {

    private final long seed;
    private final Budget budget;

    private final List<Thread> threads = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger writers = new AtomicInteger();
    private volatile boolean broken;

    /**
     * Creates a crew without threads.
     *
     * @param operations the minimum number of steps per writer
     */
    WorkerThreads(long seed, int operations) {
        this.seed = seed;
        this.budget = Budget.start(operations);
    }

    /** Adds a writer thread. The other threads run until all writers have finished. */
    void writer(String name, Consumer<SplittableRandom> step) {
        writers.incrementAndGet();
        add(
                name,
                random -> {
                    try {
                        for (int done = 0; !broken && budget.allows(done); done++) {
                            step.accept(random);
                        }
                    } finally {
                        writers.decrementAndGet();
                    }
                });
    }

    /**
     * Adds a thread that runs its step at least once, and repeats it while any writer is running.
     */
    void other(String name, Consumer<SplittableRandom> step) {
        add(
                name,
                random -> {
                    do {
                        step.accept(random);
                    } while (!broken && writers.get() > 0);
                });
    }

    private void add(String name, Consumer<SplittableRandom> work) {
        SplittableRandom random = new SplittableRandom(seed + threads.size());
        threads.add(
                Thread.ofPlatform()
                        .name(name)
                        .unstarted(() -> {
                            try {
                                work.accept(random);
                            } catch (Throwable t) {
                                broken = true;
                                failures.add(new AssertionError(name + " failed", t));
                            }
                        }));
    }

    /** Runs all threads to completion. Throws the first failure, with the others suppressed. */
    void run() throws InterruptedException {

        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        @Nullable Throwable first = failures.poll();
        if (first != null) {
            AssertionError failure = new AssertionError("with " + Seeds.options(seed), first);
            failures.forEach(failure::addSuppressed);
            throw failure;
        }
    }
}
