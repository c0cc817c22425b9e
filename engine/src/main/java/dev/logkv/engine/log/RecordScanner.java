package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.SegmentId;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a segment one after the other and checks each completely: length, checksum,
 * sequence number, operations. Stops at the first bytes that are not the next record, and says why;
 * what that means is for {@code LogRecovery} to judge.
 *
 * <p>Bytes are copied before they are checksummed: CRC32C over a mapping whose file was truncated
 * kills the JVM, a copy throws an error that can be caught.
 */
public final class RecordScanner {

    /** A file is seldom used again for a segment that is so much later while it is copied. */
    private static final int LATER_MAX = 1 << 10;

    /** So many numbers are tried in vain, which takes less than a second. */
    private static final long TRIES_MAX = 1 << 26;

    private final MemorySegment bytes;

    /** Has a part of a segment in memory, before it is touched in the mapping. */
    public interface Loader {
        void load(long from, long to);
    }

    /** The whole file, if it may not be in memory. */
    private final @Nullable SegmentImage image;

    /** Loads what is read next, or null to leave that to the faults. */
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

    /** Number of another segment that a record was last found to belong to, or 0. */
    private long otherUse;

    /** Number of a later segment that a record was found to belong to, or 0. */
    private long laterUse;

    private long triesLeft = TRIES_MAX;

    /** From where on the rest of the file is known to be zero, or -1. */
    private long zerosFrom = -1;

    /** The part that was loaded last. */
    private long loadedFrom;

    private long loadedTo;

    /**
     * @param bytes the file, from its start
     * @param limit where to stop, in bytes; at most the file's length
     */
    public RecordScanner(MemorySegment bytes, SegmentHeader header, long limit) {
        this(bytes, null, null, header, limit);
    }

    /** As above, for a whole file that may not be in memory: loads each part before it is read. */
    public RecordScanner(SegmentImage image, SegmentHeader header) {
        this(image.bytes(), image, image::load, header, image.bytes().byteSize());
    }

    /** As above, without an image. */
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
     * @return false where the records end; {@link #stop} says why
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
     * Goes on at another record, which may not be there yet.
     *
     * @param sequence number of its first operation
     */
    public void moveTo(long record, long sequence) {
        end = record;
        nextSequence = sequence;
    }

    /** Has a part in memory that is read next, if this is for a file that may not be there. */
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
            return stopAt("the file ends", Zeros.isZero(bytes, offset, limit));
        }
        int length = bytes.get(Layouts.U32, offset + RecordFormat.LENGTH);
        if (length == 0) {
            boolean zeros = Zeros.isZero(bytes, offset, offset + RecordFormat.HEADER_BYTES);
            return stopAt(zeros ? "no record" : "a record without length", zeros);
        }
        if (length < RecordFormat.HEADER_BYTES || length > limit - offset) {
            return stopAt("a record of " + Integer.toUnsignedString(length) + " bytes", false);
        }
        int expected = bytes.get(Layouts.U32, offset + RecordFormat.CHECKSUM);
        int actual = checksum(offset, length);
        if (actual != expected) {
            return stopAt(
                    "record checksum is %08x, its bytes give %08x".formatted(expected, actual),
                    false);
        }
        long sequence = sequence(offset);
        if (sequence != nextSequence) {
            return stopAt(
                    "a record with sequence number %s, expected %s"
                            .formatted(sequence, nextSequence),
                    false);
        }
        int count =
                Operation.countChecked(bytes, offset + RecordFormat.HEADER_BYTES, offset + length);
        if (count < 0) {
            return stopAt("a record whose operations cannot be decoded", false);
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
     * Looks for whole records at every offset that knew of a durable log position beyond one, and
     * returns the greatest such position; 0 if there is none.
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
     * Reads all records of a segment whose end is known.
     *
     * @param file name of the segment, for the error
     * @throws LogKVException.Corruption if they stop before that end
     */
    public void readTo(long knownEnd, String file) throws IOException {
        while (next()) {
            // each is checked completely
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

    /** Returns whether a whole record lies somewhere after the place where the records ended. */
    public boolean isFollowed() throws IOException {
        return nextWhole() < limit;
    }

    /**
     * Returns the number of a later segment of which a record was met in the search for those of
     * this one, or 0. A store never has such a file: it was used again while somebody copied it.
     */
    public long laterUse() {
        return laterUse;
    }

    /**
     * Looks for the next whole record after the place where the records ended, at every offset. The
     * numbers of the operations that are missed are left out.
     *
     * @return whether {@link #next} will find one
     */
    public boolean resume() throws IOException {
        long at = nextWhole();
        if (at == limit) {
            return false;
        }
        end = at;
        nextSequence = sequence(at);
        return true;
    }

    private long nextWhole() throws IOException {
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
     * Returns the first offset from some on whose length and sequence number can be those of a
     * record, or the limit. Looks at both in one load, and leaves next to nothing for the checksum:
     * a large torn value would otherwise take time quadratic in its length, and a recycled segment
     * is searched whenever it is opened.
     */
    private long nextPlausible(long from) throws IOException {
        // Neither a length nor, as each operation takes some bytes, a difference of sequence
        // numbers has a bit above those of the limit.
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
     * Returns whether a whole record of this segment lies at an offset that was not read to. In a
     * recycled file hundreds of thousands of records lie there that are whole but for the number of
     * the segment, which only changes their checksum: one of those has the right checksum for this
     * number too, once in 2^32. So one that has the right checksum for a lower number is not ours.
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
        // Two small numbers of a user look like a mark, and an array of them has millions.
        if (SegmentId.isOfLog(header.number()) && length > RecordFormat.HEADER_BYTES) {
            lookForOtherUse(at, stored);
        }
        return false;
    }

    /**
     * Finds out to which segment a record belongs that is not of this one, as in a recycled file.
     * Values of users can look like any number of records that belong to none, so this gives up.
     */
    private void lookForOtherUse(long at, int stored) {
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
            return; // it may be of one before these: then a later one is not to be blamed
        }
        for (long number = header.number() + 1; number <= header.number() + LATER_MAX; number++) {
            if (isOf(number, at, stored)) {
                otherUse = number;
                laterUse = number;
                return;
            }
        }
    }

    /** Returns whether the record whose bytes were checksummed last belongs to a segment. */
    private boolean isOf(long number, long at, int stored) {
        return RecordEncoder.checksum(
                        crc.getValue(), RecordEncoder.seed(header.storeId(), number), at)
                == stored;
    }

    /** The checksum of the bytes at the offset was computed last. */
    private boolean isOfEarlierUse(long at, int stored) {
        if (!SegmentId.isOfLog(header.number())) {
            return false; // made once, and never recycled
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

    /** Returns whether only zeros follow the place where the records ended. */
    public boolean isZeroToLimit() throws IOException {
        if (zerosFrom != end) { // or it was asked before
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

    /** Returns where the current record ends; after the last, where the records end. */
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

    /** Returns the greatest log position that a record so far knew to be durable. */
    public long durablePosition() {
        return durablePosition;
    }

    public int lastChecksum() {
        return lastChecksum;
    }

    long lastTimeDelta() {
        return lastTimeDelta;
    }

    /** Returns why there is no next record, in words. */
    public String stop() {
        return stop;
    }

    /**
     * Returns whether the records ended where nothing was written, and not in the middle of
     * something.
     */
    public boolean stoppedAtBlank() {
        return blank;
    }
}
