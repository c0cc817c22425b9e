package dev.logkv.engine.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.MemtableMemory;
import dev.logkv.engine.write.SegmentSupply.Purpose;
import dev.logkv.engine.write.SegmentSupply.Ready;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Makes segments of the log, as long as their purpose and the space on the device allow, and with
 * an index for what they will probably hold. Engine threads only.
 */
final class SegmentMaker {

    /**
     * What segments are like at present.
     *
     * @param bytes length of the active segment, or of one before it if that is no measure
     * @param bytesPerEntry how many bytes of a segment there are for each entry
     * @param filled whether writers wait for the device
     */
    record Usual(long bytes, double bytesPerEntry, boolean filled) {}

    @FunctionalInterface
    private interface Maker {
        BlankSegment make() throws IOException;
    }

    private static final double EXPECTED_MORE = 17.0 / 16;

    /** A segment that is so many times as long as the one before was made for a large record. */
    private static final int GROWTH_MAX = 4;

    /** How long a segment is that nobody writes to for now. */
    private static final long RESTING_BYTES = 256 << 10;

    private final SegmentFactory factory;
    private final MemoryAllocator allocator;
    private final SegmentSupply.Space space;

    /** How many entries an index may have room for; a larger one counts as full. */
    private final long entriesMax;

    SegmentMaker(
            SegmentFactory factory,
            MemoryAllocator allocator,
            SegmentSupply.Space space,
            long indexBytesMax) {
        this.factory = factory;
        this.allocator = allocator;
        this.space = space;
        this.entriesMax = MemtableMemory.entriesIn(indexBytesMax);
    }

    /** Returns whether a segment says something of those that follow. */
    static boolean isUsual(long capacity, long previousBytes) {
        return capacity <= GROWTH_MAX * previousBytes;
    }

    /**
     * Makes a segment that somebody waits for.
     *
     * @param capacity what it has to hold at least, its header included, in bytes
     * @throws LogKVException.OutOfSpace if there is no room for it
     */
    Ready make(long number, long capacity, Purpose purpose, Usual usual) throws IOException {
        try {
            return make(number, lengthFor(capacity, purpose, usual), usual);
        } catch (LogKVException.OutOfSpace e) {
            long least = Math.max(capacity, space.leastSegmentBytes());
            return switch (purpose) {
                case WRITES, REST -> throw e;
                case DELETIONS ->
                        makeForDeletions(number, least, space.leftByDeletions(least), usual);
                case RANGE_DELETIONS ->
                        makeForDeletions(number, least, space.leftByRangeDeletions(least), usual);
                case FLUSH -> makeForFlush(number);
            };
        }
    }

    /**
     * Makes a segment that nobody waits for yet.
     *
     * @throws LogKVException.OutOfSpace if there is no room for it
     */
    Ready makeAhead(long number, Usual usual) throws IOException {
        return make(number, fullSegmentBytes(usual), usual);
    }

    /** Returns the length of a segment that is full before its index is. */
    private long fullSegmentBytes(Usual usual) throws IOException {
        long indexed = (long) (entriesMax / EXPECTED_MORE * usual.bytesPerEntry());
        // Steps of two, as everywhere: so a file can be recycled.
        long longest = Math.max(Long.highestOneBit(indexed), space.leastSegmentBytes());
        return Math.min(space.fullSegmentBytes(usual.bytes()), longest);
    }

    /** Makes a tiny segment, with which the active one can be sealed; null if there is no room. */
    @Nullable Ready makeToSeal(long number) throws IOException {
        try {
            return makeForFlush(number);
        } catch (LogKVException.OutOfSpace e) {
            return null;
        }
    }

    /** Returns how much space there is, and how much a segment would need. */
    SpaceWait.Shortage shortage(long capacity, Purpose purpose, Usual usual) throws IOException {
        long length = lengthFor(capacity, purpose, usual);
        return new SpaceWait.Shortage(factory.freeBytes(), length + space.leftByWriters(length));
    }

    private long lengthFor(long capacity, Purpose purpose, Usual usual) throws IOException {
        long length =
                switch (purpose) {
                    case REST -> space.sealedSegmentBytes(RESTING_BYTES);
                    case FLUSH -> space.sealedSegmentBytes(usual.bytes());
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
                            "%,d bytes are free on the device, and it takes %,d to give back what"
                                    + " is deleted: free some space on the device",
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
            return 0; // it holds one record, so usually few entries; or memory is short
        }
        // A little more, so that an index which differs little need not grow.
        return Math.min((long) (capacity / usual.bytesPerEntry() * EXPECTED_MORE), entriesMax);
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
