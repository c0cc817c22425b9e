package dev.logkv.engine.log.tailing;

import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentImage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a segment while a writer, perhaps in another process, may append to it. Not
 * thread-safe; engine threads only.
 *
 * <p>A segment does not record its own end: the first incomplete record may be one that is being
 * written. Only the next segment's header proves that no more will come, and the writer may have
 * appended between the last scan and that header. {@link #next} therefore scans again after it has
 * seen the header. Once it returns false with a {@link #following} header, it has read the
 * segment's final record, and that header must match {@link #end}.
 */
final class LogTailer implements AutoCloseable {

    private final SegmentImage image;
    private final SegmentHeader header;
    private final RecordScanner scanner;
    private @Nullable SegmentHeader following;

    /**
     * Creates a tailer positioned before the first record. The file stays open, so that its
     * replacement can be detected.
     */
    LogTailer(SegmentImage image, SegmentHeader header) {
        this(image, header, new RecordScanner(image, header));
    }

    /** Creates a tailer that continues at a scanner's position. */
    LogTailer(SegmentImage image, SegmentHeader header, RecordScanner scanner) {
        this.image = image;
        this.header = header;
        this.scanner = scanner;
    }

    /** Moves to the next record. Returns false if the segment has no further intact one now. */
    boolean next() throws IOException {
        return scanner.next() || (following == null && findFollowing() && scanner.next());
    }

    /**
     * Reads the next segment's header, and returns whether it exists. If so, the caller must scan
     * this segment again, for records appended in the meantime.
     */
    boolean findFollowing() throws IOException {
        following = image.files().header(number() + 1);
        VarHandle.fullFence(); // order the next scan after the read of that header
        return following != null;
    }

    /** Returns the next segment's header, once it has been seen. */
    @Nullable SegmentHeader following() {
        return following;
    }

    /** Sets the next segment's header; with null, {@link #next} reads it again. */
    void setFollowing(@Nullable SegmentHeader next) {
        following = next;
    }

    /**
     * Returns the anchor that the next segment must have if the current record is this segment's
     * last.
     */
    LogAnchor end() {
        return new LogAnchor(
                number() + 1,
                scanner.nextSequence(),
                endPosition(),
                number(),
                scanner.end(),
                scanner.lastChecksum());
    }

    /** Returns the current position: the end of the last record. */
    LogPosition position() {
        return new LogPosition(number(), scanner.end(), scanner.nextSequence());
    }

    /** Returns the current position as a byte position in the whole log. */
    long endPosition() {
        return header.basePosition() + scanner.end();
    }

    /** Returns whether the file is being recycled. The writer overwrites its header first. */
    boolean isRecycled() {
        return RecycleGuard.isRecycled(bytes(), number());
    }

    /** Returns another scanner of the segment, before its first record. */
    RecordScanner rescan() {
        return new RecordScanner(image, header);
    }

    /** Returns the scanner, positioned at the current record. */
    RecordScanner scanner() {
        return scanner;
    }

    SegmentHeader header() {
        return header;
    }

    long number() {
        return header.number();
    }

    StoreFile file() {
        return image.file();
    }

    MemorySegment bytes() {
        return image.bytes();
    }

    @Override
    public void close() throws IOException {
        image.close();
    }
}
