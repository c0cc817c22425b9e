package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.fs.Directory;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An open backup repository: its stored objects, its catalog of backups, and cached listings of the
 * backups and their files. Engine threads only; not thread-safe.
 */
public final class Repository implements AutoCloseable {
    /**
     * The number of chunks above which an object store counts as slow to list. This is ten pages of
     * a listing.
     */
    private static final int QUICK_LISTING_MAX = 10_000;

    /**
     * The maximum number of objects deleted in one pass. It limits the heap that their names take
     * if deletions keep failing and garbage accumulates.
     */
    private static final int DELETIONS_MAX = 100_000;

    private final ObjectStore objects;
    private final BackupCatalog catalog;

    private @Nullable RepositoryListing contents;
    private @Nullable KnownFiles known;
    private List<StoredFile> inherited = List.of();

    /** Opens a repository, which may be empty. */
    Repository(ObjectStore objects) {
        this.objects = objects;
        this.catalog = new BackupCatalog(objects);
    }

    public ObjectStore objects() {
        return objects;
    }

    /** Returns the catalog, whose backups only this class may change. */
    public BackupCatalog catalog() {
        return catalog;
    }

    /** Returns the backups as they were last read or written. */
    public RepositoryListing contents() throws IOException {
        return contents == null ? reload() : contents;
    }

    /** See {@link BackupCatalog#read}. */
    public RepositoryListing reload() throws IOException {
        known = null;
        contents = catalog.read();
        return contents;
    }

    public KnownFiles known() throws IOException {
        if (known == null) {
            known = new KnownFiles(contents().backups());
            if (contents().backups().isEmpty()) {
                inherited.forEach(known::add);
            }
        }
        return known;
    }

    public long generation() {
        return catalog.generation();
    }

    /** See {@link BackupCatalog#loaded}. */
    public Head head() throws IOException {
        return catalog.loaded();
    }

    /** Like {@link #head}, but throws if the head is lost. */
    Head intactHead() throws IOException {
        Head head = head();
        LogKVException.Corruption loss = catalog.loss();
        if (loss != null) {
            throw new LogKVException.Corruption(
                    loss.file(),
                    loss.offset(),
                    "%s; see 'logkv backups %s'"
                            .formatted(loss.problem(), objects.storage().location()));
        }
        return head;
    }

    /** Lets the first backup share files with another repository. */
    public void inherit(Inheritance from) {
        inherited = from.files();
        objects.inherit(from);
        known = null;
    }

    /**
     * Uploads missing backup metadata again, and returns the number of data objects that the
     * backups need but that are missing. Must be called after the objects were listed.
     */
    public long countMissing() throws IOException {
        catalog.repair();
        return files().flatMap(file -> file.objects().stream())
                .filter(name -> !objects.isListed(name))
                .distinct()
                .count();
    }

    /** Becomes the writer, and lists the objects unless that {@linkplain #isSlowToList is slow}. */
    public void claim(Head.Claim claim) throws IOException {
        catalog.claim(claim);
        contents = null;
        known = null;
        if (isSlowToList()) {
            objects.assume(referenced());
        } else {
            objects.refresh(ProgressCounter.none());
        }
    }

    /** Becomes the writer for a prune, without a write to a directory, whose disk may be full. */
    public void claimToPrune() throws IOException {
        // Refuse to prune if the head is lost: only a new backup of the store can show which
        // objects are still needed.
        intactHead();
        if (catalog.hasFiles()) {
            objects.refresh(ProgressCounter.none());
        } else {
            claim(found -> found);
        }
    }

    /**
     * Returns whether listing the objects would delay a continuous backup. If so, they are listed
     * only by the {@link dev.logkv.engine.backup.writer.Sweep} after each backup, and a missing
     * object triggers another backup.
     */
    public boolean isSlowToList() throws IOException {
        return !objects.isLocal() && chunks() > QUICK_LISTING_MAX;
    }

