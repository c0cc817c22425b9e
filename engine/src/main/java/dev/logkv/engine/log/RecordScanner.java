package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SegmentId;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the records of one segment and validates each: length, checksum, sequence number
 * and operations. It stops at the first bytes that are not the next valid record and reports why.
 * The caller decides whether that is the end of the log, a torn tail or corruption. Not
 * thread-safe.
 *
 * <p>Bytes are copied before they are checksummed. CRC32C over the mapping of a truncated file
 * crashes the JVM, whereas a copy throws an error that can be caught.
 */
public final class RecordScanner {

    /**
     * How many later segment numbers {@link #searchOtherUse} tries for a record that does not match
     * this segment. A file that is recycled while it is being copied rarely gets a number further
     * ahead.
     */
    private static final int LATER_MAX = 1 << 10;

    /**
     * The maximum number of segment numbers that {@link #searchOtherUse} tries in vain, over all
     * records. It bounds the search time.
     */
    private static final long TRIES_MAX = 1 << 26;

    private final MemorySegment bytes;

    /** Reads part of a segment into the page cache before it is accessed through the mapping. */
    public interface Loader {
        void load(long from, long to);
    }

    /** The file being scanned, if its pages must be loaded before they are read; otherwise null. */
    private final @Nullable SegmentImage image;

    /** Loads the bytes that are read next; null to rely on page faults. */
    private final @Nullable Loader loader;

    private final SegmentHeader header;
    private final long seed;
    private final long limit;
    private final CRC32C crc = new CRC32C();
    private final byte[] copy = new byte[16 << 10];

    private long offset;
    private long end;
    private long operationsEnd;
    private int operations;
    private long nextSequence;
    private int lastChecksum;
    private long lastTimeDelta;
    private long durablePosition;
    private String stop = "";
    private boolean blank;

    /**
     * The segment number that {@link #searchOtherUse} last found for a record of another segment,
     * or 0. It is tried first for the next such record.
     */
    private long otherUse;

    /** The number of a later segment of which a record was found in this file, or 0. */
    private long laterUse;

    private long triesLeft = TRIES_MAX;

    /** The offset from which the rest of the file is known to be zero, or -1. */
    private long zerosFrom = -1;

    /** The range that was loaded last. */
    private long loadedFrom;

    private long loadedTo;

    /**
     * @param bytes the file's content, from offset 0
     * @param limit the offset at which to stop; at most the file's length
     */
    public RecordScanner(MemorySegment bytes, SegmentHeader header, long limit) {
        this(bytes, null, null, header, limit);
    }

    /**
     * Scans a whole file that may not be in the page cache, loading each part before reading it.
     */
    public RecordScanner(SegmentImage image, SegmentHeader header) {
        this(image.bytes(), image, image::load, header, image.bytes().byteSize());
    }

    /** Scans a whole file, calling the loader for each part before reading it. */
    public RecordScanner(MemorySegment bytes, Loader loader, SegmentHeader header) {
        this(bytes, null, loader, header, bytes.byteSize());
    }

    private RecordScanner(
            MemorySegment bytes,
            @Nullable SegmentImage image,
            @Nullable Loader loader,
            SegmentHeader header,
            long limit) {
        this.bytes = bytes;
        this.image = image;
        this.loader = loader;
        this.header = header;
        this.seed = header.seed();
        this.limit = limit;
        this.end = SegmentHeader.BYTES;
        this.operationsEnd = SegmentHeader.BYTES;
        this.nextSequence = header.firstSequence();
        this.lastChecksum = SegmentHeader.checksum(bytes);
    }

    /**
     * Moves to the next record.
     *
     * @return false at the end of the valid records; {@link #stop} gives the reason
     * @throws IOException if the bytes cannot be read
     */
    public boolean next() throws IOException {
        try {
            boolean found = nextMapped();
            MappedReads.settle();
            return found;
        } catch (InternalError e) {
            throw cannotRead(e);
        }
    }

    /**
     * Positions the scanner before the record at an offset, which need not be written yet.
     *
     * @param sequence the sequence number of the record's first operation
     */
    public void moveTo(long record, long sequence) {
        end = record;
        nextSequence = sequence;
    }

