package dev.logkv.engine.log.tailing;

import static java.util.Objects.requireNonNull;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import dev.logkv.engine.log.retention.LogGap;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the records of a log that may still be growing. It moves a {@link LogTailer} from
 * segment to segment, checks the links between them and releases each one that it leaves. It
 * ignores durability. Not thread-safe; engine threads only.
 */
final class LogWalk implements AutoCloseable {

    private final LogFiles files;
    private final UUID storeId;
    private LogTailer tailer;

    /** Whether the checksum of the record before the current position is known. */
    private boolean isChained;

    /** The stamp of the last batch that was read in this segment. */
    private LogStamp stamp = LogStamp.UNKNOWN;

    /**
     * Whether the current segment's file was deleted, but is still read through its mapping,
     * because its records were found to match the next segment's header.
     */
    private boolean isDeleted;

    /**
     * @throws LogGap if that part of the log no longer exists
     */
    LogWalk(LogFiles files, UUID storeId, LogPosition from) throws IOException {
        this.files = files;
        this.storeId = storeId;
        this.tailer = open(from);
    }

    /**
     * Opens the segment that contains a position. If that segment was deleted, opens the next
     * existing one, provided that no operation is missing in between.
     */
    private LogTailer open(LogPosition from) throws IOException {
        while (true) {
            LogTailer segment = open(from.segment());
            if (segment != null) {
                segment.scanner().moveTo(from.offset(), from.nextSequence());
                return segment;
            }
            long later = LogGap.resume(files, from).segment();
            LogTailer next = later == from.segment() ? null : open(later);
            if (next != null) {
                return next;
            } // The file was deleted just now; retry.
        }
    }

    /** Opens a segment, or returns null if there is no such file. */
    private @Nullable LogTailer open(long number) throws IOException {
        SegmentImage image = SegmentImage.openIfPresent(files, number);
        if (image == null) {
            return null;
        }
        try {
            SegmentHeader header = image.header();
            if (!header.storeId().equals(storeId)) {
                throw new LogKVException.Corruption(
                        image.file().name(),
                        16,
                        "it belongs to another store, " + header.storeId());
            }
            return new LogTailer(image, header);
        } catch (Throwable failure) {
            Cleanup.after(failure, image::close);
            throw failure;
        }
    }

    /** Moves to another position. */
    void moveTo(LogPosition position) throws IOException {
        if (position.segment() == number()) {
            tailer.scanner().moveTo(position.offset(), position.nextSequence());
        } else {
            replace(open(position));
        }
        isChained = false;
    }

    private void replace(LogTailer next) throws IOException {
        LogTailer previous = tailer;
        tailer = next;
        isChained = false;
        isDeleted = false;
        stamp = LogStamp.UNKNOWN;
        previous.close();
    }

    /**
     * Checks whether the current segment's file was deleted or replaced, and if so moves on to the
     * log's current files. The old file gets no more records of this store, although a hard-linked
     * copy of the store may append to it.
     *
     * @param knownPosition log position up to which a new file must equal the old one
     * @return whether the file was deleted or replaced
     * @throws LogGap if the current files do not continue what was read
     */
    boolean refresh(long knownPosition) throws IOException {
        try {
            if (tailer.file().isCurrent()) {
                if (!stamp.isIn(tailer.bytes())) {
                    throw LogGap.ofReplaced(position());
                }
                return false;
            }
            SegmentHeader present = files.header(number());
            if (present == null) {
                leaveDeleted();
            } else if (present.equals(tailer.header())) {
                remap(knownPosition);
            } else {
                throw LogGap.ofReplaced(position());
            }
            return true;
        } catch (InternalError e) {
            throw new IOException("cannot read " + SegmentFiles.name(number()), e);
        }
    }

