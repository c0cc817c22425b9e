package dev.logkv.cli.command;

import dev.logkv.cli.console.Interruption;
import dev.logkv.cli.console.Streams;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Reports how far a long-running command got when Ctrl-C interrupts it. On the command line, a
 * shutdown hook delays the exit briefly for this; in the shell, only the command ends. Close it
 * when the work is done.
 */
public final class InterruptReporter implements AutoCloseable {

    /**
     * How long the shutdown hook waits for the work to stop before it prints the report itself.
     * Work that is blocked on input never notices the interruption.
     */
    private static final long PATIENCE_MILLIS = 1_000;

    private final Streams streams;
    private final Supplier<String> state;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicBoolean isSaid = new AtomicBoolean();
    private final Thread atExit = Thread.ofPlatform().name("logkv-end").unstarted(this::end);

    /**
     * Registers the shutdown hook.
     *
     * @param state describes the progress so far; called at most once, by any thread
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
            // the JVM is already shutting down
        }
    }
}
