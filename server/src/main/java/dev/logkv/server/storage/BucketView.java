package dev.logkv.server.storage;

import dev.logkv.Bucket;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.engine.serving.Peek;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.engine.serving.ServingSnapshot;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Write;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One bucket of an {@link Overlay}: the stored entries, plus the pending writes of the current
 * {@linkplain dev.logkv.server.lane.Lane round}.
 *
 * <p>A read checks the pending writes, the pending range deletions, the cached (<i>kept</i>) reads
 * and the store, in that order. Reads are cached only in the <i>reserved</i> buckets, which store
 * the Redis data types.
 *
 * <p>Arrays are shared, not copied: the caller must not modify an array that it has passed or
 * received. Not thread-safe.
 */
public final class BucketView {

    /**
     * The most keys that are deleted one by one; above this, one range tombstone deletes them all.
     * Small deletions avoid a range tombstone, because every later read must check it.
     */
    public static final int POINT_DELETES_MAX = 32;

    /** The batch size in which {@link #takeRanges} passes on point deletions. */
    private static final int SPILLED_DELETES = 4096;

    /**
     * The {@link #sorted} map is maintained for at least this many changes after a scan has last
     * used it.
     */
    private static final int UNUSED_CHANGES_MIN = 1024;

    /**
     * With more pending writes than this, which is rare, a scan removes the keys before its start
     * from {@link #sorted}; see {@link #passTo}.
     */
    private static final int SORTED_WRITES_MAX = 1 << 14;

    /**
     * The longest value that a batched lookup copies. A longer value is left to its command, which
     * may need only the first bytes.
     */
    private static final int PLANNED_BYTES_MAX = 1 << 10;

    /** The memory limit for cached reads, which count against no command's budget. */
    private static final int KEPT_BYTES_MAX = 256 << 10;

    /** Sorting a pending write costs about as much as examining it this many times. */
    private static final int FILTERED_PER_CHANGE = 8;

    private final Overlay overlay;
    private final String name;
    private @Nullable ServingBucket stored;

    /** The snapshot to read from, or null to read the latest data. */
    private final @Nullable ServingSnapshot snapshot;

    /**
     * The keys with a pending write or a kept read. A write is newer than any deleted range that
     * contains it.
     */
    private final Map<Cell, Cell> cells = new LinkedHashMap<>();

    private int writeCount;

    // The changes so far, and the pending writes that range deletions have examined without sorting
    // them.
    private long changeCount;
    private long filteredWrites;

    /**
     * The cells with a cached read: keys from batched lookups, and keys that are read repeatedly,
     * such as a script's keys or a tree's upper nodes. The cache has the store's values, so pending
     * writes and rollbacks do not invalidate it.
     */
    private final List<Cell> kept = new ArrayList<>();

    /** The cells that the next {@link #readPlanned} reads in one batch. */
    private final List<Cell> planned = new ArrayList<>();

    private long keptBytes;

    private final DeletedRanges deleted = new DeletedRanges();

    /**
     * Ranges in which scans found only pending tombstones. Without these skip hints, each pop of a
     * queue would step over all earlier pops of the round.
     */
    private final DeletedRanges gaps = new DeletedRanges();

    /** The pending writes in key order. Most rounds never scan, so this is built on demand. */
    private @Nullable TreeMap<byte[], Write> sorted;

    /** The key from which {@link #sorted} is complete; see {@link #passTo}. */
    private byte[] sortedStart = Bytes.EMPTY;

    /**
     * True once a scan has needed keys that {@link #passTo} had removed from {@link #sorted}. The
     * map is then no longer trimmed.
     */
    private boolean keepsOrder;

    /** The number of changes to {@link #sorted} since a scan last used it. */
    private int unusedChanges;

    /** The cursor of the last finished scan, kept for reuse, or null. */
    private @Nullable StoredCursor parked;

    /** The range passed to the latest {@link #countPops}, or null. */
    private @Nullable Range queue;

    /** The number of keys popped consecutively from {@link #queue}. */
    private long poppedCount;

    /** The time at which stored entries must be live, or null if the store's clock decides. */
    private @Nullable Instant liveAt;

    BucketView(Overlay overlay, String name, @Nullable Bucket stored, @Nullable Snapshot snapshot) {
        this.snapshot = (ServingSnapshot) snapshot;
        this.overlay = overlay;
        this.name = name;
        setStored(stored);
    }

