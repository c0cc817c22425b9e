package dev.logkv.engine.log;

/**
 * Chooses the size of the next log segment.
 *
 * <p>The first segment is small, so a small store uses little space and opens quickly. Later ones
 * grow up to {@link dev.logkv.Options#segmentBytes}, because each segment costs several fsyncs. A
 * slow writer keeps small segments, because the zeros of a new file reach the disk even if the file
 * is flushed before it is full. On a small disk a segment is limited to a small fraction of the
 * space, since both new writes and the next flush need a segment's worth at a time.
 */
public final class SegmentSizes {

    /**
     * The size of a store's first segment. Idle, compacted and closed stores return to this size.
     */
    public static final long FIRST_BYTES = 256 << 10;

    /** Size of the second segment; each later one is twice as large as its predecessor. */
    private static final long SECOND_BYTES = 1 << 20;

    /** Minimum size on any disk, unless the options ask for less. */
    private static final long LEAST_BYTES = 16 << 10;

    /** A segment takes at most 1/64 of the space available to the store. */
    private static final int PART_OF_ROOM = 64;

    /** A segment is oversized if at least 1/4 of its capacity is unused. */
    private static final int UNUSED_PART = 4;

    /** A segment is no larger than what the writer appends in this time. */
    private static final long FILL_SECONDS = 60;

    /**
     * A flush is worthwhile once the log reaches 1/512 of the store's size. With smaller flushes,
     * the limits on the number of runs would cause additional compactions of the whole store.
     */
    private static final int PART_OF_STORE = 512;

    /**
     * A small store with few writes is flushed by the time its log reaches 1/8 of the maximum
     * segment size.
     */
    private static final int PART_OF_LONGEST = 8;

    private SegmentSizes() {}

    /**
     * Returns the log size, in bytes, at which a store with few writes is flushed. The result is at
     * most half of the longest segment, so that a large idle store is flushed too.
     *
     * @param bytesMax the length of the longest segment
     */
    public static long quietFlush(long storeBytes, long bytesMax) {
        long least = Math.min(SECOND_BYTES, bytesMax / PART_OF_LONGEST);
        return Math.clamp(Long.highestOneBit(storeBytes / PART_OF_STORE), least, bytesMax / 2);
    }

    /**
     * Returns the maximum segment size for a write rate. At a low rate, the segment is full by the
     * time that a {@linkplain #quietFlush flush is due}.
     */
    public static long forRate(long bytesPerSecond, long storeBytes) {
        long bytes = Math.max(bytesPerSecond * FILL_SECONDS, storeBytes / PART_OF_STORE);
        return Math.max(SECOND_BYTES, Long.highestOneBit(bytes));
    }

    /**
     * Returns whether a segment has so much unused space that it is worth replacing. Meant for a
     * segment that will not fill up.
     */
    public static boolean isOversized(long capacity, long usedBytes) {
        return capacity > FIRST_BYTES && capacity - usedBytes >= capacity / UNUSED_PART;
    }

    /**
     * Returns the size of the first segment.
     *
     * @param bytesMax the configured maximum
     * @param roomBytes the store's size on disk plus the free space
     */
    public static long first(long bytesMax, long roomBytes) {
        return fitting(FIRST_BYTES, bytesMax, roomBytes);
    }

    /** Returns the size of the segment that follows a full or nearly full one. */
    public static long after(long previousBytes, long bytesMax, long roomBytes) {
        long longer = previousBytes < SECOND_BYTES ? SECOND_BYTES : 2 * previousBytes;
        return fitting(longer, bytesMax, roomBytes);
    }

    /** Returns the given size, reduced to fit the maximum and the available space. */
    public static long fitting(long bytes, long bytesMax, long roomBytes) {
        // A power of two, so that a file usually has the right size for recycling.
        long part = Long.highestOneBit(Math.max(roomBytes / PART_OF_ROOM, LEAST_BYTES));
        return Math.min(Math.min(bytes, part), bytesMax);
    }

    /** Returns the size of a segment for deletions on a disk that is too full for other writes. */
    public static long least(long bytesMax) {
        return Math.min(LEAST_BYTES, bytesMax);
    }
}
