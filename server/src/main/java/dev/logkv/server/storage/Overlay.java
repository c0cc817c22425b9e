package dev.logkv.server.storage;

import dev.logkv.LogKV;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Postponed.Reason;
import dev.logkv.server.spi.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A write buffer over the store for one {@linkplain dev.logkv.server.lane.Lane round}. Reads see
 * the round's pending writes first, and then the committed data. Writes happen inside savepoints,
 * which nest. Not thread-safe.
 *
 * <p>Its {@link Budget} limits each command. A savepoint that writes too much can {@linkplain
 * #spill spill}: a {@link Spiller} then moves its writes to the store.
 */
public final class Overlay {

    /** The reversal of one change. */
    interface Undo {
        void apply();

        /**
         * Returns whether this undo record restores a write numbered {@code serial} or later. A
         * savepoint opened at {@code serial} can drop such a record, because its rollback discards
         * that write anyway.
         */
        default boolean restoresStateSince(long serial) {
            return false;
        }
    }

    /** State outside the overlay that is derived from its data, and is rolled back with it. */
    public interface Journal {
        /**
         * Returns the journal's current position, which a savepoint keeps for {@link #rollBackTo}.
         */
        long position();

        void rollBackTo(long position);

        /** Discards the journal's records, because the outermost savepoint has closed. */
        void endRequest();
    }

    private record Savepoint(
            int undoCount,
            long serial,
            long bytes,
            boolean grows,
            long spilled,
            int newIdCount,
            long journaled) {}

    private static final int EARLY_OVERFLOW_WRITES = 1 << 17;

    private final Budget budget;
    private final Map<String, BucketView> buckets = new LinkedHashMap<>();
    private final ArrayList<Savepoint> savepoints = new ArrayList<>();
    private final ArrayList<Undo> undoLog = new ArrayList<>();

    /** The ids of values that were created in the open savepoints, in ascending order. */
    private final ArrayList<Long> newIds = new ArrayList<>();

    private @Nullable LogKV store;
    private @Nullable Journal journal;

    private @Nullable SharedSnapshot snapshot;

    /** The serial number of the next change. */
    private long serial;

    private long bytes;
    private long accesses;
    private boolean grows;
    private boolean sawExpiry;
    private boolean isUpkeep = true;
    private boolean isRoundFull;
    private @Nullable CommandException refusal;
    private Predicate<String> isRefused = _ -> true;

    /** Moves writes to the store; null unless a savepoint of this round has spilled. */
    private @Nullable Spiller spiller;

    private boolean isSpilling;

    /** Increases whenever a spill changes the store, which open cursors do not see. */
    private long generation;

    /**
     * The {@link #generation} of the last change after which all open scans must seek again, such
     * as the rollback of a spill.
     */
    private long resetGeneration;

    /** Creates an empty overlay without a limit on the commit size. */
    public Overlay(LogKV store, long commandBytesMax) {
        this(store, commandBytesMax, Long.MAX_VALUE);
    }

    /**
     * Creates an empty overlay.
     *
     * @param store null for an overlay without a store
     * @param commandBytesMax the limit for the writes and the working memory of an outermost
     *     savepoint
     * @param commitBytesMax the most bytes that an outermost savepoint may add to one commit
     */
    public Overlay(@Nullable LogKV store, long commandBytesMax, long commitBytesMax) {
        this.store = store;
        budget = new Budget(commandBytesMax, commitBytesMax);
    }

    public Budget budget() {
        return budget;
    }

    public void setJournal(Journal newJournal) {
        journal = newJournal;
    }

    /** Returns the sequence number of the round's snapshot, or 0 if it has none. */
    public long sequence() {
        return snapshot == null ? 0 : snapshot.get().sequence();
    }

    public boolean hasStore() {
        return store != null;
    }

    /** Makes the current round read from a snapshot, because another thread changes the store. */
    public void isolateRound() {
        snapshot = store == null ? null : new SharedSnapshot(store.snapshot());
    }

    /** Makes the current round read the stored data of a {@linkplain #freeze frozen} overlay. */
    public void isolateRound(Overlay frozen) {
        snapshot = Objects.requireNonNull(frozen.snapshot).share();
        isRefused = frozen.isRefused;
        refusal = frozen.refusal;
    }

    /**
     * Returns a point-in-time copy of this overlay, for reads on any one thread. The caller must
     * {@link #drain} it.
     */
    public Overlay freeze() {
        var frozen = new Overlay(store, budget.commandBytesMax(), budget.commitBytesMax());
        frozen.isRefused = isRefused;
        if (snapshot == null) {
            frozen.isolateRound();
        } else {
            frozen.snapshot = snapshot.share();
        }
        try {
            buckets.forEach((name, view) -> view.copyTo(frozen.bucket(name)));
        } catch (RuntimeException | Error e) {
            frozen.discardViews();
            throw e;
        }
        frozen.refusal = refusal;
        return frozen;
    }

    /**
     * Returns whether the store meets a condition and has changed since this overlay's snapshot.
     */
    public boolean isOutdatedIn(Predicate<LogKV> condition) {
        // Read the field once, because the thread that uses a frozen overlay may clear it.
        SharedSnapshot seen = snapshot;
        return store != null
                && seen != null
                && condition.test(store)
                && store.stats().sequence() > seen.get().sequence();
    }

    /** Makes {@link #bucket} throw an error for the matching names until the round ends. */
    public void refuse(Predicate<String> names, CommandException error) {
        isRefused = names;
        refusal = error;
    }

    /** Asks that no further command start in this round. */
    public void markRoundFull() {
        isRoundFull = true;
    }

    public boolean isRoundFull() {
        return isRoundFull;
    }

    /** Moves the writes of the innermost savepoint so far to the store. No scan may be open. */
    public void spill(Spill target) {
        spiller = new Spiller(this, undoLog, target);
        markRoundFull();
        spiller.spill(innermostUndoCount());
    }

    /**
     * Makes the savepoint that was just opened spill as it writes. It must remain the innermost.
     */
    public void spillTo(Spill target) {
        spiller = new Spiller(this, undoLog, target);
        isSpilling = true;
        // End the round: a later command would mistake the spilled writes for committed data.
        markRoundFull();
    }

    /**
     * Makes the savepoint that was just opened throw {@link Reason#SPILL} if its writes exceed
     * their limit. The caller must then run it again, and let it spill.
     *
     * @param limitsCount whether to limit also the number of writes, however small, because
     *     spilling is faster than buffering that many writes
     */
    public void allowSpill(boolean limitsCount) {
        budget.allowSpill(
                limitsCount ? (long) undoLog.size() + EARLY_OVERFLOW_WRITES : Long.MAX_VALUE);
    }

    /**
     * Records the id of a new large value. The store has no entries with this id or a higher id, so
     * a spill need not save their old values.
     */
    public void markNew(long id) {
        newIds.add(id);
    }

    /** Stops using the store, between two rounds. */
    public void detach() {
        store = null;
    }

    /** Returns a view of a bucket, which need not exist. It is valid for the current round. */
    public BucketView bucket(String name) {
        if (refusal != null && isRefused.test(name)) {
            throw refusal;
        }
        BucketView view = buckets.get(name);
        if (view == null) {
            view =
                    new BucketView(
                            this,
                            name,
                            store == null ? null : store.findBucket(name),
                            snapshot == null ? null : snapshot.get());
            buckets.put(name, view);
        }
        return view;
    }

    /**
     * Reads all {@linkplain BucketView#plan planned} keys in one batch per bucket, without waiting
     * for the disk.
     */
    public void readPlanned() {
        buckets.values().forEach(BucketView::readPlanned);
    }

    /** Discards the cached reads of each bucket in which they take too much memory. */
    public void trimReads() {
        buckets.values().forEach(BucketView::trimReads);
    }

    /** Returns the names of the buckets that exist or that this round creates, in any order. */
    public Set<String> bucketNames() {
        var names = new HashSet<String>(store == null ? Set.of() : store.bucketNames());
        names.add("");
        buckets.forEach((name, view) -> {
            if (view.hasChanges()) {
                accesses++;
                names.add(name);
            }
        });
        return names;
    }

    /** Opens a savepoint, which {@link #release} or {@link #rollBack} must close. */
    public void begin() {
        if (savepoints.isEmpty()) {
            newIds.clear();
        }
        long spilled = spiller == null ? 0 : spiller.target().position();
        savepoints.add(
                new Savepoint(
                        undoLog.size(),
                        serial,
                        bytes,
                        grows,
                        spilled,
                        newIds.size(),
                        journal == null ? 0 : journal.position()));
        budget.begin(savepoints.size() == 1);
    }

    /** Closes the innermost savepoint and keeps its writes. */
    public void release() {
        isSpilling = false;
        if (savepoints.size() == 1) {
            undoLog.clear();
        } else {
            // Drop the undo records that the enclosing savepoint does not need. Otherwise a
            // transaction would retain every version of a key that it overwrites.
            long outer = savepoints.get(savepoints.size() - 2).serial();
            undoLog.subList(savepoints.getLast().undoCount(), undoLog.size())
                    .removeIf(undo -> undo.restoresStateSince(outer));
        }
        // Remove the savepoint last, because the caller rolls it back if the code above fails.
        savepoints.removeLast();
        endJournal();
    }

    /** Closes the innermost savepoint and undoes its writes. */
    public void rollBack() {
        Savepoint closed = savepoints.removeLast();
        if (journal != null) {
            journal.rollBackTo(closed.journaled());
        }
        endJournal();
        while (undoLog.size() > closed.undoCount()) {
            undoLog.getLast().apply();
            // Remove the record only after it is applied, so that the enclosing savepoint can retry
            // a failure.
            undoLog.removeLast();
        }
        bytes = closed.bytes();
        grows = closed.grows();
        isSpilling = false;
        if (spiller != null && spiller.target().position() > closed.spilled()) {
            forgetReads();
            markReset();
            spiller.target().undoTo(closed.spilled());
        }
    }

    private void endJournal() {
        if (journal != null && savepoints.isEmpty()) {
            journal.endRequest();
        }
    }

    /**
     * Fails the current command early if writing {@code size} bytes would exceed the {@link
     * Budget}. Does nothing while the savepoint is spilling.
     */
    public void expectWrites(long size) {
        if (!isSpilling) {
            budget.checkWrites(size);
        }
    }

    /**
     * Fails the current command early if writes to {@code count} different keys would exceed the
     * {@link Budget}.
     */
    public void expectEntries(long count) {
        budget.checkUndoCount(undoLog.size() + count);
        expectWrites(count * Write.OVERHEAD_BYTES);
    }

    /**
     * Returns whether the outermost savepoint has used half of the current thread's limit for
     * writes. Off the event loop, that limit may be lower than for {@link #isHalfFull}.
     */
    public boolean isCrowded() {
        return bytes - savepoints.getFirst().bytes() > budget.writeBytesMax() / 2;
    }

    /** Returns whether the outermost savepoint has used half of its limit for writes. */
    public boolean isHalfFull() {
        return bytes - savepoints.getFirst().bytes() > budget.loopWriteBytesMax() / 2;
    }

    /** Records that a client's command has written; see {@link Effects#isUpkeep}. */
    public void markClientWrite() {
        isUpkeep = false;
    }

    /** Records that a command that can add data has written; see {@link Effects#grows}. */
    public void markGrowing() {
        grows = true;
    }

    /**
     * Records that the round has seen expired data if {@code isExpired} is true, and returns the
     * argument; see {@link Effects#sawExpiry}.
     */
    public boolean noteExpiry(boolean isExpired) {
        sawExpiry |= isExpired;
        return isExpired;
    }

    /** Returns the size of the pending writes. */
    public long bytes() {
        return bytes;
    }

    /** Returns a count that increases with every write. */
    public long writes() {
        return serial;
    }

    /** Returns a count that increases whenever a pending write is made or may have been read. */
    public long accesses() {
        return accesses;
    }

    /** Returns the pending writes and empties the overlay, which ends the round. */
    public Effects drain() {
        try {
            var changed = new ArrayList<Effects.Changes>();
            buckets.forEach((_, view) -> {
                if (view.hasChanges()) {
                    changed.add(view.changes());
                }
            });
            return new Effects(changed, bytes, grows, sawExpiry, isUpkeep);
        } finally {
            // Reset even after an OutOfMemoryError: the next round must not commit these writes.
            bytes = 0;
            isRoundFull = false;
            refusal = null;
            spiller = null;
            grows = false;
            sawExpiry = false;
            isUpkeep = true;
            discardViews();
        }
    }

    /** Releases the cursors and the snapshot, and drops the pending writes. */
    public void discardViews() {
        try (SharedSnapshot _ = snapshot) {
            for (BucketView view : buckets.values()) {
                view.park(null);
            }
        } finally {
            buckets.clear();
            snapshot = null;
        }
    }

    /** Accounts for a change that is about to be made, and returns its serial number. */
    long beforeChange(Undo undo, long moreBytes) {
        budget.checkUndoCount(undoLog.size() + 1L);
        expectWrites(bytes + moreBytes - savepoints.getFirst().bytes());
        if (!undo.restoresStateSince(savepoints.getLast().serial())) {
            undoLog.add(undo);
        }
        bytes += moreBytes;
        accesses++;
        return serial++;
    }

    /**
     * Spills if the savepoint is spilling and has buffered enough. Call this only after a change is
     * complete.
     */
    void afterChange() {
        if (isSpilling) {
            Objects.requireNonNull(spiller).spillIfDue();
            budget.checkWrites(bytes - savepoints.getFirst().bytes());
        }
    }

    /**
     * Calls {@code step} to spill each bucket that has changes, if the target accepts the bucket.
     */
    void spillEach(Spill target, BiConsumer<String, BucketView> step) {
        buckets.forEach((name, view) -> {
            if (view.hasChanges() && target.accepts(name)) {
                step.accept(name, view);
                shrink(view.headerBytes());
                view.setStored(Objects.requireNonNull(store).findBucket(name));
            }
        });
    }

    void shrink(long spilledBytes) {
        bytes -= spilledBytes;
    }

    int innermostUndoCount() {
        return savepoints.getLast().undoCount();
    }

    long firstNewId() {
        int index = savepoints.getLast().newIdCount();
        return index < newIds.size() ? newIds.get(index) : Long.MAX_VALUE;
    }

    void markReset() {
        resetGeneration = generation;
    }

    void forgetReads() {
        generation++;
        buckets.values().forEach(BucketView::forgetReads);
    }

    long generation() {
        return generation;
    }

    long resetGeneration() {
        return resetGeneration;
    }

    /** Returns whether a command runs inside a script or a transaction. */
    public boolean isNested() {
        return savepoints.size() > 1;
    }

    void countAccess() {
        accesses++;
    }
}
