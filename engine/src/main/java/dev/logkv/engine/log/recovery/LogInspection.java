package dev.logkv.engine.log.recovery;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Scans the entire log, finds its end, and distinguishes a torn tail from corruption. Modifies
 * nothing on disk.
 *
 * <p>The log ends at unwritten space or at the first invalid bytes. Invalid bytes have two possible
 * causes, which must never be confused:
 *
 * <ul>
 *   <li>A <em>torn tail</em>: the machine crashed before the bytes were durable. Any page may be
 *       missing, even one before pages that were written. The log is truncated there; nothing after
 *       that point was acknowledged as durable.
 *   <li><em>Corruption</em>: the bytes were durable and have changed since. The open fails.
 * </ul>
 *
 * <p>Each record stores the position up to which the log was known to be durable when the record
 * was appended. An intact record whose durable position is beyond the invalid bytes is a
 * <em>witness</em> and proves corruption. All records are consulted: those before the invalid
 * bytes, those after them in the same segment (found by trying every offset), and those in all
 * later segments. Without a witness the bytes were never acknowledged as durable. The one exception
 * cannot be detected: the very last group of synced writes, if nothing was appended after it.
 *
 * <p>The {@link LogAnchor} defines where the log starts. The first segment must exist, because its
 * name was durable before its first use. If its header is intact, it must match the anchor. But the
 * anchor can be durable while that header is not, because a segment is used before it is fsynced
 * and its predecessors may be flushed by then. So an invalid first header is treated like any
 * invalid bytes at the segment's base position. Without a witness, the segment has to be
 * reinitialized. The exception is a store's very first segment: its header is durable before its
 * name, so an invalid header there is always corruption.
 */
public final class LogInspection {

    /** The first invalid bytes in the log: a torn tail or corruption. */
    record InvalidBytes(SegmentImage image, long offset, long position, String reason) {}

    /** A scanned segment, with its scanner positioned after the last valid record. */
    record Scanned(SegmentImage image, SegmentHeader header, RecordScanner scanner) {
        long endPosition() {
            return header.basePosition() + scanner.end();
        }
    }

    private final List<SegmentImage> images;
    private final UUID storeId;
    private final LogAnchor anchor;
    private final LogSink sink;
    private final List<Scanned> scanned = new ArrayList<>();
    private @Nullable SegmentImage blank;
    private @Nullable InvalidBytes corruption;
    private long durablePosition;

    private LogInspection(List<SegmentImage> images, UUID storeId, LogAnchor anchor, LogSink sink) {
        this.images = images;
        this.storeId = storeId;
        this.anchor = anchor;
        this.sink = sink;
    }

    /**
     * Reads the segments and finds the end of the log.
     *
     * @param images all existing segments from the anchor on, oldest first; at least one
     * @throws LogKVException.Corruption if durable bytes are corrupt or a file is missing
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one of the files
     */
    public static LogInspection of(
            List<SegmentImage> images, UUID storeId, LogAnchor anchor, LogSink sink)
            throws IOException {
        LogInspection inspection = new LogInspection(images, storeId, anchor, sink);
        inspection.checkNumbers();
        inspection.read();
        return inspection;
    }

    private void checkNumbers() {
        long expected = anchor.number();
        for (SegmentImage image : images) {
            if (image.number() != expected) {
                throw missing(expected);
            }
            expected++;
        }
    }

    /** Returns the exception for a used store that has no segment at its anchor. */
    public static LogKVException.Corruption beginningIsMissing(LogAnchor anchor) {
        return new LogKVException.Corruption(
                SegmentFiles.name(anchor.number()),
                0,
                "the file is missing; it is the first segment of the log");
    }

    private static LogKVException.Corruption missing(long number) {
        return new LogKVException.Corruption(
                SegmentFiles.name(number), 0, "the file is missing, but later segments exist");
    }

