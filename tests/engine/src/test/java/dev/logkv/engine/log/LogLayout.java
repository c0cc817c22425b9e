package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.Layouts;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Lists the headers and records of an intact log, with their locations and the durable position
 * that each one recorded.
 */
public final class LogLayout {

    /**
     * A segment header or one record.
     *
     * @param file the segment's file name
     * @param from file offset of the first byte
     * @param to file offset after the last byte
     * @param position log position of the first byte
     * @param durable the durable log position recorded at append time, or 0 if there is none
     * @param sequence sequence number of the last operation before this part
     */
    public record Part(
            String file, long from, long to, long position, long durable, long sequence) {

        /** Returns whether this part overlaps a byte range of the named file. */
        public boolean overlaps(String name, long first, long end) {
            return file.equals(name) && first < to && end > from;
        }
    }

    private LogLayout() {}

    /** Returns the parts of a log, in order; blank segments have none. */
    public static List<Part> of(SortedMap<String, byte[]> files) throws IOException {
        List<Part> parts = new ArrayList<>();
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            MemorySegment bytes = MemorySegment.ofArray(file.getValue());
            if (!Zeros.isZero(bytes, 0, bytes.byteSize())) {
                long number = SegmentFiles.number(file.getKey()).orElseThrow();
                SegmentHeader header = SegmentHeader.read(bytes, file.getKey(), number);
                addParts(file.getKey(), header, bytes, parts);
            }
        }
        return parts;
    }

    /** Returns whether a file is a recycled segment that is still unused. */
    public static boolean isRecycled(byte[] file) {
        return file.length >= SegmentHeader.BYTES
                && SegmentHeader.isRecycled(MemorySegment.ofArray(file));
    }

    private static void addParts(
            String file, SegmentHeader header, MemorySegment bytes, List<Part> parts)
            throws IOException {
        parts.add(
                new Part(
                        file,
                        0,
                        SegmentHeader.BYTES,
                        header.basePosition(),
                        0,
                        header.firstSequence() - 1));
        RecordScanner scanner = new RecordScanner(bytes, header, bytes.byteSize());
        while (scanner.next()) {
            long position = header.basePosition() + scanner.offset();
            int distance = bytes.get(Layouts.U32, scanner.offset() + RecordFormat.DURABLE_DISTANCE);
            parts.add(
                    new Part(
                            file,
                            scanner.offset(),
                            scanner.end(),
                            position,
                            distance == RecordFormat.DURABLE_UNKNOWN
                                    ? 0
                                    : position - Integer.toUnsignedLong(distance),
                            scanner.firstSequence() - 1));
        }
    }
}