    /** Returns about how many chunks the backups refer to. */
    public long chunks() throws IOException {
        return files().mapToLong(file -> file.chunks().size()).sum();
    }

    private Stream<StoredFile> files() throws IOException {
        return contents().backups().stream().flatMap(StoredBackup::references).distinct();
    }

    private Stream<String> referencedNames() throws IOException {
        return Stream.concat(catalog.objects(), files().flatMap(file -> file.objects().stream()));
    }

    private ObjectSizes referenced() throws IOException {
        var referenced = new ObjectSizes();
        referencedNames().forEach(name -> referenced.put(name, Integer.MAX_VALUE));
        return referenced;
    }

    /** Commits a backup whose objects are durable; see {@link BackupCatalog#put}. */
    public void commit(StoredBackup backup) throws ObjectStore.Failure {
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
    public boolean remove(List<Long> numbers) throws IOException {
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
     * Deletes the objects that no backup refers to, and returns their size; a failure is a warning.
     * Must not be called while a backup is unreadable or in progress.
     *
     * @param progress receives progress reports; in an object store, its listener may extend the
     *     newest backup meanwhile
     */
    public long deleteUnreferenced(ProgressCounter progress) throws IOException {
        long bytes = 0;
        for (boolean hasMore = true; hasMore; ) {
            long head = catalog.chain().number();
            var count = new AtomicInteger();
            List<String> unused = unreferenced(head, count, progress);
            if (!unused.isEmpty()) {
                known = null;
                long size = unused.stream().mapToLong(objects::forget).sum();
                if (!delete(unused, progress)) {
                    return bytes;
                }
                bytes += size;
            }
            hasMore = count.get() > DELETIONS_MAX;
            if (!hasMore) {
                catalog.chain().forgetBefore(head);
            }
        }
        return bytes;
    }

    private boolean delete(List<String> unused, ProgressCounter progress) throws IOException {
        if (objects.isLocal()) {
            // Delete without committing a new generation first. The directory's lock excludes other
            // writers, and a full disk may have no room for a commit.
            return objects.tryDelete(unused);
        }
        catalog.endGeneration();
        var isDeleted = new AtomicBoolean();
        try (Transfers transfers = objects.transfers(progress)) {
            transfers.submit(() -> objects.tryDelete(unused), isDeleted::set);
            transfers.finish();
        }
        return isDeleted.get();
    }

    /**
     * Returns the names of up to {@link #DELETIONS_MAX} obsolete objects: unreferenced data, and
     * heads with a number below {@code head}.
     *
     * @param count incremented for every obsolete object, including those beyond the limit
     */
    private List<String> unreferenced(long head, AtomicInteger count, ProgressCounter progress)
            throws IOException {
        ObjectSizes referenced = referenced();
        Predicate<String> isUnused =
                name ->
                        (Head.isName(name)
                                        ? Head.number(name) < head
                                        : referenced.get(name) == 0 && RepositoryFiles.isData(name))
                                && count.incrementAndGet() <= DELETIONS_MAX;
        if (objects.isLocal()) {
            return objects.names("").stream().filter(isUnused).toList();
        }
        Set<String> unused = new HashSet<>(objects.refresh(progress, isUnused));
        // Keep the chunks that were appended to the newest backup during the listing.
        referencedNames().forEach(unused::remove);
        return unused.stream().sorted().toList();
    }

    @Override
    public void close() throws IOException {
        try {
            catalog.release();
        } catch (LogKVException.Locked replaced) {
            // All backups are committed, and there is nothing left to release.
        } catch (IOException e) {
            throw new IOException(
                    "the backups are committed, but the repository was not released, which can pause a continuous backup for minutes: "
                            + e.getMessage(),
                    e);
        } finally {
            if (objects.storage() instanceof DirectoryStorage(Directory directory)) {
                directory.close();
            }
        }
    }
}
