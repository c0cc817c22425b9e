package dev.logkv.cli.command;

import dev.logkv.ProgressListener;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.console.WatchedWork;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs an engine operation that reports its progress in bytes, such as a backup or a verification,
 * and shows a progress bar, or periodic lines without a terminal.
 */
public final class ProgressTask {

    private ProgressTask() {}

    /** Like {@link #of}, for work without a result. */
    public static void run(
            Streams streams, String label, boolean isQuiet, Consumer<ProgressListener> work) {
        of(
                streams,
                label,
                isQuiet,
                listener -> {
                    work.accept(listener);
                    return true;
                });
    }

    /**
     * Runs the work and returns its result. Ctrl-C cancels the work at its next report.
     *
     * @param label a one-word name for the progress bar
     * @param isQuiet whether to omit the periodic progress lines that are printed without a
     *     terminal
     */
    public static <T> T of(
            Streams streams, String label, boolean isQuiet, Function<ProgressListener, T> work) {
        var result = new AtomicReference<T>();
        var bytesDone = new AtomicLong();
        var bytesTotal = new AtomicLong();
        var isAbandoned = new AtomicBoolean();
        ProgressListener listener =
                (done, total) -> {
                    if (isAbandoned.get()) {
                        throw new CancellationException();
                    }
                    bytesTotal.set(total);
                    bytesDone.set(done);
                };
        try (var progress = ProgressBar.on(streams, label, ProgressBar.UNKNOWN, Humanize::bytes)) {
            progress.printLines(!isQuiet);
            WatchedWork.run(
                    streams,
                    label,
                    () -> result.set(work.apply(listener)),
                    () -> progress.update(bytesDone.get(), bytesTotal.get()));
        } finally {
            isAbandoned.set(true);
        }
        return result.get();
    }
}
