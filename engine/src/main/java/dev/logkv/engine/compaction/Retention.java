package dev.logkv.engine.compaction;

import dev.logkv.LogKV;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.OperationKind;
import dev.logkv.engine.entry.RangeDeletion;
import dev.logkv.engine.entry.RangeDeletions;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides which operations a flush or a merge keeps: as few as possible, such that every snapshot
 * reads the same as before.
 *
 * <p>A reader at a snapshot sees the newest operation on a key that is not newer than the snapshot,
 * unless it also sees a range deletion that hides this operation. Snapshots divide the sequence
 * numbers into {@link Stripes}. Of the operations on one key in one stripe, only the newest can
 * ever be seen, and not even that one if a range deletion of the same stripe covers it. Nobody sees
 * an expired value, but it must go on hiding what is older, so it becomes a tombstone.
 *
 * <p>If nothing older lies below the output, a tombstone of the oldest stripe has nothing to hide
 * and is dropped. An operation of that stripe that is kept will always be the oldest on its key.
 * Its sequence number does not matter any more and is written as 0, which is shorter.
 *
 * <p>Operations must arrive in internal order. Each is checked against the one before, because a
 * merge that reads anything twice or out of order must not go on. Deciding allocates nothing,
 * except above a {@link Quarantine}. For one thread.
 */
public final class Retention {

    private final Stripes stripes;
    private final long nowMillis;
    private final boolean nothingBelow;
    private final RangeDeletions deletions;
    private final boolean anyDeletions;
    private final Tally tally = new Tally();

    /**
     * A copy of the last operation's key, whose own bytes may be gone when the next operation
     * comes.
     */
    private final MemorySegment key = Arena.ofAuto().allocate(LogKV.KEY_BYTES_MAX, Long.BYTES);

    private int keyBytes;
    private int bucket = -1;

    /** Sequence number of the last operation. */
    private long lastSequence;

    private int lastStripe;
    private long writtenSequence;

    /** The quarantined runs, if nothing else is below the output. */
    private @Nullable RunLookup quarantine;

    /**
     * @param snapshots sequence numbers of the snapshots, ascending; the last is the newest
     *     sequence number that was visible when the flush or the merge began
     * @param nowMillis the time that decides what has expired, in milliseconds since the epoch
     * @param nothingBelow whether nothing older than the inputs has anything on their keys
     * @param deletions the range deletions of all inputs
     */
    public Retention(
            long[] snapshots, long nowMillis, boolean nothingBelow, RangeDeletions deletions) {
        this.stripes = new Stripes(snapshots);
        this.nowMillis = nowMillis;
        this.nothingBelow = nothingBelow;
        this.deletions = deletions;
        this.anyDeletions = !deletions.isEmpty();
    }

    /**
     * Says that only these quarantined runs are below the output. Deletions of the oldest stripe
     * are then kept only if they may hide something there, so that they do not pile up.
     */
    Retention above(RunLookup quarantined) {
        quarantine = quarantined;
        return this;
    }

