package dev.logkv.engine.backup.repository;

import dev.logkv.BackupStorage;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.base.fs.Directory;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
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
    private @Nullable Takeover writer;
    private boolean isLocked;

    /** The results of {@link #leftovers} by file name; null if no upload has been interrupted. */
    private @Nullable Map<String, NavigableMap<Long, Long>> leftovers;

    /** A change that needs room in the repository. */
    public interface Commit {
        void run() throws IOException;
    }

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

    /** Makes this the repository of a store's backups, with the metadata that is already known. */
    Repository attach(Takeover takeover, Map<String, StoredBackup> decoded) {
        writer = takeover;
        catalog.decoded = decoded;
        return this;
    }

    public Takeover writer() {
        return Objects.requireNonNull(writer);
    }

    /** Returns the store that is backed up. */
    public Source source() {
        return writer().source();
    }

    /** Returns the series of the store that is backed up, or else that of the last claim. */
    public long series() throws IOException {
        return writer != null
                ? writer.series()
                : contents().roster().holder().map(Member::series).orElse(0L);
    }

    /** Returns the backups that the writer may prune; the last is its newest, if it has one. */
    public List<StoredBackup> kept() throws IOException {
        return contents().keptBy(series());
    }

    /** Notes that another process has locked the directory. */
    Repository noteLock() {
        isLocked = true;
        return this;
    }

    /** Returns whether another writer has neither released the repository nor lost its lock. */
    boolean isHeld() throws IOException {
        return objects.isLocal() ? isLocked : !head().isReleased();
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
            throw Reports.advised(
                    loss, "; see 'logkv backups %s'".formatted(objects.storage().location()));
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
        if (writer != null) {
            writer.claimed(head());
        }
        expectLeftovers();
        contents = null;
        known = null;
        if (isSlowToList()) {
            objects.assume(referenced());
        } else {
            objects.refresh();
        }
    }

    /**
     * Becomes the writer for a prune, and returns false if there is no room for that. It does not
     * write to a directory.
     */
    public boolean tryClaimToPrune() throws IOException {
        // Refuse to prune if the head is lost: only a new backup of the store can show which
        // objects are still needed.
        intactHead();
        try {
            if (catalog.hasFiles()) {
                objects.refresh();
            } else {
                claim(found -> found.with(Head.Use.BRIEF));
            }
            return true;
        } catch (BackupStorage.Full noRoom) {
            return false;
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
            boolean isTip =
                    backup.lineage().series() == series()
                            && next.of(series()).getLast().equals(backup);
            Roster roster =
                    isTip && writer != null
                            ? writer.counted(contents().roster(), backup)
                            : catalog.chain().head().roster();
            contents = null; // unknown if the commit fails
            catalog.put(backup, roster, isTip);
            contents = next.with(roster);
        } catch (IOException e) {
            throw new ObjectStore.Failure(e);
        }
    }

    void commit(Roster roster) throws IOException {
        contents = null;
        catalog.put(roster);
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
                known = null;
                if (!tryCommit(() -> catalog.remove(numbers))) {
                    catalog.discard(numbers);
                }
            }
            return exclusion != null;
        }
    }

    /** Runs a commit, and returns false if the repository is too full for it. */
    public boolean tryCommit(Commit commit) throws IOException {
        if (!catalog.mayCommit()) {
            return false; // there was no room for the claim
        }
        try {
            commit.run();
            return true;
        } catch (IOException e) {
            if (ObjectStore.isFull(e) && catalog.chain().isSettled()) {
                return false;
            }
            throw e;
        }
    }

    /** See {@link BackupCatalog#seal}. */
    public void seal() throws IOException {
        RepositoryListing before = contents;
        contents = null; // unknown if the commit fails
        contents = catalog.seal() ? null : before;
    }

    /**
     * Commits the head again if the {@link Uplink} needs to measure the latency. A backup of the
     * tables makes no other commit until its end.
     */
    public void measureLatencyIfDue() throws ObjectStore.Failure {
        beatIf(objects.uplink().needsMeasurement());
    }

    /** Commits the head again if a heartbeat is due within some milliseconds. */
    public void beatIfDue(long delayMillis) throws ObjectStore.Failure {
        beatIf(catalog.chain().isBeatDue(delayMillis));
    }

    private void beatIf(boolean isDue) throws ObjectStore.Failure {
        try {
            if (isDue) {
                catalog.put(head().roster());
            }
        } catch (IOException e) {
            throw new ObjectStore.Failure(e);
        }
    }

    /**
     * Stops relying on the objects that no backup refers to. While there is no room for a commit, a
     * prune deletes them without fencing this writer off.
     */
    public void forgetUnreferenced() throws IOException {
        objects.retain(referencedNames());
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
