package dev.logkv.server.command;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Logs the time at which a database was flushed, so that an operator can restore its keys. */
public final class FlushLog {
    private static final System.Logger LOG = System.getLogger(FlushLog.class.getName());

    /** The text before the time to restore to, or null if the server has no backup. */
    private final @Nullable String advice;

    /**
     * Creates the log.
     *
     * @param hasBackup whether the server has a continuous backup; if so, messages say how to
     *     restore it
     * @param isCluster whether other nodes may have flushed their shards earlier
     */
    public FlushLog(boolean hasBackup, boolean isCluster) {
        String where =
                isCluster ? "take the earliest such time from the logs of all nodes, and " : "";
        advice = hasBackup ? "; to undo it, " + where + "restore the backup with --until " : null;
    }

    /** Logs a flush command and its time. Nothing is logged if the command is undone. */
    public void add(Call call, String command) {
        Instant time = Instant.ofEpochMilli(call.now());
        String line =
                command + " at " + time + (advice == null ? "" : advice + time.minusSeconds(1));
        call.defer(() -> LOG.log(System.Logger.Level.INFO, line));
    }
}
