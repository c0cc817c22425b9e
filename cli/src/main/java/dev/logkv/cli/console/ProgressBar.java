package dev.logkv.cli.console;

import java.io.PrintStream;
import java.util.Locale;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * A one-line progress bar with rate and remaining time. It is drawn only if standard error is a
 * terminal, and closing it erases the line. Not thread-safe.
 */
public final class ProgressBar implements AutoCloseable {

    /** The total when the amount of work is unknown. */
    public static final long UNKNOWN = -1;

    private static final int CELLS = 30;
    private static final long REDRAW_NANOS = 100_000_000;
    private static final long LINE_NANOS = 10_000_000_000L;

    /** The longest remaining time that is shown. Longer estimates come from too small a sample. */
    private static final long SECONDS_LEFT_MAX = 100 * 3600;

    private static final String CLEAR_LINE = "\r\033[K";

    private final PrintStream terminal;
    private final boolean isWatched;
    private final String label;
    private long total;
    private final LongFunction<String> unit;
    private final LongSupplier nanoClock;
    private final long started;
    private long drawn;
    private boolean isVisible;
    private boolean printsLines;

    /**
     * Starts a bar on standard error; see {@link #ProgressBar(PrintStream, boolean, String, long,
     * LongFunction, LongSupplier)}.
     */
    public static ProgressBar on(
            Streams streams, String label, long total, LongFunction<String> unit) {
        return new ProgressBar(
                streams.err(), streams.isWatched(), label, total, unit, System::nanoTime);
    }

    /** Returns a bar that prints nothing. */
    public static ProgressBar none() {
        return new ProgressBar(System.err, false, "", UNKNOWN, Long::toString, () -> 0);
    }

    /**
     * Starts a bar.
     *
     * @param label a one-word name of the work
     * @param total the amount of work, or {@link #UNKNOWN}
     * @param unit formats an amount of work
     * @param nanoClock the time in nanoseconds
     */
    ProgressBar(
            PrintStream terminal,
            boolean isWatched,
            String label,
            long total,
            LongFunction<String> unit,
            LongSupplier nanoClock) {
        this.terminal = terminal;
        this.isWatched = isWatched;
        this.label = label;
        this.total = total;
        this.unit = unit;
        this.nanoClock = nanoClock;
        started = nanoClock.getAsLong();
        drawn = started;
    }

    /** Sets whether to print a plain line every ten seconds if there is no terminal. */
    public void printLines(boolean isEnabled) {
        printsLines = isEnabled;
    }

    /** Reports progress together with a total that only becomes known during the work. */
    public void update(long done, long total) {
        this.total = total;
        update(done);
    }

    /**
     * Reports progress. Cheap enough to call for every record: it redraws at most ten times a
     * second.
     */
    public void update(long done) {
        if (!isWatched && !printsLines) {
            return;
        }
        long now = nanoClock.getAsLong();
        if (now - drawn >= (isWatched ? REDRAW_NANOS : LINE_NANOS)) {
            drawn = now;
            isVisible = isWatched;
            String line = line(done, now - started);
            terminal.print(isWatched ? CLEAR_LINE + line : "logkv: " + line + "\n");
            terminal.flush();
        }
    }

    private String line(long done, long nanos) {
        double perSecond = done * 1e9 / Math.max(1, nanos);
        String rate = unit.apply(Math.round(perSecond)) + "/s";
        if (total <= 0) {
            return "%s  %s  %s".formatted(label, unit.apply(done), rate);
        }
        double fraction = Math.min(1, (double) done / total);
        int full = (int) (fraction * CELLS);
        long left = (long) Math.ceil((total - done) / Math.max(1e-9, perSecond));
        return String.format(
                Locale.ROOT,
                "%s  %s %3d%%  %s%s",
                label,
                isWatched
                        ? "[" + "#".repeat(full) + ".".repeat(CELLS - full) + "]"
                        : unit.apply(done) + " of " + unit.apply(total) + " ",
                (int) (fraction * 100),
                rate,
                left > SECONDS_LEFT_MAX ? "" : "  " + Humanize.clock(Math.max(0, left)) + " left");
    }

    /** Erases the line, so that later output starts on a clean one. */
    @Override
    public void close() {
        if (isVisible) {
            terminal.print(CLEAR_LINE);
            terminal.flush();
            isVisible = false;
        }
    }
}
