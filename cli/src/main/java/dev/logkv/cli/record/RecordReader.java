package dev.logkv.cli.record;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Walks over the records of a file, each a key and a value. Starts before the first record. For one
 * thread.
 */
public interface RecordReader extends Closeable {

    /**
     * Moves to the next record.
     *
     * @return false when there is none left
     * @throws BadRecordException if the record is malformed; unless that is final, the next call
     *     moves on to the one after it
     */
    boolean next() throws IOException, BadRecordException;

    /** Like {@link #next}, and reports a memory shortage with the place of the record. */
    default boolean nextWithinHeap() throws IOException, BadRecordException {
        try {
            return next();
        } catch (OutOfMemoryError e) {
            throw BadRecordException.outOfMemory(place());
        }
    }

    /** Says what was seen of the file that is not as in most files. */
    default List<String> remarks() {
        return List.of();
    }

    /** Returns what the records read so far have lost, or what may have been misread. */
    default List<String> warnings() {
        return List.of();
    }

    /** Returns the bucket that the file names for the current record, or null. */
    default @Nullable String bucket() {
        return null;
    }

    /** Returns when the current record expires, or null if it does not. */
    default @Nullable Instant expiry() {
        return null;
    }

    /** Returns where the current record is in the file, in words. */
    String place();

    /** Returns the key of the current record; the caller's to keep. */
    byte[] key();

    /** Returns the value of the current record; the caller's to keep. */
    byte[] value();
}
