package dev.logkv.engine.log.values;

import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.FileChecksums;
import dev.logkv.engine.base.fs.FileSweep;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.RecordEncoder;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;

/** Verifies the checksums of a value segment incrementally, record by record. */
record SegmentSweep(ValueSegment segment) implements FileSweep {

    @Override
    public long startAfter(long offset) throws IOException {
        return segment.recordAfter(offset);
    }

    @Override
    public long verify(StoreFile file, long from, long to) throws IOException {
        long seed = RecordEncoder.seed(segment.header().storeId(), segment.id());
        long size = segment.fileBytes();
        FileChecksums checksums = new FileChecksums(file);
        long at = Math.max(from, SegmentHeader.BYTES);
        while (at + RecordFormat.HEADER_BYTES <= size) {
            if (at >= to) {
                return at;
            }
            int stored = checksums.intAt(at + RecordFormat.CHECKSUM);
            int length = checksums.intAt(at + RecordFormat.LENGTH);
            if (length == 0 && stored == 0 && SegmentId.isOfLog(segment.id())) {
                break; // the terminator
            }
            if (length < RecordFormat.HEADER_BYTES || length > size - at) {
                return MISMATCH;
            }
            int crc = checksums.of(at + RecordFormat.LENGTH, length - RecordFormat.LENGTH);
            if (RecordEncoder.checksum(crc, seed, at) != stored) {
                return MISMATCH;
            }
            at += length;
        }
        return size;
    }
}
