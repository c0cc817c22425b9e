package dev.logkv.engine.log.tailing;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.RecoveredLog;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import dev.logkv.engine.log.recovery.LogInspection;
import dev.logkv.engine.log.recovery.LogSink;
import dev.logkv.engine.log.recovery.StoredLog;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Replays a log that another process may be appending to. It reads up to the current end and can
 * later continue from there. Modifies nothing on disk. It has a {@link LogTailer} for each segment,
 * and keeps them all mapped, because memtables point into them.
 *
 * <p>A partial record is the end for now: its writer is still writing it or has crashed. If a later
 * record witnesses that it was durable, the log is corrupt; {@link LogInspection} decides that as
 * it does in recovery. A writer that merely overtook this reader is not mistaken for corruption,
 * because a second read then finds a valid record there.
 *
 * <p>Not thread-safe; engine threads only.
 */
public final class LogFollower implements AutoCloseable {

    /** A segment as the store's readers see it, and the tailer that has read it. */
    private record Followed(LogTailer tailer, Segment segment) {
        SegmentHeader header() {
            return tailer.header();
        }

        RecordScanner scanner() {
            return tailer.scanner();
        }
    }

    private final Directory directory;
    private final UUID storeId;
    private final LogAnchor anchor;
    private final LogSink sink;
    private final List<Followed> followed = new ArrayList<>();

    /** Whether the first segment had no intact header yet. */
    private boolean lacksHeader;

    /** Offset of the last record that was read in the last segment, or 0. */
    private long lastRecord;

    private LogFollower(Directory directory, UUID storeId, LogAnchor anchor, LogSink sink) {
        this.directory = directory;
        this.storeId = storeId;
        this.anchor = anchor;
        this.sink = sink;
    }

    /**
     * Reads a log up to its current end.
     *
     * @param nowMillis the creation time to assume for a segment that has no header yet
     * @param sink receives all records, including those that {@link #catchUp} finds later
     * @throws LogKVException.Corruption if a file is missing or corrupt. With a live writer, this
     *     may only mean that the anchor has advanced
     */
    public static LogFollower open(
            Directory directory, UUID storeId, LogAnchor anchor, long nowMillis, LogSink sink)
            throws IOException {
        LogFollower follower = new LogFollower(directory, storeId, anchor, sink);
        try {
            follower.begin(nowMillis);
            follower.catchUp();
            follower.checkEnd();
            return follower;
        } catch (Throwable failure) {
            Cleanup.after(failure, follower::close);
            throw failure;
        }
    }

    private void begin(long nowMillis) throws IOException {
        if (!directory.list().contains(SegmentFiles.name(anchor.number()))) {
            throw LogInspection.beginningIsMissing(anchor);
        }
        SegmentImage image = SegmentImage.open(directory, anchor.number(), false);
        try {
            if (image.hasIntactHeader()) {
                add(image, anchor);
            } else {
                addWithoutHeader(image, nowMillis);
            }
        } catch (Throwable failure) {
            Cleanup.after(failure, image::close);
            throw failure;
        }
    }

    /**
     * Adds an empty in-memory segment in place of a first segment that has no header yet. The
     * manifest can name a segment as the start of the log before its header is durable.
     */
    private void addWithoutHeader(SegmentImage image, long nowMillis) throws IOException {
        lacksHeader = true;
        SegmentHeader header = anchor.header(storeId, nowMillis, image.bytes().byteSize());
        MemorySegment bytes =
                image.arena().allocate(SegmentHeader.BYTES + RecordFormat.HEADER_BYTES, Long.BYTES);
        header.write(bytes);
        sink.segment(header, bytes);
        RecordScanner scanner = new RecordScanner(bytes, header, bytes.byteSize());
        scanner.next();
        followed.add(
                new Followed(
                        new LogTailer(image, header, scanner),
                        Segment.resume(header, image.file(), bytes, image.arena(), scanner)));
    }

    private void add(SegmentImage image, LogAnchor expected) throws IOException {
        SegmentHeader header = image.header();
        if (!header.storeId().equals(storeId) || !LogAnchor.at(header).equals(expected)) {
            throw new LogKVException.Corruption(
                    image.name(),
                    0,
                    "the segment header does not continue the log: expected %s of store %s, found %s of store %s"
                            .formatted(expected, storeId, LogAnchor.at(header), header.storeId()));
        }
        if (header.capacity() != image.bytes().byteSize()) {
            throw image.lengthIsWrong(header.capacity());
        }
        sink.segment(header, image.bytes());
        LogTailer tailer = new LogTailer(image, header);
        lastRecord = 0;
        scanToEnd(tailer);
        followed.add(
                new Followed(
                        tailer,
                        Segment.resume(
                                header,
                                image.file(),
                                image.bytes(),
                                image.arena(),
                                tailer.scanner())));
    }

