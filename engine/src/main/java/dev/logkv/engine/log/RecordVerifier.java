package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Fingerprint;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.LogVerifier;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Verifies an operation by the checksum of its log record. When a long record is first verified, a
 * {@link Fingerprint} of each of its operations is cached, so that later reads check only their own
 * operation instead of the whole record. Thread-safe; a race only verifies a record twice.
 */
public final class RecordVerifier implements LogVerifier {

    /** The bytes that {@link #verifyAll} copies at a time. */
    private static final int CHUNK_BYTES = 32 << 10;

    /** The minimum length of a record whose operations get fingerprints. */
    private static final int LONG_BYTES = 256;

    /** The number of operations whose fingerprints are allocated together. */
    private static final int PAGE_OPERATIONS = 256;

    /** The maximum number of operations that one read fingerprints, which bounds its memory. */
    private static final int WINDOW_OPERATIONS = 1 << 19;

    private static final long[] @Nullable [] NO_PAGES = {};

    private final MemorySegment bytes;
    private final SegmentHeader header;
    private final long seed;

    /**
     * The cached fingerprints, in pages indexed by operation number. Each long has the fingerprint
     * of the header and key in its high half, and that of the value in its low half. The garbage
     * collector may drop the cache: without a fingerprint, the whole record is verified again.
     */
    private volatile SoftReference<long[] @Nullable []> pages = new SoftReference<>(NO_PAGES);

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
     * Returns the total length of the intact records at the start of a chunk that was copied from
     * the segment. The copy speeds up short-running programs, because an array is faster to read
     * than a mapping until the JIT compiler has finished.
     */
    private static int intactBytes(byte[] chunk, int count, long seed, long offset) {
        int at = 0;
        while (count - at >= RecordFormat.HEADER_BYTES) {
            int length = (int) Layouts.U32_IN_ARRAY.get(chunk, at + RecordFormat.LENGTH);
            if (length < RecordFormat.HEADER_BYTES || length > count - at) {
                break;
            }
            if (!isIntact(chunk, at, length, seed, offset + at)) {
                break;
            }
            at += length;
        }
        return at;
    }

    /** Returns whether the copy of the record at an offset matches its checksum. */
    private static boolean isIntact(byte[] copy, int at, int length, long seed, long offset) {
        CRC32C crc = new CRC32C();
        crc.update(copy, at + RecordFormat.LENGTH, length - RecordFormat.LENGTH);
        return RecordEncoder.checksum(crc.getValue(), seed, offset)
                == (int) Layouts.U32_IN_ARRAY.get(copy, at + RecordFormat.CHECKSUM);
    }

    @Override
    public boolean readCopy(int number, long offset, int bytesMax, Operation view) {
        long record = offset - RecordFormat.HEADER_BYTES;
        long lengthAndDelta = bytes.get(Layouts.U64, record + RecordFormat.LENGTH);
        int length = (int) lengthAndDelta;
        if (lengthAndDelta >>> Integer.SIZE != number
                || length <= RecordFormat.HEADER_BYTES
                || length > Math.min(bytesMax, bytes.byteSize() - record)
                || (length >= LONG_BYTES && !Operation.isAlone(bytes, offset, record + length))) {
            return false;
        }
        byte[] copy = Bytes.copy(bytes, record, length);
        boolean isIntact = isIntact(copy, 0, length, seed, record);
        if (isIntact) {
            view.at(copy, RecordFormat.HEADER_BYTES);
        }
        return isIntact;
    }

    @Override
    public void verify(int number, IntToLongFunction offsets, boolean withValue) {
        long offset = offsets.applyAsLong(number);
        boolean isIntact;
        try {
            isIntact =
                    hasFingerprint(number, offset, withValue)
                            || isRecordIntact(number, offsets, withValue);
        } catch (IndexOutOfBoundsException corruptHeader) {
            isIntact = false;
        }
        if (!isIntact) {
            MappedReads.settle(); // otherwise a read error would look like corruption
            throw new LogKVException.Corruption(
                    SegmentFiles.name(header.number()),
                    offset,
                    "checksum mismatch in the record of this operation");
        }
    }

