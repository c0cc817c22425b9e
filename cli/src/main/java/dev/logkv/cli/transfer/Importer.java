package dev.logkv.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.plan.Conversion;
import dev.logkv.cli.plan.Plan;
import dev.logkv.cli.plan.PlanOptions;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Overwrites;
import dev.logkv.cli.rows.RowFile;
import dev.logkv.cli.rows.Rows;
import java.io.EOFException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * One import: plans each file, converts its rows, and passes them to the sink in batches. Not
 * thread-safe.
 */
final class Importer {

    /** Records per batch: enough to amortize the framing and the sync. */
    private static final int BATCH_RECORDS_MAX = 1000;

    /** Bytes per batch, so that large values do not fill the heap. */
    private static final long BATCH_BYTES = 4 << 20;

    private final PlanOptions options;
    private final WriteOptions write;
    private final Streams streams;
    private final Overwrites overwrites;
    private final BucketText text;
    private final ImportBuckets buckets;
    private final KeyGuard guard;
    private final Sink sink;
    private final ImportReport report;

    private final List<Entry> batch = new ArrayList<>();
    private long batchBytes;

    /** The conversion of the current file. */
    private @Nullable Conversion conversion;

    /** The size of the files that are finished. */
    private long bytesDone;

    /** The number of records that were left out as duplicates. */
    private long leftOut;

    /** Whether the current file's first record has been checked against the bucket's codecs. */
    private boolean isFileChecked;

    /**
     * Opens or creates the bucket of the first record.
     *
     * @param db the store, or null for a dry run without one
     * @param database the database that a dump names for its first record, or null
     */
    Importer(
            @Nullable LogKV db,
            BucketArguments bucket,
            @Nullable String database,
            PlanOptions options,
            WriteOptions write,
            Streams streams) {
        this.options = options;
        this.write = write;
        this.streams = streams;
        overwrites = new Overwrites(db, write.keepTtl.isSet());
        if (write.bulk) {
            overwrites.ignoreEarlierLines();
        }
        text = options.text(db, bucket.name());
        if (text != BucketText.RAW) {
            text.mergingWith(
                    write.merges(options.duplicateRule())
                            ? overwrites.in(bucket.name())::value
                            : _ -> null);
        }
        buckets = new ImportBuckets(db, bucket, write, database);
        guard = new KeyGuard(options, write, text);
        guard.moveTo(buckets.current());
        if (write.isDryRun) {
            sink = new Sink.DryRun(text, streams);
        } else if (write.bulk) {
            sink = new Sink.BulkLoad(requireNonNull(buckets.current()), streams);
        } else {
            sink = new Sink.Batches(requireNonNull(db), write.sync.durability());
        }
        report = new ImportReport(streams, write, guard);
    }

    /** Runs the code that calls {@link #add} for each file, reports, and returns the exit code. */
    int run(Runnable reading) {
        int exitCode;
        try (guard;
                var end = new InterruptReporter(streams, () -> report.stored("records stored"))) {
            exitCode = end.run(() -> sink.run(reading));
        }
        if (exitCode == ExitCodes.OK) {
            if (write.merges(options.duplicateRule())) {
                text.warnIfIncomplete(report::say);
            }
            report.end(buckets.named());
        }
        return exitCode;
    }

    /**
     * Imports one file.
     *
     * @throws CommandFailure if the file is refused, or a record is malformed and not skipped; the
     *     sink has all earlier records
     */
    void add(RowFile file, ProgressBar progress) throws IOException {
        try {
            Plan plan = Plan.of(options, text, file.rows().table());
            conversion = new Conversion(plan, file.rows(), text);
            report.fileStart(conversion);
            isFileChecked = false;
            try {
                convertAll(file, conversion, progress);
            } catch (BadRecordException e) {
                commit();
                throw e;
            }
            commit();
        } catch (BadRecordException e) {
            throw report.failure(file, e);
        }
        report.fileEnd(file);
        bytesDone += file.bytesRead();
    }

    private void convertAll(RowFile file, Conversion conversion, ProgressBar progress)
            throws IOException, BadRecordException {
        while (true) {
            try {
                Entry entry = conversion.next();
                if (entry == null) {
                    return;
                }
                if (append(entry, file)) {
                    commit();
                    showProgress(file, progress);
                }
            } catch (EOFException | ZipException e) {
                throw BadRecordException.finalAt("after " + file.rows().place(), RowFile.CUT_OFF);
            } catch (BadRecordException e) {
                if (!write.skipBad
                        || e.isFinal()
                        || (e.isNotText() && !file.hasDeclaredEncoding())) {
                    throw e;
                }
                if (report.skip(e) % BATCH_RECORDS_MAX == 0) {
                    showProgress(file, progress);
                }
            }
        }
    }

    /** Adds an entry to the batch, and returns whether the batch should be committed now. */
    private boolean append(Entry entry, RowFile file) throws BadRecordException {
        Rows<?> rows = file.rows();
        byte[] value = entry.value();
        if (value.length >= BATCH_BYTES) {
            commit(); // Commit first, so that a failure on the large value loses no earlier record.
            BadRecordException.checkValue(rows.place(), value.length);
        }
        if (buckets.changesAt(rows)) {
            commit();
            buckets.moveTo(rows);
            guard.moveTo(buckets.current());
        }
        checkLength(entry.key(), rows);
        if (!isFileChecked && !text.reads(entry.key(), value)) {
            streams.say(
                    file
                            + ": its raw bytes do not fit the codecs of the bucket, whose program will not be able to read them; they are stored anyway");
        }
        isFileChecked = true;
        byte[] key = guard.keyFor(entry, rows);
        if (key == null) {
            leftOut++;
            return leftOut % BATCH_RECORDS_MAX == 0;
        }
        checkLength(key, rows);
        boolean isUpdate = write.merges(options.duplicateRule()) && text.wasPartial(key);
        Instant expiry = overwrites.in(buckets.name()).put(key, value, entry.expiry(), isUpdate);
        batch.add(new Entry(key, value, expiry));
        batchBytes += key.length + value.length;
        return batch.size() == BATCH_RECORDS_MAX || batchBytes >= BATCH_BYTES;
    }

    private static void checkLength(byte[] key, Rows<?> rows) throws BadRecordException {
        if (key.length > LogKV.KEY_BYTES_MAX) {
            BadRecordException.checkKey(rows.place(), key);
        }
    }

    private void commit() throws BadRecordException {
        if (batch.isEmpty()) {
            return;
        }
        requireNonNull(conversion).checkTimes();
        sink.store(buckets.current(), batch);
        overwrites.committed();
        report.batchEnd(batch);
        batch.clear();
        batchBytes = 0;
        streams.checkInterrupted();
    }

    private void showProgress(RowFile file, ProgressBar progress) {
        progress.update(bytesDone + file.bytesRead());
        streams.checkInterrupted();
    }
}