    private boolean scanToEnd(LogTailer tailer) throws IOException {
        RecordScanner scanner = tailer.scanner();
        long from = scanner.end();
        try {
            for (long at = from; tailer.next(); at = scanner.end()) {
                lastRecord = at;
                sink.record(scanner);
            }
        } finally {
            checkNotRecycled(tailer);
        }
        return scanner.end() > from;
    }

    /**
     * Throws the exception for a missing file if the writer has recycled the segment. As with a
     * deleted segment, a newer manifest no longer needs it.
     */
    private void checkNotRecycled(LogTailer tailer) throws IOException {
        try {
            if (tailer.isRecycled()) {
                throw FileFailure.missing(
                        directory.path().resolve(SegmentFiles.name(tailer.number())),
                        "the segment was recycled");
            }
        } catch (InternalError e) {
            throw new IOException(
                    "cannot read the header of " + SegmentFiles.name(tailer.number()), e);
        }
    }

    /**
     * Returns whether {@link #catchUp} continues the log that now starts at the given anchor. If
     * not, the anchor has passed this follower or the files were replaced, and the log has to be
     * reopened.
     */
    public boolean continues(LogAnchor first) throws IOException {
        List<Followed> needed =
                followed.stream().filter(one -> one.header().number() >= first.number()).toList();
        if (lacksHeader
                || needed.isEmpty()
                || !LogAnchor.at(needed.getFirst().header()).equals(first)) {
            return false;
        }
        for (Followed one : needed) {
            if (!one.tailer().file().isCurrent()
                    || !one.header()
                            .equals(
                                    SegmentHeader.ifIntact(
                                            one.tailer().file(), storeId, one.header().number()))) {
                return false;
            }
        }
        return lastRecord == 0 || hasLastRecord(needed.getLast());
    }

    /**
     * Returns whether a log that starts at the given anchor directly follows the last segment, and
     * that segment still contains the records read from it. Rescans the whole segment.
     */
    public boolean leadsTo(LogAnchor first) throws IOException {
        Followed last = followed.getLast();
        MemorySegment bytes = last.segment().bytes();
        if (lacksHeader
                || first.number() != last.header().number() + 1
                || first.previousBytes() > bytes.byteSize()) {
            return false;
        }
        try {
            RecordScanner again = new RecordScanner(bytes, last.header(), first.previousBytes());
            return reaches(again, last.scanner().end(), last.scanner().lastChecksum())
                    && reaches(again, first.previousBytes(), first.previousChecksum());
        } catch (LogKVException.Corruption | InternalError ignored) {
            return false; // the segment is flushed, so its file is no longer needed
        }
    }

    private static boolean reaches(RecordScanner scanner, long end, int checksum)
            throws IOException {
        while (scanner.end() < end) {
            if (!scanner.next()) {
                return false;
            }
        }
        return scanner.end() == end && scanner.lastChecksum() == checksum;
    }

    /**
     * Returns whether the file still contains the last record that was read. This detects a file
     * that was overwritten in place, as by {@code cp}, which the file's identity does not reveal.
     */
    private boolean hasLastRecord(Followed last) throws IOException {
        MemorySegment header = MemorySegment.ofArray(new byte[RecordFormat.HEADER_BYTES]);
        last.tailer().file().read(lastRecord, header);
        return header.get(Layouts.U32, RecordFormat.CHECKSUM) == last.scanner().lastChecksum();
    }

    /**
     * Reads the records appended since the last read.
     *
     * @return whether there were new records or segments
     * @throws LogKVException.Corruption as for {@link #open}
     */
    public boolean catchUp() throws IOException {
        if (lacksHeader) {
            return false;
        }
        boolean found = readLast();
        while (addNext(followed.getLast().tailer())) {
            found = true;
        }
        return found;
    }

    private boolean readLast() throws IOException {
        Followed last = followed.getLast();
        // Read the next segment's header again, because a recovery may have replaced that segment.
        last.tailer().setFollowing(null);
        VarHandle.fullFence(); // order the scan after the read that showed more data
        boolean found = scanToEnd(last.tailer());
        if (found) {
            last.segment().follow(last.scanner());
        }
        return found;
    }

