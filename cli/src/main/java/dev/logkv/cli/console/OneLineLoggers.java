package dev.logkv.cli.console;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.text.MessageFormat;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Objects;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/** Makes loggers that print warnings and errors on standard error, each on one line. */
public final class OneLineLoggers extends System.LoggerFinder {

    private static final ThreadLocal<@Nullable Boolean> IS_THREAD_MUTED =
            new InheritableThreadLocal<>();

    private static volatile boolean isServer;
    private static volatile boolean isMuted;
    private static volatile Level ownLevel = Level.WARNING;

    /** Called once by the JDK, when the first logger is requested. */
    public OneLineLoggers() {}

    @Override
    public System.Logger getLogger(String name, Module module) {
        return new OneLineLogger(name);
    }

    /**
     * Switches to the server's log format, which starts each line with the UTC time and the level.
     * Other libraries' INFO messages are then printed too.
     *
     * @param least the lowest level to print for LogKV's own loggers
     */
    public static void useServerFormat(Level least) {
        ownLevel = least;
        isServer = true;
    }

    /** Sets whether all messages are dropped. */
    public static void setMuted(boolean muted) {
        isMuted = muted;
    }

    /**
     * Sets whether the messages of the calling thread are dropped. The threads that it creates
     * inherit the setting, except for the engine's.
     */
    public static void setThreadMuted(boolean muted) {
        IS_THREAD_MUTED.set(muted);
    }

    /** Prints a message. Appends the exception unless the message already contains its text. */
    public static void print(Level level, @Nullable String message, @Nullable Throwable thrown) {
        if (isMuted || Objects.equals(IS_THREAD_MUTED.get(), true)) {
            return;
        }
        String text = String.valueOf(message);
        boolean isSaid =
                thrown == null
                        || text.contains(Objects.toString(thrown.getMessage(), thrown.toString()));
        String prefix =
                isServer
                        ? String.format(
                                Locale.ROOT,
                                "%1$tFT%1$tT.%1$tLZ %2$s ",
                                OffsetDateTime.now(ZoneOffset.UTC),
                                level)
                        : "logkv: ";
        System.err.println(prefix + KeyText.onOneLine(isSaid ? text : text + ": " + thrown));
        if (isServer && level == Level.ERROR && thrown != null && isBug(thrown)) {
            // Print the trace now: a server's failure may not recur in a rerun with --debug.
            thrown.printStackTrace(System.err);
        }
    }

    private static boolean isBug(Throwable thrown) {
        return !(thrown instanceof LogKVException
                || thrown instanceof IOException
                || thrown instanceof OutOfMemoryError);
    }

    private record OneLineLogger(String name) implements System.Logger {

        @Override
        public String getName() {
            return name;
        }

        @Override
        public boolean isLoggable(Level level) {
            Level others = isServer ? Level.INFO : Level.WARNING;
            return level != Level.OFF
                    && level.compareTo(name.startsWith("dev.logkv") ? ownLevel : others) >= 0;
        }

        @Override
        public void log(
                Level level,
                @Nullable ResourceBundle bundle,
                @Nullable String message,
                @Nullable Throwable thrown) {
            if (isLoggable(level)) {
                print(level, message, thrown);
            }
        }

        @Override
        public void log(
                Level level,
                @Nullable ResourceBundle bundle,
                @Nullable String format,
                @Nullable Object... parameters) {
            if (isLoggable(level)) {
                // parameters is null for a message that has none
                print(
                        level,
                        format == null || parameters == null || parameters.length == 0
                                ? format
                                : new MessageFormat(format, Locale.ROOT).format(parameters),
                        null);
            }
        }
    }
}
