package dev.logkv.benchmarks.shape;

import dev.logkv.engine.base.task.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs background work on the calling thread, in a fixed order and in virtual time, and keeps it
 * out of a {@link WorkCounter}. Workers run only while the caller waits or advances the time.
 *
 * <p>The test kit's scheduler is not used, because a dependency on that module would make this one
 * wait for the longest tests of the build.
 */
final class InlineScheduler implements Scheduler {

    /** Virtual time after which a wait without a timeout counts as a deadlock. */
    private static final long DEADLOCK_MILLIS = 600_000;

    private final WorkCounter counter;
    private final List<InlineWorker> workers = new ArrayList<>();
    private long now;

    InlineScheduler(WorkCounter counter) {
        this.counter = counter;
    }

    /** Lets time pass, and runs all work that is due by then. */
    void advance(long millis) {
        now += millis;
        boolean busy = true;
        while (busy) {
            busy = runRound();
        }
    }

    /** Gives a turn to each worker that is due, and returns whether there was one. */
    private boolean runRound() {
        counter.suspend();
        try {
            boolean ran = false;
            for (InlineWorker worker : List.copyOf(workers)) {
                ran |= worker.runIfDue();
            }
            return ran;
        } finally {
            counter.resume();
        }
    }

    @Override
    public Worker start(String name, Step step) {
        var worker = new InlineWorker(step);
        workers.add(worker);
        return worker;
    }

    @Override
    public Worker startConfined(String name, Step step) {
        return start(name, step);
    }

    @Override
    public <T extends @Nullable Object> T call(String name, Callable<T> action) throws Exception {
        return action.call();
    }

    @Override
    public Errand detach(String name, Runnable action) {
        action.run();
        return _ -> true;
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        if (!await(future, DEADLOCK_MILLIS)) {
            throw new AssertionError("deadlock: no worker completes the awaited future");
        }
        return future.join();
    }

    @Override
    public boolean await(CompletableFuture<?> future, long millis) {
        long began = now;
        while (!future.isDone()) {
            if (!runRound()) {
                if (now - began >= millis) {
                    return false;
                }
                now++;
            }
        }
        return true;
    }

    @Override
    public void pause(long nanos) {
        advance(Math.ceilDiv(nanos, 1_000_000));
    }

    @Override
    public long millis() {
        return now;
    }

    private final class InlineWorker implements Worker {

        private final Step step;
        private long dueMillis;
        private boolean woken;
        private boolean running;

        InlineWorker(Step step) {
            this.step = step;
        }

        boolean runIfDue() {
            if (running || !(woken || dueMillis <= now) || !workers.contains(this)) {
                return false;
            }
            running = true;
            woken = false;
            long delay = step.run();
            dueMillis = now + Math.min(delay, UNTIL_WOKEN - now);
            running = false;
            return true;
        }

        @Override
        public void wake() {
            woken = true;
        }

        @Override
        public void stop() {
            workers.remove(this);
        }
    }
}
