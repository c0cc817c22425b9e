package dev.logkv.engine.backup;

import dev.logkv.engine.log.LogAnchor;

/**
 * A segment of the log as a repository has it, from its beginning up to one of its records.
 *
 * @param file what has its bytes
 * @param begin what its header says about its place in the log
 * @param createdMillis when the segment was begun
 * @param lastChecksum of its last record, or of the header if it has none
 * @param nextSequence sequence number of the operation after it
 * @param lastMillis time of its last record
 */
record StoredPart(
        StoredFile file,
        LogAnchor begin,
        long createdMillis,
        int lastChecksum,
        long nextSequence,
        long lastMillis) {

    long number() {
        return begin.number();
    }

    /** Returns whether the log goes on here after another part, without a gap. */
    boolean continues(StoredPart before) {
        return before.number() < number()
                && begin.previousNumber() == before.number()
                && begin.previousBytes() == before.file.bytes()
                && begin.previousChecksum() == before.lastChecksum
                && begin.firstSequence() == before.nextSequence;
    }

    /** Returns whether another part is this one, or its beginning. */
    boolean covers(StoredPart other) {
        return file.name().equals(other.file.name()) && file.bytes() >= other.file.bytes();
    }
}