    /** Loads a range that is about to be read, if this scanner has a loader. */
    private void load(long from, long to) {
        if (loader != null && (from < loadedFrom || to > loadedTo)) {
            loader.load(from, to);
            loadedFrom = from & -SegmentImage.PIECE_BYTES;
            loadedTo = SegmentImage.pieceEnd(to - 1, limit);
        }
    }

    private boolean nextMapped() {
        offset = end;
        load(offset, Math.min(offset + RecordFormat.HEADER_BYTES, limit));
        if (offset + RecordFormat.HEADER_BYTES > limit) {
            return stopAt("end of file", Zeros.isZero(bytes, offset, limit));
        }
        int length = bytes.get(Layouts.U32, offset + RecordFormat.LENGTH);
        if (length == 0) {
            boolean zeros = Zeros.isZero(bytes, offset, offset + RecordFormat.HEADER_BYTES);
            return stopAt(zeros ? "no record" : "invalid record length 0", zeros);
        }
        if (length < RecordFormat.HEADER_BYTES || length > limit - offset) {
            return stopAt("invalid record length " + Integer.toUnsignedString(length), false);
        }
        int expected = bytes.get(Layouts.U32, offset + RecordFormat.CHECKSUM);
        int actual = checksum(offset, length);
        if (actual != expected) {
            return stopAt(
                    "record checksum mismatch (stored %08x, computed %08x)"
                            .formatted(expected, actual),
                    false);
        }
        long sequence = sequence(offset);
        if (sequence != nextSequence) {
            return stopAt(
                    "wrong record sequence number (found %s, expected %s)"
                            .formatted(sequence, nextSequence),
                    false);
        }
        int count =
                Operation.countChecked(bytes, offset + RecordFormat.HEADER_BYTES, offset + length);
        if (count < 0) {
            return stopAt("the record's operations cannot be decoded", false);
        }
        operations = count;
        nextSequence += count;
        end = offset + length;
        operationsEnd = count > 0 ? end : operationsEnd;
        lastChecksum = expected;
        lastTimeDelta = timeDelta(offset);
        durablePosition = Math.max(durablePosition, durablePosition(offset));
        return true;
    }

    /**
     * Searches every offset for witnesses: intact records whose durable position is greater than
     * {@code beyond}. Returns the greatest such position, or 0 if there is none.
     */
    public long durablePositionAnywhere(long beyond) throws IOException {
        long greatest = 0;
        long at = nextPlausible(SegmentHeader.BYTES);
        while (at < limit) {
            try {
                if (durablePosition(at) > Math.max(beyond, greatest) && isWhole(at)) {
                    greatest = durablePosition(at);
                }
            } catch (InternalError e) {
                throw cannotRead(e);
            }
            at = nextPlausible(at + 1);
        }
        return greatest;
    }

    /**
     * Validates all records of a segment whose end offset is known.
     *
     * @param file the segment's file name, for the exception
     * @throws LogKVException.Corruption if the valid records end before {@code knownEnd}
     */
    public void readTo(long knownEnd, String file) throws IOException {
        while (next()) {
            // next() validates each record
        }
        if (end < knownEnd) {
            throw new LogKVException.Corruption(file, end, stop());
        }
    }

    /** Returns whether the records ended at the zero length that terminates a sealed segment. */
    public boolean isAtEndOfSealed() throws IOException {
        try {
            long at = end + RecordFormat.LENGTH;
            boolean isEnd = at + Integer.BYTES > limit || bytes.get(Layouts.U32, at) == 0;
            MappedReads.settle();
            return isEnd;
        } catch (InternalError e) {
            throw cannotRead(e);
        }
    }

    /**
     * Returns whether there is an intact record anywhere after the point where the scan stopped.
     */
    public boolean isFollowed() throws IOException {
        return nextIntact() < limit;
    }

    /**
     * Returns the number of a later segment whose record turned up in a search of this file, or 0.
     * That never happens in a store: it means that the file was recycled while it was being copied.
     */
    public long laterUse() {
        return laterUse;
    }

