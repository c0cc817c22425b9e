package dev.logkv.cli.record;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the key-value records of a file. Starts before the first record. Not
 * thread-safe.
 */
public interface RecordReader extends Closeable {

    /**
     * Moves to the next record.
     *
     * @return false when there is none left
     * @throws BadRecordException if the record is malformed; unless {@link
     *     BadRecordException#isFinal} is true, the next call continues with the following record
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

    /**
     * Sets the converter from the file's text to stored bytes. Readers of database dumps ignore it,
     * because dumps contain raw bytes.
     *
     * @param options apply to the columns of a typed bucket's rows
     * @param isJson whether the file is known to be the output of {@code export --json}
     * @return whether each column becomes a part of a typed value
     * @throws BadRecordException if the file's columns do not fit the bucket
     */
    default boolean convertWith(BucketText text, CellOptions options, boolean isJson)
            throws BadRecordException {
        return false;
    }

    /** Describes anything unusual that was detected in the file. */
    default List<String> remarks() {
        return List.of();
    }

    /** Describes how the columns so far have become the records of a typed bucket. */
    default List<String> mapping() {
        return List.of();
    }

    /** Returns warnings about data that was dropped or may have been misread so far. */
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

    /** Returns the position of the current record, for messages. */
    String place();

    /** Returns the key of the current record, which the caller may keep. */
    byte[] key();

    /** Returns the value of the current record, which the caller may keep. */
    byte[] value();
}
