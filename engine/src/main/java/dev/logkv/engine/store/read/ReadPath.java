package dev.logkv.engine.store.read;

import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.Presence;
import dev.logkv.engine.base.entry.SkippingCursor;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.measure.Meter;
import dev.logkv.engine.base.measure.Recorded;
import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.engine.serving.Peek;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for gets, multi-gets and scans. A get searches the memtables and then the sorted
 * runs, newest first, for the newest visible operation on the key, and reads it in place.
 * Thread-safe. A read never waits for a writer. It takes a lock only to build or extend a
 * memtable's index of key order, range deletions or old versions. Every read verifies the bytes
 * that it uses.
 *
 * <p>A read may use a sequence number above the visible one, if those operations are already in the
 * memtable. Read-modify-write operations use this to see the writes of a pending group commit.
 */
public final class ReadPath {

    /** A sentinel sequence number: the newest one that is visible at the time of the read. */
    public static final long LATEST = Long.MAX_VALUE;

    /** The last epoch second whose milliseconds all precede {@link Operation#NEVER}. */
    private static final long SECONDS_MAX = Operation.NEVER / 1000 - 1;

    private final ReadState state;
    private final PointReads reads;
    private final Health health;
    private final Leaks leaks;
    private final ScanSorter sorter;
    private final InstantSource clock;
    private final Measures measures;
    private final Meter gets;
    private final Residency residency;
    private final long hashSeed;

    /** The hints of a snapshot or transaction, or null to use the store's. */
    private final @Nullable SkipHints fork;

    /** The pin of the only view that this path reads, or null to read the current one. */
    private final @Nullable Pin owner;

    public ReadPath(
            ReadState state,
            Health health,
            Leaks leaks,
            ScanSorter sorter,
            InstantSource clock,
            Measures measures,
            Residency residency,
            long hashSeed) {
        this.state = state;
        this.reads = state.readers().pointReads();
        this.health = health;
        this.leaks = leaks;
        this.sorter = sorter;
        this.clock = clock;
        this.measures = measures;
        this.gets = measures.gets();
        this.residency = residency;
        this.hashSeed = hashSeed;
        this.fork = null;
        this.owner = null;
    }

    private ReadPath(ReadPath other, @Nullable Pin owner, @Nullable SkipHints fork) {
        this.owner = owner;
        this.state = other.state;
        this.reads = other.reads;
        this.health = other.health;
        this.leaks = other.leaks;
        this.sorter = other.sorter;
        this.clock = other.clock;
        this.measures = other.measures;
        this.gets = other.gets;
        this.residency = other.residency;
        this.hashSeed = other.hashSeed;
        this.fork = fork;
    }

    /**
     * Takes a snapshot. Its reads go through {@link #of}.
     *
     * @param startClock gives a transaction its start time; null for a plain snapshot
     * @param sequenceMin see {@link Readers#pinSequence}
     */
    public Pin snapshot(@Nullable InstantSource startClock, long sequenceMin) {
        health.checkReadable();
        // The skip hints must be read before the snapshot's sequence number.
        SkipHints hints = state.view().hints;
        Gaps gaps = hints.gaps();
        Pin pin = state.readers().pinSequence(startClock, sequenceMin, health.isForReading());
        try {
            // A read-only store has other hints once it has reread its log.
            View view = pin.view;
            pin.hints =
                    view == null || view.hints == hints
                            ? hints.fork(gaps)
                            : view.hints.fork(Gaps.NONE);
            return pin;
        } catch (Throwable failure) {
            pin.close();
            throw failure;
        }
    }

    /** Returns a read path that uses the skip hints of a {@link #snapshot}, and its view if any. */
    public ReadPath of(Pin snapshot) {
        return new ReadPath(this, snapshot.view == null ? null : snapshot, snapshot.hints);
    }

    private View view() {
        return owner == null ? state.view() : owner.view();
    }

    private Pin pin() {
        return state.readers().pinView(owner);
    }

    public void checkOpen() {
        health.checkOpen();
    }

    public long visibleSequence() {
        return state.visibleSequence();
    }

    /**
     * Returns a copy of the value that a key had at a sequence number, or null.
     *
     * @param sequence the sequence number of an open snapshot, or {@link #LATEST}
     */
    public byte @Nullable [] get(int bucket, byte[] key, long sequence) {
        int measured = gets.next();
        return measured == 0
                ? copy(bucket, key, sequence)
                : copyMeasured(bucket, key, sequence, measured);
    }

