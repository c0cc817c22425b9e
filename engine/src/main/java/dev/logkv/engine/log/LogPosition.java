package dev.logkv.engine.log;

/**
 * A point in the log between two batches, at which a reader can resume.
 *
 * @param segment the segment number
 * @param offset the byte offset in the segment's file
 * @param nextSequence the sequence number of the next operation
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
