package dev.logkv.engine.store.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.MemtableMemory;
import dev.logkv.engine.store.write.SegmentSupply.Purpose;
import dev.logkv.engine.store.write.SegmentSupply.Ready;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Sizes and creates blank log segments, each with memtable memory for the expected number of
 * entries. The size depends on the segment's purpose and on the free disk space. Engine threads
 * only.
 */
final class SegmentMaker {

    /**
     * The recent workload, from which the next segment is sized.
     *
     * @param bytes the length of the latest segment of {@linkplain SegmentMaker#isUsual typical}
     *     size
     * @param bytesPerSecond the write rate
     * @param bytesPerEntry the average number of log bytes per entry
     * @param heapBytesPerEntry the average heap memory per entry, which range deletions and scans
     *     add to a memtable
     * @param filled whether to write the new segment's zeros to disk, because writes are being
     *     synced
     */
    record Usual(
            long bytes,
            long bytesPerSecond,
            double bytesPerEntry,
            double heapBytesPerEntry,
            boolean filled) {}

    @FunctionalInterface
    private interface Maker {
        BlankSegment make() throws IOException;
    }

    /** The factor by which a memtable's capacity exceeds the expected number of entries. */
    private static final double EXPECTED_MORE = 17.0 / 16;

    /**
     * The largest typical ratio of a segment's length to its predecessor's. A longer segment was
     * made for one large record.
     */
    private static final int GROWTH_MAX = 4;

    private final SegmentFactory factory;
    private final MemoryAllocator allocator;
    private final SegmentSupply.Space space;
    private final long memtableBytesMax;

    SegmentMaker(
            SegmentFactory factory,
            MemoryAllocator allocator,
            SegmentSupply.Space space,
            long memtableBytesMax) {
        this.factory = factory;
        this.allocator = allocator;
        this.space = space;
        this.memtableBytesMax = memtableBytesMax;
    }

    /**
     * Returns whether a segment's length is typical, and so a basis for sizing later segments. A
     * tiny predecessor, as after a restore or on a full disk, is treated as having {@link
     * SegmentSizes#FIRST_BYTES}.
     */
    static boolean isUsual(long capacity, long previousBytes) {
        return capacity <= GROWTH_MAX * Math.max(previousBytes, SegmentSizes.FIRST_BYTES);
    }

    /**
     * Creates a segment that a caller is waiting for.
     *
     * @param capacity the minimum length in bytes, including the header
     * @throws LogKVException.OutOfSpace if there is not enough disk space
     */
    Ready make(long number, long capacity, Purpose purpose, Usual usual) throws IOException {
        try {
            return make(number, lengthFor(capacity, purpose, usual), usual);
        } catch (LogKVException.OutOfSpace e) {
            long least = Math.max(capacity, space.leastSegmentBytes());
            return switch (purpose) {
                case WRITES, IDLE -> throw e;
                case DELETIONS ->
                        makeForDeletions(number, least, space.leftByDeletions(least), usual);
                case RANGE_DELETIONS ->
                        makeForDeletions(number, least, space.leftByRangeDeletions(least), usual);
                case FLUSH -> makeForFlush(number);
            };
        }
    }

    /**
     * Creates a segment before it is needed.
     *
     * @throws LogKVException.OutOfSpace if there is not enough disk space
     */
    Ready makeAhead(long number, Usual usual) throws IOException {
        return make(number, fullSegmentBytes(usual), usual);
    }

    /** Returns a segment length at which the segment fills up before its memtable does. */
    private long fullSegmentBytes(Usual usual) throws IOException {
        long indexed = (long) (entriesMax(usual) / EXPECTED_MORE * usual.bytesPerEntry());
        // Round down to a power of two, so that recycled files usually have the right length.
        long longest = Math.max(Long.highestOneBit(indexed), space.leastSegmentBytes());
        return forRate(Math.min(space.fullSegmentBytes(usual.bytes()), longest), usual);
    }

    /** Returns {@code bytes}, capped at the maximum segment length for the recent write rate. */
    private long forRate(long bytes, Usual usual) {
        return Math.min(bytes, space.segmentBytesAt(usual.bytesPerSecond()));
    }

    /**
     * Creates a tiny segment so that the active one can be sealed. Returns null if the disk is
     * full.
     */
    @Nullable Ready makeToSeal(long number) throws IOException {
        try {
            return makeForFlush(number);
        } catch (LogKVException.OutOfSpace e) {
            return null;
        }
    }

    /** Returns the free disk space and the space that a segment would need. */
    SpaceWait.Shortage shortage(long capacity, Purpose purpose, Usual usual) throws IOException {
        long length = lengthFor(capacity, purpose, usual);
        return new SpaceWait.Shortage(factory.freeBytes(), length + space.leftByWriters(length));
    }

    private long lengthFor(long capacity, Purpose purpose, Usual usual) throws IOException {
        long length =
                switch (purpose) {
                    case IDLE -> space.sealedSegmentBytes(SegmentSizes.FIRST_BYTES);
                    case FLUSH -> forRate(space.sealedSegmentBytes(usual.bytes()), usual);
                    case WRITES, DELETIONS, RANGE_DELETIONS -> fullSegmentBytes(usual);
                };
        return Math.max(length, capacity);
    }

    private Ready make(long number, long capacity, Usual usual) throws IOException {
        return make(number, capacity, space.leftByWriters(capacity), usual);
    }

    private Ready makeForDeletions(long number, long capacity, long left, Usual usual)
            throws IOException {
        try {
            return make(number, capacity, left, usual);
        } catch (LogKVException.OutOfSpace e) {
            throw new LogKVException.OutOfSpace(
                    String.format(
                            Locale.ROOT,
                            "%,d bytes are free on the disk, but %,d are needed to write a"
                                    + " deletion and reclaim its space: free some disk space",
                            factory.freeBytes(),
                            capacity + left),
                    e.getCause());
        }
    }

    private Ready makeForFlush(long number) throws IOException {
        return make(0, () -> factory.createForFlush(number));
    }

    private Ready make(long number, long capacity, long left, Usual usual) throws IOException {
        return make(
                expectedEntries(capacity, usual),
                () -> factory.create(number, capacity, left, usual.filled()));
    }

    private long expectedEntries(long capacity, Usual usual) {
        if (!isUsual(capacity, usual.bytes()) || allocator.debt() >= 1) {
            // Use the smallest memtable: the segment is for one large record, or memory is short.
            return 0;
        }
        // Add some slack, so that a small change in the workload does not make the memtable grow.
        long entries = (long) (capacity / usual.bytesPerEntry() * EXPECTED_MORE);
        return Math.min(entries, entriesMax(usual));
    }

    /**
     * Returns the largest memtable capacity, in entries. Larger arrays would leave no room for the
     * entries' heap memory, and the memtable would count as full while it is nearly empty.
     */
    private long entriesMax(Usual usual) {
        return MemtableMemory.entriesIn(memtableBytesMax, usual.heapBytesPerEntry());
    }

    private Ready make(long entries, Maker maker) throws IOException {
        MemtableMemory memory = new MemtableMemory(allocator, entries);
        try {
            return new Ready(maker.make(), memory);
        } catch (Throwable failure) {
            memory.close();
            throw failure;
        }
    }
}
