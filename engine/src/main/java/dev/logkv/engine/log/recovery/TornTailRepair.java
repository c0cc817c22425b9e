package dev.logkv.engine.log.recovery;

import dev.logkv.Event;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.RecoveredLog;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prepares an inspected log for appends. It truncates a torn tail and fsyncs the rest, so that
 * every later recovery finds the same log. It can itself crash at any point and be run again.
 *
 * <p>The order of the steps matters:
 *
 * <ol>
 *   <li>Segments after the truncation point are deleted, newest first, each deletion durable before
 *       the next. A gap in the segment numbers would count as corruption.
 *   <li>The rest of the truncated segment is zeroed. Intact records may follow a lost one, and they
 *       would become valid again after a new record of the same length.
 *   <li>Only then may appends start.
 * </ol>
 *
 * <p>A first segment whose header never reached the disk is truncated at offset 0 in the same
 * order. It is all zeros on disk before it gets the header that the {@link LogAnchor} specifies.
 */
final class TornTailRepair {

    private static final long REWRITE_BYTES_MAX = 1 << 20;

    private final Directory directory;
    private final List<SegmentImage> images;
    private final LogInspection inspection;
    private final SegmentHeader first;
    private final LogSink sink;

    /**
     * @param images all segments from the anchor on
     * @param inspection the result of scanning them
     * @param first the header for the first segment if that has to be reinitialized; its capacity
     *     is that of new segments
     * @param sink is notified of a reinitialized segment
     */
    TornTailRepair(
            Directory directory,
            List<SegmentImage> images,
            LogInspection inspection,
            SegmentHeader first,
            LogSink sink) {
        this.directory = directory;
        this.images = images;
        this.inspection = inspection;
        this.first = first;
        this.sink = sink;
    }

    /**
     * Repairs the log and makes it durable.
     *
     * @param obsolete the file names of segments before the anchor
     */
    RecoveredLog repair(List<String> obsolete) throws IOException {
        LogInspection.InvalidBytes corruption = inspection.corruption();
        Event.TailCut cut = inspection.cut();
        List<LogInspection.Scanned> whole = inspection.segments();
        if (corruption != null) {
            whole = whole.isEmpty() ? List.of(startAgain()) : cutBehind(whole);
        }
        LogInspection.Scanned last = whole.getLast();
        IOException refusal = makeDurable(whole);
        SegmentImage prepared = inspection.blank();
        if (refusal == null) {
            dropPrepared(last);
        } else if (prepared != null && prepared.arena().scope().isAlive()) {
            prepared.close(); // the next open finishes the repair
        }
        return new RecoveredLog(
                segments(whole),
                last.scanner().nextSequence(),
                last.endPosition(),
                last.header().basePosition() + last.scanner().operationsEnd(),
                inspection.durablePosition(),
                cut,
                refusal,
                obsolete);
    }

    /**
     * Makes the recovered log durable, with only zeros after its end.
     *
     * @return null, or the error if the disk is full; the store can still be opened for reads then
     */
    private @Nullable IOException makeDurable(List<LogInspection.Scanned> whole)
            throws IOException {
        try {
            zeroBehind(whole.getLast());
            reserveBehind(whole.getLast(), inspection.durablePosition());
            for (LogInspection.Scanned scanned : whole) {
                if (!scanned.scanner().isAtEndOfSealed()) {
                    zeroBehind(scanned); // stale bytes would later pass for a corrupt last record
                }
                makeDurable(scanned, inspection.durablePosition());
            }
            return null;
        } catch (IOException e) {
            if (FullDevice.isReasonOf(e)) {
                return e;
            }
            throw e;
        }
    }

    /** Deletes the prepared segment after the last one, if there is any. */
    private void dropPrepared(LogInspection.Scanned last) throws IOException {
        if (last.endPosition() == SegmentHeader.BYTES) {
            // The log is only its first segment, without records. Delete the prepared segment
            // before renaming the first. Otherwise a crash could leave only the prepared one,
            // which would be a log that lacks its start.
            delete(inspection.blank());
            // Any other anchor comes from a repair, which has already made the name durable.
            if (LogAnchor.at(last.header()).equals(LogAnchor.FIRST)) {
                nameAgain(last.header().number());
            }
        } else if (inspection.corruption() == null) { // otherwise the truncation has deleted it
            discard(inspection.blank());
        }
    }