    /**
     * Skips to the next intact record after the point where the scan stopped, trying every offset.
     * The sequence numbers of the lost operations are skipped too.
     *
     * @return whether {@link #next} will find a record
     */
    public boolean resume() throws IOException {
        long at = nextIntact();
        if (at == limit) {
            return false;
        }
        end = at;
        nextSequence = sequence(at);
        return true;
    }

    private long nextIntact() throws IOException {
        long at = nextPlausible(end + 1);
        while (at < limit) {
            try {
                if (sequence(at) >= nextSequence && isWhole(at)) {
                    return at;
                }
            } catch (InternalError e) {
                throw cannotRead(e);
            }
            at = nextPlausible(at + 1);
        }
        return limit;
    }

    /**
     * Returns the first offset at or after {@code from} with a plausible length and sequence delta,
     * or the limit. It tests both fields with one load and leaves very few candidates to checksum.
     * Otherwise a large torn value would take quadratic time. Speed also matters because a recycled
     * segment is searched at every open.
     */
    private long nextPlausible(long from) throws IOException {
        // Build a mask of the bits that must be zero in both fields. A record's length cannot
        // exceed the limit. Neither can its sequence delta, since each operation takes several
        // bytes.
        long inReach = Long.highestOneBit(limit) * 2 - 1;
        long beyond = ~(inReach | inReach << Integer.SIZE);
        long last = limit - RecordFormat.HEADER_BYTES;
        try {
            for (long at = from; at <= last; ) {
                load(at, at + RecordFormat.HEADER_BYTES);
                long ready =
                        loader == null
                                ? last
                                : Math.min(last, loadedTo - RecordFormat.HEADER_BYTES);
                for (; at <= ready; at++) {
                    long word = bytes.get(Layouts.U64, at + RecordFormat.LENGTH);
                    int length = (int) word;
                    if ((word & beyond) == 0
                            && length >= RecordFormat.HEADER_BYTES
                            && length <= limit - at
                            && word >>> Integer.SIZE
                                    <= (at - SegmentHeader.BYTES) / Operation.BYTES_MIN) {
                        MappedReads.settle();
                        return at;
                    }
                }
            }
            MappedReads.settle();
        } catch (InternalError e) {
            throw cannotRead(e);
        }
        return limit;
    }

    /**
     * Returns whether an intact record of this segment starts at an offset found by searching. A
     * recycled file contains many stale records that are valid except for the segment number in
     * their checksum. Each of them matches this segment too with probability 2^-32, so a record
     * that also matches a lower segment number is rejected.
     */
    private boolean isWhole(long at) {
        int length = bytes.get(Layouts.U32, at + RecordFormat.LENGTH);
        if (Operation.countChecked(bytes, at + RecordFormat.HEADER_BYTES, at + length) < 0) {
            return false;
        }
        int stored = bytes.get(Layouts.U32, at + RecordFormat.CHECKSUM);
        if (stored == checksum(at, length)) {
            return !isOfEarlierUse(at, stored);
        }
        // Skip the search for a mark (a record without operations). Any two small integers in user
        // data look like a mark's header, and a stored array may have millions of them.
        if (SegmentId.isOfLog(header.number()) && length > RecordFormat.HEADER_BYTES) {
            searchOtherUse(at, stored);
        }
        return false;
    }

    /**
     * Searches for the segment number that matches a foreign record, such as one in a recycled
     * file. The search is bounded because user values can resemble any number of records that match
     * no segment.
     */
    private void searchOtherUse(long at, int stored) {
        if (triesLeft == 0 || (otherUse > 0 && isOf(otherUse, at, stored))) {
            return;
        }
        long last = Math.max(0, header.number() - triesLeft);
        for (long number = header.number() - 1; number > last; number--) {
            if (isOf(number, at, stored)) {
                otherUse = number;
                return;
            }
        }
        triesLeft = Math.max(0, triesLeft - header.number());
        if (triesLeft == 0) {
            return; // it may match an untried earlier segment, so do not blame a later one
        }
        for (long number = header.number() + 1; number <= header.number() + LATER_MAX; number++) {
            if (isOf(number, at, stored)) {
                otherUse = number;
                laterUse = number;
                return;
            }
        }
    }

