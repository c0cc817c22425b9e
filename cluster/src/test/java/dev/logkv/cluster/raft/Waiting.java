package dev.logkv.cluster.raft;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.RetryException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/** Waits for Ratis's threads to reach a state. */
final class Waiting {
    static final NodeClock CLOCK = new NodeClock(InstantSource.system(), System::nanoTime);
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Waiting() {}

    static boolean waitsIn(Thread thread, String method) {
        return thread.getState() != Thread.State.RUNNABLE
                && Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals(method));
    }

    static void await(BooleanSupplier condition) {
        RetryException.retry(
                CLOCK,
                TIMEOUT,
                () -> {
                    if (!condition.getAsBoolean()) {
                        throw new RetryException("the condition does not hold");
                    }
                    return true;
                });
    }
}
