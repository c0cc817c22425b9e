package dev.logkv.engine.tree;

import dev.logkv.Options;
import dev.logkv.engine.compaction.HiddenTables;
import dev.logkv.engine.compaction.StepSpace;
import dev.logkv.engine.compaction.TreeTools;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.Version;
import dev.logkv.engine.write.SegmentSupply;
import java.io.IOException;

/**
 * Shares the space on the device out: how long the next segment of the log is, how large tables
 * are, and what writers leave free, so that flushes and merges can always go on and give space
 * back. All of it follows from what is free at the moment, and what the store has. Engine threads
 * only.
 */
public final class DiskBudget implements SegmentSupply.Space {

    /** What is kept for deletions when all other writers are refused, in the least segments. */
    private static final int DELETIONS = 4;

    /** Space is short when writers are refused after so many more segments. */
    private static final int SHORT_SEGMENTS = 4;

    private final Directory directory;
    private final Options options;
    private final TableSet tables;
    private final ReadState state;
    private final TreeTools tools;
    private final FinishedSegments finished;

    /**
     * @param tools for any room
     * @param finished files that go when space is short
     */
    public DiskBudget(
            Directory directory,
            Options options,
            TableSet tables,
            ReadState state,
            TreeTools tools,
            FinishedSegments finished) {
        this.directory = directory;
        this.options = options;
        this.tables = tables;
        this.state = state;
        this.tools = tools;
        this.finished = finished;
    }

    /** Returns who makes tables of the size that fits the device and the memory at the moment. */
    public TreeTools tools() throws IOException {
        TreeTools fitting = tools.within(bytes());
        return tables.isMemoryScarce() ? fitting.forColdTables() : fitting;
    }

    /** Returns what the store has on the device, and what is free there. */
    private long bytes() throws IOException {
        Version version = tables.version();
        long own =
                version.runs().stream()
                                .flatMap(run -> run.tables().stream())
                                .mapToLong(table -> table.properties().fileBytes())
                                .sum()
                        + version.segments().stream().mapToLong(SegmentMeta::fileBytes).sum()
                        + finished.heldBytes();
        for (Segment segment : state.view().segments()) {
            own += segment.capacity();
        }
        long free = directory.freeBytes();
        return free > Long.MAX_VALUE - own ? Long.MAX_VALUE : free + own;
    }

    @Override
    public long fullSegmentBytes(long previousBytes) throws IOException {
        return SegmentSizes.after(previousBytes, options.segmentBytes(), bytes());
    }

    @Override
    public long sealedSegmentBytes(long previousBytes) throws IOException {
        return SegmentSizes.fitting(previousBytes, options.segmentBytes(), bytes());
    }

    @Override
    public long leastSegmentBytes() {
        return SegmentSizes.least(options.segmentBytes());
    }

    @Override
    public long leftByWriters(long capacity) throws IOException {
        return Math.max(
                options.freeSpaceFloor(directory.deviceBytes()),
                leftByDeletions(capacity) + DELETIONS * leastSegmentBytes());
    }

    /** {@inheritDoc} The floor is for others, and a deletion gives more back than it takes. */
    @Override
    public long leftByDeletions(long capacity) throws IOException {
        return leftByRangeDeletions(capacity)
                + new StepSpace(tools().shape()).reserved(tables.version());
    }

    /** {@inheritDoc} What a flush needs: then {@link HiddenTables} go, and merges have space. */
    @Override
    public long leftByRangeDeletions(long capacity) {
        long longest = capacity;
        for (Segment segment : state.view().segments()) {
            longest = Math.max(longest, segment.capacity());
        }
        return flushBytes(longest);
    }

    /** Returns whether there is space to flush what is in a segment, and makes some if need be. */
    boolean hasSpaceToFlush(Segment segment) throws IOException {
        long needed = flushBytes(segment.usedBytes());
        finished.makeRoom(needed);
        return directory.freeBytes() >= needed;
    }

    private long flushBytes(long usedBytes) {
        return usedBytes + usedBytes / 4 + tables.editBytesMax();
    }

    /**
     * Makes room for writers, if that takes no merge.
     *
     * @return whether they have enough; else they will be refused soon unless merges give some back
     */
    boolean makeRoom() throws IOException {
        long segment = state.view().segments()[0].capacity();
        long enough = leftByWriters(segment) + SHORT_SEGMENTS * segment;
        finished.makeRoom(enough);
        return directory.freeBytes() >= enough;
    }
}
