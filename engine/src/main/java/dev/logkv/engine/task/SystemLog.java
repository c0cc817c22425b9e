package dev.logkv.engine.task;

import java.lang.System.Logger.Level;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the engine tells the {@link System.Logger} {@code dev.logkv}. Behind that is code of the
 * user, too: it may block, or wait for a class that opens the store. So it is called on a thread of
 * its own, and not on the one that calls the event listener, which may never return.
 *
 * <p>May be used by many threads.
 */
final class SystemLog {

    private static final String LOGGER = "dev.logkv";

    private record Line(Level level, Supplier<String> message, @Nullable Throwable cause) {}

    private final CallbackDispatcher<Line> lines;

    /** How many lines were said to be missing. Only for the courier. */
    private long missing;

    SystemLog(Scheduler scheduler) {
        this.lines = new CallbackDispatcher<>(scheduler, "log", this::write);
    }

    /**
     * Logs a line. Never throws, and does not wait for the logger.
     *
     * @param message made when it is written
     */
    void log(Level level, Supplier<String> message, @Nullable Throwable cause) {
        try {
            lines.send(new Line(level, message, cause));
        } catch (OutOfMemoryError e) {
            // Nothing is left to tell it with. Reporting a fault must not become one.
        }
    }

    /** Waits until what was logged before is written, but not longer than told. */
    boolean await(long millis) {
        return lines.await(millis);
    }

    private void write(Line line) {
        System.Logger logger = System.getLogger(LOGGER); // here: a quiet store never loads one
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