    /**
     * Decides about the next operation.
     *
     * @throws IllegalStateException if it does not come after the last one in internal order
     */
    public Fate decide(Operation operation, long sequence) {
        int stripe = stripes.of(sequence);
        Fate fate;
        if (startsKey(operation)) {
            remember(operation);
            fate = decideAlone(operation, sequence, stripe);
        } else if (sequence >= lastSequence) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "operation %,d on a key came after operation %,d",
                            sequence,
                            lastSequence));
        } else if (stripe == lastStripe && stripe < stripes.count()) {
            fate = Fate.SHADOWED;
        } else {
            fate = decideAlone(operation, sequence, stripe);
        }
        lastSequence = sequence;
        lastStripe = stripe;
        writtenSequence = nothingBelow && stripe == 0 ? 0 : sequence;
        tally.count(fate);
        return fate;
    }

    /** Returns the sequence number that the last operation is to be written with. */
    public long writtenSequence() {
        return writtenSequence;
    }

    /**
     * Returns whether the next operation is on another key than the last one, so that the output
     * may be divided before it.
     *
     * @throws IllegalStateException if its key is before that of the last one
     */
    public boolean startsKey(Operation operation) {
        int order = Integer.compare(operation.bucket(), bucket);
        if (order == 0) {
            order =
                    Keys.compare(
                            operation.bytes(),
                            operation.keyOffset(),
                            operation.keyBytes(),
                            key,
                            0,
                            keyBytes);
        }
        if (order < 0) {
            throw new IllegalStateException("operations came out of the order of their keys");
        }
        return order > 0;
    }

    boolean hasRangeDeletions() {
        return anyDeletions;
    }

    /**
     * Returns the range deletions to write for a range of keys, clipped to it.
     *
     * @param from the first key of the range, or null for the beginning
     * @param to the first key after the range, or null for the end
     */
    public List<RangeDeletion> rangeDeletions(@Nullable BucketKey from, @Nullable BucketKey to) {
        return anyDeletions
                ? SurvivingDeletions.of(deletions.all(), stripes, nothingBelow, from, to).stream()
                        .filter(this::isNeeded)
                        .toList()
                : List.of();
    }

    private boolean isNeeded(RangeDeletion deletion) {
        return quarantine == null
                || stripes.of(deletion.sequence()) > 0
                || quarantine.mayContainAny(deletion);
    }

    /**
     * Returns whether everything in a range of keys can be dropped without being read, because one
     * range deletion of the same stripe covers it: operations and other range deletions alike.
     *
     * @param from the first key
     * @param to the last key, inclusive; no range deletion ends after it
     * @param sequenceMin no operation and no range deletion is older
     * @param sequenceMax no operation and no range deletion is newer
     */
    boolean hidesAll(BucketKey from, BucketKey to, long sequenceMin, long sequenceMax) {
        if (!anyDeletions) {
            return false;
        }
        int stripe = stripes.of(sequenceMin);
        for (RangeDeletion deletion : deletions.all()) {
            if (deletion.sequence() > sequenceMax
                    && stripe < stripes.count()
                    && deletion.sequence() <= stripes.end(stripe)
                    && deletion.from().compareTo(from) <= 0
                    && deletion.to().compareTo(to) > 0) {
                return true;
            }
        }
        return false;
    }

    /** Counts operations that were dropped without being read, see {@link #hidesAll}. */
    void countCovered(long operations) {
        tally.countCovered(operations);
    }

    /** Returns the count of all operations so far. */
    Tally tally() {
        return tally;
    }

    /** Decides about an operation that no newer one on its key hides. */
    private Fate decideAlone(Operation operation, long sequence, int stripe) {
        boolean settled = nothingBelow && stripe == 0;
        if (anyDeletions && stripe < stripes.count() && isCovered(operation, sequence, stripe)) {
            return Fate.COVERED;
        }
        if (quarantine != null && stripe == 0 && !operation.isLiveAt(nowMillis)) {
            settled = !quarantine.mayContain(BucketKey.of(operation));
        }
        if (operation.kind() == OperationKind.DELETE) {
            return settled ? Fate.DELETED : Fate.KEPT;
        }
        if (!operation.isLiveAt(nowMillis)) {
            return settled ? Fate.EXPIRED : Fate.KEPT_AS_TOMBSTONE;
        }
        return Fate.KEPT;
    }

    private boolean isCovered(Operation operation, long sequence, int stripe) {
        return deletions.covering(
                        operation.bucket(),
                        operation.bytes(),
                        operation.keyOffset(),
                        operation.keyBytes(),
                        stripes.end(stripe))
                > sequence;
    }

    private void remember(Operation operation) {
        bucket = operation.bucket();
        keyBytes = operation.keyBytes();
        MemorySegment.copy(operation.bytes(), operation.keyOffset(), key, 0, keyBytes);
    }
}
