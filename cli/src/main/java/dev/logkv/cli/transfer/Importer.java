package dev.logkv.cli.transfer;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Overwrites;
import dev.logkv.cli.record.RecordReader;
import java.io.EOFException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Groups the records of one import into atomic batches and stores them. Not thread-safe. */
final class Importer {

    /** Records per batch: enough to amortize the framing and the sync. */
    private static final int BATCH_RECORDS_MAX = 1000;

    /** Bytes per batch, so that large values do not fill the heap. */
    private static final long BATCH_BYTES = 4 << 20;

    /** Stores keys with their values and expiry times. */
    @FunctionalInterface
    interface Target {
        void store(List<byte[]> keys, List<byte[]> values, List<@Nullable Instant> expiries);

        /** Inspects a record before it joins a batch. */
        default void check(RecordReader record) throws BadRecordException {}

        /** Returns a target that writes each group of records as one batch. */
        static Target batches(LogKV db, Supplier<Bucket> bucket, Durability durability) {
            return (keys, values, expiries) ->
                    db.write(
                            batch -> {
                                for (int i = 0; i < keys.size(); i++) {
                                    Instant expiry = expiries.get(i);
                                    if (expiry == null) {
                                        batch.put(bucket.get(), keys.get(i), values.get(i));
                                    } else {
                                        batch.put(bucket.get(), keys.get(i), values.get(i), expiry);
                                    }
                                }
                            },
                            durability);
        }
    }

    private final ImportBuckets buckets;
    private final Target target;
    private final Overwrites overwrites;
    private final boolean skipsBad;
    private final LongConsumer onStored;

    private final @Nullable KeyGuard guard;
    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte[]> values = new ArrayList<>();
    private final List<@Nullable Instant> expiries = new ArrayList<>();
    private long waitingBytes;
    private long stored;
    private long storedBytes;
    private long leftOut;
    private long skipped;
    private @Nullable String firstProblem;

    /** The listener for the current file's first key and value; null once it has been called. */
    private @Nullable BiConsumer<byte[], byte[]> onFirst;

    /**
     * Creates an importer.
     *
     * @param buckets chooses the bucket of each record
     * @param target stores the records in the current bucket
     * @param overwrites the tracker of overwritten entries, which is told of each record and commit
     * @param guards creates the duplicate check, given the keys of the pending batch; null to
     *     overwrite without checking
     * @param skipsBad whether malformed records are skipped and counted
     * @param onStored called after each batch with the total number of stored records
     */
    Importer(
            ImportBuckets buckets,
            Target target,
            Overwrites overwrites,
            @Nullable Function<List<byte[]>, KeyGuard> guards,
            boolean skipsBad,
            LongConsumer onStored) {
        this.buckets = buckets;
        this.target = target;
        this.overwrites = overwrites;
        this.skipsBad = skipsBad;
        this.guard = guards == null ? null : guards.apply(keys);
        this.onStored = onStored;
    }

    /** Sets a listener that is called once, with the key and value of the next record. */
    void onFirst(BiConsumer<byte[], byte[]> listener) {
        onFirst = listener;
    }

    /**
     * Stores all records of a file.
     *
     * @param onProgress called after each batch, and after a batch's worth of skipped records
     * @throws BadRecordException if a record is malformed and not skipped; all earlier ones are
     *     stored
     */
    void run(RecordReader records, Runnable onProgress) throws IOException, BadRecordException {
        skipped = 0;
        firstProblem = null;
        boolean isMore = true;
        while (isMore) {
            try {
                isMore = records.nextWithinHeap();
                if (isMore && add(records)) {
                    commit();
                    onProgress.run();
                }
            } catch (EOFException | ZipException e) {
                commit();
                throw BadRecordException.finalAt("after " + records.place(), ImportedFile.CUT_OFF);
            } catch (BadRecordException e) {
                if (!skipsBad || e.isFinal()) {
                    commit();
                    throw e;
                }
                skipped++;
                if (skipped % BATCH_RECORDS_MAX == 0) {
                    onProgress.run();
                }
                firstProblem = firstProblem == null ? e.getMessage() : firstProblem;
            }
        }
        commit();
    }

    /** Adds a record to the batch, and returns whether the batch should be committed now. */
    private boolean add(RecordReader records) throws BadRecordException {
        byte[] value = records.value();
        if (value.length >= BATCH_BYTES) {
            commit(); // Commit first, so that a failure on the large value loses no earlier record.
            BadRecordException.checkValue(records.place(), value.length);
        }
        if (buckets.changesAt(records)) {
            commit();
            buckets.moveTo(records);
            if (guard != null) {
                guard.moveTo(buckets.existing());
            }
        }
        byte[] key = checked(records, records.key());
        target.check(records);
        if (onFirst != null) {
            onFirst.accept(key, value);
            onFirst = null;
        }
        key = guard == null ? key : guard.keyFor(records::place, key);
        if (key == null) {
            leftOut++;
            return leftOut % BATCH_RECORDS_MAX == 0;
        }
        checked(records, key);
        keys.add(key);
        values.add(value);
        expiries.add(overwrites.in(buckets.name()).put(key, value, records.expiry()));
        waitingBytes += key.length + value.length;
        return keys.size() == BATCH_RECORDS_MAX || waitingBytes >= BATCH_BYTES;
    }

    private static byte[] checked(RecordReader records, byte[] key) throws BadRecordException {
        if (key.length > LogKV.KEY_BYTES_MAX) {
            BadRecordException.checkKey(records.place(), key);
        }
        return key;
    }

    private void commit() {
        if (keys.isEmpty()) {
            return;
        }
        target.store(keys, values, expiries);
        overwrites.committed();
        stored += keys.size();
        storedBytes += waitingBytes;
        keys.clear();
        values.clear();
        expiries.clear();
        waitingBytes = 0;
        onStored.accept(stored);
    }

    ImportBuckets buckets() {
        return buckets;
    }

    /** Returns how many records are stored. */
    long stored() {
        return stored;
    }

    /** Returns the report on duplicate keys, or null if there is none. */
    @Nullable String duplicates() {
        return guard == null ? null : guard.report();
    }

    /** Returns the total size of the stored keys and values. */
    long storedBytes() {
        return storedBytes;
    }

    /** Returns how many malformed records of the last file were skipped. */
    long skipped() {
        return skipped;
    }

    /** Returns the problem of the first skipped record, or null if none was skipped. */
    @Nullable String firstProblem() {
        return firstProblem;
    }
}
