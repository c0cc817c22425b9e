package dev.logkv.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.logkv.Entry;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.plan.Conversion;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.rows.RowFile;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports on an import: the plan of each file, the records stored, expired and skipped, and the
 * duplicates.
 */
final class ImportReport {

    private final Streams streams;
    private final WriteOptions write;
    private final KeyGuard guard;
    private final long started = System.nanoTime();

    /** The lines of the plans that have been printed. Another file does not repeat them. */
    private final Set<String> mapping = new HashSet<>();

    private final List<String> remarks = new ArrayList<>();
    private long stored;
    private long storedBytes;

    /** The records that had expired when they were written. They do not count as stored. */
    private long expired;

    /** The conversion of the current file, or null until the file has a plan. */
    private @Nullable Conversion conversion;

    private long skipped;
    private @Nullable String firstProblem;

    /** Starts timing the import. */
    ImportReport(Streams streams, WriteOptions write, KeyGuard guard) {
        this.streams = streams;
        this.write = write;
        this.guard = guard;
    }

    /** Starts on a file whose plan is settled. */
    void fileStart(Conversion begun) {
        conversion = begun;
        skipped = 0;
    }

    /** Counts a malformed record, and returns how many the file has had. */
    long skip(BadRecordException problem) {
        firstProblem = skipped == 0 ? problem.getMessage() : firstProblem;
        return ++skipped;
    }

    /** Counts a batch that the sink has taken, and acknowledges it on request. */
    void batchEnd(List<Entry> batch) {
        Instant now = Instant.now();
        for (Entry entry : batch) {
            Instant expiry = entry.expiry();
            if (expiry == null || expiry.isAfter(now)) {
                stored++;
                storedBytes += entry.key().length + entry.value().length;
            } else {
                expired++;
            }
        }
        if (write.acknowledge) {
            streams.out().line("ack " + (stored + expired));
            streams.out().flush();
        }
    }

    /**
     * Prints the plan and the warnings of a finished file, and saves its remarks for the summary.
     */
    void fileEnd(RowFile file) {
        if (!file.remarks().isEmpty()) {
            remarks.add("read " + file + " as " + String.join(", ", file.remarks()));
        }
        requireNonNull(conversion)
                .keyRemarks()
                .forEach(each -> remarks.add(file + ": read " + each));
        sayMapping();
        sayWarnings(file);
        conversion = null;
    }

    /** Prints pending warnings, and returns the failure for a record that ends the import. */
    CommandFailure failure(RowFile file, BadRecordException problem) {
        if (stored + expired > 0) {
            sayMapping();
        }
        sayWarnings(file);
        guard.report(this::say);
        String advice = problem.advice().isEmpty() ? "" : "; " + problem.advice();
        return CommandFailure.of(
                problem,
                "%s: %s; %s%s"
                        .formatted(
                                file,
                                problem.getMessage(),
                                stored("records stored before it"),
                                advice));
    }

    /** Describes what is stored when the import ends early. */
    String stored(String label) {
        return write.bulk || write.isDryRun
                ? "nothing was imported"
                : label + ": " + Humanize.count(stored) + expiredSuffix();
    }

    /**
     * Prints the final report.
     *
     * @param buckets the buckets that a dump has named
     */
    void end(List<String> buckets) {
        if (!write.quiet.isSet()) {
            streams.out().line(totals() + expiredSuffix());
            remarks.forEach(remark -> streams.out().line(KeyText.onOneLine(remark)));
            if (!buckets.isEmpty()) {
                streams.out().line(KeyText.onOneLine("buckets: " + Excerpt.list(buckets)));
            }
        }
        guard.report(this::say);
    }

    private String totals() {
        String totals =
                "%s records, %s of keys and values, "
                        .formatted(Humanize.count(stored), Humanize.bytes(storedBytes));
        if (write.isDryRun) {
            return totals + "checked; this dry run has written nothing";
        }
        long nanos = System.nanoTime() - started;
        long bytesPerSecond = Math.round(storedBytes * 1e9 / Math.max(1, nanos));
        return totals
                + "in %s (%s, %s/s)"
                        .formatted(
                                Humanize.time(nanos),
                                Humanize.rate(stored, nanos),
                                Humanize.bytes(bytesPerSecond));
    }

    private String expiredSuffix() {
        return expired == 0
                ? ""
                : "; %s more had already expired".formatted(Humanize.count(expired));
    }

    private void sayMapping() {
        if (conversion != null && !write.quiet.isSet()) {
            conversion.mapping().stream().filter(mapping::add).forEach(this::say);
        }
    }

    private void sayWarnings(RowFile file) {
        if (skipped > 0) {
            say(
                    "%s: %s malformed records skipped, the first: %s"
                            .formatted(file, Humanize.count(skipped), firstProblem));
        }
        List<String> warnings = conversion == null ? file.rows().warnings() : conversion.warnings();
        warnings.forEach(warning -> say(file + ": " + warning));
    }

    /** Prints a message, and marks that of a dry run. */
    void say(String message) {
        streams.say(write.isDryRun ? "dry run: " + message : message);
    }
}
