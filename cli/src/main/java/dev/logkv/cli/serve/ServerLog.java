package dev.logkv.cli.serve;

import dev.logkv.cli.console.OneLineLoggers;
import java.lang.System.Logger.Level;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Passes what the libraries log through java.util.logging on to the server's log. */
final class ServerLog extends Handler {

    /** Held here, because java.util.logging forgets the level of an unreferenced logger. */
    private static final Logger RATIS = Logger.getLogger(RatisLogFilter.LOGGER);

    /**
     * Lucene asks for the Vector API, which gains a tenth and makes the JVM warn at every start.
     */
    private static final Logger LUCENE = Logger.getLogger("org.apache.lucene");

    private ServerLog() {
        setFormatter(new SimpleFormatter());
    }

    /** Gives all loggers of the process the format of a server's log. */
    static void install(boolean isDebug) {
        OneLineLoggers.useServerFormat(isDebug ? Level.DEBUG : Level.INFO);
        LogManager.getLogManager().reset();
        var handler = new ServerLog();
        if (!isDebug) {
            RATIS.setLevel(java.util.logging.Level.WARNING);
            handler.setFilter(new RatisLogFilter());
            LUCENE.setLevel(java.util.logging.Level.SEVERE);
        }
        Logger.getLogger("").addHandler(handler);
    }

    static void info(String message) {
        OneLineLoggers.print(Level.INFO, message, null);
    }

    static void warn(String message) {
        OneLineLoggers.print(Level.WARNING, message, null);
    }

    @Override
    public void publish(LogRecord record) {
        if (!isLoggable(record)) {
            return;
        }
        // Both APIs use the same numbers for their levels.
        int severity = record.getLevel().intValue();
        Level level =
                severity >= Level.ERROR.getSeverity()
                        ? Level.ERROR
                        : severity >= Level.WARNING.getSeverity() ? Level.WARNING : Level.INFO;
        OneLineLoggers.print(level, getFormatter().formatMessage(record), record.getThrown());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