    private boolean hasFingerprint(int number, long offset, boolean withValue) {
        long[] @Nullable [] known = Objects.requireNonNullElse(pages.get(), NO_PAGES);
        int index = number / PAGE_OPERATIONS;
        long[] page = index < known.length ? known[index] : null;
        long expected = page == null ? 0 : page[number % PAGE_OPERATIONS];
        if (expected == 0) {
            return false;
        }
        // Decoding the unverified header is safe: if its lengths are corrupt, the key's
        // fingerprint, which covers the header, does not match.
        Operation operation = new Operation().at(bytes, offset);
        return ofKey(offset, operation) == (int) (expected >>> Integer.SIZE)
                && (!withValue || ofValue(operation) == (int) expected);
    }

    private int ofKey(long offset, Operation operation) {
        return Fingerprint.of(bytes, offset, (int) (operation.valueOffset() - offset));
    }

    private int ofValue(Operation operation) {
        return Fingerprint.of(bytes, operation.valueOffset(), operation.valueBytes());
    }

    /**
     * Finds the record that contains an operation, and returns whether it is intact. The search
     * goes back through the operations until one is preceded by a record header with that
     * operation's number. The bytes of a value may look like such a header, but then fail the
     * checksum.
     */
    private boolean isRecordIntact(int number, IntToLongFunction offsets, boolean withValue) {
        long offset = offsets.applyAsLong(number);
        for (int first = number; first >= 0; first--) {
            long record = offsets.applyAsLong(first) - RecordFormat.HEADER_BYTES;
            if (bytes.get(Layouts.U32, record + RecordFormat.SEQUENCE_DELTA) != first) {
                continue;
            }
            long end = record + bytes.get(Layouts.U32, record + RecordFormat.LENGTH);
            if (end > offset
                    && end <= bytes.byteSize()
                    && (end - record < LONG_BYTES
                            ? matches(record, end)
                            : matchesLong(record, end, first, number, withValue))) {
                return true;
            }
        }
        return false;
    }

    private boolean matches(long record, long end) {
        long from = record + RecordFormat.LENGTH;
        int stored = bytes.get(Layouts.U32, record + RecordFormat.CHECKSUM);
        int crc = StoredChecksum.of(bytes, from, end - from);
        return RecordEncoder.checksum(crc, seed, record) == stored;
    }

    /**
     * Returns whether a long record's checksum matches, and if so caches the fingerprints of the
     * operations around {@code wanted}. The fingerprints are computed before the checksum, so that
     * the checksum detects any corruption that they include.
     */
    private boolean matchesLong(long record, long end, int first, int wanted, boolean withValue) {
        long at = record + RecordFormat.HEADER_BYTES;
        int count = Operation.countChecked(bytes, at, end);
        boolean needsAll = withValue && count == 1;
        int skipped = (wanted - first) / WINDOW_OPERATIONS * WINDOW_OPERATIONS;
        long[] taken =
                new long[needsAll ? 0 : Math.clamp(count - (long) skipped, 0, WINDOW_OPERATIONS)];
        Operation operation = new Operation();
        for (int i = -skipped; i < taken.length && taken.length > 0; i++, at = operation.end()) {
            operation.at(bytes, at);
            if (i >= 0) {
                long ofKey = ofKey(at, operation);
                taken[i] = ofKey << Integer.SIZE | Integer.toUnsignedLong(ofValue(operation));
            }
        }
        boolean matches = matches(record, end);
        for (int i = 0; matches && i < taken.length; i++) {
            int number = first + skipped + i;
            pageOf(number)[number % PAGE_OPERATIONS] = taken[i];
        }
        return matches;
    }

    private long[] pageOf(int number) {
        long[] @Nullable [] known = Objects.requireNonNullElse(pages.get(), NO_PAGES);
        int index = number / PAGE_OPERATIONS;
        if (index >= known.length) {
            known = Arrays.copyOf(known, 2 * index + 1);
            pages = new SoftReference<>(known);
        }
        long[] page = known[index];
        if (page == null) {
            page = new long[PAGE_OPERATIONS];
            known[index] = page;
        }
        return page;
    }
}
