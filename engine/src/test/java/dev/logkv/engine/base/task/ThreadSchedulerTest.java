package dev.logkv.engine.base.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The timeout catches a lost wake-up. It needs a separate thread because the wait ignores
 * interrupts.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ThreadSchedulerTest {

    private final ThreadScheduler scheduler =
            new ThreadScheduler("logkv-test-", new EngineThreads());

    private final Logger logger = Logger.getLogger("dev.logkv");

    @BeforeEach
    void silenceTheLog() {
        logger.setLevel(Level.OFF);
    }

    @AfterEach
    void restoreTheLog() {
        logger.setLevel(null);
    }

    @Test
    void start_runsOnADaemonThread_thatHasItsNameUntilItStops() {
        CompletableFuture<Thread> pass = new CompletableFuture<>();
        Scheduler.Worker worker = scheduler.start("syncer", () -> sleepAfter(pass));

        Thread thread = scheduler.await(pass);
        assertThat(thread.getName()).isEqualTo("logkv-test-syncer");
        assertThat(thread.isDaemon()).isTrue();
        assertThat(thread.isVirtual()).isFalse();
        worker.stop();

        assertThat(thread.getName()).doesNotContain("syncer");
    }

    @Test
    void start_inheritsNothingFromTheOpener() {
        InheritableThreadLocal<String> local = new InheritableThreadLocal<>();
        local.set("opener's");
        CompletableFuture<Boolean> inherited = new CompletableFuture<>();

        Scheduler.Worker worker =
                scheduler.start(
                        "syncer",
                        () -> {
                            inherited.complete(local.get() != null);
                            return Scheduler.UNTIL_WOKEN;
                        });

        assertThat(scheduler.await(inherited)).isFalse();
        worker.stop();
    }

    @Test
    void stop_waitsForThePassThatRuns_interruptedOrNot() throws InterruptedException {
        CompletableFuture<Thread> began = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        AtomicInteger ended = new AtomicInteger();
        Scheduler.Worker worker =
                scheduler.start(
                        "slow",
                        () -> {
                            began.complete(Thread.currentThread());
                            release.join();
                            ended.incrementAndGet();
                            return 0;
                        });
        Thread thread = scheduler.await(began);
        List<String> seen = new ArrayList<>();
        Thread stopper =
                Thread.ofPlatform()
                        .start(() -> {
                            Thread.currentThread().interrupt();
                            worker.stop();
                            seen.add("ended " + ended.get());
                            seen.add("flag " + Thread.currentThread().isInterrupted());
                        });
        awaitState(stopper, Thread.State.WAITING);
        stopper.interrupt();

        release.complete(null);
        stopper.join();

        assertThat(seen).containsExactly("ended 1", "flag true");
        assertThat(thread.getName()).doesNotContain("slow");
    }

    @Test
    void interrupt_ofASleepingWorker_neitherEndsItNorMakesItSpin() {
        AtomicInteger passes = new AtomicInteger();
        AtomicReference<CompletableFuture<Thread>> pass =
                new AtomicReference<>(new CompletableFuture<>());
        Scheduler.Worker worker =
                scheduler.start(
                        "syncer",
                        () -> {
                            passes.incrementAndGet();
                            return sleepAfter(pass.get());
                        });
        Thread thread = scheduler.await(pass.get());
        awaitState(thread, Thread.State.TIMED_WAITING);

        for (int i = 0; i < 100; i++) {
            thread.interrupt();
            awaitFlagCleared(thread); // park returns immediately until then
            assertThat(thread.isAlive()).isTrue();
        }

        pass.set(new CompletableFuture<>());
        worker.wake();
        scheduler.await(pass.get());
        worker.stop();
        assertThat(passes).hasValue(2);
    }

    @Test
    void run_throws_theThreadLivesOnAndAWakeUpRunsItAgain() {
        CompletableFuture<Thread> first = new CompletableFuture<>();
        CompletableFuture<Thread> second = new CompletableFuture<>();
        Scheduler.Worker worker =
                scheduler.start(
                        "broken",
                        () -> {
                            if (first.complete(Thread.currentThread())) {
                                throw new OutOfMemoryError("injected");
                            }
                            return sleepAfter(second);
                        });
        Thread thread = scheduler.await(first);

        worker.wake();

        assertThat(scheduler.await(second)).isSameAs(thread);
        worker.stop();
    }

    /**
     * Uses a single waker, so that no other wake-up can mask a lost one. The waker spins in order
     * to wake the worker just as it parks.
     */
    @Test
    void wake_asTheWorkerGoesToSleep_isNotLost() {
        int rounds = 100_000;
        AtomicInteger asked = new AtomicInteger();
        AtomicInteger served = new AtomicInteger();
        Scheduler.Worker worker =
                scheduler.start(
                        "syncer",
                        () -> {
                            served.set(asked.get());
                            return Scheduler.UNTIL_WOKEN;
                        });

        for (int round = 1; round <= rounds; round++) {
            asked.set(round);
            worker.wake();
            while (served.get() < round) {
                Thread.onSpinWait();
            }
        }

        worker.stop();
        assertThat(served).hasValue(rounds);
    }

    /**
     * Each writer queues a request, wakes the worker and waits for the result, as synced writers
     * do.
     */
    @Test
    void wake_byManyThreads_noneIsLost() throws InterruptedException {
        int writers = 4;
        int rounds = 10_000;
        ConcurrentLinkedQueue<CompletableFuture<Void>> waiting = new ConcurrentLinkedQueue<>();
        Scheduler.Worker worker =
                scheduler.start(
                        "syncer",
                        () -> {
                            for (var w = waiting.poll(); w != null; w = waiting.poll()) {
                                w.complete(null);
                            }
                            return Scheduler.UNTIL_WOKEN;
                        });
        AtomicInteger served = new AtomicInteger();

        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < writers; i++) {
            threads.add(
                    Thread.ofPlatform()
                            .daemon()
                            .start(() -> {
                                for (int round = 0; round < rounds; round++) {
                                    CompletableFuture<Void> mine = new CompletableFuture<>();
                                    waiting.add(mine);
                                    worker.wake();
                                    scheduler.await(mine);
                                    served.incrementAndGet();
                                }
                            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(served).hasValue(writers * rounds);
        worker.stop();
    }

    @Test
    void call_runsOnAnEngineThread_whichRunsNestedCallsItself() throws Exception {
        Thread thread = Objects.requireNonNull(scheduler.call("open", Thread::currentThread));

        assertThat(thread).isInstanceOf(EngineThread.class);
        assertThat(thread.getName()).doesNotContain("open");
        assertThat(scheduler.call("open", this::callName)).isEqualTo("logkv-test-open");
    }

    @Test
    void awaitAndCall_onAnInterruptedVirtualThread_finishAndKeepTheFlag() throws Exception {
        CompletableFuture<String> future = new CompletableFuture<>();
        CompletableFuture<Thread> waiter = new CompletableFuture<>();
        List<String> seen = new ArrayList<>();
        Thread virtual =
                Thread.ofVirtual()
                        .start(() -> {
                            Thread.currentThread().interrupt();
                            waiter.complete(Thread.currentThread());
                            seen.add(scheduler.await(future));
                            seen.add("flag " + Thread.currentThread().isInterrupted());
                            seen.add(callName());
                            seen.add("flag " + Thread.currentThread().isInterrupted());
                        });
        awaitState(waiter.join(), Thread.State.TIMED_WAITING);
        virtual.interrupt();

        future.complete("done");
        virtual.join();

        assertThat(seen).containsExactly("done", "flag true", "logkv-test-call", "flag true");
    }

    private String callName() {
        try {
            return scheduler.call("call", () -> Thread.currentThread().getName());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static long sleepAfter(CompletableFuture<Thread> pass) {
        pass.complete(Thread.currentThread());
        return Scheduler.UNTIL_WOKEN;
    }

    private static void awaitFlagCleared(Thread thread) {
        while (thread.isInterrupted()) {
            Thread.onSpinWait();
        }
    }

    private static void awaitState(Thread thread, Thread.State state) {
        while (thread.getState() != state) {
            Thread.onSpinWait();
        }
    }
}
