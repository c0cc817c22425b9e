package dev.logkv.cli.migrate.report;

import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows a bar on a terminal, or else a line every few seconds. It also notices Ctrl-C, and retries
 * work that makes no progress because of an {@link Outage}.
 */
public final class ProgressReporter implements AutoCloseable {

    private static final Duration LINE_INTERVAL = Duration.ofSeconds(3);

    /** The minimum number of attempts, even if a single slow attempt exceeds the retry timeout. */
    private static final int ATTEMPTS_MIN = 3;

    private final Streams streams;
    private final boolean isQuiet;
    private final boolean printsLines;
    private final Duration timeout;

    private final Pace pace = Pace.REAL;
    private ProgressBar bar = ProgressBar.none();
    private LongSupplier readBytes = () -> 0;
    private @Nullable Supplier<String> status;
    private String label = "";
    private long total;
    private long done;
    private long startBytes;
    private long lineNanos;

    public ProgressReporter(Streams streams, boolean isQuiet, Duration timeout) {
        this.streams = streams;
        this.isQuiet = isQuiet;
        this.timeout = timeout;
        printsLines = !isQuiet && !streams.isWatched();
    }

    /**
     * Starts a phase.
     *
     * @param keys its number of keys, or {@link ProgressBar#UNKNOWN}
     */
    public void begin(String phase, long keys) {
        bar.close();
        if (!isQuiet) {
            bar = ProgressBar.on(streams, phase, keys, count -> Humanize.count(count) + " keys");
        }
        status = null;
        label = phase;
        total = keys;
        done = 0;
        startBytes = readBytes.getAsLong();
        lineNanos = pace.nanos();
    }

    /** Sets the counter from which progress lines take the number of bytes read. */
    public void measure(LongSupplier bytes) {
        readBytes = bytes;
    }

    /** Starts an open-ended phase, which prints the given status line every few seconds. */
    public void describe(Supplier<String> line) {
        bar.close();
        bar = ProgressBar.none();
        status = line;
        lineNanos = pace.nanos();
    }

    public long done() {
        return done;
    }

    /**
     * Updates the progress display and checks for Ctrl-C.
     *
     * @param keys the number of newly finished keys; 0 while working on a large key, or negative if
     *     keys must be processed again
     */
    public void advance(long keys) {
        streams.checkInterrupted();
        done += keys;
        bar.update(done);
        if (status != null && pace.hasPassed(LINE_INTERVAL, lineNanos)) {
            lineNanos = pace.nanos();
            say(status.get());
        } else if (status == null && printsLines && pace.hasPassed(LINE_INTERVAL, lineNanos)) {
            lineNanos = pace.nanos();
            String whole = total < done ? "" : " of " + Humanize.count(total);
            String read = Humanize.bytes(readBytes.getAsLong() - startBytes);
            streams.say(label + ": " + Humanize.count(done) + whole + " keys, " + read + " read");
        }
    }

    /** Prints a line unless the command is quiet. */
    public void say(String message) {
        if (!isQuiet) {
            warn(message);
        }
    }

    public void warn(String message) {
        bar.close();
        streams.say(message);
    }

    /** Runs work that is safe to repeat from its start, until it succeeds or the timeout ends. */
    public <T> T retry(Supplier<T> work) {
        long failedNanos = 0;
        for (int attempt = 1; ; attempt++) {
            try {
                return work.get();
            } catch (Outage e) {
                if (attempt == 1) {
                    failedNanos = pace.nanos();
                    say(e.getMessage() + "; retrying");
                } else if (attempt >= ATTEMPTS_MIN && pace.hasPassed(timeout, failedNanos)) {
                    throw CommandFailure.unusable(String.valueOf(e.getMessage()));
                }
                streams.checkInterrupted();
                pace.pause();
            }
        }
    }

    /** Like {@link #retry}, for work without a result. */
    public void repeat(Runnable work) {
        retry(() -> {
            work.run();
            return true;
        });
    }

    @Override
    public void close() {
        bar.close();
    }
}
