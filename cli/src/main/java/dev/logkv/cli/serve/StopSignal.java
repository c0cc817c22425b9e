package dev.logkv.cli.serve;

import dev.logkv.cli.command.ExitCodes;
import java.util.concurrent.CompletableFuture;

/**
 * Turns SIGTERM, SIGINT and SIGHUP into a request to stop. Its shutdown hook waits until the
 * command has finished, and then ends the process with the command's exit code instead of the
 * signal's.
 */
final class StopSignal implements AutoCloseable {

    private final CompletableFuture<Boolean> received = new CompletableFuture<>();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final Thread hook = Thread.ofPlatform().name("logkv-stop").unstarted(this::exit);
    private volatile boolean isStarting = true;

    StopSignal() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /**
     * Runs an action when a signal arrives. Before this call, a signal ends the process at once,
     * because opening a store can wait for long and is safe to abandon.
     */
    void onSignal(Runnable action) {
        isStarting = false;
        var _ = received.thenRun(action);
    }

    /** Sets and returns the exit code. */
    int exitWith(int code) {
        exitCode.complete(code);
        return code;
    }

    private void exit() {
        if (!isStarting) {
            received.complete(true);
            Runtime.getRuntime().halt(exitCode.join());
        }
    }

    @Override
    public void close() {
        // Takes effect only if an Error has prevented the call to exitWith.
        exitCode.complete(ExitCodes.DEFECT);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The hook is running.
        }
    }
}
