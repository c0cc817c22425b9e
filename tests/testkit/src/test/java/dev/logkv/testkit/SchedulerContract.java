package dev.logkv.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The contract tests that every scheduler must pass. */
abstract class SchedulerContract {

    private final Scheduler scheduler = create();

    abstract Scheduler create();

    @Test
    void start_nobodyWakes_firstPassComesAtOnce() {
        CompletableFuture<String> pass = new CompletableFuture<>();

        Scheduler.Worker worker = scheduler.start("worker", completing(pass, "ran"));

        assertThat(scheduler.await(pass)).isEqualTo("ran");
        worker.stop();
    }

    @Test
    void wake_duringAPass_runsOnceMore() {
        AtomicReference<Scheduler.Worker> self = new AtomicReference<>();
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> secondPass = new CompletableFuture<>();
        AtomicInteger passes = new AtomicInteger();
        Scheduler.Worker worker =
                scheduler.start(
                        "worker",
                        () -> {
                            if (passes.incrementAndGet() == 1) {
                                scheduler.await(started);
                                self.get().wake();
                                self.get().wake();
                            } else {
                                secondPass.complete(null);
                            }
                            return Scheduler.UNTIL_WOKEN;
                        });
        self.set(worker);
        started.complete(null);

        scheduler.await(secondPass);

        worker.stop();
        assertThat(passes).hasValue(2);
    }

    @Test
    void run_returnsZero_runsAgainAtOnce() {
        CompletableFuture<Void> third = new CompletableFuture<>();
        AtomicInteger passes = new AtomicInteger();
        Scheduler.Worker worker =
                scheduler.start(
                        "worker",
                        () -> {
                            if (passes.incrementAndGet() < 3) {
                                return 0;
                            }
                            third.complete(null);
                            return Scheduler.UNTIL_WOKEN;
                        });

        scheduler.await(third);

        worker.stop();
        assertThat(passes).hasValue(3);
    }

    @Test
    void run_returnsADelay_runsAgainNotBefore() {
        List<Long> moments = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> second = new CompletableFuture<>();
        Scheduler.Worker worker =
                scheduler.start(
                        "worker",
                        () -> {
                            moments.add(scheduler.millis());
                            if (moments.size() == 1) {
                                return 3;
                            }
                            second.complete(null);
                            return Scheduler.UNTIL_WOKEN;
                        });

        scheduler.await(second);

        worker.stop();
        assertThat(moments.get(1) - moments.get(0)).isGreaterThanOrEqualTo(3);
    }

    @Test
    void run_withTheInterruptFlagSet_leavesNothingForTheNextPass() {
        CompletableFuture<Boolean> flag = new CompletableFuture<>();
        AtomicInteger passes = new AtomicInteger();
        Scheduler.Worker worker =
                scheduler.start(
                        "worker",
                        () -> {
                            if (passes.incrementAndGet() == 1) {
                                Thread.currentThread().interrupt();
                                return 0;
                            }
                            flag.complete(Thread.currentThread().isInterrupted());
                            return Scheduler.UNTIL_WOKEN;
                        });

        assertThat(scheduler.await(flag)).isFalse();
        worker.stop();
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @Test
    void stop_thenWake_runsNoMore() {
        AtomicInteger passes = new AtomicInteger();
        CompletableFuture<Void> first = new CompletableFuture<>();
        Scheduler.Worker worker =
                scheduler.start(
                        "stopped",
                        () -> {
                            passes.incrementAndGet();
                            first.complete(null);
                            return Scheduler.UNTIL_WOKEN;
                        });
        scheduler.await(first);

        worker.stop();
        worker.wake();
        worker.stop();

        CompletableFuture<String> other = new CompletableFuture<>();
        Scheduler.Worker witness = scheduler.start("witness", completing(other, "ran"));
        scheduler.await(other);
        witness.stop();
        assertThat(passes).hasValue(1);
    }

    /**
     * More workers wait than the pool has threads. They must not starve the worker that they wait
     * for.
     */
    @Test
    void await_byManySteps_othersGoOnMeanwhile() {
        CompletableFuture<String> last = new CompletableFuture<>();
        List<Scheduler.Worker> workers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            workers.add(scheduler.start("waits", () -> sleepAfter(scheduler.await(last))));
        }

        workers.add(scheduler.start("last", completing(last, "ran")));

        assertThat(scheduler.await(last)).isEqualTo("ran");
        workers.forEach(Scheduler.Worker::stop);
    }