    /**
     * Hides the stored entries that expire at or before the round's time, and returns this view. In
     * a cluster, the store's expiry clock lags behind that time. The reserved buckets have no
     * expiring entries, and do not need this.
     */
    public BucketView at(long nowMillis) {
        liveAt = Instant.ofEpochMilli(nowMillis);
        return this;
    }

    /** Throws {@link IllegalStateException} if a put would bypass an index that refuses it. */
    public void checkPut() {
        if (stored != null) {
            stored.checkPut();
        }
    }

    public byte @Nullable [] get(byte[] key) {
        return getStart(new Cell(key), Long.MAX_VALUE);
    }

    /** Returns a value like {@link #get}, but may truncate it to {@code length} bytes. */
    public byte @Nullable [] getStart(Cell key, long length) {
        return read(
                key,
                length,
                overlay.isNested(),
                value -> overlay.budget().copyStart(value, length));
    }

    /**
     * Adds a key of a reserved bucket to the batch that the next {@link Overlay#readPlanned} reads,
     * and returns the cell that will cache the result.
     */
    public Cell plan(Cell key) {
        if (stored == null) {
            return key;
        }
        Cell cell = add(key);
        if (cell.pending == null && keep(cell)) {
            planned.add(cell);
        }
        return cell;
    }

    /**
     * Reads a value through the pending writes and the kept reads.
     *
     * @param keeps whether to cache the value, provided that it is small and was read in full
     * @param copier returns the start of a value, up to the length
     */
    private byte @Nullable [] read(
            Cell key, long length, boolean keeps, Function<MemorySegment, byte[]> copier) {
        Cell cell = key.view == this ? key : cells.get(key);
        if (cell != null && cell.pending != null) {
            overlay.countAccess();
            return cell.pending.value();
        }
        if (deletedRange(key.key()) != null) {
            return null;
        }
        Peek known = cell == null || liveAt != null ? null : cell.stored;
        if (known != null && (known.value() != null || known.status() == Peek.Status.ABSENT)) {
            return known.value();
        }
        byte[] value = readStored(key.key(), copier);
        // Cache only in the reserved buckets (liveAt is null). Entries of other buckets may expire
        // during the round.
        if (keeps
                && liveAt == null
                && (value == null || value.length < Math.min(length, KEPT_BYTES_MAX / 16))) {
            trimReads();
            cell = add(key);
            keep(cell);
            complete(cell, new Peek(value == null ? Peek.Status.ABSENT : Peek.Status.FOUND, value));
        }
        return value;
    }

    /** Returns this view's cell for a key, which it adds if needed. */
    private Cell add(Cell key) {
        if (key.view == this) {
            return key;
        }
        Cell added = key.view == null ? key : new Cell(key.key());
        Cell known = cells.putIfAbsent(added, added);
        if (known != null) {
            return known;
        }
        added.view = this;
        return added;
    }

    private void removeIfUnused(Cell cell) {
        if (cell.pending == null && !cell.isKept) {
            cells.remove(cell);
            cell.view = null;
        }
    }

    /** Adds a cell to the read cache. Returns false if it was there already. */
    private boolean keep(Cell cell) {
        boolean isNew = !cell.isKept && kept.add(cell);
        cell.isKept = true;
        return isNew;
    }

    private void complete(Cell cell, Peek result) {
        cell.stored = result;
        byte[] value = result.value();
        keptBytes +=
                Write.OVERHEAD_BYTES
                        + (long) cell.key().length
                        + (value == null ? 0 : value.length);
    }

    void readPlanned() {
        if (stored == null || planned.isEmpty()) {
            return;
        }
        try {
            var keys = new ArrayList<byte[]>(planned.size());
            planned.forEach(cell -> keys.add(cell.key()));
            List<Peek> peeks =
                    snapshot == null
                            ? stored.peekAll(keys, PLANNED_BYTES_MAX)
                            : snapshot.peekAll(stored, keys, PLANNED_BYTES_MAX);
            for (int i = 0; i < peeks.size(); i++) {
                complete(planned.get(i), peeks.get(i));
            }
        } finally {
            planned.clear();
        }
    }

    Runnable loaderOf(byte[] key) {
        Bucket bucket = Objects.requireNonNull(stored);
        return () -> {
            var _ = bucket.read(key, _ -> Bytes.EMPTY);
        };
    }

    /** Discards the kept reads if they take too much memory. */
    void trimReads() {
        if (keptBytes > KEPT_BYTES_MAX) {
            dropReads();
        }
    }

    private void dropReads() {
        for (Cell cell : kept) {
            cell.isKept = false;
            cell.stored = null;
            removeIfUnused(cell);
        }
        kept.clear();
        planned.clear();
        keptBytes = 0;
    }

