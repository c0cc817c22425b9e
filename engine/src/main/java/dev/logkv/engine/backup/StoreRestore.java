package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.EndMark;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentCopy;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.version.Manifest;
import dev.logkv.engine.version.StoredManifest;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Executes a {@link RestorePlan} by copying its files from the repository into a new store. All
 * files must have been verified before the first one is copied, and the manifest is written last.
 * Engine threads only.
 */
final class StoreRestore {

    /** The last step of a restore. */
    @FunctionalInterface
    interface Last {
        void run() throws IOException;
    }

    /**
     * A file of the new store.
     *
     * @param bytes how much of the stored file is copied
     * @param length the length to which the copy is extended with zeros
     */
    private record Target(StoredFile stored, long bytes, long length) {}

    private final FileSystem fileSystem;
    private final Directory repository;
    private final RestorePlan plan;
    private final List<String> feeds;
    private final long nowMillis;
    private final FileCopier copier;

    /**
     * Prepares a restore.
     *
     * @param plan a plan whose files were {@linkplain FileCheck#soundOf verified}
     * @param feeds the names of the feeds to mark as lost in the new store
     */
    StoreRestore(
            FileSystem fileSystem,
            Directory repository,
            RestorePlan plan,
            List<String> feeds,
            long nowMillis,
            FileCopier copier) {
        this.feeds = feeds;
        this.nowMillis = nowMillis;
        this.fileSystem = fileSystem;
        this.repository = repository;
        this.plan = plan;
        this.copier = copier;
    }

    /** Returns the number of bytes to read in order to verify or copy the files of a plan. */
    static long bytes(RestorePlan plan) {
        return plan.allFiles().stream().mapToLong(StoredFile::bytes).sum();
    }

    /**
     * Restores the store.
     *
     * @param target a directory that is empty or does not exist
     * @param branch the branch id of the new store
     * @param last runs once the store is complete; if it fails, the whole restore fails
     * @return the end of the new store's log
     */
    LogEnd run(Path target, UUID branch, Last last) throws IOException {
        boolean isNew = !fileSystem.isDirectory(target);
        LogEnd end = end();
        try (Directory directory = fileSystem.openDirectory(target)) {
            checkEmpty(directory); // before the lock file is created
            directory.lock();
            checkEmpty(directory);
            deleteAll(directory);
            try {
                checkSpace(directory, end);
                copyAll(directory, end, branch);
                last.run();
                directory.delete(StoredManifest.RESTORING);
                directory.sync();
            } catch (Throwable failure) {
                Cleanup.after(failure, () -> deleteAll(directory));
                throw failure;
            }
        } catch (Throwable failure) {
            if (isNew) {
                Cleanup.after(failure, () -> fileSystem.deleteDirectory(target));
            }
            throw failure;
        }
        return end;
    }

    /** Checks that a directory is empty, or contains only an interrupted restore. */
    static void checkEmpty(Directory directory) throws IOException {
        if (!directory.isEmpty() && !StoredManifest.isRestoring(directory)) {
            throw new IllegalArgumentException(
                    directory.path() + " is not empty; restore into a new or empty directory");
        }
    }

    private static void deleteAll(Directory directory) throws IOException {
        Cleanup cleanup = new Cleanup();
        for (String name : directory.list()) {
            cleanup.run(() -> directory.delete(name));
        }
        cleanup.finish();
    }

    /** Finds the restore point in the last part of the log. */
    private LogEnd end() throws IOException {
        StoredPart last = plan.log().getLast();
        try (StoreFile file = repository.open(last.file().name());
                Arena arena = repository.newArena()) {
            MemorySegment bytes = file.map(last.file().bytes(), false, arena);
            SegmentHeader header = SegmentHeader.read(bytes, file.name(), last.number());
            RecordScanner records = new RecordScanner(bytes, header, bytes.byteSize());
            LogEnd end =
                    new LogEnd(SegmentHeader.BYTES, header.firstSequence(), header.createdMillis());
            while (records.next() && records.nextSequence() - 1 <= plan.sequence()) {
                if (records.operations() > 0) {
                    end = new LogEnd(records.end(), records.nextSequence(), records.timeMillis());
                }
            }
            return end;
        }
    }

