package dev.logkv.engine.copy;

import dev.logkv.Checkpoint;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentCopy;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.read.View;
import dev.logkv.engine.version.StoreIds;
import dev.logkv.engine.version.Version;
import dev.logkv.engine.write.GroupCommit;
import dev.logkv.engine.write.WritePath;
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
 * Copies a store while it is written to. Tables, large values and all segments of the log but the
 * newest never change, so the copy has the same files under a second name, where that is possible.
 * The newest segment is copied up to where the log ends at that moment, and the manifest is written
 * anew.
 *
 * <p>The log is forced first. If it was not, a loss of power could take the end of the original and
 * not that of the copy, and both would go on with the same sequence numbers.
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

    /**
     * @param storeId of the store, which the copy has too
     * @param hashSeed of the hash of keys in its tables
     * @param clock tells when a log was begun that has nothing yet
     * @param random for the branches that the copies are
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
            GroupCommit groupCommit) {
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
    }

    /**
     * Takes the present state and makes it durable. On the caller's thread, which closes what this
     * returns after {@link #copy}.
     */
    public PinnedState begin() {
        long began = System.nanoTime();
        WritePath.End end = writePath.end();
        try {
            groupCommit.sync();
            return new PinnedState(state, end, began, System.nanoTime() - began);
        } catch (Throwable failure) {
            state.unpin(end.view());
            throw failure;
        }
    }

    /** The state of the store that is copied. Its files stay until this is closed. */
    public record PinnedState(ReadState state, WritePath.End end, long beganNanos, long syncNanos)
            implements AutoCloseable {

        @Override
        public void close() {
            state.unpin(end.view());
        }
    }

    /**
     * Copies the store; durable when this returns. Engine threads only; one at a time.
     *
     * @param target does not exist, or is empty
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
                        () -> {}); // the view is pinned
        return checkpoint(target, end, copies, pinned.beganNanos(), pinned.syncNanos());
    }

    /**
     * Copies the present state of a store that is only read here. Another process may be writing to
     * it. As above.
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
            return checkpoint(target, end, copies, began, stored.forceNanos());
        }
    }

    private static MemorySegment bytes(StoredState.LogPart part, Arena arena) throws IOException {
        return part.usedBytes() == SegmentHeader.BYTES // which may be in no file yet
                ? MemorySegment.ofArray(part.header().toBytes())
                : part.file().map(part.usedBytes(), false, arena);
    }

    /** Returns what tells the open store from all others, its copies too. */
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
                Duration.ofNanos(syncNanos + copies.forceNanos()));
    }

    /** Waits until nothing is copied any more. When the store is closed for everybody else. */
    public synchronized void close() {
        // whoever copies has found out and is done
    }
}
