package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.PieceSums;
import dev.logkv.engine.codec.StoredChecksum;
import dev.logkv.engine.entry.LogVerifier;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.function.IntToLongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Verifies an operation by the checksum of its record. A long record gets {@link PieceSums} at its
 * second use, so that later reads of one operation of a large batch do not cost the whole batch.
 * Thread-safe; a race only reads a record twice.
 */
public final class RecordVerifier implements LogVerifier {

    /** The bytes that {@link #verifyAll} copies at a time. */
    private static final int CHUNK_BYTES = 32 << 10;

    /** The least length of a long record, and the distance between the entries of the directory. */
    private static final int LONG_BYTES = 1 << 10;

    private final MemorySegment bytes;
    private final SegmentHeader header;
    private final long seed;

    /**
     * For each multiple of {@link #LONG_BYTES}, the sums of the long record at that offset. Empty
     * until there are any.
     */
    private volatile @Nullable PieceSums[] directory = {};

    /**
     * A bit for each {@link #LONG_BYTES}: whether the long record that starts there has been used.
     * Many are used only once, and their sums would be garbage in the old generation.
     */
    private volatile long[] used = {};

    RecordVerifier(MemorySegment bytes, SegmentHeader header) {
        this.bytes = bytes;
        this.header = header;
        this.seed = header.seed();
    }