    private byte @Nullable [] copyMeasured(int bucket, byte[] key, long sequence, int measured) {
        Recorded event = measures.read("get");
        long began = System.nanoTime();
        byte[] value = copy(bucket, key, sequence);
        gets.ended(measured, began);
        event.ended(value == null ? 0 : value.length, 0);
        return value;
    }

    private byte @Nullable [] copy(int bucket, byte[] key, long sequence) {
        health.checkReadable();
        Operation operation = Operation.borrowing(); // first, because it may run out of memory
        int read = reads.begin();
        View view = view();
        try {
            Operation found = find(view, bucket, key, sequence, operation);
            byte[] value = found != null && isLive(found) ? copyOfValue(found, view) : null;
            settle(view);
            return value;
        } catch (RuntimeException | Error e) {
            throw health.explain(view.values.causeOf(e));
        } finally {
            operation.release();
            reads.end(read);
        }
    }

    /** Returns the entry that a key had at a sequence number, or null. */
    public @Nullable Entry entry(int bucket, byte[] key, long sequence) {
        health.checkReadable();
        Operation operation = Operation.borrowing(); // first, because it may run out of memory
        int read = reads.begin();
        View view = view();
        try {
            Operation found = find(view, bucket, key, sequence, operation);
            Entry entry = null;
            if (found != null && isLive(found)) {
                entry =
                        new Entry(
                                key.clone(),
                                copyOfValue(found, view),
                                StoreCursor.instantOf(found.expiryMillis()));
            }
            settle(view);
            return entry;
        } catch (RuntimeException | Error e) {
            throw health.explain(view.values.causeOf(e));
        } finally {
            operation.release();
            reads.end(read);
        }
    }

    /**
     * Returns copies of the values of several keys at one sequence number, with null for absent
     * keys.
     */
    public List<byte @Nullable []> getAll(int bucket, List<byte[]> keys, long sequence) {
        List<byte @Nullable []> values =
                new ArrayList<byte @Nullable []>(
                        Collections.<byte @Nullable []>nCopies(keys.size(), null));
        findAll(
                bucket,
                keys,
                sequence,
                (index, found, view) ->
                        values.set(index, found == null ? null : copyOfValue(found, view)),
                misses -> {
                    CacheMiss all = residency.shared().parallel().all(misses);
                    if (CacheOnly.isActive()) {
                        throw all;
                    }
                    all.load();
                    return true;
                });
        return values;
    }

    /** Implements {@link dev.logkv.engine.serving.ServingBucket#peekAll} at one sequence number. */
    public List<Peek> peekAll(int bucket, List<byte[]> keys, long sequence, int valueBytesMax) {
        var onDisk = new Peek(Peek.Status.ON_DISK, null);
        List<Peek> peeks = new ArrayList<>(Collections.nCopies(keys.size(), onDisk));
        findAll(
                bucket,
                keys,
                sequence,
                (index, found, view) -> peeks.set(index, peek(found, view, valueBytesMax)),
                ignored -> false);
        return peeks;
    }

    private Peek peek(@Nullable Operation found, View view, int valueBytesMax) {
        if (found == null) {
            return new Peek(Peek.Status.ABSENT, null);
        }
        if (found.valueBytes() <= valueBytesMax) {
            return new Peek(Peek.Status.FOUND, copyOfValue(found, view));
        }
        view.values.load(found); // throws CacheMiss unless the value is in memory
        return new Peek(Peek.Status.TOO_LONG, null);
    }

    /**
     * Looks up several keys in one view, and passes the results to the receiver.
     *
     * @param loader handles cache misses; see {@link MultiGet#run}
     */
    private void findAll(
            int bucket,
            List<byte[]> keys,
            long sequence,
            MultiGet.Receiver receiver,
            Predicate<List<CacheMiss>> loader) {
        health.checkReadable();
        int measured = keys.isEmpty() ? 0 : gets.next();
        Recorded event = measured == 0 ? Recorded.NONE : measures.read("getAll");
        long began = measured == 0 ? 0 : System.nanoTime();
        int read = reads.begin();
        View view = view();
        try {
            new MultiGet(
                            view,
                            keys,
                            hashSeed,
                            bucket,
                            visible(sequence),
                            clock.millis(),
                            residency.isScarce(),
                            receiver)
                    .run(loader);
            settle(view);
        } catch (RuntimeException | Error e) {
            throw health.explain(view.values.causeOf(e));
        } finally {
            reads.end(read);
        }
        if (measured != 0) {
            gets.ended(measured, keys.size(), began);
            event.ended(0, 0);
        }
    }

