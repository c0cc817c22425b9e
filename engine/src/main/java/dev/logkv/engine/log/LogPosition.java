package dev.logkv.engine.log;

/**
 * A place in the log between two batches: where somebody goes on reading who has read all before.
 *
 * @param segment number of the segment
 * @param offset in its file, in bytes
 * @param nextSequence sequence number of the next operation
 */
public record LogPosition(long segment, long offset, long nextSequence) {

    /** Returns the beginning of a log. */
    public static LogPosition at(LogAnchor anchor) {
        return new LogPosition(anchor.number(), SegmentHeader.BYTES, anchor.firstSequence());
    }

    /** Returns the beginning of a segment. */
    public static LogPosition at(SegmentHeader header) {
        return at(LogAnchor.at(header));
    }
}