    private byte @Nullable [] readStored(byte[] key, Function<MemorySegment, byte[]> copier) {
        if (stored == null) {
            return null;
        }
        overlay.budget().countRead();
        if (snapshot != null) {
            return snapshot.read(stored, key, liveAt == null ? Instant.MIN : liveAt, copier);
        }
        if (liveAt == null) {
            return stored.read(key, copier);
        }
        byte[] value = stored.read(key, liveAt, copier);
        overlay.noteExpiry(value == null && stored.read(key, _ -> Bytes.EMPTY) != null);
        return value;
    }

    /** Returns whether a key exists, without copying its value. */
    public boolean contains(byte[] key) {
        return read(new Cell(key), 0, overlay.isNested(), _ -> Bytes.EMPTY) != null;
    }

    /** Returns the length of a key's value without copying it, or -1 if the key is absent. */
    public long valueLength(Cell key) {
        long[] length = {-1};
        byte[] value =
                read(
                        key,
                        0,
                        overlay.isNested(),
                        segment -> {
                            length[0] = segment.byteSize();
                            return Bytes.EMPTY;
                        });
        return value == null ? -1 : Math.max(length[0], value.length);
    }

    /**
     * Copies a part of a key's value straight into an array, and returns the number of bytes
     * copied. That is less than {@code count} if the value ends earlier, and 0 if the key is
     * absent.
     */
    public int copy(byte[] key, int from, int count, byte[] target, int offset) {
        int[] copied = {0};
        Function<MemorySegment, byte[]> copier =
                value -> {
                    copied[0] = Math.clamp(value.byteSize() - from, 0, count);
                    if (copied[0] > 0) {
                        MemorySegment.copy(
                                value, ValueLayout.JAVA_BYTE, from, target, offset, copied[0]);
                    }
                    return Bytes.EMPTY;
                };
        byte[] value = read(new Cell(key), 0, false, copier);
        if (value != null && value.length > 0) { // a pending write or a kept read
            var _ = copier.apply(MemorySegment.ofArray(value));
        }
        return copied[0];
    }

    /**
     * Returns a value like {@link #get}, and caches it for the round. Use this for an entry of a
     * reserved bucket that many commands read, such as a tree node.
     */
    public byte @Nullable [] getShared(byte[] key) {
        return read(new Cell(key), Long.MAX_VALUE, true, overlay.budget()::copy);
    }

    /** Returns whether the bucket is stored, or will be created by this round. */
    public boolean exists() {
        return stored != null || hasChanges();
    }

    /** Opens a scan, which ignores the range's limit. The caller must close it. */
    public Scan scan(Range range) {
        return scan(range, 0);
    }

    /** Opens a scan that omits a common prefix from the keys that it returns. */
    public Scan scan(Range range, int prefixBytes) {
        return new Scan(this, overlay, range.limit(Long.MAX_VALUE), prefixBytes);
    }

    public void put(byte[] key, byte[] value) {
        set(new Cell(key), value);
    }

    public void delete(byte[] key) {
        set(new Cell(key), null);
    }

    /** Puts a value, or deletes the key if the value is null. */
    public void set(Cell key, byte @Nullable [] value) {
        write(key, value, Write.NO_DEADLINE);
    }

    /** Adds a {@link Write}. A deadline must be in the future. */
    public void write(Cell key, byte @Nullable [] value, long deadline) {
        replace(key, new Write(key.key(), value, deadline, overlay.writes()));
        overlay.afterChange();
    }

    /**
     * Deletes the first live keys of a range, which must be listed in the range's scan order. Many
     * pops from one range in a round become a single range tombstone, which the store need not sort
     * or step over.
     */
    public void deleteFirst(Range range, List<byte[]> keys) {
        if (countPops(range, keys.size()) <= POINT_DELETES_MAX || keys.isEmpty()) {
            keys.forEach(this::delete);
        } else if (range.isReversed()) {
            deleteRange(Range.of(keys.getLast(), range.to()));
        } else {
            deleteRange(Range.of(range.from(), range.after(keys.getLast()).from()));
        }
    }

    /**
     * Records pops from the start of a range, and returns the total since the round last popped
     * from a different range.
     */
    public long countPops(Range range, long count) {
        poppedCount = (range.equals(queue) ? poppedCount : 0) + count;
        queue = range;
        return poppedCount;
    }