    @Test
    void startConfined_everyPass_isOnOneThread() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        AtomicInteger passes = new AtomicInteger();
        CompletableFuture<String> done = new CompletableFuture<>();
        Scheduler.Worker other = scheduler.start("other", () -> 1);
        Scheduler.Worker worker =
                scheduler.startConfined(
                        "confined",
                        () -> {
                            threads.add(Thread.currentThread());
                            if (passes.incrementAndGet() == 20) {
                                done.complete("done");
                                return Scheduler.UNTIL_WOKEN;
                            }
                            return 1;
                        });

        scheduler.await(done);

        worker.stop();
        other.stop();
        assertThat(threads).hasSize(1);
    }

    @Test
    void stop_byTheStepItself_isRefused() {
        AtomicReference<Scheduler.Worker> self = new AtomicReference<>();
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Scheduler.Worker worker =
                scheduler.start(
                        "worker",
                        () -> {
                            scheduler.await(started);
                            try {
                                self.get().stop();
                            } catch (IllegalStateException e) {
                                thrown.complete(e);
                            }
                            return Scheduler.UNTIL_WOKEN;
                        });
        self.set(worker);
        started.complete(null);

        assertThat(scheduler.await(thrown)).hasMessageContaining("worker");
        worker.stop();
    }

    @Test
    void call_returns_theResult() throws Exception {
        assertThat(scheduler.call("call", () -> 42)).isEqualTo(42);
    }

    @Test
    void call_actionThrows_rethrowsTheSameObject() {
        IOException checked = new IOException("disk");
        AssertionError error = new AssertionError("bug");

        assertThatThrownBy(() -> scheduler.call("call", () -> raise(checked))).isSameAs(checked);
        assertThatThrownBy(() -> scheduler.call("call", () -> raise(error))).isSameAs(error);
    }

    @Test
    void call_interruptedCaller_actionDoesNotSeeTheFlagAndTheCallerKeepsIt() throws Exception {
        Thread.currentThread().interrupt();

        boolean seen = scheduler.call("call", () -> Thread.currentThread().isInterrupted());

        assertThat(Thread.interrupted()).isTrue();
        assertThat(seen).isFalse();
    }

    @Test
    void await_interruptedCaller_waitsAndKeepsTheFlag() {
        CompletableFuture<String> pass = new CompletableFuture<>();
        Thread.currentThread().interrupt();
        Scheduler.Worker worker = scheduler.start("worker", completing(pass, "ran"));

        String result = scheduler.await(pass);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result).isEqualTo("ran");
        worker.stop();
    }

    @Test
    void await_failedFuture_throwsWhatItFailedWith() {
        IOException cause = new IOException("disk");
        CompletableFuture<String> failed = CompletableFuture.failedFuture(cause);

        assertThatThrownBy(() -> scheduler.await(failed))
                .isInstanceOf(CompletionException.class)
                .hasCause(cause);
    }

    @Test
    void awaitWithLimit_futureNeverDone_returnsFalseWhenItIsOver() {
        long began = scheduler.millis();
        assertThat(scheduler.await(new CompletableFuture<>(), 3)).isFalse();
        assertThat(scheduler.millis())
                .isGreaterThanOrEqualTo(began + 2); // allows for rounding down
    }

    @Test
    void awaitWithLimit_futureDoneInTime_returnsTrueAndKeepsTheFlag() {
        CompletableFuture<String> pass = new CompletableFuture<>();
        Thread.currentThread().interrupt();
        Scheduler.Worker worker = scheduler.start("worker", completing(pass, "ran"));

        assertThat(scheduler.await(pass, 3_600_000)).isTrue();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(scheduler.await(CompletableFuture.failedFuture(new IOException()), 0)).isTrue();
        worker.stop();
    }

    private static long sleepAfter(String result) {
        assertThat(result).isEqualTo("ran");
        return Scheduler.UNTIL_WOKEN;
    }

    private static <T> Scheduler.Step completing(CompletableFuture<T> future, T value) {
        return () -> {
            future.complete(value);
            return Scheduler.UNTIL_WOKEN;
        };
    }

    private static String raise(Throwable thrown) throws Exception {
        if (thrown instanceof Error error) {
            throw error;
        }
        throw (Exception) thrown;
    }
}
