package dev.logkv.engine.log;

import dev.logkv.Event;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of log recovery: a log that is durable up to its end and ready for appends, unless the
 * disk was too full to sync it.
 *
 * @param segments oldest first; the last is the active one
 * @param nextSequence the sequence number of the next operation
 * @param endPosition the log position of the next record
 * @param operationsPosition the log position of the end of the last record with operations
 * @param witnessedPosition the greatest durable position stored in any record
 * @param cut the torn tail that was truncated, or null
 * @param refusal the out-of-space error that kept the log from being made durable, or null. If set,
 *     nothing may be appended
 * @param obsolete the file names of segments before the anchor. The caller deletes them once the
 *     open can no longer fail
 */
public record RecoveredLog(
        List<Segment> segments,
        long nextSequence,
        long endPosition,
        long operationsPosition,
        long witnessedPosition,
        Event.@Nullable TailCut cut,
        @Nullable IOException refusal,
        List<String> obsolete) {

    /** Closes all files and mappings, when opening the store fails after recovery. */
    public void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
    }
}