    private void read() throws IOException {
        for (int i = 0; i < images.size() && corruption == null; i++) {
            SegmentImage image = images.get(i);
            boolean last = i == images.size() - 1;
            if (last && i > 0 && image.isBlank() && !holdsRecords(image)) {
                blank = image;
            } else {
                readSegment(image);
            }
        }
        if (corruption == null) {
            checkEnd(scanned.getLast());
        }
        for (Scanned segment : scanned) {
            durablePosition = Math.max(durablePosition, segment.scanner().durablePosition());
        }
        if (corruption != null) {
            checkNotDurable(corruption);
        }
    }

    /**
     * Returns whether a file that still has the recycled marker contains new records. Later pages
     * can reach the disk without the first one.
     */
    private boolean holdsRecords(SegmentImage image) throws IOException {
        if (!image.isRecycled()) {
            return false;
        }
        SegmentHeader header = assumedHeader(image, scanned.getLast().endPosition());
        return new RecordScanner(image, header).isFollowed();
    }

    private void readSegment(SegmentImage image) throws IOException {
        SegmentHeader header = headerOf(image);
        if (header == null) {
            headerIsCorrupt(image);
            return;
        }
        if (!scanned.isEmpty() && !continues(header, scanned.getLast())) {
            return;
        }
        if (scanned.isEmpty()) {
            checkBeginning(header);
        }
        sink.segment(header, image.bytes());
        RecordScanner scanner = new RecordScanner(image, header);
        while (scanner.next()) {
            sink.record(scanner);
        }
        scanned.add(new Scanned(image, header, scanner));
    }

    /**
     * Returns a segment's header, or null if it is not intact, which a torn write can cause.
     *
     * @throws LogKVException.Corruption if a crash cannot explain the header or the file's length
     */
    private @Nullable SegmentHeader headerOf(SegmentImage image) throws IOException {
        if (image.bytes().byteSize() < SegmentHeader.BYTES) {
            throw image.lengthIsWrong(SegmentHeader.BYTES);
        }
        if (!image.hasIntactHeader()) {
            return null;
        }
        SegmentHeader header = image.header();
        if (!header.storeId().equals(storeId)) {
            throw new LogKVException.Corruption(
                    image.name(), 16, "it belongs to another store, " + header.storeId());
        }
        if (header.capacity() != image.bytes().byteSize()) {
            throw image.lengthIsWrong(header.capacity());
        }
        return header;
    }

    private void headerIsCorrupt(SegmentImage image) throws IOException {
        if (anchor.equals(LogAnchor.FIRST) && scanned.isEmpty()) {
            // The first segment's header was durable before the store was first opened.
            SegmentHeader unexpected = image.header();
            throw new IllegalStateException("a corrupt header passed validation: " + unexpected);
        }
        if (!scanned.isEmpty()) {
            // A bad header must not hide invalid bytes in the previous segment, or their witnesses.
            checkEnd(scanned.getLast());
        }
        if (corruption == null) {
            corruption =
                    new InvalidBytes(
                            image,
                            0,
                            scanned.isEmpty()
                                    ? anchor.basePosition()
                                    : scanned.getLast().endPosition(),
                            "invalid or incomplete segment header");
        }
    }

    /** Checks the first header against the anchor. */
    private void checkBeginning(SegmentHeader header) {
        LogAnchor found = LogAnchor.at(header);
        if (!found.equals(anchor)) {
            throw new LogKVException.Corruption(
                    SegmentFiles.name(header.number()),
                    0,
                    "the segment header does not match the start of the log in the manifest: expected %s, found %s"
                            .formatted(anchor, found));
        }
    }

    /** Checks a header's predecessor link against the actual end of the predecessor. */
    private boolean continues(SegmentHeader header, Scanned previous) {
        RecordScanner end = previous.scanner();
        if (header.previousNumber() == previous.header().number()
                && header.previousBytes() > end.end()) {
            corruption =
                    invalidAtEnd(
                            previous, end.stop() + ", but the log continues in the next segment");
            return false;
        }
        boolean linked =
                header.previousNumber() == previous.header().number()
                        && header.previousBytes() == end.end()
                        && header.previousChecksum() == end.lastChecksum()
                        && header.firstSequence() == end.nextSequence()
                        && header.basePosition() == previous.endPosition();
        if (!linked) {
            throw new LogKVException.Corruption(
                    SegmentFiles.name(header.number()),
                    0,
                    "it does not continue %s, which ends at offset %s"
                            .formatted(previous.image().name(), end.end()));
        }
        return true;
    }

