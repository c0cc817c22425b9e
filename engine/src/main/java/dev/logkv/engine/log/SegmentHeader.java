package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header of a segment: its position in the log and a link to its predecessor, which keeps
 * recovery from skipping a hole. See docs/format/log.md.
 *
 * @param storeId the store that the segment belongs to
 * @param number the segment number; the first is 1
 * @param firstSequence the sequence number of its first operation
 * @param basePosition the log position of its first byte: the bytes used in all earlier segments
 * @param createdMillis the wall-clock time that its records' timestamps are relative to
 * @param capacity the length of the file in bytes
 * @param previousNumber the number of its predecessor, or 0 for none
 * @param previousBytes the end offset of the predecessor's last record
 * @param previousChecksum the checksum of that record, or of the predecessor's header if it has no
 *     records
 */
public record SegmentHeader(
        UUID storeId,
        long number,
        long firstSequence,
        long basePosition,
        long createdMillis,
        long capacity,
        long previousNumber,
        long previousBytes,
        int previousChecksum) {

    /** Bytes of the header; the first record follows. On disk: never change. */
    public static final int BYTES = 96;

    /** Newest version that this release reads, and the one that it writes. */
    public static final short VERSION = 1;

    /**
     * Magic number of a recycled file that has no new header yet: the usual one with R in place of
     * CR. On disk: never change.
     */
    private static final long RECYCLED_MAGIC = 0x1A0A5256_4B474F4CL;

    private static final int RECYCLED_NUMBER = 8;
    private static final int RECYCLED_CHECKSUM = 16;

    private static final int FIRST_SEQUENCE = 40;
    private static final int BASE_POSITION = 48;
    private static final int CREATED_MILLIS = 56;
    private static final int CAPACITY = 64;
    private static final int PREVIOUS_NUMBER = 72;
    private static final int PREVIOUS_BYTES = 80;
    private static final int PREVIOUS_CHECKSUM = 88;
    private static final int CHECKSUM = 92;

    /** Writes this header to the start of a file's bytes. */
    public void write(MemorySegment bytes) {
        Envelope.write(bytes, Envelope.KIND_SEGMENT, VERSION, BYTES, storeId, number);
        bytes.set(Layouts.U64, FIRST_SEQUENCE, firstSequence);
        bytes.set(Layouts.U64, BASE_POSITION, basePosition);
        bytes.set(Layouts.U64, CREATED_MILLIS, createdMillis);
        bytes.set(Layouts.U64, CAPACITY, capacity);
        bytes.set(Layouts.U64, PREVIOUS_NUMBER, previousNumber);
        bytes.set(Layouts.U64, PREVIOUS_BYTES, previousBytes);
        bytes.set(Layouts.U32, PREVIOUS_CHECKSUM, previousChecksum);
        Envelope.seal(bytes, BYTES);
    }

    /** Returns the bytes of this header. */
    public byte[] toBytes() {
        byte[] bytes = new byte[BYTES];
        write(MemorySegment.ofArray(bytes));
        return bytes;
    }

    /**
     * Validates and reads the header at the start of a file.
     *
     * @throws dev.logkv.LogKVException.Corruption if it is not a valid header of that segment
     * @throws dev.logkv.LogKVException.UnsupportedFormat if a newer release wrote it
     */
    public static SegmentHeader read(MemorySegment bytes, String file, long number) {
        Envelope.check(bytes, file, Envelope.KIND_SEGMENT, VERSION, BYTES, number);
        return new SegmentHeader(
                Envelope.storeId(bytes),
                number,
                bytes.get(Layouts.U64, FIRST_SEQUENCE),
                bytes.get(Layouts.U64, BASE_POSITION),
                bytes.get(Layouts.U64, CREATED_MILLIS),
                bytes.get(Layouts.U64, CAPACITY),
                bytes.get(Layouts.U64, PREVIOUS_NUMBER),
                bytes.get(Layouts.U64, PREVIOUS_BYTES),
                bytes.get(Layouts.U32, PREVIOUS_CHECKSUM));
    }

    /**
     * Reads a file's header, or returns null if it is not an intact header of the given segment and
     * store. Engine threads only.
     */
    public static @Nullable SegmentHeader ifIntact(StoreFile file, UUID storeId, long number)
            throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[BYTES]);
        if (file.read(0, bytes) < BYTES
                || !Envelope.isIntact(bytes)
                || !Envelope.isOfKind(bytes, Envelope.KIND_SEGMENT)
                || Envelope.fileNumber(bytes) != number
                || !Envelope.storeId(bytes).equals(storeId)) {
            return null;
        }
        return read(bytes, file.name(), number);
    }

    /**
     * Replaces the header with the marker of a recycled file, followed by a zero terminator. The
     * stale records after it remain; their checksums match only the old segment number.
     */
    public static void writeRecycled(MemorySegment bytes, long number) {
        bytes.asSlice(0, BYTES + RecordFormat.HEADER_BYTES).fill((byte) 0);
        bytes.set(Layouts.U64, 0, RECYCLED_MAGIC);
        bytes.set(Layouts.U64, RECYCLED_NUMBER, number);
        bytes.set(Layouts.U32, RECYCLED_CHECKSUM, Envelope.checksum(bytes, RECYCLED_CHECKSUM));
    }

    /** Returns whether a file was recycled for the given segment and has no header yet. */
    static boolean isRecycled(MemorySegment bytes, long number) {
        return isRecycled(bytes) && bytes.get(Layouts.U64, RECYCLED_NUMBER) == number;
    }

    /**
     * Returns whether a file has the recycled marker for any segment. It must be at least as long
     * as a header.
     */
    static boolean isRecycled(MemorySegment bytes) {
        return MappedReads.settled(() ->
                bytes.get(Layouts.U64, 0) == RECYCLED_MAGIC
                        && bytes.get(Layouts.U32, RECYCLED_CHECKSUM)
                                == Envelope.checksum(bytes, RECYCLED_CHECKSUM));
    }

    /** Returns whether the log restarts here, see {@link LogAnchor#isAfterLoad}. */
    public boolean isAfterLoad() {
        return LogAnchor.at(this).isAfterLoad();
    }

    /** Returns a copy of this header with a different capacity. */
    public SegmentHeader withCapacity(long bytes) {
        return new SegmentHeader(
                storeId,
                number,
                firstSequence,
                basePosition,
                createdMillis,
                bytes,
                previousNumber,
                previousBytes,
                previousChecksum);
    }

    /** Returns a copy of this header with a different first sequence number. */
    public SegmentHeader withFirstSequence(long sequence) {
        return new SegmentHeader(
                storeId,
                number,
                sequence,
                basePosition,
                createdMillis,
                capacity,
                previousNumber,
                previousBytes,
                previousChecksum);
    }

    /** Returns the checksum of a header that was written to the start of a file's bytes. */
    static int checksum(MemorySegment bytes) {
        return bytes.get(Layouts.U32, CHECKSUM);
    }

    /** Returns the seed that is mixed into the checksums of this segment's records. */
    long seed() {
        return RecordEncoder.seed(storeId, number);
    }
}
