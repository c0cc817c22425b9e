package dev.logkv.server.storage;

import dev.logkv.LogKV;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Write;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The store as the commands of a round see it: the committed data under the round's pending writes.
 * Writes happen inside savepoints, which nest. Not thread-safe.
 *
 * <p>A savepoint can {@linkplain #spill spill}: its writes then move to the store. Those that must
 * follow something pending stay: writes to a key that was written before the savepoint, and those
 * inside a deleted range. So do range deletions, unless too much would stay; they then become
 * deletions of the stored keys, which can be undone.
 */
public final class Overlay {

    /** The reversal of one change. */
    interface Undo {
        void apply();

        /** Returns whether the state that this restores was itself created at or after a serial. */
        default boolean restoresStateSince(long serial) {
            return false;
        }
    }

    private record Savepoint(
            int undoCount, long serial, long bytes, boolean grows, long spilled, int newIdCount) {}

    /** A savepoint spills whenever it has written this much more. */
    private static final long SPILL_BYTES_MAX = 1 << 20;

    private static final int EARLY_OVERFLOW_WRITES = 1 << 17;

    private static final long METER_STEP_BYTES = 64 << 10;

    private final long commandBytesMax;

    private final Map<String, BucketView> buckets = new LinkedHashMap<>();
    private final ArrayList<Savepoint> savepoints = new ArrayList<>();
    private final ArrayList<Undo> undoLog = new ArrayList<>();

    /** The ids of values that were created in the open savepoints, in ascending order. */
    private final ArrayList<Long> newIds = new ArrayList<>();

    private @Nullable LogKV store;

    private @Nullable SharedSnapshot snapshot;
    private long serial;
    private long bytes;
    private long workingBytes;
    private long retainedBytes;
    private long eventBytes;
    private long accesses;
    private long readsLeft = Long.MAX_VALUE;
    private long allowedBytes = Long.MAX_VALUE;

    /** Null if a command that needs more than it is allowed is postponed. */
    private @Nullable LongConsumer memoryMeter;

    private boolean grows;
    private boolean sawExpiry;
    private long commitBytesMax;
    private long undoCountMax = Long.MAX_VALUE;
    private boolean hasOverflowed;
    private boolean isRoundFull;
    private @Nullable CommandException refusal;
    private Predicate<String> isRefused = _ -> true;

    /** Null unless a savepoint of this round has spilled. */
    private @Nullable Spill spill;

    private boolean isSpilling;

    // What the last spill has left pending.
    private int keptUndoCount;
    private long keptBytes;

    /** Increases whenever a spill changes the store, which open cursors do not see. */
    private long generation;

    /** The generation of the last change that was not a pending write before. */
    private long resetGeneration;

    /** Creates an empty overlay whose commits take any size. */
    public Overlay(LogKV store, long commandBytesMax) {
        this(store, commandBytesMax, Long.MAX_VALUE);
    }

    /**
     * Creates an empty overlay.
     *
     * @param store null for an overlay on no data
     * @param commandBytesMax the limit for the writes and the working memory of an outermost
     *     savepoint
     * @param commitBytesMax what a commit takes of the writes of an outermost savepoint
     */
    public Overlay(@Nullable LogKV store, long commandBytesMax, long commitBytesMax) {
        this.commitBytesMax = commitBytesMax;
        this.store = store;
        this.commandBytesMax = commandBytesMax;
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
     * Returns an overlay that keeps the present content of this one, for reads on any one thread.
     * The caller must {@link #drain} it.
     */
    public Overlay freeze() {
        var frozen = new Overlay(store, commandBytesMax, commitBytesMax);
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

    /** Reports the memory of a command to a meter, in steps, before the command takes it. */
    public void meterMemory(LongConsumer meter) {
        memoryMeter = meter;
        allowedBytes = METER_STEP_BYTES;
    }

    /** Aborts the command that reads more than this many stored entries from now on. */
    public void limitReads(long count) {
        readsLeft = count;
    }

    /** Sets what a commit takes of the writes of an outermost savepoint. */
    public void limitCommits(long bytesMax) {
        commitBytesMax = bytesMax;
    }

    /** Makes a command throw {@link Postponed} if its writes or its memory exceed a size. */
    public void postponeAbove(long size) {
        allowedBytes = size;
    }

    /** Returns whether a command that lacks something here could be postponed to get it. */
    public boolean mayPostpone() {
        return allowedBytes < commandBytesMax;
    }

    /** Fails all further use of some buckets in this round. */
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

    /** Returns whether writes have exceeded their limit since a savepoint was last opened. */
    public boolean hasOverflowed() {
        return hasOverflowed;
    }

    /** Moves the writes of the innermost savepoint so far to the store. No scan may be open. */
    public void spill(Spill target) {
        spill = target;
        markRoundFull();
        spillWrites(target, savepoints.getLast().undoCount());
    }

    /**
     * Makes the savepoint that was just opened spill as it writes. It must remain the innermost.
     */
    public void spillTo(Spill target) {
        spill = target;
        isSpilling = true;
        keptUndoCount = undoLog.size();
        keptBytes = bytes;
        // A later command could not tell that what it reads is uncommitted.
        markRoundFull();
    }

    /**
     * Makes the savepoint that was just opened overflow after many writes of any size. The caller
     * must then let it spill, which is faster than so large a map.
     */
    public void overflowEarly() {
        undoCountMax = (long) undoLog.size() + EARLY_OVERFLOW_WRITES;
    }

    /** Learns of the id of a new value, under which and above which nothing is stored yet. */
    public void markNew(long id) {
        newIds.add(id);
    }

    /** Returns the limit for a command's working memory. */
    public long commandBytesMax() {
        return commandBytesMax;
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

    /** Returns the names of the buckets that exist or that this round creates, in any order. */
    public Set<String> bucketNames() {
        var names = new HashSet<String>(store == null ? Set.of() : store.bucketNames());
        names.add("");
        buckets.forEach(
                (name, view) -> {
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
            retainedBytes = 0;
            eventBytes = 0;
            newIds.clear();
        }
        long spilled = spill == null ? 0 : spill.position();
        savepoints.add(new Savepoint(undoLog.size(), serial, bytes, grows, spilled, newIds.size()));
        undoCountMax = Long.MAX_VALUE;
        hasOverflowed = false;
        workingBytes = retainedBytes;
    }

    /** Closes the innermost savepoint and keeps its writes. */
    public void release() {
        isSpilling = false;
        if (savepoints.size() == 1) {
            undoLog.clear();
        } else {
            // Otherwise a transaction would retain every version of a key that it overwrites.
            long outer = savepoints.get(savepoints.size() - 2).serial();
            undoLog.subList(savepoints.getLast().undoCount(), undoLog.size())
                    .removeIf(undo -> undo.restoresStateSince(outer));
        }
        savepoints.removeLast(); // only now, since the caller rolls it back after a failure
    }

    /** Closes the innermost savepoint and undoes its writes. */
    public void rollBack() {
        Savepoint closed = savepoints.removeLast();
        while (undoLog.size() > closed.undoCount()) {
            undoLog.getLast().apply();
            undoLog.removeLast(); // after a failure, the enclosing savepoint tries again
        }
        bytes = closed.bytes();
        grows = closed.grows();
        isSpilling = false;
        if (spill != null && spill.position() > closed.spilled()) {
            forgetReads();
            resetGeneration = generation;
            spill.undoTo(closed.spilled());
        }
    }

    /** Counts heap memory that the current command is about to use, and fails it past the limit. */
    public void reserve(long moreBytes) {
        workingBytes += moreBytes;
        checkFits(workingBytes, "the memory that the command needs");
    }

    /** Returns the memory that the current command has reserved. */
    public long reservedBytes() {
        return workingBytes - retainedBytes;
    }

    /** Stops counting memory that the current command has {@linkplain #reserve reserved}. */
    public void unreserve(long fewerBytes) {
        workingBytes -= fewerBytes;
    }

    /** Like {@link #reserve}, for memory that is in use until the outermost savepoint closes. */
    public void retain(long moreBytes) {
        retainedBytes += moreBytes;
        reserve(moreBytes);
    }

    /** Counts an event of the outermost savepoint. Events become output, and have that limit. */
    public void retainEvent(long moreBytes) {
        eventBytes += moreBytes;
        if (eventBytes / 2 > allowedBytes && memoryMeter == null) {
            throw new Postponed();
        }
        if (eventBytes / 2 > commandBytesMax) {
            throw CommandException.tooLarge(
                    "the memory for keyspace notifications and invalidations", 2 * commandBytesMax);
        }
    }

    /** Fails the current command at once if writes of at least this size cannot fit. */
    public void expectWrites(long size) {
        if (!isSpilling) {
            checkWrites(size);
        }
    }

    /** Like {@link #expectWrites}, for at least this many writes to different keys. */
    public void expectEntries(long count) {
        checkCount(count);
        expectWrites(count * Write.OVERHEAD_BYTES);
    }

    private void checkCount(long more) {
        if (undoLog.size() + more > undoCountMax) {
            hasOverflowed = true;
            throw new Postponed();
        }
    }

    private void checkWrites(long size) {
        hasOverflowed |= size > writeBytesMax();
        if (size > commitBytesMax && commitBytesMax < commandBytesMax) {
            throw CommandException.abort(
                    String.format(
                            Locale.ROOT,
                            "OOM the data that the command writes exceeds the limit of %,d bytes for one commit; nothing was changed. Work in smaller parts",
                            commitBytesMax));
        }
        checkFits(size, "the data that the command writes");
    }

    /** Like {@link #isHalfFull}, for the lower limit that may apply on this thread. */
    public boolean isCrowded() {
        return bytes - savepoints.getFirst().bytes() > writeBytesMax() / 2;
    }

    private long writeBytesMax() {
        return Math.min(allowedBytes, Math.min(commitBytesMax, commandBytesMax));
    }

    /** Returns whether the outermost savepoint has used half of its limit for writes. */
    public boolean isHalfFull() {
        return bytes - savepoints.getFirst().bytes()
                > Math.min(commitBytesMax, commandBytesMax) / 2;
    }

    /** Records that a command that can add data has written; see {@link Effects#grows}. */
    public void markGrowing() {
        grows = true;
    }

    /** Returns its argument, and records if it is true; see {@link Effects#sawExpiry}. */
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
            buckets.forEach(
                    (_, view) -> {
                        if (view.hasChanges()) {
                            changed.add(view.changes());
                        }
                    });
            return new Effects(changed, bytes, grows, sawExpiry);
        } finally {
            // Also if the heap is exhausted: the next round must not commit these writes.
            bytes = 0;
            isRoundFull = false;
            refusal = null;
            spill = null;
            grows = false;
            sawExpiry = false;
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
        checkCount(1);

        expectWrites(bytes + moreBytes - savepoints.getFirst().bytes());
        if (!undo.restoresStateSince(savepoints.getLast().serial())) {
            undoLog.add(undo);
        }
        bytes += moreBytes;
        accesses++;
        return serial++;
    }

    /** Spills if that is due. A change must be complete by now. */
    void afterChange() {
        if (isSpilling) {
            if (bytes - keptBytes >= Math.min(SPILL_BYTES_MAX, writeBytesMax() / 4)) {
                spillWrites(Objects.requireNonNull(spill), keptUndoCount);
            }
            checkWrites(bytes - savepoints.getFirst().bytes());
        }
    }

    /** Spills the changes from a position in the undo log on. */
    private void spillWrites(Spill target, int from) {
        forgetReads();
        spillEach(target, (name, view) -> takeWrites(target, name, view, from));
        if (isCrowded()) {
            int start = savepoints.getLast().undoCount();
            resetGeneration = generation;
            spillEach(
                    target,
                    (name, view) -> {
                        bytes -=
                                view.takeRanges(
                                        undoLog.subList(start, undoLog.size()),
                                        deletes -> target.write(name, deletes, firstNewId()));
                        takeWrites(target, name, view, start);
                    });
        }
        keptUndoCount = undoLog.size();
        keptBytes = bytes;
    }

    private void spillEach(Spill target, BiConsumer<String, BucketView> step) {
        buckets.forEach(
                (name, view) -> {
                    if (view.hasChanges() && target.accepts(name)) {
                        step.accept(name, view);
                        bytes -= view.headerBytes();
                        view.setStored(Objects.requireNonNull(store).findBucket(name));
                    }
                });
    }

    private void takeWrites(Spill target, String name, BucketView view, int from) {
        var writes = new ArrayList<Write>();
        bytes -= view.takeIndependentWrites(undoLog.subList(from, undoLog.size()), writes);
        target.write(name, writes, firstNewId());
    }

    private long firstNewId() {
        int index = savepoints.getLast().newIdCount();
        return index < newIds.size() ? newIds.get(index) : Long.MAX_VALUE;
    }

    private void forgetReads() {
        generation++;
        buckets.values().forEach(BucketView::forgetReads);
    }

    long generation() {
        return generation;
    }

    long resetGeneration() {
        return resetGeneration;
    }

    void countRead() {
        if (--readsLeft < 0) {
            throw CommandException.abort("ERR the command reads too many entries");
        }
    }

    /** Returns whether a command runs inside a script or a transaction. */
    public boolean isNested() {
        return savepoints.size() > 1;
    }

    void countAccess() {
        accesses++;
    }

    /** Copies a stored value, unless it is too large for the heap. */
    byte[] copy(MemorySegment value) {
        checkFits(value.byteSize(), "a stored value");
        return value.toArray(ValueLayout.JAVA_BYTE);
    }

    /** Copies a stored value up to a length. */
    byte[] copyStart(MemorySegment value, long length) {
        return copy(length < value.byteSize() ? value.asSlice(0, length) : value);
    }

    private void checkFits(long size, String subject) {
        if (size > allowedBytes && memoryMeter == null) {
            throw new Postponed();
        }
        if (size > commandBytesMax) {
            throw CommandException.tooLarge(subject, commandBytesMax);
        }
        if (size > allowedBytes && memoryMeter != null) {
            allowedBytes = size + METER_STEP_BYTES;
            memoryMeter.accept(allowedBytes);
        }
    }
}
