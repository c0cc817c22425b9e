package dev.logkv.cli.feed;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.CountedInput;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.rows.RowFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.ZipException;

/**
 * Applies a file of batches to a store, with progress and error reporting. Shared by {@code write}
 * and {@code apply}.
 */
final class BatchFile {

    private final Streams streams;
    private final InputFile file;

    BatchFile(Streams streams, InputFile file) {
        this.streams = streams;
        this.file = file;
    }

    /**
     * Applies all batches, prints a summary, and returns the exit code.
     *
     * @param store opens the store; called only after the file was opened
     * @param writers creates the writer for the open store
     * @param isQuiet whether to omit the summary
     */
    int store(Supplier<Stores.Session> store, Function<LogKV, BatchWriter> writers, boolean isQuiet)
            throws IOException {
        long total = file.bytes();
        try (var input = new CountedInput(file.open(streams));
                var lines = new BatchReader(input);
                Stores.Session session = store.get()) {
            long started = System.nanoTime();
            BatchWriter writer = writers.apply(session.db());
            int exitCode = write(writer, lines, input, total);
            if (exitCode == ExitCodes.OK && !isQuiet) {
                report(writer, System.nanoTime() - started);
            }
            return exitCode;
        } catch (EOFException | ZipException e) {
            throw CommandFailure.badInput(file + ": " + RowFile.CUT_OFF);
        }
    }

    private int write(BatchWriter writer, BatchReader lines, CountedInput input, long total) {
        try (var end =
                new InterruptReporter(
                        streams, () -> "batches stored: " + Humanize.count(writer.batches()))) {
            return end.run(() -> writeWatched(writer, lines, input, total));
        }
    }

    private void writeWatched(
            BatchWriter writer, BatchReader lines, CountedInput input, long total) {
        try (var progress = ProgressBar.on(streams, "write", total, Humanize::bytes)) {
            writer.run(
                    lines,
                    () -> {
                        progress.update(input.bytes());
                        streams.checkInterrupted();
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (BadRecordException
                | IllegalArgumentException e) { // IllegalArgumentException: the batch is too large
            String message =
                    "%s: %s; its batch was not stored; batches stored before it: %s"
                            .formatted(file, e.getMessage(), Humanize.count(writer.batches()));
            throw e instanceof BadRecordException bad
                    ? CommandFailure.of(bad, message)
                    : CommandFailure.badInput(message);
        }
        String problem = writer.incompleteness();
        if (problem != null) {
            // Ctrl-C also stops the process that writes the input, so report it instead of the
            // truncation.
            streams.checkInterrupted();
            throw CommandFailure.badInput(file + ": " + problem);
        }
        if (writer.hasBegunNoCopy()) {
            streams.say(file + " is empty, so nothing was copied");
        }
        if (writer.hasCutBatch()) {
            streams.say(
                    file
                            + ": the last batch has no commit line and was not stored; 'apply --last'"
                            + " prints where to resume");
        }
    }

    private void report(BatchWriter writer, long nanos) {
        streams.out()
                .line(
                        "%s operations, %s batches, in %s (%s)"
                                .formatted(
                                        Humanize.count(writer.operations()),
                                        Humanize.count(writer.batches()),
                                        Humanize.time(nanos),
                                        Humanize.rate(writer.operations(), nanos)));
    }
}
