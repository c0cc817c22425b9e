package dev.logkv.engine.backup;

import java.lang.System.Logger.Level;

/** Logs for work that must continue even if the logger is broken. Thread-safe. */
final class BackupLog {

    private BackupLog() {}

    /** Logs on the calling thread. An {@link OutOfMemoryError} is left to the caller's retry. */
    static void log(Level level, String message) {
        try {
            System.getLogger("dev.logkv").log(level, message);
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (RuntimeException | Error broken) {
            // A logger whose classes failed to initialize during a shortage stays broken.
        }
    }
}
