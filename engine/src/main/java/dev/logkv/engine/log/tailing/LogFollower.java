package dev.logkv.engine.log.tailing;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileFailure;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.RecoveredLog;
import dev.logkv.engine.log.RecycleGuard;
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
 * The log of a store that another process may be writing to at the same time. Reads it to its end,
 * and later from there on. Changes nothing.
 *
 * <p>A record that is only half there is the end for now: its writer is at it, or has died. A log
 * that goes on after such a place, and was durable there, is damaged; {@link LogInspection} judges
 * that as for a store that is opened. It cannot be confused with a writer who was faster than this
 * reader: then the place has a record when it is looked at again.
 *
 * <p>Engine threads only, one at a time.
 */
public final class LogFollower implements AutoCloseable {

    /** How much of a segment is read to find out whether it was begun. */
    private static final int HEAD_BYTES = SegmentHeader.BYTES;

    /** A segment as far as it was read. */
    private record Followed(
            RecordScanner scanner, SegmentHeader header, StoreFile file, Segment segment) {

        /** Returns what the header of the next segment has to say. */
        LogAnchor next() {
            return new LogAnchor(
                    header.number() + 1,
                    scanner.nextSequence(),
                    header.basePosition() + scanner.end(),
                    header.number(),
                    scanner.end(),
                    scanner.lastChecksum());
        }
    }

    private final Directory directory;
    private final UUID storeId;
    private final LogAnchor anchor;
    private final LogSink sink;
    private final List<Followed> followed = new ArrayList<>();

    /** Whether the first segment was not begun, as far as anybody can see. */
    private boolean isUnbegun;

    /** Offset of the last record that was read in the last segment, or 0. */
    private long lastRecord;

    private LogFollower(Directory directory, UUID storeId, LogAnchor anchor, LogSink sink) {
        this.directory = directory;
        this.storeId = storeId;
        this.anchor = anchor;
        this.sink = sink;
    }

