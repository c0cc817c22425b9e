package dev.logkv.cli.command;

import dev.logkv.cli.console.Interruption;
import dev.logkv.cli.console.Streams;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Has long work say what it has done when Ctrl-C ends it. On the command line the JVM ends then,
 * and waits a moment for that; in the shell only the command ends. Closed when the work is over.
 */
public final class InterruptReporter implements AutoCloseable {

    /** Work that waits for its input does not see that it is to end. */
    private static final long PATIENCE_MILLIS = 1_000;

    private final Streams streams;
    private final Supplier<String> state;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicBoolean isSaid = new AtomicBoolean();
    private final Thread atExit = Thread.ofPlatform().name("logkv-end").unstarted(this::end);

    /**
     * @param state says what is done by now; called once, by any thread
     */
    public InterruptReporter(Streams streams, Supplier<String> state) {
        this.streams = streams;
        this.state = state;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Runs work that checks for interruptions, and returns the exit code. */
    public int run(Runnable work) {
        try {
            work.run();
            return ExitCodes.OK;
        } catch (Interruption e) {
            say();
            return ExitCodes.INTERRUPTED;
        }
    }

    private void end() {
        streams.interrupt();
        try {
            if (!ended.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
                say();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void say() {
        if (!isSaid.getAndSet(true)) {
            streams.say("interrupted; " + state.get());
        }
    }

    @Override
    public void close() {
        ended.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // the JVM is ending, and the hook runs
        }
    }
}