    /** Applies a function to the value that a key had at a sequence number. */
    public <R extends @Nullable Object> @Nullable R read(
            int bucket,
            byte[] key,
            long sequence,
            Function<? super MemorySegment, ? extends R> reader) {
        return read(bucket, key, sequence, Long.MIN_VALUE, true, null, reader);
    }

    /** Applies a function to a key's value, if it is live both now and at an instant. */
    public <R extends @Nullable Object> @Nullable R read(
            int bucket,
            byte[] key,
            long sequence,
            Instant liveAt,
            Function<? super MemorySegment, ? extends R> reader) {
        long seconds = Math.clamp(liveAt.getEpochSecond(), -SECONDS_MAX, SECONDS_MAX);
        long millis = seconds * 1000 + liveAt.getNano() / 1_000_000;
        return read(bucket, key, sequence, millis, true, null, reader);
    }

    /**
     * Applies a function to a key's value, with expiry evaluated at a given time. For transactions.
     *
     * @param reads records the value's expiry; may be null
     */
    public <R extends @Nullable Object> @Nullable R read(
            int bucket,
            byte[] key,
            long sequence,
            long nowMillis,
            @Nullable ReadSet reads,
            Function<? super MemorySegment, ? extends R> reader) {
        return read(bucket, key, sequence, nowMillis, false, reads, reader);
    }

    /**
     * Reads a value that is live at {@code nowMillis}, and by the clock too if {@code checksClock}
     * is set.
     */
    private <R extends @Nullable Object> @Nullable R read(
            int bucket,
            byte[] key,
            long sequence,
            long nowMillis,
            boolean checksClock,
            @Nullable ReadSet reads,
            Function<? super MemorySegment, ? extends R> reader) {
        health.checkReadable();
        int measured = gets.next();
        Recorded event = measured == 0 ? Recorded.NONE : measures.read("read");
        long began = measured == 0 ? 0 : System.nanoTime();
        // Pin the view, because the function needs the mapping for as long as it runs.
        Pin pin = pin();
        View view = pin.view();
        try {
            Operation found = find(view, bucket, key, sequence, new Operation());
            MemorySegment value = null;
            if (found != null && found.isLiveAt(nowMillis) && (!checksClock || isLive(found))) {
                value =
                        reader instanceof Presence
                                ? MemorySegment.NULL
                                : view.values.value(found, true);
                if (reads != null) {
                    reads.expiresAt(found.expiryMillis());
                }
            }
            // Validate the reads before calling the function, which may have side effects.
            settle(view);
            if (measured != 0) {
                gets.ended(measured, began);
                event.ended(value == null ? 0 : value.byteSize(), 0);
            }
            if (found == null || value == null) {
                return null;
            }
            try {
                R result = reader.apply(value);
                MappedReads.settle();
                return result;
            } finally {
                view.values.checkNotRecycled(found);
            }
        } catch (RuntimeException | Error e) {
            throw health.explain(view.values.causeOf(e));
        } finally {
            pin.close();
        }
    }

    /**
     * Throws if an earlier read from the view's mappings was invalid, because a page was unreadable
     * or a segment was recycled.
     */
    static void settle(View view) {
        MappedReads.settle();
        if (view.guard != null) {
            view.guard.check();
        }
    }

    /**
     * Returns whether an operation is a put that has not expired. The clock is read only if the
     * entry has an expiry, because reading it is a large part of a get's cost.
     */
    private boolean isLive(Operation found) {
        return found.isLiveAt(found.expiryMillis() == Operation.NEVER ? 0 : clock.millis());
    }

    private byte[] copyOfValue(Operation found, View view) {
        return found.isSeparated() ? view.values.copyOfValue(found, true) : found.copyOfValue();
    }

