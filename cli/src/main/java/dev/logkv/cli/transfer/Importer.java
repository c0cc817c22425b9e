package dev.logkv.cli.transfer;

import dev.logkv.LogKV;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.RecordReader;
import java.io.EOFException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Stores records in batches, each of them whole or not at all. For one thread, and one import. */
final class Importer {

    /** Ends a batch: enough for its framing and its sync to be shared by many records. */
    private static final int BATCH_RECORDS_MAX = 1000;

    /** Ends a batch as well, so that large values do not fill the heap. */
    private static final long BATCH_BYTES = 4 << 20;

    /** Stores keys with their values and expiry times. */
    @FunctionalInterface
    interface Target {
        void store(List<byte[]> keys, List<byte[]> values, List<@Nullable Instant> expiries);
    }

    private final ImportBuckets buckets;
    private final Target target;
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

    /**
     * @param buckets says where records belong
     * @param target stores the records in the current bucket
     * @param guards makes who decides about records whose keys are there already, of the keys that
     *     are not stored yet; null if each record replaces what is there
     * @param skipsBad whether malformed records are passed over and counted
     * @param onStored is told after each batch how many records are stored by now
     */
    Importer(
            ImportBuckets buckets,
            Target target,
            @Nullable Function<List<byte[]>, KeyGuard> guards,
            boolean skipsBad,
            LongConsumer onStored) {
        this.buckets = buckets;
        this.target = target;
        this.skipsBad = skipsBad;
        this.guard = guards == null ? null : guards.apply(keys);
        this.onStored = onStored;
    }

    /**
     * Stores all records of a file.
     *
     * @param onProgress is called after each batch, and after as many records that are not stored
     * @throws BadRecordException if one is malformed and not passed over; those before it are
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

    /** Adds a record to the batch, and returns whether that is full. */
    private boolean add(RecordReader records) throws BadRecordException {
        byte[] value = records.value();
        if (value.length >= BATCH_BYTES) {
            commit(); // a failure to store it must not cost the records before it
            BadRecordException.checkValue(records.place(), value.length);
        }
        if (buckets.changesAt(records)) {
            commit();
            buckets.moveTo(records);
            if (guard != null) {
                guard.moveTo(buckets.current());
            }
        }
        byte[] key = checked(records, records.key());
        key = guard == null ? key : guard.admit(records::place, key);
        if (key == null) {
            leftOut++;
            return leftOut % BATCH_RECORDS_MAX == 0;
        }
        checked(records, key);
        keys.add(key);
        values.add(value);
        expiries.add(records.expiry());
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

    /** Says what became of records whose keys were there already, or returns null. */
    @Nullable String duplicates() {
        return guard == null ? null : guard.report();
    }

    /** Returns how many bytes their keys and values have. */
    long storedBytes() {
        return storedBytes;
    }

    /** Returns how many malformed records of the last file were passed over. */
    long skipped() {
        return skipped;
    }

    /** Returns what was wrong with the first of them, or null when there was none. */
    @Nullable String firstProblem() {
        return firstProblem;
    }
}
