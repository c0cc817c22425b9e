package dev.logkv.engine.base.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The timeout catches a lost wake-up. It needs a separate thread because the wait ignores
 * interrupts.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class EngineThreadsTest {

    private final ThreadScheduler scheduler =
            new ThreadScheduler("logkv-test-", new EngineThreads());

    /** More workers block than the pool has threads, without notifying the scheduler. */
    @Test
    void start_everyThreadBlocked_oneMoreComesForTheNextWorker() throws InterruptedException {
        int blocked = 3 * EngineThreads.THREADS_MAX;
        CountDownLatch all = new CountDownLatch(blocked);
        CompletableFuture<Void> release = new CompletableFuture<>();
        List<Scheduler.Worker> workers = new ArrayList<>();
        for (int i = 0; i < blocked; i++) {
            workers.add(
                    scheduler.start(
                            "blocked",
                            () -> {
                                all.countDown();
                                release.join();
                                return Scheduler.UNTIL_WOKEN;
                            }));
        }

        all.await();

        release.complete(null);
        workers.forEach(Scheduler.Worker::stop);
        assertThat(all.getCount()).isZero();
    }

    @Test
    void stop_ofTheLastWorker_endsAllThreads() throws InterruptedException {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        List<Scheduler.Worker> workers = new ArrayList<>();
        CountDownLatch began = new CountDownLatch(20);
        for (int i = 0; i < 20; i++) {
            workers.add(
                    scheduler.start(
                            "worker",
                            () -> {
                                threads.add(Thread.currentThread());
                                began.countDown();
                                return 1;
                            }));
        }
        began.await();

        workers.forEach(Scheduler.Worker::stop);

        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(threads).isNotEmpty().noneMatch(Thread::isAlive);
    }

    /**
     * Runs many workers on few threads while some of them stop. Each wake-up must be followed by a
     * pass that sees the waker's writes, and a worker's passes must not overlap.
     */
    @Test
    void wake_ofManyWorkersByManyThreads_noneIsLostAndNoPassesOverlap()
            throws InterruptedException {
        int wakers = 3;
        int rounds = 20_000;
        List<Counting> counting = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            counting.add(new Counting(scheduler, i % 4 == 0 ? 1 : Scheduler.UNTIL_WOKEN));
        }
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < wakers; i++) {
            SplittableRandom random = new SplittableRandom(i);
            threads.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int round = 0; round < rounds; round++) {
                                    counting.get(random.nextInt(40)).ask();
                                }
                            }));
        }
        for (int i = 0; i < 200; i++) {
            Counting passing = new Counting(scheduler, 1);
            passing.ask();
            passing.worker.stop();
            passing.checkNoPassFollows();
        }
        for (Thread thread : threads) {
            thread.join();
        }

        counting.forEach(Counting::awaitServed);

        counting.forEach(each -> each.worker.stop());
        assertThat(counting).noneMatch(each -> each.overlapped.get());
    }

    /** A worker that publishes the number of requests it has served. */
    private static final class Counting {

        private final AtomicInteger asked = new AtomicInteger();
        private final AtomicBoolean running = new AtomicBoolean();
        private final AtomicBoolean overlapped = new AtomicBoolean();
        private final long delayMillis;
        private final Scheduler.Worker worker;
        private volatile int served;
        private volatile int passes;

        Counting(Scheduler scheduler, long delayMillis) {
            this.delayMillis = delayMillis;
            this.worker = scheduler.start("counting", this::pass);
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // passes do not overlap
        private long pass() {
            if (!running.compareAndSet(false, true)) {
                overlapped.set(true);
            }
            passes++;
            served = asked.get();
            running.set(false);
            return delayMillis;
        }

        void ask() {
            asked.incrementAndGet();
            worker.wake();
        }

        void awaitServed() {
            while (served < asked.get()) {
                Thread.onSpinWait();
            }
        }

        void checkNoPassFollows() {
            int ended = passes;
            worker.wake();
            worker.stop();
            assertThat(running).isFalse();
            assertThat(passes).isEqualTo(ended);
        }
    }
}
