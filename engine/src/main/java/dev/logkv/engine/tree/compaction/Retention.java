package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.LastKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides which operations a flush or compaction keeps: the fewest that leave the reads of every
 * snapshot unchanged. It has the role of RocksDB's {@code CompactionIterator}.
 *
 * <p>A reader at a snapshot sees the newest operation on a key that is not newer than the snapshot,
 * unless it also sees a range tombstone that covers this operation. Snapshots divide the sequence
 * numbers into {@link Stripes}. Of the operations on one key in one stripe, only the newest can be
 * visible, and not even that one if a range tombstone in the same stripe covers it. An expired
 * value is invisible to all readers but must keep shadowing older versions, so it becomes a
 * tombstone.
 *
 * <p>If there is no older data below the output, a tombstone in the oldest stripe shadows nothing
 * and is dropped. An operation in that stripe that is kept will always be the oldest on its key.
 * Its sequence number no longer matters and is written as 0, which encodes shorter. A tombstone in
 * a later stripe is dropped {@linkplain #among if its key has no version} in an earlier one.
 *
 * <p>Operations must arrive in internal order (keys ascending, then newest first). Each is checked
 * against its predecessor, because a compaction that reads anything twice or out of order must
 * fail. Deciding allocates nothing, except {@linkplain #above above other runs}. Not thread-safe.
 */
public final class Retention {

    private final Stripes stripes;
    private final long nowMillis;
    private final boolean nothingBelow;
    private final RangeDeletions deletions;
    private final boolean anyDeletions;
    private final Tally tally = new Tally();

    /**
     * A copy of the previous operation's key, because that operation's bytes may be invalid once
     * the next operation arrives.
     */
    private final LastKey lastKey = new LastKey();

    /** Sequence number of the last operation. */
    private long lastSequence;

    private int lastStripe;
    private long writtenSequence;

    /** The runs below the output; null unless {@link #above} was called. */
    private @Nullable RunLookup below;

    /** All runs of the store; null unless {@link #among} was called. */
    private @Nullable RunLookup all;

    /**
     * @param snapshots sequence numbers of the snapshots, ascending; the last is the newest
     *     sequence number that was visible when the flush or compaction began
     * @param nowMillis the time against which expiry is checked, in milliseconds since the epoch
     * @param nothingBelow whether no data older than the inputs overlaps their keys
     * @param deletions the range tombstones of all inputs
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
     * Declares that only these runs are below the output. Tombstones in the oldest stripe are then
     * kept only if they may shadow an entry there, which takes a lookup for each.
     */
    Retention above(RunLookup runs) {
        below = runs;
        return this;
    }

    /**
     * Declares that these runs include the inputs, and that nothing is below the output. A
     * tombstone that is newer than a snapshot is then dropped if that snapshot sees no version of
     * its key. This costs one lookup per tombstone.
     */
    Retention among(RunLookup runs) {
        all = runs;
        return this;
    }

    /**
     * Decides whether to keep the next operation.
     *
     * @throws IllegalStateException if it does not follow the previous one in internal order
     */
    public Fate decide(Operation operation, long sequence) {
        int stripe = stripes.of(sequence);
        Fate fate;
        if (startsKey(operation)) {
            lastKey.advance();
            fate = decideAlone(operation, sequence, stripe);
        } else if (sequence >= lastSequence) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "versions of a key are out of order: sequence number %,d came after %,d",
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

    /** Returns the sequence number with which to write the last operation. */
    public long writtenSequence() {
        return writtenSequence;
    }

    /**
     * Returns whether the next operation has a different key than the previous one, so that the
     * output may be split before it.
     *
     * @throws IllegalStateException if its key sorts before the previous key
     */
    public boolean startsKey(Operation operation) {
        int order = lastKey.offer(operation);
        if (order < 0) {
            throw new IllegalStateException("operations are not in key order");
        }
        return order > 0;
    }

    boolean hasRangeDeletions() {
        return anyDeletions;
    }

    /**
     * Returns the range tombstones to write for a key range, clipped to that range.
     *
     * @param from the first key of the range, or null for no lower bound
     * @param to the first key after the range, or null for no upper bound
     */
    public List<RangeDeletion> rangeDeletions(@Nullable BucketKey from, @Nullable BucketKey to) {
        return anyDeletions
                ? SurvivingDeletions.of(deletions.all(), stripes, nothingBelow, from, to).stream()
                        .filter(this::isNeeded)
                        .toList()
                : List.of();
    }

    private boolean isNeeded(RangeDeletion deletion) {
        return below == null
                || stripes.of(deletion.sequence()) > 0
                || below.mayContainAny(deletion);
    }

    /**
     * Returns whether all data in a key range, both point operations and range tombstones, can be
     * dropped unread because one newer range tombstone in the same stripe covers it.
     *
     * @param from the first key
     * @param to the last key, inclusive; no range tombstone in the data ends after it
     * @param sequenceMin lower bound of the data's sequence numbers
     * @param sequenceMax upper bound of the data's sequence numbers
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

    /** Returns the counts of all operations so far. */
    Tally tally() {
        return tally;
    }

    /** Decides whether to keep an operation that no newer version of its key shadows. */
    private Fate decideAlone(Operation operation, long sequence, int stripe) {
        boolean settled = nothingBelow && stripe == 0;
        if (anyDeletions && stripe < stripes.count() && isCovered(operation, sequence, stripe)) {
            return Fate.COVERED;
        }
        if (below != null && stripe == 0 && !operation.isLiveAt(nowMillis)) {
            settled = !below.mayContain(BucketKey.of(operation), Long.MAX_VALUE);
        }
        if (all != null
                && stripe > 0
                && stripe < stripes.count()
                && !operation.isLiveAt(nowMillis)) {
            settled = !all.mayContain(BucketKey.of(operation), stripes.end(stripe - 1));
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
}
