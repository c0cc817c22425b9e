package dev.logkv.engine.log;

import java.lang.foreign.MemorySegment;

/**
 * Builds the mark (empty record) that ends a truncated or copied log. The mark proves to recovery
 * that everything before it is durable. Without it, recovery would mistake corruption there for a
 * torn tail.
 */
public final class EndMark {

    private EndMark() {}

    /**
     * Returns the {@value RecordFormat#HEADER_BYTES} bytes to write after the last record.
     *
     * @param header the header of the log's last segment
     * @param end the end of its last operation; every segment reserves room for a mark there
     */
    public static MemorySegment of(SegmentHeader header, LogEnd end) {
        MemorySegment mark = MemorySegment.ofArray(new byte[RecordFormat.HEADER_BYTES]);
        RecordEncoder encoder = new RecordEncoder();
        encoder.startBatch(new byte[0], 0);
        encoder.copyTo(
                mark,
                0,
                header.seed(),
                end.usedBytes(),
                (int) (end.nextSequence() - header.firstSequence()),
                (int) (end.millis() - header.createdMillis()),
                0);
        return mark;
    }
}
