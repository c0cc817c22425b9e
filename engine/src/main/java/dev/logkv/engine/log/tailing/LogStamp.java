package dev.logkv.engine.log.tailing;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.LogGap;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/**
 * A fingerprint of the log before a position. It distinguishes two copies of a store's files that
 * have given the same sequence numbers to different batches. See docs/format/position.md.
 *
 * @param offset the offset of the segment's last batch before the position, or 0 if there is none
 * @param value the checksum of that batch, or one derived from the segment's header
 */
record LogStamp(long offset, int value) {

    static final LogStamp UNKNOWN = new LogStamp(0, BatchReader.NO_STAMP);

    /**
     * Returns the stamp at the start of a segment. After a bulk load, the stamp includes the
     * segment's creation time, because nothing else in the log distinguishes two different loads.
     */
    static LogStamp of(SegmentHeader header) {
        int load = header.isAfterLoad() ? Long.hashCode(header.createdMillis()) : 0;
        return new LogStamp(0, header.previousChecksum() ^ load);
    }

    /** Returns the stamp after the scanner's current batch. */
    static LogStamp of(RecordScanner batch) {
        return new LogStamp(
                batch.operationsFrom() - RecordFormat.HEADER_BYTES, batch.lastChecksum());
    }

    /**
     * Scans a segment from its start to a position.
     *
     * @return {@link #UNKNOWN} if a corrupt record is in the way
     * @throws LogGap if no record ends at that position
     */
    static LogStamp find(SegmentHeader header, RecordScanner records, LogPosition position)
            throws IOException {
        LogStamp stamp = of(header);
        while (records.end() < position.offset() && records.next()) {
            stamp = records.operations() > 0 ? of(records) : stamp;
        }
        if (records.end() < position.offset() && !records.stoppedAtBlank()) {
            return UNKNOWN;
        }
        if (records.end() != position.offset()
                || records.nextSequence() != position.nextSequence()) {
            throw LogGap.ofReplaced(position);
        }
        return stamp;
    }

    /** Returns whether a segment still contains the batch; false if it was overwritten. */
    boolean isIn(MemorySegment segment) {
        return offset == 0
                || MappedReads.settled(
                        () -> segment.get(Layouts.U32, offset + RecordFormat.CHECKSUM) == value);
    }
}
