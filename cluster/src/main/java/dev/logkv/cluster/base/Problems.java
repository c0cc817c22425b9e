package dev.logkv.cluster.base;

import dev.logkv.server.spi.Shortage;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Logs warnings about recurring problems, each distinct message at most once a minute. Thread-safe.
 */
public final class Problems {
    public static final System.Logger LOG = System.getLogger("dev.logkv.cluster");

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<String, Long> loggedNanos = new HashMap<>();
    private final NodeClock clock;

    public Problems(NodeClock clock) {
        this.clock = clock;
    }

    public synchronized void warn(String message) {
        long now = clock.nanos();
        loggedNanos.values().removeIf(then -> now - then >= REPEAT_NANOS);
        if (loggedNanos.putIfAbsent(message, now) == null) {
            LOG.log(Level.WARNING, message);
        }
    }

    /**
     * Logs a rare event on a new thread, so that the caller does not block if the log's disk hangs.
     */
    public static void logLater(Level level, String message) {
        Shortage.start(
                Thread.ofPlatform().daemon()::start,
                () -> LOG.log(level, message),
                _ -> LOG.log(level, message));
    }

    public static void info(String message) {
        LOG.log(Level.INFO, message);
    }

    /** Returns the message of the innermost cause. */
    public static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return Objects.requireNonNullElse(root.getMessage(), root.toString());
    }
}
