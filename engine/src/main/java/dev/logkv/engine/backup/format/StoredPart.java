package dev.logkv.engine.backup.format;

import dev.logkv.engine.log.LogAnchor;

/**
 * A part of a backup's log: a prefix of one segment that ends at a record boundary.
 *
 * @param file the file that contains its bytes
 * @param begin its position in the log, from the segment header
 * @param createdMillis when the segment was started
 * @param lastChecksum the checksum of its last record, or of the header if it has none
 * @param nextSequence the sequence number of the first operation after it
 * @param lastMillis the time of its last record
 */
public record StoredPart(
        StoredFile file,
        LogAnchor begin,
        long createdMillis,
        int lastChecksum,
        long nextSequence,
        long lastMillis) {

    public long number() {
        return begin.number();
    }

    /** Returns whether this part follows another without a gap. */
    boolean continues(StoredPart before) {
        return before.number() < number()
                && before.meets(begin)
                && begin.firstSequence() == before.nextSequence;
    }

    /** Returns whether a segment starts where this part starts, or where it ends. */
    public boolean meets(LogAnchor start) {
        return begin.equals(start)
                || (start.previousNumber() == number()
                        && start.previousBytes() == file.bytes()
                        && start.previousChecksum() == lastChecksum);
    }

    /** Returns whether another part is a prefix of this one, or equal to it. */
    boolean covers(StoredPart other) {
        return file.name().equals(other.file.name()) && file.bytes() >= other.file.bytes();
    }
}