    public void deleteRange(Range range) {
        byte[] from = DeletedRanges.startOf(range);
        byte[] to = range.to();
        if (to != null && Arrays.compareUnsigned(from, to) >= 0) {
            return;
        }
        long bytes = (long) Write.OVERHEAD_BYTES + from.length + (to == null ? 0 : to.length);
        long total = headerBytes() + bytes;
        deleted.add(
                range,
                undo -> overlay.beforeChange(new RestoreRange(this, range, bytes, undo), total));
        if (sorted == null && filteredWrites <= FILTERED_PER_CHANGE * changeCount) {
            filteredWrites += writeCount;
            for (Write write : writes()) {
                if (range.contains(write.key())) {
                    replace(new Cell(write.key()), null);
                }
            }
        } else if (writeCount > 0) {
            Map<byte[], Write> covered =
                    to == null ? sorted(from).tailMap(from) : sorted(from).subMap(from, to);
            List.copyOf(covered.keySet()).forEach(key -> replace(new Cell(key), null));
        }
        overlay.afterChange();
    }

    /**
     * Moves to {@code taken} the pending writes that can be committed early, and returns their
     * size. A write qualifies unless it replaces an earlier pending write or is inside a pending
     * range deletion.
     *
     * @param undoLog the undo records of the candidate writes; the records of moved writes are
     *     removed
     */
    long takeIndependentWrites(List<Overlay.Undo> undoLog, List<Write> taken) {
        sorted = null;
        undoLog.removeIf(undo ->
                undo instanceof Restore(BucketView view, Cell key, Write previous)
                        && view.equals(this)
                        && previous == null
                        && deleted.covering(key.key()) == null
                        && take(key, taken));
        long bytes = 0;
        for (Write write : taken) {
            bytes += write.bytes();
        }
        return bytes;
    }

    /**
     * Moves a key's pending write to {@code taken}, and always returns true. The write may be
     * missing, if a range deletion that was committed early has removed it.
     */
    private boolean take(Cell key, List<Write> taken) {
        Write write = setPending(key, null);
        return write == null || taken.add(write);
    }

    /**
     * Converts pending range deletions into point deletions of the stored keys, which it passes to
     * {@code target}. Returns the accounted size of the range deletions.
     *
     * @param undoLog the undo records of the range deletions to convert, which are removed
     */
    long takeRanges(List<Overlay.Undo> undoLog, Consumer<List<Write>> target) {
        var ranges = new ArrayList<RestoreRange>();
        undoLog.removeIf(undo ->
                undo instanceof RestoreRange range
                        && range.view().equals(this)
                        && ranges.add(range));
        ranges.reversed().forEach(RestoreRange::apply);
        var deletes = new ArrayList<Write>();
        // Merge the ranges, because those of successive pops from a queue overlap.
        var merged = new DeletedRanges();
        ranges.forEach(taken -> merged.add(taken.range(), _ -> {}));
        for (Range range : merged.toList()) {
            StoredCursor cursor = scanStored(range);
            if (cursor != null) {
                deleteAll(cursor, deletes, target);
            }
        }
        target.accept(deletes);
        return ranges.stream().mapToLong(RestoreRange::bytes).sum();
    }

    private static void deleteAll(
            StoredCursor cursor, List<Write> deletes, Consumer<List<Write>> target) {
        try {
            for (byte[] key = cursor.next(); key != null; key = cursor.next()) {
                deletes.add(new Write(key, null, Write.NO_DEADLINE, 0));
                if (deletes.size() == SPILLED_DELETES) {
                    target.accept(List.copyOf(deletes));
                    deletes.clear();
                }
            }
        } finally {
            cursor.close();
        }
    }

    /** Copies the pending changes to an empty view. */
    void copyTo(BucketView target) {
        writes().forEach(write -> target.setPending(new Cell(write.key()), write));
        deleted.toList().forEach(range -> target.deleted.add(range, _ -> {}));
    }

    void setStored(@Nullable Bucket bucket) {
        stored = (ServingBucket) bucket;
    }

    /**
     * Discards the cached reads, skip hints and cursor, because the stored entries are changing.
     */
    void forgetReads() {
        park(null);
        gaps.clear();
        dropReads();
    }

    private void replace(Cell key, @Nullable Write next) {
        Cell cell = add(key);
        Write previous = cell.pending;
        changeCount++;
        overlay.beforeChange(
                new Restore(this, cell, previous),
                headerBytes()
                        + (next == null ? 0 : next.bytes())
                        - (previous == null ? 0 : previous.bytes()));
        apply(cell, next);
    }