    private void checkSpace(Directory directory, LogEnd end) throws IOException {
        long needed = 0;
        for (Target target : targets(end)) {
            needed += target.length();
        }
        long free = directory.freeBytes();
        if (free < needed) {
            throw new LogKVException.OutOfSpace(
                    String.format(
                            Locale.ROOT,
                            "the store needs %,d bytes, but only %,d are free in %s",
                            needed,
                            free,
                            directory.path()),
                    null);
        }
    }

    private void copyAll(Directory directory, LogEnd end, UUID branch) throws IOException {
        directory.create(StoredManifest.RESTORING).close();
        directory.sync();
        for (Target target : targets(end)) {
            copy(target, directory);
        }
        markEnd(plan.log().getLast().file(), end, directory);
        LostFeeds.mark(directory, plan.backup().storeId(), feeds, nowMillis);
        directory.sync();
        Manifest.create(
                        directory,
                        plan.backup().storeId(),
                        plan.backup().hashSeed(),
                        plan.version().in(branch))
                .close();
    }

    private List<Target> targets(LogEnd end) throws IOException {
        List<Target> targets = new ArrayList<>();
        for (StoredFile file : plan.files()) {
            targets.add(new Target(file, file.bytes(), fullLength(file)));
        }
        for (StoredPart part : plan.log().subList(0, plan.log().size() - 1)) {
            StoredFile file = part.file();
            // The next segment is chained to the header of one without records.
            boolean isEmpty = file.bytes() == SegmentHeader.BYTES;
            targets.add(
                    isEmpty
                            ? new Target(file, file.bytes(), fullLength(file))
                            : fitted(file, file.bytes()));
        }
        targets.add(fitted(plan.log().getLast().file(), end.usedBytes()));
        return targets;
    }

    private Target fitted(StoredFile segment, long usedBytes) throws IOException {
        long capacity = fullLength(segment);
        boolean isOversized = SegmentSizes.isOversized(capacity, usedBytes);
        return new Target(
                segment, usedBytes, isOversized ? SegmentCopy.capacityFor(usedBytes) : capacity);
    }

    private void copy(Target target, Directory directory) throws IOException {
        StoredFile stored = target.stored();
        long bytes = target.bytes();
        try (StoreFile source = repository.open(stored.name());
                StoreFile copy = directory.create(RepositoryFiles.storeName(stored.name()))) {
            CRC32C checksum = new CRC32C();
            copier.copy(source, 0, bytes, copy, checksum);
            copier.read(source, bytes, stored.bytes(), checksum);
            if ((int) checksum.getValue() != stored.checksum()) {
                throw new LogKVException.Corruption(
                        stored.name(), 0, "the file has changed while it was copied");
            }
            if (target.length() != fullLength(stored)) {
                SegmentHeader header = header(copy).withCapacity(target.length());
                copy.write(0, MemorySegment.ofArray(header.toBytes()));
            }
            copy.allocate(bytes, target.length());
            copy.fsync();
        }
    }

    private void markEnd(StoredFile stored, LogEnd end, Directory directory) throws IOException {
        String name = RepositoryFiles.storeName(stored.name());
        try (StoreFile copy = directory.open(name)) {
            copy.write(end.usedBytes(), EndMark.of(header(copy), end));
            copy.fsync();
        }
    }

    /** Returns a file's size in the original store, which for a log segment is its capacity. */
    private long fullLength(StoredFile stored) throws IOException {
        if (!RepositoryFiles.isLog(stored.name())) {
            return stored.bytes();
        }
        try (StoreFile file = repository.open(stored.name())) {
            return header(file).capacity();
        }
    }

    private static SegmentHeader header(StoreFile file) throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[SegmentHeader.BYTES]);
        file.read(0, bytes);
        return SegmentHeader.read(bytes, file.name(), Envelope.fileNumber(bytes));
    }
}