    private List<LogInspection.Scanned> cutBehind(List<LogInspection.Scanned> whole)
            throws IOException {
        deleteBehind(whole.getLast().image());
        return whole;
    }

    /**
     * Zeros everything after the end, even partial records. A stale page and a newly written page
     * could otherwise combine into an intact record.
     */
    private static void zeroBehind(LogInspection.Scanned last) throws IOException {
        if (!last.scanner().isZeroToLimit()) {
            last.image().zeroFrom(last.scanner().end());
        }
    }

    private LogInspection.Scanned startAgain() throws IOException {
        SegmentImage image = images.getFirst();
        deleteBehind(image);
        SegmentHeader header = first.withCapacity(image.bytes().byteSize());
        image.startAgain(header);
        sink.segment(header, image.bytes());
        RecordScanner scanner = new RecordScanner(image, header);
        if (scanner.next()) {
            throw new IllegalStateException(image.name() + " has a record after it was zeroed");
        }
        return new LogInspection.Scanned(image, header, scanner);
    }

    private void deleteBehind(SegmentImage last) throws IOException {
        for (SegmentImage image : images.reversed()) {
            if (image.number() > last.number()) {
                delete(image);
            }
        }
    }

    private void delete(@Nullable SegmentImage image) throws IOException {
        if (image != null && image.arena().scope().isAlive()) {
            image.close();
            directory.delete(image.name());
            directory.sync();
        }
    }

    private static List<Segment> segments(List<LogInspection.Scanned> whole) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (LogInspection.Scanned scanned : whole) {
            SegmentImage image = scanned.image();
            segments.add(
                    Segment.resume(
                            scanned.header(),
                            image.file(),
                            image.bytes(),
                            image.arena(),
                            scanned.scanner()));
        }
        for (Segment sealed : segments.subList(0, segments.size() - 1)) {
            sealed.closeFile();
        }
        return segments;
    }

    /**
     * Rewrites and fsyncs the bytes that are not known to be durable. An fsync alone is not enough:
     * after a failed fsync in an earlier process, the kernel treats the pages as clean although
     * they are not on disk.
     */
    private static void makeDurable(LogInspection.Scanned scanned, long durablePosition)
            throws IOException {
        if (scanned.endPosition() <= durablePosition) {
            return;
        }
        SegmentImage image = scanned.image();
        long end = // including the zero terminator
                Math.min(
                        scanned.scanner().end() + RecordFormat.HEADER_BYTES,
                        image.bytes().byteSize());
        long from = Math.max(0, durablePosition - scanned.header().basePosition());
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Math.min(end - from, REWRITE_BYTES_MAX));
            while (from < end) {
                MemorySegment piece = buffer.asSlice(0, Math.min(end - from, buffer.byteSize()));
                image.writeAgain(from, piece);
                from += piece.byteSize();
            }
        }
        // The whole mapping: an earlier process may have left unsynced mmap writes anywhere.
        image.file().fsync(image.bytes());
    }

    /**
     * Reallocates the space after the records. It may have been reserved only in the page cache and
     * lost in a crash. That is unnecessary once the segment has been fsynced. If the disk is full,
     * the store still opens for reads.
     */
    private void reserveBehind(LogInspection.Scanned last, long durablePosition)
            throws IOException {
        long end = last.scanner().end();
        long capacity = last.image().bytes().byteSize();
        if (durablePosition >= last.header().basePosition() + SegmentHeader.BYTES) {
            return;
        }
        try {
            last.image().file().allocate(end, capacity);
        } catch (IOException e) {
            if (!FullDevice.isReasonOf(e) && directory.freeBytes() >= capacity - end) {
                throw e;
            }
        }
    }

    /**
     * Makes the name of an empty segment durable. Its creator may have crashed before the directory
     * sync, or that sync may have failed. As in {@link #makeDurable}, a sync alone is not enough,
     * so the file is renamed away and back.
     */
    private void nameAgain(long number) throws IOException {
        directory.rename(SegmentFiles.name(number), SegmentFiles.unfinishedName(number));
        directory.rename(SegmentFiles.unfinishedName(number), SegmentFiles.name(number));
        directory.sync();
    }

    /**
     * Deletes a segment that an earlier process prepared. Its space may no longer be reserved, or
     * it may have been in use and lost its header in a power failure.
     */
    private void discard(@Nullable SegmentImage image) throws IOException {
        if (image != null) {
            image.close();
            directory.delete(image.name());
        }
    }
}