    private void remap(long knownPosition) throws IOException {
        LogTailer next = open(position());
        try {
            long known = Math.max(record().end(), knownPosition - tailer.header().basePosition());
            if (!MappedReads.settled(() -> startsAlike(tailer.bytes(), next.bytes(), known))) {
                throw LogGap.ofReplaced(position());
            }
        } catch (Throwable failure) {
            Cleanup.after(failure, next::close);
            throw failure;
        }
        LogStamp same = stamp;
        replace(next);
        stamp = same;
    }

    /**
     * Returns whether two mappings are equal in their first {@code bytes} bytes. It compares
     * copies, because {@code MemorySegment.mismatch} crashes the JVM on an unreadable page.
     */
    private static boolean startsAlike(MemorySegment a, MemorySegment b, long bytes) {
        long end = Math.min(bytes, a.byteSize());
        if (Math.min(bytes, b.byteSize()) != end) {
            return false;
        }
        for (long at = 0; at < end; at += SegmentImage.PIECE_BYTES) {
            int count = (int) Math.min(SegmentImage.PIECE_BYTES, end - at);
            if (!Arrays.equals(Bytes.copy(a, at, count), Bytes.copy(b, at, count))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Handles a deleted file. Its mapping is still read to the end if the next segment's header
     * confirms its content.
     */
    private void leaveDeleted() throws IOException {
        SegmentHeader next = files.header(number() + 1);
        if (next != null
                && next.firstSequence() > record().nextSequence()
                && (isDeleted ? next.equals(tailer.following()) : leadsTo(next))) {
            tailer.setFollowing(next);
            isDeleted = true;
        } else {
            replace(open(position()));
        }
    }

    private boolean leadsTo(SegmentHeader next) throws IOException {
        RecordScanner rest = tailer.rescan();
        rest.moveTo(record().end(), record().nextSequence());
        boolean isLinked = !isChained || record().lastChecksum() == next.previousChecksum();
        while (rest.next()) {
            isLinked = rest.lastChecksum() == next.previousChecksum();
        }
        return isLinked && rest.end() == next.previousBytes();
    }

    /** Returns the log position where this segment ends if a flush has deleted it, otherwise 0. */
    long flushedPosition() {
        return isDeleted ? requireNonNull(tailer.following()).basePosition() : 0;
    }

    /**
     * Reopens the current segment at the position of {@code other}, if both cursors are in that
     * segment but only this one still has a replaced file.
     */
    void useFileOf(LogWalk other) throws IOException {
        if (number() == other.number()
                && !tailer.file().isCurrent()
                && other.tailer.file().isCurrent()) {
            replace(open(other.position()));
        }
    }

    /** Returns whether the file is being recycled. */
    boolean isRecycled() {
        return tailer.isRecycled();
    }

    /** Returns the stamp of the current position; scans the segment if no batch of it was read. */
    int stamp() throws IOException {
        if (stamp.offset() == 0) {
            stamp = LogStamp.find(tailer.header(), tailer.rescan(), position());
        }
        return stamp.value();
    }

    /**
     * Moves to the next record.
     *
     * @return false if there is no intact next record yet, or if a {@linkplain #isBeforeLoad bulk
     *     load} comes first
     * @throws LogGap if the next segment no longer exists
     * @throws LogKVException.Corruption if a sealed segment ends too early
     */
    boolean next() throws IOException {
        while (!tailer.next()) {
            SegmentHeader following = tailer.following();
            if (following != null) {
                checkEnd(following);
                if (following.isAfterLoad()) {
                    return false;
                }
                enter(following);
            } else if (!passGap()) {
                return false;
            }
        }
        isChained = true;
        if (record().operations() > 0) {
            stamp = LogStamp.of(record());
        }
        return true;
    }

    /** Steps over deleted empty segments to a later one. Returns false if the log ends here. */
    private boolean passGap() throws IOException {
        List<Long> numbers = files.numbers();
        if (numbers.isEmpty() || numbers.getLast() <= number() + 1) {
            return false;
        }
        if (tailer.findFollowing()) {
            return true; // the next segment was started just now, so there is no gap
        }
        LogPosition later = LogGap.resume(files, position());
        if (later.segment() == number()) {
            throw corruption(SegmentFiles.name(number() + 1), 0, "invalid segment header");
        }
        replace(open(later));
        return true;
    }

    /**
     * Returns whether the cursor has read all records before a bulk load, which is not in the log.
     */
    boolean isBeforeLoad() {
        SegmentHeader following = tailer.following();
        return following != null
                && following.isAfterLoad()
                && following.previousBytes() == tailer.scanner().end();
    }

    /** Returns the sequence number that all entries of the upcoming bulk load share. */
    long loadedSequence() {
        return requireNonNull(tailer.following()).firstSequence() - 1;
    }

    /** Returns the last segment before the upcoming bulk load. */
    long segmentBeforeLoad() {
        return requireNonNull(tailer.following()).number() - 1;
    }

    /** Returns the time of the upcoming bulk load, in milliseconds since the epoch. */
    long loadedMillis() {
        return requireNonNull(tailer.following()).createdMillis();
    }

    /** Moves past the bulk load. */
    void passLoad() throws IOException {
        enter(requireNonNull(tailer.following()));
    }

    private void checkEnd(SegmentHeader next) throws IOException {
        RecordScanner end = tailer.scanner();
        if (end.end() != next.previousBytes()) {
            throw corruption(
                    "%s, but the next segment's header says that this one ends at offset %s"
                            .formatted(end.stop(), next.previousBytes()));
        }
        boolean continues = next.isAfterLoad() || LogGap.continues(next, position());
        if (!continues
                || next.basePosition() != endPosition()
                || (isChained && next.previousChecksum() != end.lastChecksum())) {
            throw corruption(
                    SegmentFiles.name(next.number()),
                    0,
                    "it does not continue %s, which ends at offset %s"
                            .formatted(SegmentFiles.name(number()), end.end()));
        }
    }

    private void enter(SegmentHeader next) throws IOException {
        LogTailer segment = open(next.number());
        if (segment == null) {
            // The segment was deleted. If it had no operations, a later one continues the log.
            segment = open(LogPosition.at(next));
        } else if (!segment.header().equals(next)) {
            segment.close();
            throw LogGap.ofReplaced(position());
        }
        replace(segment);
        isChained = true;
    }

    /** Calls {@link #corruption(String, long, String)} for the current position. */
    IOException corruption(String reason) throws IOException {
        return corruption(SegmentFiles.name(number()), tailer.scanner().end(), reason);
    }

    /**
     * Reports invalid bytes. Returns a {@link LogGap} if the store has released the segment,
     * because recycling its file explains the bytes. Otherwise throws {@link
     * LogKVException.Corruption}.
     */
    private IOException corruption(String file, long offset, String reason) throws IOException {
        LogGap gap = LogGap.after(files, position());
        if (gap != null) {
            return gap;
        }
        throw new LogKVException.Corruption(file, offset, reason);
    }

    /** Returns whether a record witnesses that the bytes at the current position were durable. */
    boolean isKnownDurable() throws IOException {
        return tailer.scanner().durablePositionAnywhere(endPosition()) > endPosition();
    }

    /** Returns the number of the current segment. */
    long number() {
        return tailer.number();
    }

    /** Returns the current position: the end of the last record. */
    LogPosition position() {
        return tailer.position();
    }

    /** Returns the current position as a byte position in the whole log. */
    long endPosition() {
        return tailer.endPosition();
    }

    /**
     * Returns the current segment's mapping, which is valid until the cursor leaves the segment.
     */
    MemorySegment bytes() {
        return tailer.bytes();
    }

    /** Returns the scanner, positioned at the current record. */
    RecordScanner record() {
        return tailer.scanner();
    }

    @Override
    public void close() throws IOException {
        tailer.close();
    }
}
