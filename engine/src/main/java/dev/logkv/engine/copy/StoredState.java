package dev.logkv.engine.copy;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileFailure;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.recovery.LogSink;
import dev.logkv.engine.log.tailing.LogFollower;
import dev.logkv.engine.version.LiveManifest;
import dev.logkv.engine.version.LogReach;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.StoredManifest;
import dev.logkv.engine.version.Version;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A store as it was at one moment, read from its files, whoever may be writing to it. All of it is
 * durable in the store too: the log was forced up to where it ends here, or ends where it says that
 * it was.
 *
 * <p>Every file of it stays open until this is closed. So it can be read even when the store has
 * deleted it. Engine threads only.
 */
public final class StoredState implements AutoCloseable {

    /**
     * A segment of the log, up to where it counts.
     *
     * @param usedBytes where its last record ends
     * @param lastChecksum of that record, or of the header if there is none
     * @param nextSequence sequence number of the operation after it
     * @param lastMillis when that record was appended, or a little later
     * @param file open; its capacity is what the header says
     */
    public record LogPart(
            SegmentHeader header,
            long usedBytes,
            int lastChecksum,
            long nextSequence,
            long lastMillis,
            StoreFile file) {}

    private final Directory directory;
    private final StoredManifest manifest;
    private final Map<String, StoreFile> files = new HashMap<>();
    private final List<LogPart> log = new ArrayList<>();
    private final List<LogPart> kept = new ArrayList<>();
    private long forceNanos;

    /** Why a file of the log could not be forced. */
    private @Nullable IOException refusal;

    private StoredState(Directory directory, StoredManifest manifest) {
        this.directory = directory;
        this.manifest = manifest;
    }

    /**
     * Takes the present state of a store.
     *
     * @param nowMillis the time, when a log was begun that has nothing yet
     * @throws IOException if there is {@linkplain FileFailure#isMissing no store}
     * @throws LogKVException.Corruption if its manifest or its log is damaged, or a file is missing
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
                LogFollower.open(
                        directory, manifest.storeId(), anchor, nowMillis, new Unwanted())) {
            reach.check(follower.lastNumber());
            List<LogFollower.Part> parts = follower.parts();
            for (LogFollower.Part part : force(parts) ? parts : durable(follower)) {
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

    /** Returns whether all that was read is durable now. */
    private boolean force(List<LogFollower.Part> parts) throws IOException {
        boolean isForced = true;
        long began = System.nanoTime();
        for (LogFollower.Part part : parts) {
            StoreFile file = add(SegmentFiles.name(part.header().number()));
            try {
                force(file, part.usedBytes());
            } catch (IOException e) {
                refusal = e;
                isForced = false;
            }
        }
        forceNanos = System.nanoTime() - began;
        return isForced;
    }

    private static void force(StoreFile file, long bytes) throws IOException {
        if (file.forcesStores()) {
            file.force();
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            file.force(file.map(Math.min(bytes, file.size()), false, arena));
        }
    }

    /**
     * Returns what the log itself says to be durable. That is all of a store that was closed. Some
     * media that are only read, such as SquashFS, refuse to force a file.
     */
    private List<LogFollower.Part> durable(LogFollower follower) throws IOException {
        List<LogFollower.Part> durable = follower.durableParts();
        if (refusal != null && durable.getLast().nextSequence() < follower.nextSequence()) {
            throw refusal;
        }
        return durable;
    }

    /** Each header says where the segment before it ends. */
    private void addKept() throws IOException {
        LogAnchor next = manifest.version().log();
        long nextMillis = log.getFirst().header().createdMillis();
        while (next.previousNumber() > 0) {
            SegmentHeader header = headerOfKept(next.previousNumber());
            if (header == null) {
                return;
            }
            StoreFile file = file(SegmentFiles.name(next.previousNumber()));
            kept.addFirst(
                    new LogPart(
                            header,
                            next.previousBytes(),
                            next.previousChecksum(),
                            next.firstSequence(),
                            nextMillis,
                            file));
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

    /** Nothing is done with the records here. */
    private static final class Unwanted implements LogSink {

        @Override
        public void segment(SegmentHeader header, MemorySegment bytes) {}

        @Override
        public void record(RecordScanner record) {}
    }

    public UUID storeId() {
        return manifest.storeId();
    }

    /** Checks that it is a certain store, see {@link StoredManifest#checkStore}. */
    void checkStore(UUID storeId, long hashSeed, UUID branch) {
        manifest.checkStore(storeId, hashSeed, branch);
    }

    /** Returns which copy of a store it is, or {@link Version#TRUNK}. */
    public UUID branch() {
        return version().branch();
    }

    /** Returns the seed of the hash of keys in all tables. */
    public long hashSeed() {
        return manifest.hashSeed();
    }

    /**
     * Returns the tables, the segments with values that these point to, and where the log begins.
     */
    public Version version() {
        return manifest.version();
    }

    /** Returns the log from where it begins to where this state ends, oldest first. */
    public List<LogPart> log() {
        return List.copyOf(log);
    }

    /**
     * Returns older segments that are still there, without a gap up to the beginning of the log,
     * oldest first. What is in them is in tables, too.
     */
    public List<LogPart> kept() {
        return List.copyOf(kept);
    }

    /** Returns how long it took to make the log durable. */
    public long forceNanos() {
        return forceNanos;
    }

    /** Returns the directory of the store, to be read only. */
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

    /**
     * Returns a table, or a segment with values, of {@link #version}. It stays open: do not close.
     */
    public StoreFile file(String name) {
        StoreFile file = files.get(name);
        if (file == null) {
            throw new IllegalArgumentException(name + " is not part of this state");
        }
        return file;
    }

    /**
     * Validates what was copied from the files so far. Call this before a copy is committed.
     *
     * @throws LogKVException.Io if the writer has recycled one, see {@link RecycleGuard}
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

    private void closeFiles() throws IOException {
        Cleanup cleanup = new Cleanup();
        files.values().forEach(file -> cleanup.run(file::close));
        cleanup.finish();
    }

    @Override
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        cleanup.run(this::closeFiles);
        cleanup.run(directory::close);
        cleanup.finish();
    }
}
