package dev.logkv.server.command;

import java.time.Instant;

/** Logs when all keys of a database were deleted, which an operator needs to undo that. */
public final class FlushLog {
    private static final System.Logger LOG = System.getLogger(FlushLog.class.getName());

    private FlushLog() {}

    /** Logs a command with its round's time, unless it is undone. */
    public static void add(Call call, String command) {
        Instant time = Instant.ofEpochMilli(call.now());
        String line =
                "%s at %s; to undo it, restore the backup with --until %s"
                        .formatted(command, time, time.minusSeconds(1));
        call.defer(() -> LOG.log(System.Logger.Level.INFO, line));
    }
}