    /**
     * Reads a log to its present end.
     *
     * @param nowMillis when a segment was begun that has no header yet
     * @param sink is given all of it, and later what comes
     * @throws LogKVException.Corruption if a file is missing or damaged. Where somebody writes,
     *     that may mean that the log begins later by now
     */
    public static LogFollower open(
            Directory directory, UUID storeId, LogAnchor anchor, long nowMillis, LogSink sink)
            throws IOException {
        LogFollower follower = new LogFollower(directory, storeId, anchor, sink);
        try {
            follower.begin(nowMillis);
            follower.readOn();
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
                addUnbegun(image, nowMillis);
            }
        } catch (Throwable failure) {
            Cleanup.after(failure, image::close);
            throw failure;
        }
    }

    /** The anchor is durable before the header of its segment is; so that may be missing. */
    private void addUnbegun(SegmentImage image, long nowMillis) throws IOException {
        isUnbegun = true;
        SegmentHeader header = anchor.header(storeId, nowMillis, image.bytes().byteSize());
        MemorySegment bytes =
                image.arena().allocate(SegmentHeader.BYTES + RecordFormat.HEADER_BYTES, Long.BYTES);
        header.write(bytes);
        sink.segment(header, bytes);
        RecordScanner scanner = new RecordScanner(bytes, header, bytes.byteSize());
        scanner.next();
        followed.add(
                new Followed(
                        scanner,
                        header,
                        image.file(),
                        Segment.resume(header, image.file(), bytes, image.arena(), scanner)));
    }

    private void add(SegmentImage image, LogAnchor expected) throws IOException {
        SegmentHeader header = image.header();
        if (!header.storeId().equals(storeId) || !LogAnchor.at(header).equals(expected)) {
            throw new LogKVException.Corruption(
                    image.name(),
                    0,
                    "the log has to go on at %s of store %s, and the header says %s of %s"
                            .formatted(expected, storeId, LogAnchor.at(header), header.storeId()));
        }
        if (header.capacity() != image.bytes().byteSize()) {
            throw image.lengthIsWrong(header.capacity());
        }
        sink.segment(header, image.bytes());
        RecordScanner scanner = new RecordScanner(image, header);
        lastRecord = 0;
        scanToEnd(scanner, image.bytes(), header.number());
        followed.add(
                new Followed(
                        scanner,
                        header,
                        image.file(),
                        Segment.resume(
                                header, image.file(), image.bytes(), image.arena(), scanner)));
    }

    private boolean scanToEnd(RecordScanner scanner, MemorySegment bytes, long number)
            throws IOException {
        long from = scanner.end();
        try {
            for (long at = from; scanner.next(); at = scanner.end()) {
                lastRecord = at;
                sink.record(scanner);
            }
        } finally {
            checkNotRecycled(bytes, number);
        }
        return scanner.end() > from;
    }

    /** A recycled segment counts as deleted: a later manifest no longer needs it. */
    private void checkNotRecycled(MemorySegment bytes, long number) throws IOException {
        try {
            if (RecycleGuard.isRecycled(bytes, number)) {
                throw FileFailure.missing(
                        directory.path().resolve(SegmentFiles.name(number)),
                        "the segment was recycled");
            }
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + SegmentFiles.name(number), e);
        }
    }

    /**
     * Returns whether {@link #readOn} continues the log that now begins at an anchor. If not, the
     * log has left this behind or its files were replaced, and it has to be opened again.
     */
    public boolean continues(LogAnchor first) throws IOException {
        List<Followed> needed =
                followed.stream().filter(one -> one.header().number() >= first.number()).toList();
        if (isUnbegun
                || needed.isEmpty()
                || !LogAnchor.at(needed.getFirst().header()).equals(first)) {
            return false;
        }
        for (Followed one : needed) {
            if (!one.file().isCurrent()
                    || !one.header()
                            .equals(
                                    SegmentHeader.ifIntact(
                                            one.file(), storeId, one.header().number()))) {
                return false;
            }
        }
        return lastRecord == 0 || hasLastRecord(needed.getLast());
    }

    /**
     * Returns whether a log that begins at an anchor follows directly on the last segment, and that
     * segment still has what was read of it. Reads the whole segment.
     */
    public boolean leadsTo(LogAnchor first) throws IOException {
        Followed last = followed.getLast();
        MemorySegment bytes = last.segment().bytes();
        if (isUnbegun
                || first.number() != last.header().number() + 1
                || first.previousBytes() > bytes.byteSize()) {
            return false;
        }
        try {
            RecordScanner again = new RecordScanner(bytes, last.header(), first.previousBytes());
            return reaches(again, last.scanner().end(), last.scanner().lastChecksum())
                    && reaches(again, first.previousBytes(), first.previousChecksum());
        } catch (LogKVException.Corruption | InternalError _) {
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

    /** A file that is overwritten in place, as by {@code cp}, keeps its identity. */
    private boolean hasLastRecord(Followed last) throws IOException {
        MemorySegment head = MemorySegment.ofArray(new byte[RecordFormat.HEADER_BYTES]);
        last.file().read(lastRecord, head);
        return head.get(Layouts.U32, RecordFormat.CHECKSUM) == last.scanner().lastChecksum();
    }

    /**
     * Reads what has come since.
     *
     * @return whether there was anything
     * @throws LogKVException.Corruption as for {@link #open}
     */
    public boolean readOn() throws IOException {
        boolean found = readLast();
        while (!isUnbegun && isBegun(followed.getLast().header().number() + 1)) {
            found |= readLast(); // whoever has begun the next one is done with this one
            Followed last = followed.getLast();
            if (!addNext(last)) {
                break;
            }
            found = true;
        }
        return found;
    }

    private boolean readLast() throws IOException {
        Followed last = followed.getLast();
        VarHandle.fullFence(); // after whatever has shown that there is more
        boolean found =
                !isUnbegun
                        && scanToEnd(
                                last.scanner(), last.segment().bytes(), last.header().number());
        if (found) {
            last.segment().follow(last.scanner());
        }
        return found;
    }

    private boolean isBegun(long number) throws IOException {
        MemorySegment head = MemorySegment.ofArray(new byte[HEAD_BYTES]);
        try (StoreFile file = directory.openIfPresent(SegmentFiles.name(number))) {
            return file != null && file.read(0, head) == HEAD_BYTES && Envelope.isIntact(head);
        }
    }

    /** Returns false if the last segment is torn, and lacks what the next one follows. */
    private boolean addNext(Followed last) throws IOException {
        SegmentImage image = SegmentImage.open(directory, last.header().number() + 1, false);
        boolean isAdded = false;
        try {
            boolean isAfterLoad = image.header().isAfterLoad(); // the manifest says where to go on
            if (!isAfterLoad && image.header().previousBytes() <= last.scanner().end()) {
                add(image, last.next());
                isAdded = true;
            }
            return isAdded;
        } finally {
            if (!isAdded) {
                image.close();
            }
        }
    }

    /** Finds out whether the log may end here, if that is not beyond doubt. */
    private void checkEnd() throws IOException {
        while (isDoubtful()) {
            if (readOn()) {
                return; // there is a writer, and he has gone on where nothing was yet
            }
            LogKVException.Corruption damage = inspect();
            if (damage == null) {
                return;
            }
            if (!readOn()) {
                throw damage;
            }
        }
    }

    private boolean isDoubtful() throws IOException {
        Followed last = followed.getLast();
        RecordScanner scanner = last.scanner();
        return isUnbegun
                || !scanner.stoppedAtBlank()
                || isBegun(last.header().number() + 1)
                || (!scanner.isZeroToLimit() && scanner.isFollowed());
    }

    private LogKVException.@Nullable Corruption inspect() throws IOException {
        try (StoredLog log = StoredLog.open(directory, anchor.number())) {
            log.inspect(storeId, anchor, new Unwanted());
            return null;
        } catch (LogKVException.Corruption e) {
            return e;
        }
    }

    /** For whoever only wants to know whether a log is sound. */
    private static final class Unwanted implements LogSink {

        @Override
        public void segment(SegmentHeader header, MemorySegment bytes) {}

        @Override
        public void record(RecordScanner record) {}
    }

    /** Returns the segments, oldest first. Each is open until it is closed by itself. */
    public List<Segment> segments() {
        return followed.stream().map(Followed::segment).toList();
    }

    /** A segment of the log up to where it counts. */
    public record Part(
            SegmentHeader header,
            long usedBytes,
            int lastChecksum,
            long nextSequence,
            long lastMillis) {}

    /** Returns what was read of each segment, oldest first. */
    public List<Part> parts() {
        return followed.stream().map(one -> part(one.header(), one.scanner())).toList();
    }

    /**
     * Returns what the log itself says to be durable. Less than all of it: the last records know
     * only what was forced before them.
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

    /** Returns the log as recovery would, for reading only. */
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

    /** Returns when the last record was appended, in milliseconds since the epoch. */
    public long lastMillis() {
        return followed.getLast().scanner().timeMillis();
    }

    /** Lets go of the oldest segment, which stays open, and returns it. */
    public Segment forgetFirst() {
        return followed.removeFirst().segment();
    }

    /** Closes all segments, for whoever does not use them. */
    @Override
    public void close() throws IOException {
        for (Followed one : followed) {
            one.segment().close();
        }
    }
}
