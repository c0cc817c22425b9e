package dev.logkv.server.lane;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LoadersTest {

    @Test
    void runLarge_moreWaitingThanLoaders_leavesSmallReadsRunning() {
        var loaders = new Loaders(new ConcurrentLinkedQueue<Runnable>()::add);
        var gate = new Semaphore(0);
        var ran = new AtomicInteger();
        Runnable large =
                () ->
                        loaders.runLarge(
                                () -> {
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
