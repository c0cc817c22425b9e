package dev.logkv.engine.store.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.memtable.Memtable;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A view's cache of the first entries of the ranges that are scanned again and again, such as a
 * queue or a ranking. Such a scan applies the few writes since the previous one to its {@link
 * FirstEntries}, instead of sorting them into the memtable's tree, seeking in every source and
 * skipping the dead keys.
 *
 * <p>Thread-safe. A slot's content is immutable and stays correct for the view, so a lost update is
 * harmless.
 *
 * <p>It has up to 64 ranges, and is used once the store has a skip hint. A range deletion, a
 * backward clock step or a new view discards them. Many ranges that are polled in turn, or a range
 * deletion per step, gain nothing. The cache is not counted in the memory budget; by calculation,
 * it takes at most about 5 MB per view, plus the ranges' bounds.
 */
final class ScanCache {

    private static final int SLOT_BITS = 6;

    /**
     * The greatest scan limit that the cache serves. It is half of a cached range's capacity, which
     * leaves room to read ahead.
     */
    private static final int LIMIT_MAX = FirstEntries.ENTRIES_MAX / 2;

    /**
     * The maximum number of writes between two scans for a range to stay cached. Applying more
     * writes would cost about as much as an ordinary seek.
     */
    private static final int WRITES_MAX = 64;

    /**
     * How many times in a row a range must be scanned, at most {@link #WRITES_MAX} writes apart,
     * before it is cached. This keeps the cost of useless caching attempts low.
     */
    private static final int SCANS_MIN = 32;

    /**
     * The number of writes after which a cached range is read again with an ordinary scan. That
     * sorts the writes into the memtable's tree, so that no later scan finds a large backlog to
     * sort.
     */
    private static final int UNSORTED_MAX = 4096;

    private sealed interface Slot {
        KeyRange range();

        /** Returns the sequence number of the last scan. */
        long sequence();
    }

    private record Candidate(KeyRange range, long sequence, int scans) implements Slot {}

    /**
     * A range whose first entries are cached.
     *
     * @param readSequence the sequence number at which an ordinary scan last read the entries
     * @param readCount the number of entries requested from that scan
     */
    private record Cached(
            KeyRange range, long sequence, FirstEntries first, long readSequence, int readCount)
            implements Slot {}

    private final AtomicReferenceArray<@Nullable Slot> slots =
            new AtomicReferenceArray<>(1 << SLOT_BITS);

    /**
     * Notes a scan, and returns its entries if the cache can provide them.
     *
     * @param mayEvict whether the range may take the slot of another that was scanned recently.
     *     Only a sample of the scans may, or threads that scan random ranges would all write the
     *     slots
     */
    @Nullable FirstEntries find(
            LiveEntries.Reader reader, KeyRange range, long limit, boolean mayEvict) {
        // Around a switch to a new log segment or a bulk load, the latest writes may not be in the
        // active memtable.
        Memtable active = reader.view().active();
        boolean applies =
                limit > 0
                        && limit <= LIMIT_MAX
                        && reader.visible() >= active.firstSequence() - 1
                        && reader.visible() <= active.lastSequence();
        return applies ? entriesOf(reader, range, (int) limit, mayEvict) : null;
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private @Nullable FirstEntries entriesOf(
            LiveEntries.Reader reader, KeyRange range, int limit, boolean mayEvict) {
        int index = (range.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - SLOT_BITS);
        Slot old = slots.getAcquire(index);
        boolean isOwn = old != null && old.range().equals(range);
        long writes = old == null ? Long.MAX_VALUE : reader.visible() - old.sequence();
        if (!isOwn && !mayEvict && writes <= WRITES_MAX) {
            return null;
        }
        if (isOwn && writes < 0) {
            // The slot is newer than this reader, which uses a snapshot or was overtaken by
            // another.
            return null;
        }
        Slot next =
                old != null && isOwn && writes <= WRITES_MAX ? advance(old, reader, limit) : null;
        if (next != old || next == null) {
            // Throw if a mapped read has failed, before wrong entries are cached.
            ReadPath.settle(reader.view());
            slots.setRelease(
                    index, next == null ? new Candidate(range, reader.visible(), 1) : next);
        }
        return next instanceof Cached cached ? cached.first() : null;
    }

    /**
     * Returns a slot's new content when its range is scanned again within {@link #WRITES_MAX}
     * writes, or null to restart the count of scans.
     */
    private static @Nullable Slot advance(Slot slot, LiveEntries.Reader reader, int limit) {
        return switch (slot) {
            case Candidate(KeyRange range, long ignored, int scans) when scans < SCANS_MIN ->
                    new Candidate(range, reader.visible(), scans + 1);
            case Candidate candidate -> read(reader, candidate.range(), limit, limit);
            case Cached cached -> update(cached, reader, limit);
        };
    }

    private static @Nullable Cached update(Cached cached, LiveEntries.Reader reader, int limit) {
        long visible = reader.visible();
        FirstEntries first;
        try {
            first = cached.first().advancedTo(reader.view(), visible, reader.nowMillis(), limit);
        } catch (LogKVException.Corruption ignored) {
            return null; // the ordinary scan reports it, if it needs that write
        }
        if (first == null) {
            return null;
        }
        if (!first.satisfies(limit) || visible - cached.readSequence() > UNSORTED_MAX) {
            // Read twice as many entries as last time. Doubling keeps the wasted read-ahead in
            // proportion to the entries that were used.
            int count = Math.clamp(2L * cached.readCount(), limit, FirstEntries.ENTRIES_MAX);
            return read(reader, cached.range(), count, limit);
        }
        return first == cached.first()
                ? cached
                : new Cached(
                        cached.range(), visible, first, cached.readSequence(), cached.readCount());
    }

    private static @Nullable Cached read(
            LiveEntries.Reader reader, KeyRange range, int count, int limit) {
        try {
            FirstEntries first = FirstEntries.read(reader, range, count);
            ReadPath.settle(reader.view());
            return first == null || !first.satisfies(limit)
                    ? null
                    : new Cached(range, reader.visible(), first, reader.visible(), count);
        } catch (RuntimeException | InternalError ignored) {
            // Ignore the failure, which may be in an entry beyond the scan's limit. Otherwise the
            // ordinary scan fails in the same way, and reports it.
            return null;
        }
    }
}
