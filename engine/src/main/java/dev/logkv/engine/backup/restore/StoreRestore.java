package dev.logkv.engine.backup.restore;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.EndMark;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.log.SegmentCopy;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.tree.version.Manifest;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Executes a {@link RestorePlan} by copying its files from the repository into a new store. Each
 * file is verified as it arrives. The manifest is written last. A failed restore deletes all its
 * files, unless the object store caused the failure. In that case, the next attempt reuses the
 * files whose digests match. Engine threads only.
 */
final class StoreRestore {

    private final Source store;
    private final Inventory inventory;
    private final ObjectStore objects;
    private final RestorePlan plan;

    private final ProgressCounter progress;

    /** The files that an earlier attempt has downloaded. */
    private final Set<StoredFile> kept = new HashSet<>();

    /** The file that is being written. */
    private @Nullable StoreFile copy;

    /** Prepares a restore into a directory that is empty or does not exist. */
    StoreRestore(Inventory inventory, RestorePlan plan, Source store, ProgressListener listener) {
        this.inventory = inventory;
        this.objects = inventory.repository().objects();
        this.plan = plan;
        this.store = store;
        this.progress = new ProgressCounter(listener, bytes(plan));
    }

    /** Returns the number of bytes to read in order to copy the files of a plan. */
    static long bytes(RestorePlan plan) {
        return plan.allFiles().stream().mapToLong(StoredFile::bytes).sum();
    }

    /** Throws if the directory to restore into is inside the repository, or already has files. */
    static void check(Source target) throws IOException {
        FileSystem fileSystem = target.places().fileSystem();
        if (target.places().site() instanceof RepositorySite.Local(Path path)
                && target.realPath().startsWith(fileSystem.realPath(path))) {
            throw new IllegalArgumentException(
                    "cannot restore to %s, which is inside the backup directory"
                            .formatted(target.path()));
        } else if (fileSystem.isDirectory(target.path())) {
            try (Directory directory = target.open()) {
                checkEmpty(directory);
            }
        }
    }

    /**
     * Restores the store.
     *
     * @param branch the branch id of the new store
     * @return the end of the new store's log
     */
    LogEnd run(UUID branch) throws IOException {
        FileSystem fileSystem = store.places().fileSystem();
        Path target = store.path();
        boolean isNew = !fileSystem.isDirectory(target);
        LogEnd end;
        try (Directory directory = fileSystem.openDirectory(target)) {
            checkEmpty(directory); // before the lock file is created
            directory.lock();
            checkEmpty(directory);
            try {
                keepDownloaded(directory);
                checkSpace(directory);
                end = copyAll(directory, branch);
                // The new store keeps its log as the original did, once it is backed up.
                store.hold().mark(plan.backup().heldBytes());
                directory.delete(StoredManifest.RESTORING);
                directory.sync();
            } catch (ObjectStore.Failure outage) {
                throw new ObjectStore.Failure(
                        "%s. Run the restore again; it keeps what %s has already received"
                                .formatted(outage.getMessage(), target),
                        outage);
            } catch (Throwable failure) {
                Cleanup.after(failure, () -> deleteAll(directory));
                throw failure;
            }
        } catch (Throwable failure) {
            if (isNew && !(failure instanceof ObjectStore.Failure)) {
                Cleanup.after(failure, () -> fileSystem.deleteDirectory(target));
            }
            throw failure;
        }
        return end;
    }

    /** Checks that a directory is empty, or contains only an interrupted restore. */
    private static void checkEmpty(Directory directory) throws IOException {
        if (!directory.isEmpty() && !StoredManifest.isRestoring(directory)) {
            throw new IllegalArgumentException(
                    directory.path() + " is not empty; restore into a new or empty directory");
        }
    }

    /** Deletes what an earlier attempt has left, except for its marker and the complete files. */
    private void keepDownloaded(Directory directory) throws IOException {
        Map<String, StoredFile> wanted = new HashMap<>();
        plan.allFiles().forEach(file -> wanted.put(RepositoryFiles.storeName(file.name()), file));
        wanted.remove(RepositoryFiles.storeName(plan.log().getLast().file().name()));
        for (String name : directory.list()) {
            StoredFile stored = wanted.get(name);
            if (stored != null && complete(directory, name, stored)) {
                kept.add(stored);
                progress.add(stored.bytes());
            } else if (!name.equals(StoredManifest.RESTORING)) {
                directory.delete(name);
            }
        }
    }

    /**
     * Returns whether a file from an earlier attempt matches the backup, and if so makes the file
     * durable. It compares the digests of the chunks, because different files can have the same
     * checksum.
     */
    private boolean complete(Directory directory, String name, StoredFile stored)
            throws IOException {
        try (StoreFile file = directory.open(name)) {
            boolean isLog = RepositoryFiles.isLog(name);
            if (stored.chunks().isEmpty()
                    || stored.chunks().getLast().end() != stored.bytes()
                    || (isLog ? file.size() < stored.bytes() : file.size() != stored.bytes())) {
                return false;
            }
            for (Chunk chunk : stored.chunks()) {
                byte[] content = ByteSource.of(file).read(chunk.offset(), chunk.bytes());
                if (!objects.digest(content).equals(chunk.digest())) {
                    return false;
                }
                progress.add(0);
            }
            if (isLog) {
                // This also erases any end mark that an earlier attempt wrote after its last log
                // part.
                extend(file, stored.bytes(), false);
            }
            file.fsync();
            return true;
        }
    }