    /** Resolves {@link #LATEST}. Call it after taking the view, see {@link ReadState}. */
    private long visible(long sequence) {
        return sequence == LATEST ? state.visibleSequence() : sequence;
    }

    /**
     * Returns the newest visible operation on a key, or null. It resolves {@link #LATEST} after the
     * caller has taken the view, in the order that {@link ReadState} requires.
     */
    private @Nullable Operation find(
            View view, int bucket, byte[] key, long sequence, Operation operation) {
        long hash = KeyHash.of(hashSeed, bucket, key);
        return KeySearch.find(view, hash, bucket, key, visible(sequence), operation);
    }

    /** Returns a cursor over a range as it was at a sequence number. */
    public StoreCursor scan(int bucket, Range range, long sequence) {
        KeyRange keys = KeyRange.of(bucket, range);
        return scan(keys, range.limit(), sequence, clock.millis(), Overlay.NONE);
    }

    /** Returns a cursor that evaluates expiry at a given time. For transactions. */
    public StoreCursor scan(
            KeyRange keys, long limit, long sequence, long nowMillis, Overlay overlay) {
        return scan(keys, limit, sequence, nowMillis, overlay, leaks);
    }

    /**
     * Returns a cursor over a range as it was at a sequence number, without leak tracking. The
     * caller must close it promptly.
     */
    public StoreCursor scanUntracked(int bucket, Range range, long sequence) {
        KeyRange keys = KeyRange.of(bucket, range);
        return scan(keys, range.limit(), sequence, clock.millis(), Overlay.NONE, null);
    }

    /**
     * Opens a cursor.
     *
     * <p>This method is deliberately long: the JIT compiler does not inline methods of more than
     * 325 bytes. Otherwise it would inline all of this into every user method that scans, and take
     * seconds to compile each.
     */
    private StoreCursor scan(
            KeyRange keys,
            long limit,
            long sequence,
            long nowMillis,
            Overlay overlay,
            @Nullable Leaks leaks) {
        health.checkReadable();
        int measured = leaks == null ? 0 : measures.scans().next();
        long began = measured == 0 ? 0 : System.nanoTime();
        sorter.beforeScan(keys.bucket());
        SkipHints hints = fork == null ? state.view().hints : fork;
        Gaps gaps = hints.gaps();
        Pin pin = pin();
        View view = pin.view();
        try {
            if (fork == null && hints != view.hints) { // a read-only store has reread its log
                hints = view.hints;
                gaps = Gaps.NONE;
            }
            settle(view);
            long visible = visible(sequence);
            // This scan sees unpublished deletions, so do not share its gaps with other readers.
            if (visible > state.visibleSequence()) {
                hints = hints.detached();
            }
            var reader = new LiveEntries.Reader(view, visible, nowMillis, hints, gaps, hashSeed);
            // Use the scan cache only if there are skip hints; otherwise scans are cheap enough.
            boolean usesCache = !gaps.isEmpty() && overlay.hidden().isEmpty();
            boolean mayEvict = measured != 0 || leaks == null;
            FirstEntries first =
                    usesCache ? view.scanCache.find(reader, keys, limit, mayEvict) : null;
            LiveEntries entries;
            if (first == null) {
                entries = LiveEntries.open(reader, keys, overlay);
            } else {
                SkippingCursor[] sources = {first.cursor((int) limit)};
                var deletions = new ScanDeletions(view, visible, keys.reversed());
                entries = new LiveEntries(reader.withoutGaps(), keys, sources, deletions, overlay);
            }
            settle(view);
            var scan = new ViewScan(pin, reader, overlay, entries);
            return new StoreCursor(
                    scan,
                    new Navigator(scan, keys, limit),
                    view.values,
                    health,
                    leaks,
                    measures,
                    measured,
                    began);
        } catch (RuntimeException | Error e) {
            Throwable cause = view.values.causeOf(e);
            pin.close();
            throw health.explain(cause);
        }
    }

    /** Estimates the current number of entries in a range. */
    public long estimateCount(int bucket, Range range) {
        health.checkReadable();
        Pin pin = pin();
        View view = pin.view();
        try {
            long count = new CountEstimate(this, view, bucket, range).count();
            settle(view);
            return Math.min(range.limit(), count);
        } catch (RuntimeException | Error e) {
            throw health.explain(view.values.causeOf(e));
        } finally {
            pin.close();
        }
    }
}
