package dev.logkv.server.command;

import java.time.Instant;

/** Logs the time at which a database was flushed, so that an operator can restore its keys. */
public final class FlushLog {
    private static final System.Logger LOG = System.getLogger(FlushLog.class.getName());

    private final boolean hasBackup;

    /**
     * Creates the log.
     *
     * @param hasBackup whether the server has a continuous backup; if so, messages say how to
     *     restore it
     */
    public FlushLog(boolean hasBackup) {
        this.hasBackup = hasBackup;
    }

    /** Logs a flush command and its time. Nothing is logged if the command is undone. */
    public void add(Call call, String command) {
        Instant time = Instant.ofEpochMilli(call.now());
        String advice = "; to undo it, restore the backup with --until " + time.minusSeconds(1);
        String line = command + " at " + time + (hasBackup ? advice : "");
        call.defer(() -> LOG.log(System.Logger.Level.INFO, line));
    }
}
