package dev.logkv.cli.transfer;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports the outcome of an import: records stored and skipped, duplicates, and how each file was
 * interpreted.
 */
final class ImportReport {

    private final Streams streams;
    private final Importer importer;
    private final boolean isBulk;
    private final List<String> remarks = new ArrayList<>();
    private final long started = System.nanoTime();

    /**
     * Starts timing the import.
     *
     * @param isBulk whether the import is all or nothing
     */
    ImportReport(Streams streams, Importer importer, boolean isBulk) {
        this.isBulk = isBulk;
        this.streams = streams;
        this.importer = importer;
    }

    /** Prints the warnings of a fully imported file, and saves its remarks for the summary. */
    void fileEnd(ImportedFile file) {
        List<String> seen = file.content().remarks();
        if (!seen.isEmpty()) {
            remarks.add("read " + file.name() + " as " + String.join(", ", seen));
        }
        file.content()
                .key()
                .remarks()
                .forEach(remark -> remarks.add(file.name() + ": read " + remark));
        saySkipped(file);
        sayWarnings(file);
    }

    /** Prints pending warnings, and returns the failure for a record that ends the import. */
    CommandFailure failure(ImportedFile file, BadRecordException problem) {
        saySkipped(file);
        sayWarnings(file);
        sayDuplicates();
        return CommandFailure.of(
                problem,
                "%s: %s; %s%s"
                        .formatted(
                                file.name(),
                                problem.getMessage(),
                                stored(),
                                problem.advice().isEmpty() ? "" : "; " + problem.advice()));
    }

    /** Describes what is stored when the import ends early. */
    String stored() {
        return isBulk
                ? "nothing was imported"
                : "records stored before it: %s".formatted(Humanize.count(importer.stored()));
    }

    /**
     * Prints the final report.
     *
     * @param isQuiet whether to report only duplicates, without the summary
     */
    void end(boolean isQuiet) {
        if (!isQuiet) {
            summary();
        }
        sayDuplicates();
    }

    private void summary() {
        long nanos = System.nanoTime() - started;
        long bytesPerSecond = Math.round(importer.storedBytes() * 1e9 / Math.max(1, nanos));
        streams.out()
                .line(
                        "%s records, %s of keys and values, in %s (%s, %s/s)"
                                .formatted(
                                        Humanize.count(importer.stored()),
                                        Humanize.bytes(importer.storedBytes()),
                                        Humanize.time(nanos),
                                        Humanize.rate(importer.stored(), nanos),
                                        Humanize.bytes(bytesPerSecond)));
        remarks.forEach(remark -> streams.out().line(KeyText.onOneLine(remark)));
        List<String> buckets = importer.buckets().named();
        if (!buckets.isEmpty()) {
            streams.out().line(KeyText.onOneLine("buckets: " + Excerpt.list(buckets)));
        }
    }

    private void saySkipped(ImportedFile file) {
        if (importer.skipped() > 0) {
            say(
                    "%s: %s malformed records skipped, the first: %s"
                            .formatted(
                                    file.name(),
                                    Humanize.count(importer.skipped()),
                                    importer.firstProblem()));
        }
    }

    private void sayWarnings(ImportedFile file) {
        file.content().records().warnings().forEach(warning -> say(file.name() + ": " + warning));
        file.content().key().warnings().forEach(warning -> say(file.name() + ": " + warning));
    }

    private void sayDuplicates() {
        String duplicates = importer.duplicates();
        if (duplicates != null) {
            say(duplicates);
        }
    }

    private void say(String message) {
        streams.say(message);
    }
}
