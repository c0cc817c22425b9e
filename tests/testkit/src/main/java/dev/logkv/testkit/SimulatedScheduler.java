package dev.logkv.testkit;

import dev.logkv.engine.base.task.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic scheduler that runs all workers on the calling thread, in a seeded order and in
 * virtual time.
 *
 * <p>A <em>pass</em> is one call of a worker's step. Passes run only while the scheduler is pumped:
 * by the test through {@link #runOne}, {@link #runUntilIdle} or {@link #advance}, or by the engine
 * through {@link #await}. The next worker is chosen uniformly from those that are ready. Time does
 * not advance while a worker is ready; when none is, {@code await} advances it, and the clock, to
 * the next due time.
 *
 * <p>A pass may itself await, in which case passes of other workers run nested on the same stack.
 * This has two limits. First, a pass cannot finish before its nested passes do; if they wait for
 * it, the deadlock is reported with a message that distinguishes it from a real one. Second, a lock
 * held across an await excludes no other worker, because all run on one thread.
 *
 * <p>A deadlock, a livelock or a step that throws is a bug in the test or the engine, and raises an
 * {@link AssertionError}. Because engine code may catch it, every later pump throws again. Confined
 * to the thread that created it, and cheap enough to create for each recovery.
 */
public final class SimulatedScheduler implements Scheduler {

    /** The maximum number of passes without time advancing, beyond which a livelock is reported. */
    private static final int PASSES_MAX = 1_000_000;

    /** The maximum virtual time of an untimed wait, beyond which it is reported as stuck. */
    private static final long AWAIT_MILLIS_MAX = 3_600_000;

    private final Thread owner = Thread.currentThread();
    private final List<SimulatedWorker> workers = new ArrayList<>();
    private final long seed;
    private final SplittableRandom random;
    private final VirtualClock clock;

    private int passesMax = PASSES_MAX;
    private boolean failsOnThrow = true;
    private long now;
    private @Nullable SimulatedWorker current;
    private @Nullable AssertionError failure;

    /**
     * @param seed determines which worker runs next; printed with every failure
     * @param clock advanced along with virtual time
     */
    public SimulatedScheduler(long seed, VirtualClock clock) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.clock = clock;
    }

    /**
     * Sets whether a step that throws fails the run immediately (the default), or is retried after
     * {@link Scheduler#AFTER_THROW_MILLIS} as it is on real threads.
     */
    public SimulatedScheduler failOnThrow(boolean fail) {
        failsOnThrow = fail;
        return this;
    }

    @Override
    public Worker start(String name, Step step) {
        checkOwner();
        SimulatedWorker worker = new SimulatedWorker(name, step, now);
        workers.add(worker);
        return worker;
    }

    @Override
    public Worker standBy(String name, Step step) {
        checkOwner();
        SimulatedWorker worker = new SimulatedWorker(name, step, UNTIL_WOKEN);
        workers.add(worker);
        return worker;
    }

    @Override
    public Worker startConfined(String name, Step step) {
        return start(name, step);
    }

    @Override
    public <T extends @Nullable Object> T call(String name, Callable<T> action) throws Exception {
        checkHealthy();
        boolean interrupted = Thread.interrupted(); // an engine thread would not have the flag
        try {
            return action.call();
        } finally {
            restore(interrupted);
        }
    }

    @Override
    public Errand detach(String name, Runnable action) {
        checkHealthy();
        boolean interrupted = Thread.interrupted();
        try {
            action.run();
        } finally {
            Thread.interrupted(); // an interrupt of the action must not reach the caller
            restore(interrupted);
        }
        return millis -> true;
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        await(future, () -> {});
        return future.join();
    }

    /** {@inheritDoc} The watchdog runs before time advances. */
    @Override
    public void await(CompletableFuture<?> future, Runnable watchdog) {
        checkHealthy();
        boolean interrupted = Thread.interrupted();
        SimulatedWorker waiting = current;
        CompletableFuture<?> outer = waiting == null ? null : waiting.awaited;
        if (waiting != null) {
            waiting.awaited = future;
        }
        try {
            if (!pumpUntilDone(future, UNTIL_WOKEN, watchdog)) {
                throw fail("deadlock: no task is left to complete the awaited future", null);
            }
        } finally {
            if (waiting != null) {
                waiting.awaited = outer;
            }
            restore(interrupted);
        }
    }

    @Override
    public boolean await(CompletableFuture<?> future, long millis) {
        checkHealthy();
        boolean interrupted = Thread.interrupted();
        try {
            return pumpUntilDone(future, now + millis, () -> {});
        } finally {
            restore(interrupted);
        }
    }

    /** {@inheritDoc} Advances virtual time, rounded up to milliseconds, and runs other workers. */
    @Override
    public void pause(long nanos) {
        checkHealthy();
        boolean interrupted = Thread.interrupted();
        try {
            advance(Math.ceilDiv(nanos, 1_000_000));
        } finally {
            restore(interrupted);
        }
    }

    @Override
    public long millis() {
        checkOwner();
        return now;
    }

    /** Gives one ready worker a pass, and returns whether there was one. No time passes. */
    public boolean runOne() {
        checkHealthy();
        SimulatedWorker worker = chooseReady();
        if (worker == null) {
            return false;
        }
        pass(worker);
        return true;
    }

    /**
     * Runs up to the given number of passes, stopping early if no worker is ready. No time passes.
     */
    public void runPasses(int passes) {
        for (int i = 0; i < passes && runOne(); i++) {
            // runOne does the work
        }
    }

    /** Runs passes until no worker is ready. No time passes, so delayed workers keep waiting. */
    public void runUntilIdle() {
        for (int passes = 1; runOne(); passes++) {
            checkPasses(passes);
        }
    }

    /**
     * Advances virtual time, running each worker when it becomes due.
     *
     * @param byMillis the time to advance in milliseconds, at least 0
     */
    public void advance(long byMillis) {
        if (byMillis < 0) {
            throw new IllegalArgumentException("time passes by at least 0 ms, not by " + byMillis);
        }
        long end = now + byMillis;
        runUntilIdle();
        for (long due = nextDue(); due <= end; due = nextDue()) {
            moveTo(due);
            runUntilIdle();
        }
        moveTo(end);
    }

    /**
     * Runs passes until a future completes.
     *
     * @param end the deadline, or {@link #UNTIL_WOKEN} for none
     * @return whether the future completed
     */
    private boolean pumpUntilDone(CompletableFuture<?> future, long end, Runnable watchdog) {
        long begin = now;
        int passes = 0;
        while (!future.isDone()) {
            if (runOne()) {
                checkPasses(++passes);
                continue;
            }
            passes = 0;
            watchdog.run();
            long due = nextDue();
            if (due == UNTIL_WOKEN && end == UNTIL_WOKEN) {
                return false;
            }
            if (due > end) {
                moveTo(end);
                return false;
            }
            moveTo(due);
            if (end == UNTIL_WOKEN && now - begin > AWAIT_MILLIS_MAX) {
                throw fail(
                        String.format(
                                Locale.ROOT,
                                "what is awaited does not complete, %,d ms on",
                                now - begin),
                        null);
            }
        }
        return true;
    }

    /** Reports a livelock after fewer passes, for tests in which each pass may do much work. */
    public void limitPasses(int passes) {
        passesMax = passes;
    }

    private void checkPasses(int passes) {
        if (passes > passesMax) {
            throw fail(
                    String.format(
                            Locale.ROOT,
                            "livelock: %,d passes, and a worker is ready still",
                            passes),
                    null);
        }
    }

    private @Nullable SimulatedWorker chooseReady() {
        int ready = 0;
        for (SimulatedWorker worker : workers) {
            ready += worker.isReady(now) ? 1 : 0;
        }
        if (ready == 0) {
            return null;
        }
        int skip = random.nextInt(ready);
        for (SimulatedWorker worker : workers) {
            if (worker.isReady(now) && skip-- == 0) {
                return worker;
            }
        }
        throw new IllegalStateException("counted " + ready + " ready workers and found fewer");
    }

    private void pass(SimulatedWorker worker) {
        SimulatedWorker below = current;
        boolean interrupted = Thread.interrupted();
        current = worker;
        worker.running = true;
        worker.woken = false;
        try {
            long delayMillis = worker.step.run();
            worker.dueMillis = later(delayMillis);
            if (delayMillis == DONE) {
                workers.remove(worker);
            }
        } catch (Throwable t) {
            if (failure != null) {
                throw t; // already reported by a nested wait
            }
            if (failsOnThrow) {
                throw fail("a step of '" + worker.name + "' threw " + t, t);
            }
            worker.dueMillis = later(AFTER_THROW_MILLIS);
        } finally {
            worker.running = false;
            current = below;
            Thread.interrupted(); // an interrupt of a worker must not reach the caller
            restore(interrupted);
        }
    }

    /** Returns the earliest due time of any worker that is not in a pass. */
    private long nextDue() {
        long due = UNTIL_WOKEN;
        for (SimulatedWorker worker : workers) {
            if (!worker.running) {
                due = Math.min(due, worker.dueMillis);
            }
        }
        return due;
    }

    /** Never moves backwards: a pass may already have advanced time past the target. */
    private void moveTo(long millis) {
        if (millis > now) {
            clock.advance(millis - now);
            now = millis;
        }
    }

    private long later(long delayMillis) {
        return delayMillis >= UNTIL_WOKEN - now ? UNTIL_WOKEN : now + Math.max(0, delayMillis);
    }

    private AssertionError fail(String problem, @Nullable Throwable cause) {
        StringBuilder message = new StringBuilder(problem);
        message.append(" (seed ").append(seed).append(", at ").append(now).append(" ms)");
        for (SimulatedWorker worker : workers) {
            message.append("\n  ").append(worker.describe());
        }
        failure = new AssertionError(message.toString(), cause);
        return failure;
    }

    private void checkHealthy() {
        checkOwner();
        if (failure != null) {
            throw new AssertionError("this run has failed before; see the cause", failure);
        }
    }

    private void checkOwner() {
        if (Thread.currentThread() != owner) {
            throw new IllegalStateException(
                    "this simulation belongs to thread "
                            + owner.getName()
                            + " and was used by "
                            + Thread.currentThread().getName());
        }
    }

    private static void restore(boolean interrupted) {
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class SimulatedWorker implements Worker {

        final String name;
        final Step step;
        long dueMillis;
        boolean woken;
        boolean running;

        /** The future that its current pass awaits, if any. */
        @Nullable CompletableFuture<?> awaited;

        SimulatedWorker(String name, Step step, long dueMillis) {
            this.name = name;
            this.step = step;
            this.dueMillis = dueMillis;
        }

        @Override
        public void wake() {
            checkOwner();
            woken = true;
        }

        @Override
        public void stop() {
            checkOwner();
            if (current == this) {
                throw new IllegalStateException(
                        "'" + name + "' cannot wait for its own end: stop it from elsewhere");
            }
            if (running) {
                throw fail("'" + name + "' is stopped on top of its own pass", null);
            }
            workers.remove(this);
        }

        boolean isReady(long now) {
            return !running && (woken || dueMillis <= now);
        }

        String describe() {
            if (running && awaited != null && awaited.isDone()) {
                return name + " could go on, but its pass lies below the one that waits";
            }
            if (running) {
                return name + " is in a pass" + (awaited == null ? "" : ", and waits");
            }
            if (isReady(now)) {
                return name + " is ready";
            }
            return dueMillis == UNTIL_WOKEN
                    ? name + " sleeps until it is woken"
                    : name + " sleeps until " + dueMillis + " ms";
        }
    }
}
