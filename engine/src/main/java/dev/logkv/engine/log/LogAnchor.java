package dev.logkv.engine.log;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The start of the live log, as the manifest records it: the first unflushed segment and the values
 * that its header must contain. All earlier operations are in tables, so recovery does not read
 * lower-numbered segments. The anchor lets recovery proceed even if that header never reached the
 * disk.
 *
 * @param number the number of the first segment
 * @param firstSequence the sequence number of its first operation
 * @param basePosition the log position of its first byte
 * @param previousNumber the number of its predecessor, or 0 for none
 * @param previousBytes the end offset of the predecessor's last record
 * @param previousChecksum the checksum of that record, or of the predecessor's header if it has no
 *     records
 */
public record LogAnchor(
        long number,
        long firstSequence,
        long basePosition,
        long previousNumber,
        long previousBytes,
        int previousChecksum) {

    /** The anchor of a new store. */
    public static final LogAnchor FIRST = new LogAnchor(1, 1, 0, 0, 0, 0);

    /** Returns the anchor of a log that starts with the given segment. */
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
     * Returns whether the log restarts here after a bulk load. The loaded entries are only in
     * tables, so a replay of earlier segments must not continue into this one. {@code
     * previousBytes} and {@code previousChecksum} still describe the end of the preceding segment.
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
     * Compares all components. It is written out because the first call of a record's generated
     * {@code equals} takes longer than opening a small store.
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
