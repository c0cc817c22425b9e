package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Directory;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An open repository: its objects, its catalog, and what is known of both. Engine threads only; not
 * thread-safe.
 */
final class Repository implements AutoCloseable {
    /** Ten pages of an object store's listing. */
    private static final int QUICK_LISTING_MAX = 10_000;

    private final ObjectStore objects;
    private final BackupCatalog catalog;

    private @Nullable RepositoryListing contents;
    private @Nullable KnownFiles known;

    /**
     * Opens a repository, which may be empty. Its objects determine the kind of its catalog.
     *
     * @param isShared whether the leaders of a shard take turns as its writer
     */
    Repository(ObjectStore objects, boolean isShared) throws IOException {
        this.objects = objects;
        this.catalog =
                usesHead(objects, isShared)
                        ? new HeadCatalog(objects, UUID.randomUUID())
                        : new FileCatalog(objects);
    }

    private static boolean usesHead(ObjectStore objects, boolean isShared) throws IOException {
        if (!objects.isLocal() && objects.names(Head.PREFIX).stream().anyMatch(Head::isName)) {
            return true;
        }
        List<String> names = objects.names("");
        if (names.stream()
                .anyMatch(name -> Head.isName(name) || RepositoryFiles.isBackupChunk(name))) {
            return true;
        }
        boolean hasFiles =
                names.stream().anyMatch(name -> RepositoryFiles.backupNumber(name).isPresent());
        if (hasFiles && isShared) {
            throw new IllegalArgumentException(
                    objects.storage().location()
                            + " has the backups of a single node; use a new repository for those of the cluster");
        }
        if (hasFiles && objects.isEncrypted()) {
            throw objects.keyMismatch();
        }
        return !hasFiles && (isShared || objects.isEncrypted() || !objects.isLocal());
    }

    ObjectStore objects() {
        return objects;
    }

    /** Returns the backups as they were last read or written. */
    RepositoryListing contents() throws IOException {
        return contents == null ? reload() : contents;
    }

    /** See {@link BackupCatalog#read}. */
    RepositoryListing reload() throws IOException {
        known = null;
        contents = catalog.read();
        return contents;
    }

    KnownFiles known() throws IOException {
        if (known == null) {
            known = new KnownFiles(contents().backups());
        }
        return known;
    }

    long generation() {
        return catalog.generation();
    }

    /** Reads the newest head, which is empty if there is none. Not for a writer. */
    Head head() throws IOException {
        return catalog instanceof HeadCatalog heads ? heads.load() : Head.EMPTY;
    }

    /** Returns the number of the head that was last read; 0 for none. */
    long headNumber() {
        return catalog instanceof HeadCatalog heads ? heads.headNumber() : 0;
    }

    boolean hasHeads() {
        return catalog instanceof HeadCatalog;
    }

    /** Becomes the writer, and lists the objects unless that {@linkplain #isSlowToList is slow}. */
    void claim(Head.Claim claim) throws IOException {
        catalog.claim(claim);
        contents = null;
        known = null;
        if (isSlowToList()) {
            objects.assume(referenced());
        } else {
            objects.refresh(Progress.none());
        }
    }

    /**
     * Returns whether a listing would delay a continuous backup. Only the sweep after each backup
     * then lists, and a missing object causes another backup.
     */
    boolean isSlowToList() throws IOException {
        return !objects.isLocal() && chunks() > QUICK_LISTING_MAX;
    }

    /** Returns about how many chunks the backups refer to. */
    long chunks() throws IOException {
        return files().mapToLong(file -> file.chunks().size()).sum();
    }

    private Stream<StoredFile> files() throws IOException {
        return contents().backups().stream().flatMap(StoredBackup::references).distinct();
    }

    private Stream<String> referencedNames() throws IOException {
        return Stream.concat(
                catalog.objects().stream(), files().flatMap(file -> file.objects().stream()));
    }

    private ObjectSizes referenced() throws IOException {
        var referenced = new ObjectSizes();
        referencedNames().forEach(name -> referenced.put(name, Integer.MAX_VALUE));
        return referenced;
    }

    /** Commits a backup whose objects are durable; see {@link BackupCatalog#put}. */
    void commit(StoredBackup backup) throws ObjectStore.Failure {
        try {
            RepositoryListing next = contents().with(backup);
            contents = null; // unknown if the commit fails
            catalog.put(backup);
            contents = next;
        } catch (IOException e) {
            throw new ObjectStore.Failure(e);
        }
    }

    /**
     * Removes backups. Returns false, and removes none, if a restore from a directory is running.
     */
    boolean remove(List<Long> numbers) throws IOException {
        try (Directory.Exclusion exclusion =
                objects.storage() instanceof DirectoryStorage(Directory directory)
                        ? directory.exclude()
                        : () -> {}) {
            if (exclusion != null && !numbers.isEmpty()) {
                contents = null;
                catalog.remove(numbers);
            }
            return exclusion != null;
        }
    }

    /**
     * Deletes the objects that no backup refers to, and returns their size. No backup may be
     * unreadable or in progress.
     *
     * @param progress may extend the newest backup in an object store meanwhile
     */
    long deleteUnreferenced(Progress progress) throws IOException {
        List<String> unused = unreferenced(progress);
        if (unused.isEmpty()) {
            return 0;
        }
        known = null;
        long bytes = unused.stream().mapToLong(objects::forget).sum();
        if (objects.isLocal()) {
            // The lock excludes other writers, and a full disk may have no room for a commit.
            objects.storage().delete(unused);
            return bytes;
        }
        catalog.endGeneration();
        try (Transfers transfers = objects.transfers(progress)) {
            transfers.submit(
                    () -> {
                        objects.storage().delete(unused);
                        return unused;
                    },
                    _ -> {});
            transfers.finish();
        }
        return bytes;
    }

    private List<String> unreferenced(Progress progress) throws IOException {
        ObjectSizes referenced = referenced();
        Predicate<String> isUnused =
                name ->
                        referenced.get(name) == 0
                                && (Chunk.isName(name) || RepositoryFiles.isStored(name));
        if (objects.isLocal()) {
            return objects.names("").stream().filter(isUnused).toList();
        }
        Set<String> unused = new HashSet<>(objects.refresh(progress, isUnused));
        referencedNames().forEach(unused::remove); // the log has grown during the listing
        return unused.stream().sorted().toList();
    }

    @Override
    public void close() throws IOException {
        try {
            catalog.release();
        } catch (LogKVException.Locked replaced) {
            // All backups are committed, and there is nothing left to release.
        } catch (IOException e) {
            if (!objects.isLocal()) { // a directory is released by its lock
                throw new IOException(
                        "the backups are committed, but the repository was not released, which can pause a continuous backup for minutes: "
                                + e.getMessage(),
                        e);
            }
        } finally {
            if (objects.storage() instanceof DirectoryStorage(Directory directory)) {
                directory.close();
            }
        }
    }
}
