package dev.logkv.engine.store.checkpoint;

import static java.util.Objects.requireNonNull;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.recovery.LogSink;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.log.tailing.LogFollower;
import dev.logkv.engine.tree.version.LiveManifest;
import dev.logkv.engine.tree.version.LogReach;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A consistent point-in-time state of a store, read from its files while any process may be writing
 * to it. The state is also durable in the store: the log is synced up to the state's end, or its
 * own records prove that it was.
 *
 * <p>All files stay open until this object is closed, so they remain readable if the store deletes
 * them. Engine threads only.
 */
public final class StoredState implements AutoCloseable {

    /**
     * A prefix of a log segment that ends at a record boundary.
     *
     * @param usedBytes the end offset of its last record
     * @param lastChecksum the checksum of that record, or of the header if there is none
     * @param nextSequence the sequence number of the first operation after it
     * @param lastMillis when that record was appended, or slightly later
     * @param file the open segment, whose capacity is given by the header
     */
    public record LogPart(
            SegmentHeader header,
            long usedBytes,
            int lastChecksum,
            long nextSequence,
            long lastMillis,
            StoreFile file) {
        /** Returns a whole segment, given the start of the next one. */
        public static LogPart sealed(
                SegmentHeader header, StoreFile file, LogAnchor next, long nextMillis) {
            return new LogPart(
                    header,
                    next.previousBytes(),
                    next.previousChecksum(),
                    next.firstSequence(),
                    nextMillis,
                    file);
        }
    }

    /** The maximum number of polls for the writer's fsync: ten seconds in total. */
    private static final int WITNESS_POLLS = 200;

    private static final long POLL_NANOS = 50_000_000;

    private final Directory directory;
    private final StoredManifest manifest;
    private final TreeMap<String, StoreFile> files = new TreeMap<>();
    private final List<LogPart> log = new ArrayList<>();
    private final List<LogPart> kept = new ArrayList<>();
    private long fsyncNanos;

    /** The error from syncing a log segment, or null. */
    private @Nullable IOException refusal;

    private StoredState(Directory directory, StoredManifest manifest) {
        this.directory = directory;
        this.manifest = manifest;
    }

    /**
     * Captures the current state of a store.
     *
     * @param nowMillis the current time, used as the creation time of a log that is still empty
     * @throws IOException if there is {@linkplain FileFailure#isMissing no store}
     * @throws LogKVException.Corruption if the manifest or the log is corrupt, or a file is missing
     */
    public static StoredState open(FileSystem fileSystem, Path store, long nowMillis)
            throws IOException {
        Directory directory = fileSystem.openDirectoryForReading(store);
        try {
            LiveManifest.share(directory);
            LogReach reach = LogReach.of(directory);
            return LiveManifest.read(
                    directory, manifest -> open(directory, manifest, nowMillis, reach));
        } catch (Throwable failure) {
            Cleanup.after(failure, directory::close);
            throw failure;
        }
    }

    private static StoredState open(
            Directory directory, StoredManifest manifest, long nowMillis, LogReach reach)
            throws IOException {
        StoredState state = new StoredState(directory, manifest);
        try {
            for (String name : FileCopies.namesOf(manifest.version())) {
                state.add(name);
            }
            state.addLog(nowMillis, reach);
            state.addKept();
            return state;
        } catch (Throwable failure) {
            Cleanup.after(failure, state::closeFiles);
            throw failure;
        }
    }

    private StoreFile add(String name) throws IOException {
        StoreFile present = files.get(name);
        if (present != null) {
            return present;
        }
        StoreFile file = directory.open(name);
        files.put(name, file);
        return file;
    }

    private void addLog(long nowMillis, LogReach reach) throws IOException {
        LogAnchor anchor = manifest.version().log();
        try (LogFollower follower =
                LogFollower.open(directory, manifest.storeId(), anchor, nowMillis, LogSink.NONE)) {
            reach.check(follower.lastNumber());
            List<LogFollower.Part> parts = follower.parts();
            for (LogFollower.Part part : fsync(parts) ? parts : durable(follower)) {
                log.add(
                        new LogPart(
                                part.header(),
                                part.usedBytes(),
                                part.lastChecksum(),
                                part.nextSequence(),
                                part.lastMillis(),
                                add(SegmentFiles.name(part.header().number()))));
            }
        }
    }

    /** Syncs the parts, and returns whether that succeeded for all of them. */
    private boolean fsync(List<LogFollower.Part> parts) throws IOException {
        boolean isSynced = true;
        long began = System.nanoTime();
        for (LogFollower.Part part : parts) {
            StoreFile file = add(SegmentFiles.name(part.header().number()));
            try {
                fsync(file, part.usedBytes());
            } catch (IOException e) {
                refusal = e;
                isSynced = false;
            }
        }
        fsyncNanos = System.nanoTime() - began;
        return isSynced;
    }

    private static void fsync(StoreFile file, long bytes) throws IOException {
        if (file.fsyncCoversMappings()) {
            file.fsync();
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            file.fsync(file.map(Math.min(bytes, file.size()), false, arena));
        }
    }

