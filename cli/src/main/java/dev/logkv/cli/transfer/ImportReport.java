package dev.logkv.cli.transfer;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reports the outcome of an import: records stored and skipped, duplicates, and how each file was
 * interpreted.
 */
final class ImportReport {

    /** When an import stores its records. */
    enum Mode {
        IN_BATCHES,
        AT_THE_END,
        NEVER
    }

    private final Streams streams;
    private final Importer importer;
    private final Mode mode;
    private final boolean isQuiet;

    /** The lines that say how columns became typed records, and whether each has been printed. */
    private final Map<String, Boolean> mapping = new LinkedHashMap<>();

    private final List<String> remarks = new ArrayList<>();
    private final long started = System.nanoTime();

    /**
     * Starts timing the import.
     *
     * @param isQuiet whether to report only warnings and duplicates, without the summaries
     */
    ImportReport(Streams streams, Importer importer, Mode mode, boolean isQuiet) {
        this.mode = mode;
        this.isQuiet = isQuiet;
        this.streams = streams;
        this.importer = importer;
    }

    /**
     * Adds a line about the mapping, which is printed after the current file unless it is a repeat.
     */
    void addMapping(String line) {
        mapping.putIfAbsent(line, false);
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
        sayMapping(file);
        saySkipped(file);
        sayWarnings(file);
    }

    /** Prints pending warnings, and returns the failure for a record that ends the import. */
    CommandFailure failure(ImportedFile file, BadRecordException problem) {
        if (importer.stored() > 0) {
            sayMapping(file);
        }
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
        return mode != Mode.IN_BATCHES
                ? "nothing was imported"
                : "records stored before it: %s".formatted(Humanize.count(importer.stored()));
    }

    /** Prints the final report. */
    void end() {
        if (!isQuiet) {
            summary();
        }
        sayDuplicates();
    }

    private void summary() {
        streams.out().line(totals());
        remarks.forEach(remark -> streams.out().line(KeyText.onOneLine(remark)));
        List<String> buckets = importer.buckets().named();
        if (!buckets.isEmpty()) {
            streams.out().line(KeyText.onOneLine("buckets: " + Excerpt.list(buckets)));
        }
    }

    private String totals() {
        String totals =
                "%s records, %s of keys and values, "
                        .formatted(
                                Humanize.count(importer.stored()),
                                Humanize.bytes(importer.storedBytes()));
        if (mode == Mode.NEVER) {
            return totals + "checked; this dry run has written nothing";
        }
        long nanos = System.nanoTime() - started;
        long bytesPerSecond = Math.round(importer.storedBytes() * 1e9 / Math.max(1, nanos));
        return totals
                + "in %s (%s, %s/s)"
                        .formatted(
                                Humanize.time(nanos),
                                Humanize.rate(importer.stored(), nanos),
                                Humanize.bytes(bytesPerSecond));
    }

    private void sayMapping(ImportedFile file) {
        file.content().records().mapping().forEach(this::addMapping);
        for (Map.Entry<String, Boolean> line : mapping.entrySet()) {
            if (!line.setValue(true) && !isQuiet) {
                say(line.getKey());
            }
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
        Stream.concat(
                        file.content().key().warnings().stream(),
                        file.content().records().warnings().stream())
                .forEach(warning -> say(file.name() + ": " + warning));
    }

    private void sayDuplicates() {
        String duplicates = importer.duplicates();
        if (duplicates != null) {
            say(duplicates);
        }
    }

    /** Prints a message, and marks that of a dry run. */
    void say(String message) {
        streams.say(mode == Mode.NEVER ? "dry run: " + message : message);
    }
}
