package dev.logkv.engine.log.recovery;

import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import java.lang.foreign.MemorySegment;

/**
 * Receives the log's segments and records in order during replay, for example to rebuild the
 * memtables.
 */
public interface LogSink {

    /** Discards everything, for a caller that only validates a log or needs its end. */
    LogSink NONE =
            new LogSink() {
                @Override
                public void segment(SegmentHeader header, MemorySegment bytes) {}

                @Override
                public void record(RecordScanner record) {}
            };

    /**
     * Called at the start of a segment, before its records.
     *
     * @param bytes the mapping of the whole segment
     */
    void segment(SegmentHeader header, MemorySegment bytes);

    /** Called for each valid record, with the scanner positioned at it. */
    void record(RecordScanner record);
}