    /**
     * Returns the parts that the log itself proves durable, which is the whole log of a closed
     * store. This is the fallback for read-only media such as SquashFS, which reject fsync. A user
     * who lacks only the permission to sync waits for a running writer to do so.
     */
    private List<LogFollower.Part> durable(LogFollower follower) throws IOException {
        long wanted = follower.nextSequence();
        List<LogFollower.Part> durable = follower.durableParts();
        boolean mayWait = FileFailure.isUnsyncable(refusal);
        for (int polls = 1; refusal != null && durable.getLast().nextSequence() < wanted; polls++) {
            if (!mayWait) {
                throw refusal;
            }
            mayWait = polls < WITNESS_POLLS && directory.hasWriter();
            LockSupport.parkNanos(POLL_NANOS);
            follower.catchUp();
            durable = follower.durableParts();
        }
        return durable;
    }

    /** Walks back through the retained segments; each header records where its predecessor ends. */
    private void addKept() throws IOException {
        LogAnchor next = manifest.version().log();
        long nextMillis = log.getFirst().header().createdMillis();
        while (next.previousNumber() > 0) {
            SegmentHeader header = headerOfKept(next.previousNumber());
            if (header == null) {
                return;
            }
            StoreFile file = file(SegmentFiles.name(next.previousNumber()));
            kept.addFirst(LogPart.sealed(header, file, next, nextMillis));
            next = LogAnchor.at(header);
            nextMillis = header.createdMillis();
        }
    }

    private @Nullable SegmentHeader headerOfKept(long number) throws IOException {
        try {
            return SegmentHeader.ifIntact(
                    add(SegmentFiles.name(number)), manifest.storeId(), number);
        } catch (IOException e) {
            if (FileFailure.isMissing(e)) {
                return null;
            }
            throw e;
        }
    }

    /** Returns a new arena to map the files into. */
    public Arena newArena() {
        return directory.newArena();
    }

    public UUID storeId() {
        return manifest.storeId();
    }

    /** Checks the store's identity; see {@link StoredManifest#checkStore}. */
    void checkStore(UUID storeId, long hashSeed, UUID branch) {
        manifest.checkStore(storeId, hashSeed, branch);
    }

    /** Returns the branch id of a checkpoint or restored store, otherwise {@link Version#TRUNK}. */
    public UUID branch() {
        return version().branch();
    }

    /** Returns the seed of the key hash in all tables. */
    public long hashSeed() {
        return manifest.hashSeed();
    }

    /**
     * Returns the version: the tables, the segments that they point into, and the start of the log.
     */
    public Version version() {
        return manifest.version();
    }

    /** Returns the log from its start to the end of this state, oldest first. */
    public List<LogPart> log() {
        return List.copyOf(log);
    }

    /**
     * Returns the flushed segments that still exist and lead up to the start of the log without a
     * gap, oldest first.
     */
    public List<LogPart> kept() {
        return List.copyOf(kept);
    }

    /** Returns how long it took to make the log durable. */
    public long fsyncNanos() {
        return fsyncNanos;
    }

    /** Returns the names of the store's feeds. */
    public List<String> feeds() throws IOException {
        return LostFeeds.namesIn(directory);
    }

    /** Returns the store's directory, opened for reading. */
    Directory directory() {
        return directory;
    }

    /** Returns the sequence number after the last operation. */
    public long nextSequence() {
        return log.getLast().nextSequence();
    }

    /** Returns when the last batch was written, in milliseconds since the epoch. */
    public long lastMillis() {
        return log.getLast().lastMillis();
    }

    /** Returns a table or value log segment of {@link #version}. The caller must not close it. */
    public StoreFile file(String name) {
        StoreFile file = files.get(name);
        if (file == null) {
            throw new IllegalArgumentException(name + " is not part of this state");
        }
        return file;
    }

    /**
     * Checks that the store's writer has not reused any of the segment files, which would
     * invalidate the data copied from them. Call this before a copy is committed.
     *
     * @throws LogKVException.Io if the writer has recycled a file, see {@link RecycleGuard}
     */
    public void checkNotRecycled() throws IOException {
        for (LogPart part : Stream.concat(kept.stream(), log.stream()).toList()) {
            if (part.usedBytes() > SegmentHeader.BYTES) {
                RecycleGuard.check(part.file(), part.header().number());
            }
        }
        for (SegmentMeta segment : version().segments()) {
            RecycleGuard.check(file(SegmentFiles.name(segment.id())), segment.id());
        }
    }

    /**
     * Closes all files, even if one fails. It does not allocate, because the heap may be exhausted.
     */
    private void closeFiles() throws IOException {
        try {
            while (!files.isEmpty()) {
                requireNonNull(files.remove(files.firstKey())).close();
            }
        } finally {
            if (!files.isEmpty()) {
                closeFiles();
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (directory) {
            closeFiles();
        }
    }
}