    /**
     * Verifies the checksums of all records of a sealed segment. Unlike a {@link RecordScanner}, it
     * does not decode them.
     *
     * @throws LogKVException.Corruption if one does not match
     */
    public static void verifyAll(Segment segment) {
        MemorySegment bytes = segment.bytes();
        long seed = segment.header().seed();
        long end = segment.usedBytes();
        long record = SegmentHeader.BYTES;
        byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, end)];
        while (record < end) {
            int count = (int) Math.min(chunk.length, end - record);
            MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, record, chunk, 0, count);
            MappedReads.settle();
            int intact = intactBytes(chunk, count, seed, record);
            if (intact > 0) {
                record += intact;
                continue;
            }
            // The record is longer than a chunk, or corrupt.
            int stored = bytes.get(Layouts.U32, record + RecordFormat.CHECKSUM);
            int length = bytes.get(Layouts.U32, record + RecordFormat.LENGTH);
            if (length < RecordFormat.HEADER_BYTES || length > end - record) {
                MappedReads.settle();
                throw new LogKVException.Corruption(
                        segment.name(),
                        record,
                        "invalid record length " + Integer.toUnsignedString(length));
            }
            int crc =
                    StoredChecksum.of(
                            bytes,
                            record + RecordFormat.LENGTH,
                            length - RecordFormat.LENGTH,
                            chunk);
            int actual = RecordEncoder.checksum(crc, seed, record);
            if (actual != stored) {
                throw StoredChecksum.mismatch(segment.name(), record, "record", stored, actual);
            }
            record += length;
        }
    }

    /**
     * Returns the length of the intact records at the start of a copy. An array is cheaper to read
     * than a mapping until the JIT compiler has finished, which matters in a short fill.
     */
    private static int intactBytes(byte[] chunk, int count, long seed, long offset) {
        CRC32C crc = new CRC32C();
        int at = 0;
        while (count - at >= RecordFormat.HEADER_BYTES) {
            int length = (int) Layouts.U32_IN_ARRAY.get(chunk, at + RecordFormat.LENGTH);
            if (length < RecordFormat.HEADER_BYTES || length > count - at) {
                break;
            }
            crc.reset();
            crc.update(chunk, at + RecordFormat.LENGTH, length - RecordFormat.LENGTH);
            int sum = (int) crc.getValue();
            int actual = RecordEncoder.checksum(sum, seed, offset + at);
            if (actual != (int) Layouts.U32_IN_ARRAY.get(chunk, at + RecordFormat.CHECKSUM)) {
                break;
            }
            at += length;
        }
        return at;
    }

    @Override
    public void verify(int number, IntToLongFunction offsets, boolean withValue) {
        long offset = offsets.applyAsLong(number);
        PieceSums sums = sumsAt(offset);
        boolean isIntact =
                sums == null
                        ? isRecordIntact(number, offsets, withValue)
                        : isIntact(sums, offset, withValue);
        if (!isIntact) {
            MappedReads.settle(); // otherwise a read error would look like corruption
            throw new LogKVException.Corruption(
                    SegmentFiles.name(header.number()),
                    offset,
                    "checksum mismatch in the record of this operation");
        }
    }

    private @Nullable PieceSums sumsAt(long offset) {
        @Nullable PieceSums[] known = directory;
        int first = (int) (offset / LONG_BYTES);
        for (int i = first; i <= first + 1 && i < known.length; i++) {
            PieceSums sums = known[i];
            if (sums != null && sums.contains(offset)) {
                return sums;
            }
        }
        return null;
    }

    private boolean isIntact(PieceSums sums, long offset, boolean withValue) {
        // A corrupt header gives a wrong end, but is itself among the verified bytes.
        long headerEnd = offset + Operation.HEADER_BYTES_MAX;
        if (headerEnd > bytes.byteSize() && !sums.matches(offset, headerEnd)) {
            return false; // decoding it could read past the mapping
        }
        long end =
                withValue
                        ? Operation.endOf(bytes, offset)
                        : new Operation().at(bytes, offset).valueOffset();
        return sums.matches(offset, Math.max(end, headerEnd));
    }

    /**
     * Searches backwards for the first operation of the record, which follows a header with its
     * number. A value can imitate that number, but not the checksum.
     */
    private boolean isRecordIntact(int number, IntToLongFunction offsets, boolean withValue) {
        long offset = offsets.applyAsLong(number);
        for (int first = number; first >= 0; first--) {
            long record = offsets.applyAsLong(first) - RecordFormat.HEADER_BYTES;
            if (bytes.get(Layouts.U32, record + RecordFormat.SEQUENCE_DELTA) != first) {
                continue;
            }
            long end = record + bytes.get(Layouts.U32, record + RecordFormat.LENGTH);
            if (end > offset && end <= bytes.byteSize()) {
                boolean needsAll =
                        withValue
                                && first == number
                                && end - record > LONG_BYTES
                                && Operation.countChecked(bytes, offset, end) == 1;
                if (matches(record, end, needsAll)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean matches(long record, long end, boolean needsAll) {
        long from = record + RecordFormat.LENGTH;
        int stored = bytes.get(Layouts.U32, record + RecordFormat.CHECKSUM);
        if (needsAll || end - from < LONG_BYTES || isFirstUse(from)) {
            int crc = StoredChecksum.of(bytes, from, end - from);
            return RecordEncoder.checksum(crc, seed, record) == stored;
        }
        PieceSums sums = new PieceSums(bytes, from, end);
        boolean matches = sums.record(crc -> RecordEncoder.checksum(crc, seed, record) == stored);
        if (matches) {
            keep(sums, from, end);
        }
        return matches;
    }

    private boolean isFirstUse(long from) {
        long[] bits = used;
        if (bits.length == 0) {
            bits = new long[(int) (bytes.byteSize() / LONG_BYTES / Long.SIZE) + 1];
            used = bits;
        }
        int bit = (int) (from / LONG_BYTES);
        boolean isFirst = (bits[bit / Long.SIZE] & 1L << bit) == 0;
        bits[bit / Long.SIZE] |= 1L << bit;
        return isFirst;
    }

    private void keep(PieceSums sums, long from, long to) {
        @Nullable PieceSums[] known = directory;
        if (known.length == 0) {
            known = new PieceSums[(int) Math.ceilDiv(bytes.byteSize(), LONG_BYTES)];
            directory = known;
        }
        Arrays.fill(
                known,
                (int) Math.ceilDiv(from, LONG_BYTES),
                (int) Math.ceilDiv(to, LONG_BYTES),
                sums);
    }
}
