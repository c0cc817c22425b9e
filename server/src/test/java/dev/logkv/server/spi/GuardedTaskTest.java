package dev.logkv.server.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link Shortage}. */
@Timeout(60)
class GuardedTaskTest {
    @Test
    void periodic_runsOutOfMemory_isNotCancelled() throws InterruptedException {
        var runs = new CountDownLatch(3);
        Runnable task =
                Shortage.periodic(
                        "test",
                        () -> {
                            runs.countDown();
                            throw new OutOfMemoryError("injected");
                        });
        try (var thread = Executors.newSingleThreadScheduledExecutor()) {
            var timer = thread.scheduleWithFixedDelay(task, 0, 1, TimeUnit.MILLISECONDS);
            runs.await();

            assertThat(timer.isDone()).isFalse();
        }
    }

    @Test
    void start_withoutAThread_tellsAHandlerThatLacksMemoryAgain() {
        var cause = new OutOfMemoryError("unable to create native thread");
        var told = new ArrayList<Throwable>();

        Shortage.start(
                _ -> {
                    throw cause;
                },
                () -> {},
                failure -> {
                    told.add(failure);
                    if (told.size() == 1) {
                        throw new OutOfMemoryError("Java heap space");
                    }
                });

        assertThat(told).containsExactly(cause, cause).allMatch(Shortage::isOfThreads);
    }
}
