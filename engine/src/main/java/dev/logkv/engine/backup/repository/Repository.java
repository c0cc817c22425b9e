package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.fs.Directory;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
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

    private final ObjectStore objects;
    private final BackupCatalog catalog;

    private @Nullable RepositoryListing contents;
    private @Nullable KnownFiles known;
    private List<StoredFile> inherited = List.of();

    /** The results of {@link #leftovers} by file name; null if no upload has been interrupted. */
    private @Nullable Map<String, NavigableMap<Long, Long>> leftovers;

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
    public Head intactHead() throws IOException {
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
        expectLeftovers();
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

    Stream<String> referencedNames() throws IOException {
        return Stream.concat(catalog.objects(), files().flatMap(file -> file.objects().stream()));
    }

    ObjectSizes referenced() throws IOException {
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
                RepositoryListing before = contents();
                contents = null;
                removeFromCatalog(numbers, before);
            }
            return exclusion != null;
        }
    }

    /**
     * Commits the removal of backups. If the repository has no room for that commit, their metadata
     * is deleted first, and if necessary also their data. A crash before the commit leaves these
     * backups listed as corrupt. A writer that reads the catalog after the first deletion therefore
     * shares none of the chunks of the second.
     */
    private void removeFromCatalog(List<Long> numbers, RepositoryListing before)
            throws IOException {
        if (!tryRemove(numbers)) {
            deleteUncommitted(catalog.objectsOf(numbers));
            if (!tryRemove(numbers)) {
                deleteUncommitted(dataOnlyOf(numbers, before));
                catalog.remove(numbers);
            }
        }
    }

    /** Returns false if the repository is too full for the commit. */
    private boolean tryRemove(List<Long> numbers) throws IOException {
        try {
            catalog.remove(numbers);
            return true;
        } catch (IOException e) {
            if (ObjectStore.isFull(e) && catalog.chain().isSettled() && !catalog.hasFiles()) {
                return false;
            }
            throw e;
        }
    }

    private void deleteUncommitted(List<String> names) throws IOException {
        catalog.chain().confirm();
        forgetFiles();
        names.forEach(objects::forget);
        objects.storage().delete(names);
    }

    /**
     * Returns the data objects that no backup needs once some are removed. In an object store, it
     * omits the chunks of the current generation, which a writer that takes over could share.
     */
    private List<String> dataOnlyOf(List<Long> numbers, RepositoryListing listing) {
        if (!numbers.containsAll(listing.damaged().keySet())) {
            return List.of(); // a corrupt backup may need any object
        }
        Set<String> names = new TreeSet<>();
        objectsOf(listing, backup -> numbers.contains(backup.number())).forEach(names::add);
        objectsOf(listing, backup -> !numbers.contains(backup.number())).forEach(names::remove);
        return names.stream()
                .filter(name -> objects.isLocal() || !isOfThisGeneration(name))
                .toList();
    }

    private static Stream<String> objectsOf(
            RepositoryListing listing, Predicate<StoredBackup> isWanted) {
        return listing.backups().stream()
                .filter(isWanted)
                .flatMap(StoredBackup::references)
                .distinct()
                .flatMap(file -> file.objects().stream());
    }

    boolean isOfThisGeneration(String name) {
        return Chunk.isName(name) && Chunk.named(name, 0).generation() == generation();
    }

    /**
     * Commits the head again if the {@link Uplink} needs to measure the latency. A backup of the
     * tables makes no other commit until its end.
     */
    public void measureLatencyIfDue() throws ObjectStore.Failure {
        try {
            if (objects.uplink().needsMeasurement()) {
                catalog.beat();
            }
        } catch (IOException e) {
            throw new ObjectStore.Failure(e);
        }
    }

    /** Notes that an upload may have been interrupted, by a failure or the end of a process. */
    public void expectLeftovers() {
        leftovers = objects.isLocal() ? null : new HashMap<>();
    }

    /**
     * Returns the chunks of a file that an interrupted upload may have left, as their stored sizes
     * by offset. An upload resumes by cutting the file at the same offsets.
     *
     * @param file the file's name in the store
     */
    public NavigableMap<Long, Long> leftovers(String file) throws IOException {
        if (leftovers != null && !leftovers.containsKey(file)) {
            leftovers.put(file, objects.chunksOf(file, generation()));
        }
        return leftovers == null
                ? Collections.emptyNavigableMap()
                : Objects.requireNonNull(leftovers.get(file));
    }

    /** Drops the cached files, whose chunks may be about to be deleted. */
    void forgetFiles() {
        known = null;
    }

    /** Notes that a {@link Deletion} has found all unreferenced chunks. */
    void forgetLeftovers() {
        leftovers = null;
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