    /** Returns whether the most recently checksummed record belongs to the given segment. */
    private boolean isOf(long number, long at, int stored) {
        return RecordEncoder.checksum(
                        crc.getValue(), RecordEncoder.seed(header.storeId(), number), at)
                == stored;
    }

    /**
     * Returns whether a record's checksum matches an earlier segment, from which this file may have
     * been recycled. The record must be the one that was checksummed last.
     */
    private boolean isOfEarlierUse(long at, int stored) {
        if (!SegmentId.isOfLog(header.number())) {
            return false; // value segments are never recycled
        }
        for (long number = header.number() - 1; number > 0; number--) {
            if (isOf(number, at, stored)) {
                return true;
            }
        }
        return false;
    }

    private IOException cannotRead(InternalError e) {
        return new IOException(
                "cannot read %s at offset %s".formatted(SegmentFiles.name(header.number()), end),
                e);
    }

    private int checksum(long at, int length) {
        crc.reset();
        long from = at + RecordFormat.LENGTH;
        long to = at + length;
        while (from < to) {
            int piece = (int) Math.min(to - from, copy.length);
            load(from, from + piece);
            MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, from, copy, 0, piece);
            crc.update(copy, 0, piece);
            from += piece;
        }
        MappedReads.settle();
        return RecordEncoder.checksum(crc.getValue(), seed, at);
    }

    private long sequence(long at) {
        return header.firstSequence()
                + Integer.toUnsignedLong(bytes.get(Layouts.U32, at + RecordFormat.SEQUENCE_DELTA));
    }

    private long timeDelta(long at) {
        return Integer.toUnsignedLong(bytes.get(Layouts.U32, at + RecordFormat.TIME_DELTA));
    }

    private long durablePosition(long at) {
        int distance = bytes.get(Layouts.U32, at + RecordFormat.DURABLE_DISTANCE);
        return distance == RecordFormat.DURABLE_UNKNOWN
                ? 0
                : header.basePosition() + at - Integer.toUnsignedLong(distance);
    }

    private boolean stopAt(String reason, boolean isBlank) {
        stop = reason;
        blank = isBlank;
        return false;
    }

    /** Returns whether only zeros follow the point where the scan stopped. */
    public boolean isZeroToLimit() throws IOException {
        if (zerosFrom != end) { // otherwise the answer is cached
            try {
                boolean zero =
                        image == null ? Zeros.isZero(bytes, end, limit) : image.isZeroFrom(end);
                if (!zero) {
                    return false;
                }
                zerosFrom = end;
            } catch (InternalError e) {
                throw cannotRead(e);
            }
        }
        return true;
    }

    /** Returns where the current record begins. */
    public long offset() {
        return offset;
    }

    /** Returns where the operations of the current record begin. */
    public long operationsFrom() {
        return offset + RecordFormat.HEADER_BYTES;
    }

    /** Returns the end offset of the current record, or of the last one after the scan stopped. */
    public long end() {
        return end;
    }

    /** Returns where the last record with operations ends; marks may follow. */
    public long operationsEnd() {
        return operationsEnd;
    }

    /** Returns how many operations the current record has. */
    public int operations() {
        return operations;
    }

    /** Returns the sequence number of the first operation of the current record. */
    public long firstSequence() {
        return nextSequence - operations;
    }

    /** Returns when the current record was appended, in milliseconds since the epoch. */
    public long timeMillis() {
        return header.createdMillis() + lastTimeDelta;
    }

    /** Returns the sequence number of the operation after the last. */
    public long nextSequence() {
        return nextSequence;
    }

    /** Returns the greatest durable position stored in the records read so far. */
    public long durablePosition() {
        return durablePosition;
    }

    public int lastChecksum() {
        return lastChecksum;
    }

    long lastTimeDelta() {
        return lastTimeDelta;
    }

    /** Returns a description of why the scan stopped. */
    public String stop() {
        return stop;
    }

    /**
     * Returns whether the scan stopped at zeros or the end of the file, rather than at an invalid
     * record.
     */
    public boolean stoppedAtBlank() {
        return blank;
    }
}