    private static void deleteAll(Directory directory) throws IOException {
        Cleanup cleanup = new Cleanup();
        for (String name : directory.list()) {
            cleanup.run(() -> directory.delete(name));
        }
        cleanup.finish();
    }

    /**
     * Checks that the disk has room for the files still to be downloaded. The unused ends of log
     * segments are not counted, because their size is known only once the segments are read.
     */
    private void checkSpace(Directory directory) throws IOException {
        long needed = bytes(plan) - kept.stream().mapToLong(StoredFile::bytes).sum();
        long free = directory.freeBytes();
        if (free < needed) {
            String problem =
                    String.format(
                            Locale.ROOT,
                            "the store needs %,d bytes, but only %,d are free",
                            needed,
                            free);
            throw new LogKVException.OutOfSpace(problem + " in " + directory.path(), null);
        }
    }

    private LogEnd copyAll(Directory directory, UUID branch) throws IOException {
        if (!StoredManifest.isRestoring(directory)) {
            directory.create(StoredManifest.RESTORING).close();
        }
        directory.sync();
        // Copy the log first, because a running backup soon replaces the log's newest chunks.
        LogEnd end = copyLast(directory);
        try (Job syncs = new Job(objects, progress);
                var downloads = new Downloads(objects, progress)) {
            for (StoredPart part : plan.log().reversed().subList(1, plan.log().size())) {
                // Shrinking changes the header. An empty segment must keep its header, because the
                // next segment records that header's checksum.
                boolean mayShrink = part.file().bytes() > SegmentHeader.BYTES;
                if (!kept.contains(part.file())) {
                    downloads.add(part.file(), writer(directory, part.file(), mayShrink, syncs));
                }
            }
            for (StoredFile file : plan.base().files()) {
                if (!kept.contains(file)) {
                    downloads.add(file, writer(directory, file, false, syncs));
                }
            }
            downloads.job().finish();
            syncs.finish();
        } finally {
            if (copy != null) {
                copy.close();
            }
        }
        StoredBackup backup = plan.backup();
        List<String> feeds = inventory.contents().feedsFrom(backup);
        LostFeeds.mark(directory, backup.storeId(), feeds, store.millis());
        directory.sync();
        Version version = plan.base().version().in(branch);
        try (Manifest manifest =
                Manifest.create(directory, backup.storeId(), backup.hashSeed(), version)) {
            manifest.recordLogEnd();
        }
        return end;
    }

    /** Copies the last part of the log up to the restore point, and marks it as durable. */
    private LogEnd copyLast(Directory directory) throws IOException {
        StoredPart last = plan.log().getLast();
        try (Arena arena = Arena.ofConfined();
                StoreFile file = directory.create(RepositoryFiles.storeName(last.file().name()))) {
            IntactLog log = IntactLog.load(inventory, plan.backup(), last, arena);
            log.checkReaches(plan.sequence(), last.file().name());
            LogEnd end = log.endAt(plan.sequence());
            file.write(0, log.bytes().asSlice(0, end.usedBytes()));
            extend(file, end.usedBytes(), true);
            file.write(end.usedBytes(), EndMark.of(header(file), end));
            file.fsync();
            progress.add(last.file().bytes());
            return end;
        }
    }

    /**
     * Returns a target that writes a downloaded file into the directory. The complete file is
     * synced in the background while the next file is downloaded.
     */
    private Downloads.Target writer(
            Directory directory, StoredFile stored, boolean mayShrink, Job syncs) {
        return (offset, piece) -> {
            if (offset == 0) {
                copy = directory.create(RepositoryFiles.storeName(stored.name()));
            }
            StoreFile file = Objects.requireNonNull(copy);
            file.write(offset, piece);
            if (offset + piece.byteSize() == stored.bytes()) {
                if (RepositoryFiles.isLog(stored.name())) {
                    extend(file, stored.bytes(), mayShrink);
                }
                syncs.finish();
                copy = null;
                syncs.submit(() -> syncAndClose(file), _ -> {});
            }
        };
    }

    private static StoreFile syncAndClose(StoreFile file) throws IOException {
        try (file) {
            file.fsync();
            return file;
        }
    }

    /**
     * Extends a log segment with zeros to its capacity, which is first reduced if much of it is
     * unused.
     */
    private static void extend(StoreFile segment, long usedBytes, boolean mayShrink)
            throws IOException {
        SegmentHeader header = header(segment);
        if (mayShrink && SegmentSizes.isOversized(header.capacity(), usedBytes)) {
            header = header.withCapacity(SegmentCopy.capacityFor(usedBytes));
            segment.write(0, MemorySegment.ofArray(header.toBytes()));
        }
        segment.allocate(usedBytes, header.capacity());
    }

    private static SegmentHeader header(StoreFile file) throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[SegmentHeader.BYTES]);
        file.read(0, bytes);
        return SegmentHeader.read(bytes, file.name(), Envelope.fileNumber(bytes));
    }
}
