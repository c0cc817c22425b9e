package dev.logkv.engine.store.checkpoint;

import dev.logkv.Checkpoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentCopy;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.store.write.GroupCommit;
import dev.logkv.engine.store.write.WritePath;
import dev.logkv.engine.tree.version.StoreIds;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Creates checkpoints of an open store while writes continue. Tables, value segments and sealed log
 * segments are immutable, so they are hard-linked where possible. The active segment is copied up
 * to the current end of the log, and a new manifest is written. {@link CopiedLog} limits how often
 * the same bytes are copied.
 *
 * <p>The log is synced first. Otherwise a power failure could lose the tail of the original but not
 * that of the checkpoint, and the two would use the same sequence numbers for different writes.
 */
public final class Checkpointer {

    private final FileSystem fileSystem;
    private final Directory source;
    private final UUID storeId;
    private final long hashSeed;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final ReadState state;
    private final Health health;
    private final WritePath writePath;
    private final GroupCommit groupCommit;
    private final CopiedLog copiedLog;

    /**
     * Creates the checkpointer of a store.
     *
     * @param storeId the store id, which its checkpoints share
     * @param hashSeed the seed of the key hash in its tables
     * @param clock provides the creation time of a log that is still empty
     * @param random generates the branch ids of checkpoints
     */
    public Checkpointer(
            FileSystem fileSystem,
            Directory source,
            UUID storeId,
            long hashSeed,
            InstantSource clock,
            RandomGenerator random,
            ReadState state,
            Health health,
            WritePath writePath,
            GroupCommit groupCommit,
            long segmentBytesMax) {
        this.fileSystem = fileSystem;
        this.source = source;
        this.storeId = storeId;
        this.hashSeed = hashSeed;
        this.clock = clock;
        this.random = random;
        this.state = state;
        this.health = health;
        this.writePath = writePath;
        this.groupCommit = groupCommit;
        this.copiedLog = new CopiedLog(segmentBytesMax);
    }

    /** Flushes the log, unless that would waste scarce space. */
    @FunctionalInterface
    public interface Flush {
        void run() throws IOException;
    }

    /**
     * Pins the current state and makes it durable. Runs on the caller's thread, which must close
     * the result after {@link #copy}.
     *
     * @param flush runs first if that is cheaper than copying the log again
     */
    public PinnedState begin(Flush flush) throws IOException {
        long began = System.nanoTime();
        View view = state.view();
        if (copiedLog.isFlushDue(view.segments()[0], view.version().liveBytes())) {
            flush.run();
        }
        long syncBegan = System.nanoTime();
        WritePath.End end = writePath.end();
        try {
            groupCommit.sync();
            return new PinnedState(end, began, System.nanoTime() - syncBegan);
        } catch (Throwable failure) {
            end.pin().close();
            throw failure;
        }
    }

    /** The state being checkpointed. Its files are not deleted until it is closed. */
    public record PinnedState(WritePath.End end, long beganNanos, long syncNanos)
            implements AutoCloseable {

        @Override
        public void close() {
            end.pin().close();
        }
    }

    /**
     * Writes a checkpoint, which is durable on return. Engine threads only; calls are serialized.
     *
     * @param target a directory that is empty or does not exist
     */
    public synchronized Checkpoint copy(PinnedState pinned, Path target) throws IOException {
        health.checkOpen();
        View view = pinned.end().view();
        LogEnd end = pinned.end().log();
        Segment newest = view.segments()[0];
        List<String> sealed = Arrays.stream(view.segments()).skip(1).map(Segment::name).toList();
        FileCopies copies =
                NewStore.make(
                        fileSystem,
                        source,
                        target,
                        new NewStore.Content(
                                storeId,
                                hashSeed,
                                view.version(),
                                sealed,
                                new SegmentCopy(newest.header(), newest.bytes()),
                                end),
                        branch(end),
                        (name, made) -> {
                            health.checkOpen();
                            try (StoreFile file = source.open(name)) {
                                made.add(file);
                            }
                        },
                        () -> {}); // the view is pinned, so no file can be recycled
        if (copies.canLink()) { // otherwise a table would be copied too
            copiedLog.add(newest.header().number(), end.usedBytes());
        }
        return checkpoint(target, end, copies, pinned.beganNanos(), pinned.syncNanos());
    }

    /**
     * Like {@link #copy}, for a read-only store. It checkpoints the current state of the files,
     * which another process may be writing.
     */
    public synchronized Checkpoint copyStored(Path target) throws IOException {
        health.checkOpen();
        long began = System.nanoTime();
        try (StoredState stored = StoredState.open(fileSystem, source.path(), clock.millis());
                Arena arena = source.newArena()) {
            stored.checkStore(storeId, hashSeed, state.view().version().branch());
            StoredState.LogPart last = stored.log().getLast();
            LogEnd end = new LogEnd(last.usedBytes(), last.nextSequence(), last.lastMillis());
            List<String> sealed =
                    stored.log().stream()
                            .filter(part -> !part.equals(last))
                            .map(part -> part.file().name())
                            .toList();
            FileCopies copies =
                    NewStore.make(
                            fileSystem,
                            stored.directory(),
                            target,
                            new NewStore.Content(
                                    storeId,
                                    hashSeed,
                                    stored.version(),
                                    sealed,
                                    new SegmentCopy(last.header(), bytes(last, arena)),
                                    end),
                            branch(end),
                            (name, made) -> {
                                health.checkOpen();
                                made.add(stored.file(name));
                            },
                            stored::checkNotRecycled);
            return checkpoint(target, end, copies, began, stored.fsyncNanos());
        }
    }

    private static MemorySegment bytes(StoredState.LogPart part, Arena arena) throws IOException {
        return part.usedBytes() == SegmentHeader.BYTES // the header may not be on disk yet
                ? MemorySegment.ofArray(part.header().toBytes())
                : part.file().map(part.usedBytes(), false, arena);
    }

    /** Returns the id that distinguishes this store from all others, including its checkpoints. */
    public UUID id() {
        UUID branch = state.view().version().branch();
        return branch.equals(Version.TRUNK) ? storeId : branch;
    }

    private UUID branch(LogEnd end) {
        return StoreIds.checkpointBranch(id(), end.nextSequence(), random);
    }

    private static Checkpoint checkpoint(
            Path target, LogEnd end, FileCopies copies, long beganNanos, long syncNanos) {
        return new Checkpoint(
                target,
                end.nextSequence() - 1,
                copies.linkedBytes(),
                copies.copiedBytes(),
                Duration.ofNanos(System.nanoTime() - beganNanos),
                Duration.ofNanos(syncNanos + copies.fsyncNanos()));
    }

    /** Waits for a checkpoint in progress to end. Called after the store has been marked closed. */
    public synchronized void close() {
        // Nothing to do: a running checkpoint holds the monitor, so acquiring it is enough.
    }
}
