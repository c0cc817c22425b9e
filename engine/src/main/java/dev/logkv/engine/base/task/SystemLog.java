package dev.logkv.engine.base.task;

import java.lang.System.Logger.Level;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous writer to the {@link System.Logger} {@code dev.logkv}. The logging backend is
 * user code, which may block or wait for a class that is opening the store. So it is called on its
 * own thread, separate from that of the event listener, which may never return. Thread-safe.
 */
public final class SystemLog {

    private static final String LOGGER = "dev.logkv";

    private record Line(Level level, Supplier<String> message, @Nullable Throwable cause) {}

    private final CallbackDispatcher<Line> lines;

    /** The number of dropped lines already reported. Accessed only by the dispatcher's thread. */
    private long missing;

    SystemLog(Scheduler scheduler) {
        this.lines = new CallbackDispatcher<>(scheduler, "log", this::write);
    }

    /**
     * Logs a line. Never throws, and does not wait for the logger.
     *
     * @param message evaluated when the line is written
     */
    void log(Level level, Supplier<String> message, @Nullable Throwable cause) {
        try {
            lines.send(new Line(level, message, cause));
        } catch (OutOfMemoryError e) {
            // No memory is left to log with. Reporting a fault must not cause another.
        }
    }

    /**
     * Logs on the calling thread, for work that belongs to no open store and must continue even if
     * the logger is broken. An {@link OutOfMemoryError} is left to the caller's retry.
     */
    public static void logNow(Level level, String message) {
        try {
            System.getLogger(LOGGER).log(level, message);
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (RuntimeException | Error broken) {
            // Drop the message. If the logger's classes ran out of memory while they were
            // initialized, every later call fails too.
        }
    }

    /** Waits up to a timeout until all earlier lines are written. */
    boolean await(long millis) {
        return lines.await(millis);
    }

    private void write(Line line) {
        // Look up the logger only now, so that a store that logs nothing never loads it.
        System.Logger logger = System.getLogger(LOGGER);
        write(logger, line);
        long dropped = lines.dropped();
        if (dropped > missing) {
            missing = dropped;
            logger.log(
                    Level.WARNING,
                    String.format(
                            Locale.ROOT,
                            "%,d log messages were dropped so far, because the logger is too slow",
                            dropped));
        }
    }

    private static void write(System.Logger logger, Line line) {
        if (line.cause() == null) {
            logger.log(line.level(), line.message());
        } else {
            logger.log(line.level(), line.message(), line.cause());
        }
    }
}
