package dev.logkv.engine.log;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where the log begins: the first segment that is not yet in tables, and what its header has to
 * say. All before it is in tables, and segments with a lower number are not needed any more. With
 * it the log is recovered even if that header never reached the device.
 *
 * @param number of the first segment
 * @param firstSequence sequence number of its first operation
 * @param basePosition log position of its first byte
 * @param previousNumber number of its predecessor, 0 for none
 * @param previousBytes where the last record of the predecessor ends
 * @param previousChecksum checksum of that record, or of the predecessor's header if it has none
 */
public record LogAnchor(
        long number,
        long firstSequence,
        long basePosition,
        long previousNumber,
        long previousBytes,
        int previousChecksum) {

    /** Where the log of a new store begins. */
    public static final LogAnchor FIRST = new LogAnchor(1, 1, 0, 0, 0, 0);

    /** Returns the anchor of a log that begins with a segment. */
    public static LogAnchor at(SegmentHeader header) {
        return new LogAnchor(
                header.number(),
                header.firstSequence(),
                header.basePosition(),
                header.previousNumber(),
                header.previousBytes(),
                header.previousChecksum());
    }

    /**
     * Returns whether the log begins again here after a bulk load. What was loaded is in tables
     * that no segment before this one leads to, so nothing that replays the log may go on from
     * there. Previous bytes and checksum still say where that segment ends.
     */
    public boolean isAfterLoad() {
        return previousNumber == 0 && previousBytes > 0;
    }

    /**
     * Returns the header of the first segment.
     *
     * @param capacity length of the file in bytes
     */
    public SegmentHeader header(UUID storeId, long createdMillis, long capacity) {
        return new SegmentHeader(
                storeId,
                number,
                firstSequence,
                basePosition,
                createdMillis,
                capacity,
                previousNumber,
                previousBytes,
                previousChecksum);
    }

    /**
     * Written out: the first use of what a record has by itself takes longer than a small store.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LogAnchor anchor
                && number == anchor.number
                && firstSequence == anchor.firstSequence
                && basePosition == anchor.basePosition
                && previousNumber == anchor.previousNumber
                && previousBytes == anchor.previousBytes
                && previousChecksum == anchor.previousChecksum;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(number) + 31 * previousChecksum;
    }
}
