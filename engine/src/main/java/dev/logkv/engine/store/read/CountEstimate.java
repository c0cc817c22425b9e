package dev.logkv.engine.store.read;

import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.JoinedRanges;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.LogVerifier;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.memtable.Memtable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleBiFunction;

/**
 * Estimates the number of entries in a key range. A small range is counted by a scan. Otherwise the
 * estimates of all memtables and sorted runs are added up, minus what newer deletions definitely
 * hide. An overwritten key is thus counted repeatedly until its versions are compacted.
 */
final class CountEstimate {

    /** Up to this many entries are counted one by one. */
    private static final long READ_MAX = 4_000;

    /** The count gives up after stepping over this many deleted or expired keys. */
    private static final long DEAD_KEYS_MAX = 20_000;

    private final ReadPath readPath;
    private final View view;
    private final int bucket;
    private final Range range;
    private final BucketKey from;
    private final BucketKey to;

    CountEstimate(ReadPath readPath, View view, int bucket, Range range) {
        this.readPath = readPath;
        this.view = view;
        this.bucket = bucket;
        this.range = range;
        KeyRange keys = new KeyRange(bucket, range.from(), range.to(), false);
        this.from = keys.first();
        this.to = keys.end();
    }

    long count() {
        if (from.compareTo(to) >= 0) {
            return 0;
        }
        long counted = 0;
        Range first = range.limit(Math.min(range.limit(), READ_MAX + 1));
        try (StoreCursor cursor = readPath.scanUntracked(bucket, first, ReadPath.LATEST)) {
            cursor.entries().giveUpAfter(DEAD_KEYS_MAX);
            while (cursor.next()) {
                counted++;
            }
            if (counted <= READ_MAX && !cursor.entries().hasGivenUp()) {
                return counted;
            }
        } catch (LogKVException.Corruption ignored) {
            // Fall back to the estimate, which does not need the corrupt block. The scan has
            // already reported the corruption to the store.
        }
        return Math.max(counted, estimate());
    }

    private long estimate() {
        List<RangeDeletion> deletions = new ArrayList<>();
        double entries = 0;
        for (int i = 0; i < view.memtables.length; i++) {
            Memtable memtable = view.memtables[i];
            // Verify keys as a scan would: the estimate may sort the memtable, and later scans
            // reuse that order.
            LogVerifier verifier = view.verifier(i);
            entries +=
                    uncovered(
                            memtable.lastSequence(),
                            deletions,
                            (first, end) -> memtable.estimateKeys(first, end, verifier));
            deletions.addAll(memtable.rangeDeletions().within(from, to));
        }
        for (TableRun run : view.runs) {
            entries += uncovered(run.sequenceMax(), deletions, run::estimateLive);
            deletions.addAll(run.rangeDeletions(from, to));
        }
        return Math.round(entries);
    }

    /**
     * Estimates one memtable's or run's entries in the range, minus those under newer range
     * deletions.
     */
    private double uncovered(
            long sequenceMax,
            List<RangeDeletion> deletions,
            ToDoubleBiFunction<BucketKey, BucketKey> index) {
        JoinedRanges covered = new JoinedRanges();
        for (RangeDeletion deletion : deletions) {
            if (deletion.sequence() > sequenceMax) {
                covered.add(deletion.from(), deletion.to());
            }
        }
        double entries = index.applyAsDouble(from, to);
        for (Map.Entry<BucketKey, BucketKey> hidden : covered.all()) {
            entries -= index.applyAsDouble(hidden.getKey(), hidden.getValue());
        }
        return entries;
    }
}
