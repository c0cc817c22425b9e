package dev.logkv.engine.log;

import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.recovery.LogRecovery;
import dev.logkv.engine.log.recovery.LogSink;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Test fixture: a standalone write-ahead log in a simulated directory, recovered from a given
 * {@link LogAnchor} (the start of the log, which a store reads from its manifest).
 */
public final class AnchoredLog implements LogSink, AutoCloseable {

    public static final UUID STORE_ID = new UUID(3, 4);
    static final long CAPACITY = 4096;
    private static final Path PATH = Path.of("/store");
    private static final long MILLIS = 1_700_000_000_000L;

    final RecoveredLog recovered;

    /** The sequence numbers that recovery replayed. */
    final List<Long> sequences = new ArrayList<>();

    private final Directory directory;
    private final FinishedSegments finished;
    private final SegmentFactory factory;
    private final Log log;
    private final List<Segment> segments;

    private AnchoredLog(SimulatedFileSystem fs, UUID storeId, LogAnchor anchor) throws IOException {
        directory = fs.openDirectory(PATH);
        finished =
                new FinishedSegments(
                        directory,
                        new LoadedFiles(SimulatedFileSystem.inMemory(), directory),
                        0,
                        CAPACITY,
                        new Signal(),
                        ignored -> {});
        finished.wants(CAPACITY);
        factory = new SegmentFactory(directory, 0, finished);
        recovered =
                new LogRecovery(directory, factory, this)
                        .recover(storeId, anchor, CAPACITY, MILLIS);
        log = new Log(recovered, CAPACITY);
        segments = new ArrayList<>(recovered.segments());
    }

    public static AnchoredLog open(SimulatedFileSystem fs, LogAnchor anchor) throws IOException {
        return open(fs, STORE_ID, anchor);
    }

    static AnchoredLog open(SimulatedFileSystem fs, UUID storeId, LogAnchor anchor)
            throws IOException {
        return new AnchoredLog(fs, storeId, anchor);
    }

    @Override
    public void segment(SegmentHeader header, MemorySegment bytes) {}

    @Override
    public void record(RecordScanner record) {
        for (int i = 0; i < record.operations(); i++) {
            sequences.add(record.firstSequence() + i);
        }
    }

    /** Appends {@code count} records of one put each. */
    public void append(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            log.startOperation(
                    OperationKind.PUT, 1, new byte[] {(byte) i}, new byte[100], Operation.NEVER);
            log.append(1, MILLIS);
        }
    }

    SyncWatch syncWatch() {
        return log.syncWatch();
    }

    /** Rolls to the next segment and returns the anchor of a log that starts there. */
    LogAnchor roll() throws IOException {
        BlankSegment blank = factory.create(log.active().header().number() + 1, CAPACITY, 0, false);
        segments.add(log.roll(blank, log.next(), MILLIS));
        return LogAnchor.at(log.active().header());
    }

    void fsync() throws IOException {
        log.fsync();
    }

    /** Syncs a sealed segment, like a flush that leaves values in it. */
    void fsyncSealed(Segment segment) throws IOException {
        log.fsyncSealed(segment);
    }

    /** Preallocates the next segment without using it. */
    void prepare() throws IOException {
        factory.create(log.active().header().number() + 1, CAPACITY, 0, false).close();
    }

    /** Deletes a segment, as after a flush of its operations to tables. */
    void drop(Segment segment) throws IOException {
        segment.closeFile();
        directory.delete(segment.name());
    }

    /** Releases a segment that has no more readers, for recycling or deletion. */
    void recycle(Segment segment) throws IOException {
        segment.closeFile();
        segment.close();
        log.release(segment);
        finished.add(segment.header().number(), segment.name(), segment.capacity(), MILLIS);
    }

    Segment segment(int index) {
        return segments.get(index);
    }

    long nextSequence() {
        return log.nextSequence();
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
        directory.close();
    }

    static List<String> names(SimulatedFileSystem fs) throws IOException {
        try (Directory directory = fs.openDirectory(PATH)) {
            return directory.list();
        }
    }

    static void delete(SimulatedFileSystem fs, long number) throws IOException {
        try (Directory directory = fs.openDirectory(PATH)) {
            directory.delete(SegmentFiles.name(number));
            directory.sync();
        }
    }

    static void overwrite(SimulatedFileSystem fs, long number, long offset, byte[] bytes)
            throws IOException {
        try (Directory directory = fs.openDirectory(PATH);
                StoreFile file = directory.open(SegmentFiles.name(number));
                Arena arena = Arena.ofConfined()) {
            MemorySegment content = arena.allocate(bytes.length);
            content.copyFrom(MemorySegment.ofArray(bytes));
            file.write(offset, content);
            file.fsync();
        }
    }

    public static byte[] read(SimulatedFileSystem fs, long number) throws IOException {
        try (Directory directory = fs.openDirectory(PATH);
                StoreFile file = directory.open(SegmentFiles.name(number))) {
            byte[] content = new byte[(int) file.size()];
            file.read(0, MemorySegment.ofArray(content));
            return content;
        }
    }

    /** Returns a durable copy of the files on a file system that produces crash images. */
    static SimulatedFileSystem crashableCopy(SimulatedFileSystem source, int imagesMax)
            throws IOException {
        SimulatedFileSystem copy = SimulatedFileSystem.crashable(CrashOptions.of(1, imagesMax));
        try (Directory to = copy.openDirectory(PATH)) {
            for (String name : names(source)) {
                byte[] content = read(source, SegmentFiles.number(name).orElseThrow());
                try (StoreFile file = to.create(name)) {
                    file.write(0, MemorySegment.ofArray(content));
                    file.fsync();
                }
            }
            to.sync();
        }
        return copy;
    }
}
