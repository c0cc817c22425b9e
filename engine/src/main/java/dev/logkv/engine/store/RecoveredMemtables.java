package dev.logkv.engine.store;

import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.recovery.LogSink;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.memtable.MemtableMemory;
import dev.logkv.engine.store.background.TableSet;
import dev.logkv.engine.store.read.SkipHints;
import dev.logkv.engine.store.read.View;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Rebuilds one memtable per segment during log replay. Closing frees the memtables unless {@link
 * #keep} was called.
 */
final class RecoveredMemtables implements LogSink, AutoCloseable {

    /**
     * The assumed minimum size of an entry. It caps the estimated entry count of a short segment
     * that follows a long one.
     */
    private static final int SMALL_ENTRY_BYTES = 16;

    private final MemoryAllocator allocator;
    private final long hashSeed;
    private final int longFrom;

    /** Oldest first. */
    private final List<Memtable> memtables = new ArrayList<>();

    private boolean kept;

    RecoveredMemtables(MemoryAllocator allocator, long hashSeed, int longFrom) {
        this.allocator = allocator;
        this.hashSeed = hashSeed;
        this.longFrom = longFrom;
    }

    @Override
    public void segment(SegmentHeader header, MemorySegment bytes) {
        MemtableMemory memory = new MemtableMemory(allocator, expectedEntries(bytes.byteSize()));
        memtables.add(new Memtable(memory, bytes, header.firstSequence(), hashSeed, longFrom));
    }

    /**
     * Estimates a segment's entries from the previous segment, with a margin. A memtable that grows
     * keeps its outgrown arrays, and several such memtables would exceed the memory budget.
     */
    private long expectedEntries(long segmentBytes) {
        long previous = memtables.isEmpty() ? 0 : memtables.getLast().entries();
        return Math.min(previous + previous / 4, segmentBytes / SMALL_ENTRY_BYTES);
    }

    @Override
    public void record(RecordScanner record) {
        memtables.getLast().index(record.operationsFrom(), record.end());
    }

    /**
     * Returns the initial view of the recovered store.
     *
     * @param segments the replayed segments, oldest first
     */
    View view(List<Segment> segments, TableSet tables, SkipHints hints) {
        return new View(
                memtables(),
                segments.reversed().toArray(Segment[]::new),
                tables.version(),
                tables.runs(tables.version()),
                tables.values(tables.version()),
                hints);
    }

    /** Returns the memtables, newest first. */
    Memtable[] memtables() {
        return memtables.reversed().toArray(Memtable[]::new);
    }

    /** Removes and returns the oldest memtable without closing it. */
    Memtable forgetFirst() {
        return memtables.removeFirst();
    }

    /** Transfers ownership of the memtables to the caller of {@link #view}. */
    void keep() {
        kept = true;
    }

    @Override
    public void close() {
        if (!kept) {
            memtables.forEach(Memtable::close);
        }
    }
}
