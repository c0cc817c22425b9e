package dev.logkv.cli.serve;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/**
 * Selects what an operator sees of Ratis's log: its errors, and its warnings about storage. Its
 * other warnings repeat several times a second that a peer is down, which the node reports once.
 * Thread-safe.
 */
final class RatisLogFilter implements Filter {

    /** The parent of the loggers of Ratis and of its shaded gRPC and Netty. */
    static final String LOGGER = "org.apache.ratis";

    private static final List<String> STORAGE =
            List.of(LOGGER + ".server.raftlog.", LOGGER + ".server.storage.");

    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

    /**
     * When each recent message was last shown. The key is the logger's name plus the message
     * without its digits.
     */
    private final Map<String, Instant> shown = new HashMap<>();

    @Override
    public synchronized boolean isLoggable(LogRecord record) {
        String logger = String.valueOf(record.getLoggerName());
        if (!logger.startsWith(LOGGER)) {
            return true;
        }
        Level least = STORAGE.stream().anyMatch(logger::startsWith) ? Level.WARNING : Level.SEVERE;
        if (record.getLevel().intValue() < least.intValue()) {
            return false;
        }
        Instant now = record.getInstant();
        shown.values()
                .removeIf(
                        time -> Duration.between(time, now).abs().compareTo(REPEAT_INTERVAL) >= 0);
        String message = logger + " " + String.valueOf(record.getMessage()).replaceAll("\\d+", "");
        return shown.putIfAbsent(message, now) == null;
    }
}
