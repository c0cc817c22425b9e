package dev.logkv.engine.store.read;

import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.Keys;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.base.entry.SkippingCursor;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import java.util.Map;

/**
 * Validates an optimistic transaction: checks whether any write since its snapshot has changed its
 * read set. Thread-safe.
 *
 * <p>In a memtable, the cost is proportional to the smaller of the read set and the writes since
 * the snapshot. If the writes are few, they are scanned, since they are contiguous by sequence
 * number. Otherwise each key of the read set is looked up, and each range is searched for a newer
 * entry, which skips the subtrees that have none. Tables record only their lowest and highest
 * sequence number, so each key and range is looked up in them.
 *
 * <p>The result is exact while the snapshot is registered with {@link Readers}, because compactions
 * keep all tombstones and sequence numbers that are newer than the oldest snapshot.
 */
public final class ConflictChecker {

    /** Searching a range costs about as much as scanning this many operations. */
    private static final long RANGE_COST = 16;

    private final ReadState state;
    private final Health health;
    private final long hashSeed;

    public ConflictChecker(ReadState state, Health health, long hashSeed) {
        this.state = state;
        this.health = health;
        this.hashSeed = hashSeed;
    }

    /**
     * Returns whether the read set has changed since a sequence number.
     *
     * @param since the sequence number after which writes count as changes. This or a lower
     *     sequence number must be registered with {@link Readers}
     * @param upTo the newest sequence number that is visible, or indexed for a pending group
     *     commit; later changes may or may not be found
     */
    public boolean any(ReadSet reads, long since, long upTo) {
        if (since >= upTo || reads.isEmpty()) {
            return false;
        }
        try (Pin pin = state.pin()) {
            View view = pin.view();
            boolean found = inLog(view, reads, since, upTo) || inTables(view, reads, since);
            MappedReads.settle();
            return found;
        } catch (RuntimeException | Error e) {
            throw health.explain(e);
        }
    }

    private boolean inLog(View view, ReadSet reads, long since, long upTo) {
        for (Memtable memtable : view.memtables) {
            long first = Math.max(since + 1, memtable.firstSequence());
            long last = Math.min(upTo, memtable.lastSequence());
            boolean isChanged =
                    last - first < reads.keys().size() + RANGE_COST * reads.ranges().size()
                            ? scan(memtable, reads, first, last)
                            : lookUp(memtable, reads, since, last);
            if (isChanged || memtable.firstSequence() <= since + 1) {
                return isChanged;
            }
        }
        return false;
    }

    private static boolean scan(Memtable memtable, ReadSet reads, long first, long last) {
        Operation operation = new Operation();
        for (long sequence = first; sequence <= last; sequence++) {
            if (reads.isChangedBy(memtable.operation(sequence, operation))) {
                return true;
            }
        }
        return false;
    }

    private boolean lookUp(Memtable memtable, ReadSet reads, long since, long upTo) {
        for (BucketKey key : reads.keys()) {
            long hash = KeyHash.of(hashSeed, key.bucket(), key.key());
            if (memtable.findSequence(hash, key.bucket(), key.key(), upTo) > since
                    || (memtable.hasRangeDeletions()
                            && memtable.rangeDeletions()
                                            .covering(key.bucket(), key.key(), since, upTo)
                                    > Math.max(since, RangeDeletions.NOT_COVERED))) {
                return true;
            }
        }
        for (Map.Entry<BucketKey, BucketKey> range : reads.ranges().all()) {
            if (isIn(memtable, range.getKey(), range.getValue(), since, upTo)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isIn(
            Memtable memtable, BucketKey from, BucketKey to, long since, long upTo) {
        if (memtable.hasRangeDeletions()
                && memtable.rangeDeletions().within(from, to).stream()
                        .anyMatch(deletion -> deletion.sequence() > since)) {
            return true;
        }
        // Ranges that touch are joined, so one may span several buckets.
        for (BucketKey start = from;
                start.compareTo(to) < 0;
                start = BucketKey.endOf(start.bucket())) {
            byte[] end = to.bucket() == start.bucket() ? to.key() : null;
            SkippingCursor cursor =
                    memtable.scan(new KeyRange(start.bucket(), start.key(), end, false), upTo);
            while (cursor != null && cursor.skip(to, since)) {
                if (cursor.sequence() > since) {
                    return true;
                }
                if (!cursor.next()) {
                    break;
                }
            }
        }
        return false;
    }

    private boolean inTables(View view, ReadSet reads, long since) {
        if (view.oldestMemtable().firstSequence() <= since + 1 && isOnePiece(view)) {
            return false;
        }
        for (TableRun run : view.runs) {
            if (run.sequenceMax() > since && isIn(run, reads, since)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the memtables' sequence numbers are contiguous. A bulk load, which is only in
     * tables, leaves a hole.
     */
    private static boolean isOnePiece(View view) {
        for (int i = 1; i < view.memtables.length; i++) {
            Memtable older = view.memtables[i];
            if (older.firstSequence() + older.entries() != view.memtables[i - 1].firstSequence()) {
                return false;
            }
        }
        return true;
    }

    private boolean isIn(TableRun run, ReadSet reads, long since) {
        for (BucketKey key : reads.keys()) {
            if (isIn(run, key, since)) {
                return true;
            }
        }
        for (Map.Entry<BucketKey, BucketKey> range : reads.ranges().all()) {
            if (isIn(run, range.getKey(), range.getValue(), since)) {
                return true;
            }
        }
        return false;
    }

    private boolean isIn(TableRun run, BucketKey key, long since) {
        Table table = run.tableFor(key.bucket(), key.key(), Keys.prefix(key.key()));
        if (table == null || table.properties().sequenceMax() <= since) {
            return false;
        }
        long hash = KeyHash.of(hashSeed, key.bucket(), key.key());
        long written = table.find(hash, key.bucket(), key.key(), ReadPath.LATEST, new Operation());
        return (written != Table.ABSENT && written > since)
                || (table.hasRangeDeletions()
                        && table.rangeDeletions().covering(key.bucket(), key.key(), ReadPath.LATEST)
                                > Math.max(since, RangeDeletions.NOT_COVERED));
    }

    private static boolean isIn(TableRun run, BucketKey from, BucketKey to, long since) {
        if (run.rangeDeletions(from, to).stream()
                .anyMatch(deletion -> deletion.sequence() > since)) {
            return true;
        }
        for (int i = run.indexFor(from); i < run.count() && run.first(i).compareTo(to) < 0; i++) {
            if (run.table(i).properties().sequenceMax() > since) {
                TableCursor cursor =
                        run.table(i).cursor(BucketKey.later(run.first(i), from), to, false);
                while (cursor.next()) {
                    if (cursor.sequence() > since) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
