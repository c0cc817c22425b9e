package dev.logkv.server.command;

import java.time.Instant;

/** Logs when all keys of a database were deleted, which an operator needs to undo that. */
public final class FlushLog {
    private static final System.Logger LOG = System.getLogger(FlushLog.class.getName());

    private final boolean hasBackup;

    /** Takes whether the server has a continuous backup, from which a restore could undo it. */
    public FlushLog(boolean hasBackup) {
        this.hasBackup = hasBackup;
    }

    /** Logs a command with its round's time, unless it is undone. */
    public void add(Call call, String command) {
        Instant time = Instant.ofEpochMilli(call.now());
        String advice = "; to undo it, restore the backup with --until " + time.minusSeconds(1);
        String line = command + " at " + time + (hasBackup ? advice : "");
        call.defer(() -> LOG.log(System.Logger.Level.INFO, line));
    }
}
