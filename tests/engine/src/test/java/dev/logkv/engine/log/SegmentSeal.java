package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.EnvelopeFuzz;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.testkit.fuzz.FuzzOracle;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Recomputes the checksums of arbitrary segment bytes, so that fuzzed input reaches the parsing
 * code behind the checksum checks.
 */
public final class SegmentSeal {

    private static final int CAPACITY = 64;

    private SegmentSeal() {}

    /** Returns a copy with valid header and record checksums and a correct length field. */
    public static byte[] sealed(byte[] segment) {
        byte[] sealed = segment.clone();
        if (sealed.length >= SegmentHeader.BYTES) {
            MemorySegment bytes = MemorySegment.ofArray(sealed);
            bytes.set(Layouts.U64, CAPACITY, sealed.length);
            EnvelopeFuzz.seal(bytes);
            records(bytes, RecordEncoder.seed(storeId(bytes), bytes.get(Layouts.U64, 32)));
        }
        return sealed;
    }

    private static UUID storeId(MemorySegment bytes) {
        return new UUID(bytes.get(Layouts.U64, 16), bytes.get(Layouts.U64, 24));
    }

    private static void records(MemorySegment bytes, long seed) {
        long at = SegmentHeader.BYTES;
        while (at + RecordFormat.HEADER_BYTES <= bytes.byteSize()) {
            int length = bytes.get(Layouts.U32, at + RecordFormat.LENGTH);
            if (length < RecordFormat.HEADER_BYTES || length > bytes.byteSize() - at) {
                return;
            }
            CRC32C crc = new CRC32C();
            crc.update(
                    bytes.asSlice(at + RecordFormat.LENGTH, length - RecordFormat.LENGTH)
                            .toArray(ValueLayout.JAVA_BYTE));
            bytes.set(
                    Layouts.U32,
                    at + RecordFormat.CHECKSUM,
                    RecordEncoder.checksum(crc.getValue(), seed, at));
            at += length;
        }
    }

    /** Returns a sealed copy of {@code segment} whose header makes it follow {@code previous}. */
    public static byte[] linked(byte[] segment, byte[] previous) {
        byte[] linked = segment.clone();
        if (linked.length < SegmentHeader.BYTES) {
            return linked;
        }
        FuzzOracle.reads(previous.length, () -> link(MemorySegment.ofArray(linked), previous));
        return sealed(linked);
    }

    private static void link(MemorySegment bytes, byte[] previous) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment before = Segments.copyOf(previous, arena);
            SegmentHeader header = SegmentHeader.read(before, "previous", 1);
            RecordScanner scanner = new RecordScanner(before, header, before.byteSize());
            while (scanner.next()) {
                // skip to the end
            }
            new SegmentHeader(
                            header.storeId(),
                            2,
                            scanner.nextSequence(),
                            header.basePosition() + scanner.end(),
                            header.createdMillis(),
                            bytes.byteSize(),
                            1,
                            scanner.end(),
                            scanner.lastChecksum())
                    .write(bytes);
        }
    }
}