    /**
     * Checks that the log's last record is followed by the zero terminator, and by no record that
     * could become valid after new appends. Other bytes are allowed, since the file may be
     * recycled.
     */
    private void checkEnd(Scanned last) throws IOException {
        RecordScanner scanner = last.scanner();
        if (!scanner.stoppedAtBlank()) {
            corruption = invalidAtEnd(last, scanner.stop());
        } else if (isFollowed(last)) {
            corruption = invalidAtEnd(last, "there is no record here, but another one follows");
        }
    }

    /** Returns whether there is an intact record anywhere after the scanned ones. */
    private static boolean isFollowed(Scanned last) throws IOException {
        RecordScanner scanner = last.scanner();
        boolean isFollowed = !scanner.isZeroToLimit() && scanner.isFollowed();
        if (scanner.laterUse() > 0) {
            throw new LogKVException.Corruption(
                    last.image().name(),
                    scanner.end(),
                    "the file was copied while the store recycled it as segment %s. Part of the"
                                    .formatted(scanner.laterUse())
                            + " log is missing from this copy; use a checkpoint to copy an open store, or"
                            + " close it first");
        }
        return isFollowed;
    }

    private static InvalidBytes invalidAtEnd(Scanned segment, String reason) {
        return new InvalidBytes(
                segment.image(), segment.scanner().end(), segment.endPosition(), reason);
    }

    /** Searches for a witness, and throws if the invalid bytes were durable. */
    private void checkNotDurable(InvalidBytes corruption) throws IOException {
        if (!scanned.isEmpty()) {
            isFollowed(scanned.getLast()); // throws for a file recycled during a copy
        }
        long witnessed = durablePosition;
        for (SegmentImage image : images) {
            if (image.number() >= corruption.image().number()) {
                witnessed = Math.max(witnessed, witness(image, corruption));
            }
        }
        if (witnessed > corruption.position()) {
            throw new LogKVException.Corruption(
                    corruption.image().name(),
                    corruption.offset(),
                    "%s. These bytes were durable: a later record says that the log was synced up to"
                                    .formatted(corruption.reason())
                            + " position %s, and the corruption is at position %s. Nothing was changed"
                                    .formatted(witnessed, corruption.position()));
        }
    }

    private long witness(SegmentImage image, InvalidBytes corruption) throws IOException {
        SegmentHeader header = headerOf(image);
        if (header == null) {
            // The segment's base position is unknown, but it is not before the invalid bytes.
            header = assumedHeader(image, corruption.position());
        }
        RecordScanner scanner = new RecordScanner(image, header);
        return scanner.durablePositionAnywhere(corruption.position());
    }

    private SegmentHeader assumedHeader(SegmentImage image, long basePosition) {
        return new SegmentHeader(
                storeId, image.number(), 0, basePosition, 0, 0, image.number() - 1, 0, 0);
    }

    /**
     * Returns the segments up to the end of the log, oldest first. Empty if the first segment has
     * to be reinitialized.
     */
    List<Scanned> segments() {
        return scanned;
    }

    /** Returns the prepared but unused segment after the log, or null. */
    @Nullable SegmentImage blank() {
        return blank;
    }

    /** Returns where the log has to be truncated, or null if it has no torn tail. */
    @Nullable InvalidBytes corruption() {
        return corruption;
    }

    /**
     * Returns the event that reports the torn tail, or null if there is none or all segments are
     * blank.
     */
    public Event.@Nullable TailCut cut() throws IOException {
        if (corruption == null) {
            return null;
        }
        for (SegmentImage image : images) {
            if (!image.isBlank()) {
                return new Event.TailCut(
                        corruption.image().name(), corruption.offset(), corruption.reason());
            }
        }
        return null;
    }

    /** Returns the greatest durable position stored in the scanned records. */
    long durablePosition() {
        return durablePosition;
    }
}