    /**
     * Returns an upper bound for the UTF-8 size of the bucket's name, which the first change adds
     * to the commit. Returns 0 if the bucket already has changes.
     */
    long headerBytes() {
        return hasChanges() ? 0 : 3L * name.length();
    }

    private void apply(Cell key, @Nullable Write write) {
        if (!gaps.isEmpty() && (write == null || write.value() != null)) {
            gaps.exclude(key.key());
        }
        if (sorted != null && ++unusedChanges > UNUSED_CHANGES_MIN + writeCount / 2) {
            sorted = null;
        }
        setPending(key, write);
        if (sorted == null || Arrays.compareUnsigned(key.key(), sortedStart) < 0) {
            return;
        }
        if (write == null) {
            sorted.remove(key.key());
        } else {
            sorted.put(key.key(), write);
        }
    }

    /** Sets or clears a key's pending write, and returns the previous write. */
    private @Nullable Write setPending(Cell key, @Nullable Write write) {
        Cell cell = add(key);
        Write previous = cell.pending;
        cell.pending = write;
        writeCount += (write == null ? 0 : 1) - (previous == null ? 0 : 1);
        removeIfUnused(cell);
        return previous;
    }

    private List<Write> writes() {
        var writes = new ArrayList<Write>(writeCount);
        for (Cell cell : cells.keySet()) {
            if (cell.pending != null) {
                writes.add(cell.pending);
            }
        }
        return writes;
    }

    private record Restore(BucketView view, Cell key, @Nullable Write previous)
            implements Overlay.Undo {
        @Override
        public void apply() {
            view.apply(key, previous);
        }

        @Override
        public boolean restoresStateSince(long serial) {
            return previous != null && previous.serial() >= serial;
        }
    }

    private record RestoreRange(BucketView view, Range range, long bytes, Overlay.Undo reversal)
            implements Overlay.Undo {
        @Override
        public void apply() {
            reversal.apply();
            view.gaps.clear();
        }
    }

    /**
     * Notes that a forward scan starts at a key, and removes the earlier keys from {@link #sorted}
     * if there are many writes. This saves memory for a script that scans and deletes, and never
     * returns to earlier keys.
     */
    void passTo(byte[] key) {
        if (writeCount > SORTED_WRITES_MAX && !keepsOrder) {
            sorted(key).headMap(key).clear();
            sortedStart = key;
        }
    }

    /** Returns the pending writes in key order. Writes before {@code from} may be missing. */
    NavigableMap<byte[], Write> sorted(byte[] from) {
        unusedChanges = 0;
        if (Arrays.compareUnsigned(from, sortedStart) < 0) {
            keepsOrder = true;
            sorted = null;
        }
        if (sorted == null) {
            sortedStart = Bytes.EMPTY;
            var all = new TreeMap<byte[], Write>(Arrays::compareUnsigned);
            writes().forEach(write -> all.put(write.key(), write));
            sorted = all;
        }
        return sorted;
    }

    /** Returns the pending range deletion that hides a stored key, or null. */
    @Nullable Range deletedRange(byte[] key) {
        Range range = deleted.isEmpty() ? null : deleted.covering(key);
        if (range != null) {
            overlay.countAccess();
        }
        return range;
    }

    /** Returns the pending range deletion that hides the start of a scan, or null. */
    @Nullable Range deletedStartOf(Range scan) {
        Range range = deleted.isEmpty() ? null : deleted.coveringStartOf(scan);
        if (range != null) {
            overlay.countAccess();
        }
        return range;
    }

    /** Returns whether the entry at a cursor is hidden by {@link #at}. */
    boolean isExpired(StoredCursor cursor) {
        if (liveAt == null) {
            return false;
        }
        Instant expiry = cursor.expiry();
        return overlay.noteExpiry(expiry != null && !expiry.isAfter(liveAt));
    }

    DeletedRanges gaps() {
        return gaps;
    }

    @Nullable StoredCursor scanStored(Range range) {
        StoredCursor reused = parked;
        if (reused != null && reused.restart(range)) {
            parked = null;
            return reused;
        }
        return stored == null
                ? null
                : new StoredCursor(
                        snapshot == null ? stored.scan(range) : snapshot.scan(stored, range),
                        range);
    }

    /** Keeps the cursor of a finished scan, if any, and closes the one that was kept before. */
    void park(@Nullable StoredCursor cursor) {
        if (parked != null) {
            parked.close();
        }
        parked = cursor;
    }

    boolean hasChanges() {
        return writeCount > 0 || !deleted.isEmpty();
    }

    Effects.Changes changes() {
        return new Effects.Changes(name, deleted.toList(), writes());
    }
}
