package dev.logkv.server.lane;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class LoadersTest {
    @AutoClose
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

    @ParameterizedTest
    @CsvSource({Long.MAX_VALUE + ", 3", "0, 20"})
    void batch_ofEndedLoads_yieldsToOtherWorkUntilItsTimeIsOver(long spreadNanos, int endedFirst)
            throws InterruptedException {
        var loaders = new Loaders(loop, spreadNanos);
        var read = new Semaphore(0);
        var ended = new CountDownLatch(20);
        var seen = new CompletableFuture<Long>();
        loop.execute(() -> {
            for (int i = 0; i < 20; i++) {
                loaders.add(new Loaders.Load(List.of(read::release), ended::countDown));
            }
            loaders.flush();
            read.acquireUninterruptibly(20);
            loaders.close(); // all loads are now in one batch
            loop.execute(() -> seen.complete(20 - ended.getCount()));
        });

        assertThat(seen.join()).isEqualTo(endedFirst);
        ended.await();
    }

    @Test
    void runLarge_moreWaitingThanLoaders_leavesSmallReadsRunning() {
        var loaders = new Loaders(loop, 0);
        var gate = new Semaphore(0);
        var ran = new AtomicInteger();
        Runnable large =
                () ->
                        loaders.runLarge(() -> {
                            ran.incrementAndGet();
                            gate.acquireUninterruptibly();
                        });
        int count = Loaders.THREADS_MAX + 10;
        var small = new CompletableFuture<Integer>();
        Collections.nCopies(count, large)
                .forEach(read -> loaders.add(new Loaders.Load(List.of(read), () -> {})));
        loaders.add(new Loaders.Load(List.of(() -> small.complete(ran.get())), () -> {}));

        loaders.flush();

        assertThat(small.join()).isLessThanOrEqualTo(Loaders.LARGE_MAX);
        gate.release(count);
        loaders.close();
    }
}