    /**
     * Adds and reads the next segment, unless there is none, or a bulk load or a torn tail comes
     * first.
     */
    private boolean addNext(LogTailer last) throws IOException {
        if (last.following() == null) {
            return false;
        }
        SegmentImage image = SegmentImage.open(directory, last.number() + 1, false);
        boolean isAdded = false;
        try {
            // Stop at a bulk load. The log restarts after it, at an anchor that is in the manifest.
            boolean isAfterLoad = image.header().isAfterLoad();
            if (!isAfterLoad && image.header().previousBytes() <= last.scanner().end()) {
                add(image, last.end());
                isAdded = true;
            }
            return isAdded;
        } finally {
            if (!isAdded) {
                image.close();
            }
        }
    }

    /** Checks a suspicious end of the log, and throws if it is corruption. */
    private void checkEnd() throws IOException {
        while (isDoubtful()) {
            if (catchUp()) {
                return; // a live writer has appended in the meantime
            }
            LogKVException.Corruption corruption = inspect();
            if (corruption == null) {
                return;
            }
            if (!catchUp()) {
                throw corruption;
            }
        }
    }

    private boolean isDoubtful() throws IOException {
        Followed last = followed.getLast();
        RecordScanner scanner = last.scanner();
        return lacksHeader
                || !scanner.stoppedAtBlank()
                || last.tailer().following() != null
                || (!scanner.isZeroToLimit() && scanner.isFollowed());
    }

    private LogKVException.@Nullable Corruption inspect() throws IOException {
        try (StoredLog log = StoredLog.open(directory, anchor.number())) {
            log.inspect(storeId, anchor, LogSink.NONE);
            return null;
        } catch (LogKVException.Corruption e) {
            return e;
        }
    }

    /** Returns the segments, oldest first. Each stays open until it is closed. */
    public List<Segment> segments() {
        return followed.stream().map(Followed::segment).toList();
    }

    /** A prefix of a segment that ends at a record boundary. */
    public record Part(
            SegmentHeader header,
            long usedBytes,
            int lastChecksum,
            long nextSequence,
            long lastMillis) {}

    /** Returns the part of each segment that has been read, oldest first. */
    public List<Part> parts() {
        return followed.stream().map(one -> part(one.header(), one.scanner())).toList();
    }

    /**
     * Returns the part of each segment that is known to be durable, from the durable positions
     * stored in the records. This excludes the newest records, since a record reflects only the
     * fsyncs before it.
     */
    public List<Part> durableParts() throws IOException {
        long durable = 0;
        for (Followed one : followed) {
            durable = Math.max(durable, one.scanner().durablePosition());
        }
        List<Part> parts = new ArrayList<>();
        for (Followed one : followed) {
            long base = one.header().basePosition();
            if (base + one.scanner().end() <= durable) {
                parts.add(part(one.header(), one.scanner()));
            } else {
                parts.add(partUpTo(one, durable - base));
                break;
            }
        }
        return parts;
    }

    private static Part partUpTo(Followed one, long end) throws IOException {
        RecordScanner again =
                new RecordScanner(one.segment().bytes(), one.header(), one.scanner().end());
        Part part = part(one.header(), again);
        while (again.next() && again.end() <= end) {
            part = part(one.header(), again);
        }
        return part;
    }

    private static Part part(SegmentHeader header, RecordScanner scanner) {
        return new Part(
                header,
                scanner.end(),
                scanner.lastChecksum(),
                scanner.nextSequence(),
                scanner.timeMillis());
    }

    /** Returns the log in the form that recovery produces, for reading only. */
    public RecoveredLog recovered() {
        Followed last = followed.getLast();
        long base = last.header().basePosition();
        return new RecoveredLog(
                segments(),
                nextSequence(),
                base + last.scanner().end(),
                base + last.scanner().operationsEnd(),
                0,
                null,
                null,
                List.of());
    }

    /** Returns the number of the segment that was read last. */
    public long lastNumber() {
        return followed.getLast().header().number();
    }

    /** Returns the sequence number after the last operation that was read. */
    public long nextSequence() {
        return followed.getLast().scanner().nextSequence();
    }

    /** Removes and returns the oldest segment without closing it. */
    public Segment forgetFirst() {
        return followed.removeFirst().segment();
    }

    /** Closes all segments, for a caller that has not taken ownership of them. */
    @Override
    public void close() throws IOException {
        for (Followed one : followed) {
            one.segment().close();
        }
    }
}
