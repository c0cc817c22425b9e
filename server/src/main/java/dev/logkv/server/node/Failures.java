package dev.logkv.server.node;

import dev.logkv.LogKVException;
import dev.logkv.server.connection.Client;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.ScriptException;
import dev.logkv.server.spi.Shortage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Translates failures of the store and of the server into error replies, and logs them.
 * Thread-safe.
 */
public final class Failures {
    private static final System.Logger LOG = System.getLogger(Failures.class.getName());

    /** A failure that repeats for every request is logged only this often. */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<Class<?>, Long> loggedNanos = new HashMap<>();

    /** Returns the error reply for a failure. Any thread may call this. */
    public static String reply(Throwable failure) {
        return switch (failure) {
            case LogKVException.OutOfSpace e -> "DISKFULL " + e.getMessage();
            case LogKVException.Corruption e -> "CORRUPT " + e.getMessage();
            case LogKVException.ReadOnly e -> "MISCONF " + e.getMessage();
            case LogKVException e -> "IOERR " + e.getMessage();
            case OutOfMemoryError e when Shortage.isOfThreads(e) ->
                    "OOM the server cannot start a thread";
            case OutOfMemoryError _ -> "OOM the server's heap is exhausted";
            default -> "ERR internal error: " + failure;
        };
    }

    public static CommandException diskFull() {
        return CommandException.abort(
                "DISKFULL the disk is full, so commands that add data are refused; reads and deletes still work");
    }

    /** Returns the error for a command that has thrown. */
    public CommandException ofCommand(Throwable failure) {
        if (failure instanceof CommandException reply) {
            return reply;
        }
        return CommandException.abort(
                describe(failure)
                        + (failure instanceof OutOfMemoryError ? "; nothing was changed" : ""));
    }

    /** Returns the error reply for a commit that has failed. */
    public String ofCommit(Throwable failure) {
        Throwable cause = unwrap(failure);
        return describe(cause)
                + (cause instanceof LogKVException.Io || cause instanceof OutOfMemoryError
                        ? "; the write may or may not have been stored"
                        : "");
    }

    /** Logs a script that has exceeded a limit, because it has probably delayed all clients. */
    public void logAbort(String sha, Client client, ScriptException cause) {
        if (isDue(cause.getClass())) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "aborted script "
                            + sha
                            + " of client "
                            + client.transport().remoteAddress()
                            + ": "
                            + cause.getMessage());
        }
    }

    /** Returns the cause of a {@link CompletionException}, or any other failure unchanged. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }

    private String describe(Throwable failure) {
        String reply = reply(failure);
        if (isDue(failure.getClass())) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    reply,
                    failure instanceof LogKVException ? null : failure);
        }
        return Text.utf8(reply);
    }

    /**
     * Returns whether the rate limit for this class of failure allows a log message now. If so,
     * starts a new interval.
     */
    private synchronized boolean isDue(Class<?> kind) {
        long now = System.nanoTime();
        Long last = loggedNanos.get(kind);
        boolean isDue = last == null || now - last >= LOG_INTERVAL_NANOS;
        if (isDue) {
            loggedNanos.put(kind, now);
        }
        return isDue;
    }
}
