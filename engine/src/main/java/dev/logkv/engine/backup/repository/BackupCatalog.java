package dev.logkv.engine.backup.repository;

import static dev.logkv.engine.backup.format.RepositoryFiles.SEAL;

import dev.logkv.BackupStorage;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.BackupFormat;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.StoredBackup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records which backups a repository has. The metadata of each backup is a chunk, and the {@link
 * Head} lists these, so a missing one is noticed. The growing log of the writer's newest backup is
 * described in the head itself, which keeps a commit small. Each change is atomic, and durable when
 * it returns.
 *
 * <p>If a repository has no usable head, {@link HeadlessBackups} reconstructs the head, and the
 * next writer commits it. A commit takes disk space, so a directory in the older layout with
 * {@linkplain #hasFiles a file per backup} is pruned without being converted. Engine threads only;
 * not thread-safe.
 */
public final class BackupCatalog {
    private final ObjectStore store;
    private final HeadChain chain;

    /** The decoded chunks by name, so that each is downloaded once. */
    Map<String, StoredBackup> decoded = new HashMap<>();

    /**
     * The backups that were found by listing the objects; null if the last {@link #load} found a
     * usable head.
     */
    private @Nullable HeadlessBackups headless;

    /** The backups that were {@linkplain #discard discarded}, which the next commit omits. */
    private final Set<Long> discarded = new HashSet<>();

    /** The generation that the next commit starts, if it is above the head's. */
    private long nextGeneration;

    private boolean isLoaded;
    private boolean isWriter;

    BackupCatalog(ObjectStore store) {
        this.store = store;
        this.chain = new HeadChain(store);
    }

    /**
     * Returns the head that was last read or committed, loading it on first use.
     *
     * @throws IllegalArgumentException if the key is wrong
     */
    Head loaded() throws IOException {
        return isLoaded ? head() : load();
    }

    /**
     * Reads the newest head, or reconstructs it from the objects if it is missing or corrupt. Must
     * not be called after a successful {@link #claim}.
     */
    private Head load() throws IOException {
        isLoaded = false;
        discarded.clear();
        for (int attempt = 0; attempt < HeadChain.ATTEMPTS_MAX; attempt++) {
            LogKVException.Corruption corruption = null;
            try {
                if (chain.load()) {
                    headless = null;
                    isLoaded = true;
                    return chain.head();
                }
            } catch (LogKVException.Corruption e) {
                corruption = e;
            }
            HeadlessBackups found = HeadlessBackups.find(store, corruption);
            // A listing need not be atomic, so a head counts as lost only at the third attempt.
            if (found != null && (found.loss() == null || corruption != null || attempt >= 2)) {
                headless = found;
                isLoaded = true;
                return found.head();
            }
        }
        throw HeadChain.unreadable();
    }

    /** Returns why the last {@link #load} has had to rebuild the head, or null if it has not. */
    LogKVException.@Nullable Corruption loss() {
        return headless == null ? null : headless.loss();
    }

    /** Returns whether this is a directory with a file per backup, and without a head. */
    boolean hasFiles() {
        return headless != null && headless.hasFiles() && store.isLocal();
    }

    /** Returns the time of the newest backup without reading the others; 0 if it is unknown. */
    public long newestMillis() throws IOException {
        Head head = loaded();
        if (head.growth().length > 0) {
            return BackupFormat.madeMillis(head.growth());
        }
        var newest = new RepositoryListing.Builder();
        if (!head.backups().isEmpty()) {
            fetch(name(head.backups().lastEntry()), newest).run();
        }
        List<StoredBackup> found = newest.build().backups();
        return found.isEmpty() ? 0 : found.getLast().madeMillis();
    }

    /** Returns the head with the changes that wait for the next commit. */
    private Head head() {
        return headless == null
                ? chain.head().without(discarded).inGeneration(nextGeneration)
                : headless.head();
    }

    /** Returns whether the caller has claimed the repository, or has locked its directory. */
    boolean mayCommit() {
        return isWriter || store.isLocal();
    }

    private void commit(Head next) throws IOException {
        assert mayCommit();
        chain.commit(next);
        discarded.clear();
    }

    public HeadChain chain() {
        return chain;
    }

    /**
     * Returns the current backups. A lost head is reported as a corrupt backup that is newer than
     * all others. For a writer, this also completes a commit whose outcome is unknown.
     *
     * @throws LogKVException.UnsupportedFormat if a newer release wrote a backup
     */
    RepositoryListing read() throws IOException {
        if (isWriter) {
            chain.confirm();
            return listing();
        }
        load();
        while (true) {
            SortedMap<Long, Chunk> listed = head().backups();
            RepositoryListing listing = listing();
            // Backups that seem corrupt may have been pruned meanwhile, so retry if the head now
            // lists other backups.
            if (listing.damaged().isEmpty() || load().backups().equals(listed)) {
                return listing;
            }
        }
    }

    private RepositoryListing listing() throws IOException {
        Set<String> names = chunks();
        decoded.keySet().retainAll(names);
        var listing = new RepositoryListing.Builder();
        try (Job job = new Job(store, ProgressCounter.none())) {
            for (String name : names) {
                StoredBackup known = decoded.get(name);
                if (known != null) {
                    decoded.put(name, listing.add(known));
                } else {
                    job.submit(() -> fetch(name, listing), Runnable::run);
                }
            }
            job.finish();
        }
        if (headless == null && noteDiscarded(listing.build().damaged().keySet())) {
            return listing();
        }
        StoredBackup grown = grown(head());
        if (grown != null) {
            listing.add(grown);
        }
        LogKVException.Corruption loss = loss();
        if (loss != null) {
            listing.addDamaged(listing.build().nextNumber(), loss);
        }
        return listing.build().with(head().roster());
    }

    /** Notes which of some backups an earlier prune has discarded, and returns whether any was. */
    private boolean noteDiscarded(Collection<Long> numbers) throws IOException {
        if (numbers.isEmpty() || exists(SEAL)) {
            return false;
        }
        SortedMap<Long, Chunk> backups = head().backups();
        int before = discarded.size();
        for (Map.Entry<Long, Chunk> backup : backups.headMap(backups.lastKey()).entrySet()) {
            if (numbers.contains(backup.getKey()) && !exists(name(backup))) {
                discarded.add(backup.getKey());
            }
        }
        return discarded.size() > before;
    }

    /** Returns whether an object exists, even if it is archived or unreadable. */
    private boolean exists(String name) throws IOException {
        return store.names(name).contains(name);
    }

    /** Reads a chunk on any thread, and returns the action that records the outcome. */
    private Runnable fetch(String name, RepositoryListing.Builder listing) throws IOException {
        long number = RepositoryFiles.storeNumber(name);
        try {
            byte[] bytes = headless == null ? store.read(name) : headless.read(name);
            StoredBackup backup = BackupFormat.read(bytes, number);
            return () -> decoded.put(name, listing.add(backup));
        } catch (LogKVException.Corruption problem) {
            return () -> listing.addDamaged(number, problem);
        }
    }

    /**
     * Returns the growing backup with the longer log that the head records for it. Returns null if
     * the head records no such log, or the backup's metadata is unreadable.
     */
    private @Nullable StoredBackup grown(Head head) {
        Chunk chunk = head.growth().length == 0 ? null : head.backups().get(head.growing());
        StoredBackup base =
                chunk == null ? null : decoded.get(name(Map.entry(head.growing(), chunk)));
        return base == null ? null : BackupFormat.withGrowth(base, head.growth());
    }

    /** Makes the caller the only writer. It must {@link #read} afterwards. */
    void claim(Head.Claim claim) throws IOException {
        for (int attempt = 0; !isWriter; attempt++) {
            if (attempt == HeadChain.ATTEMPTS_MAX) {
                throw new IOException(
                        "cannot take over the repository, because another writer keeps changing its head (its list of backups)");
            }
            Head found = attempt == 0 ? loaded() : load();
            Head next = claim.apply(found);
            Optional<Head.Owner> holder = found.roster().holder().map(Member::id);
            boolean isSame = holder.equals(next.roster().holder().map(Member::id));
            if (!store.isLocal() && !found.isReleased() && !isSame && !found.backups().isEmpty()) {
                // The old writer may still be deleting chunks of this generation to make room.
                next = next.inGeneration(found.generation() + 1);
            }
            HeadlessBackups former = headless;
            if (former != null) {
                former.prepareHead();
                isWriter = chain.claim(next, former.loss() != null);
            } else {
                // In a directory, skip the commit if the roster and leaders are unchanged. The lock
                // already excludes other writers, and the disk may be too full for a commit.
                isWriter =
                        (store.isLocal()
                                        && next.roster().equals(found.roster())
                                        && next.leaders().equals(found.leaders()))
                                || chain.claim(next, false);
            }
            if (isWriter && former != null) {
                headless = null;
                former.finish();
            }
        }
    }

    /**
     * Adds or replaces a backup.
     *
     * @param isTip whether it is the writer's newest, whose later changes go into the head
     */
    void put(StoredBackup backup, Roster roster, boolean isTip) throws IOException {
        if (hasFiles()) {
            store.storage().put(backup.name(), BackupFormat.toBytes(backup));
            return;
        }

        Head head = head().with(roster);
        if (backup.number() == head.growing()) {
            commit(head.with(head.backups(), head.growing(), BackupFormat.growthBytes(backup)));
            return;
        }
        SortedMap<Long, Chunk> backups = new TreeMap<>(head.backups());
        StoredBackup grown = grown(head);
        if (grown != null) {
            backups.put(grown.number(), upload(grown));
        }
        backups.put(backup.number(), upload(backup));
        commit(head.with(backups, isTip ? backup.number() : head.growing(), new byte[0]));
    }

    /**
     * Uploads again the metadata chunks that are missing from the last listing of the objects, if
     * their content is still in memory.
     */
    void repair() throws IOException {
        Head head = head();
        SortedMap<Long, Chunk> backups = new TreeMap<>(head.backups());
        for (Map.Entry<Long, Chunk> entry : head.backups().entrySet()) {
            StoredBackup known = decoded.get(name(entry));
            if (known != null && !store.isListed(name(entry))) {
                backups.put(entry.getKey(), upload(known));
                store.warnings.add(
                        "%s was missing or archived in %s, and has been uploaded again"
                                .formatted(name(entry), store.storage().location()));
            }
        }
        if (!backups.equals(head.backups())) {
            commit(head.with(backups, head.growing(), head.growth()));
        }
    }

    private Chunk upload(StoredBackup backup) throws IOException {
        byte[] bytes = BackupFormat.toBytes(backup);
        var chunk = new Chunk(0, bytes.length, store.digest(bytes), generation());
        store.ensure(chunk.name(backup.name()), bytes);
        decoded.put(chunk.name(backup.name()), backup);
        return chunk;
    }

    void remove(List<Long> numbers) throws IOException {

        if (hasFiles()) {
            store.storage().delete(numbers.stream().map(RepositoryFiles::backupName).toList());
        } else {
            commit(head().without(numbers));
        }
    }

    /**
     * Removes backups without a write, for which a full repository has no room. Once the {@link
     * RepositoryFiles#SEAL} is deleted, every reader omits the backups whose metadata is missing.
     */
    void discard(List<Long> numbers) throws IOException {
        List<String> metadata =
                head().backups().entrySet().stream()
                        .filter(backup -> numbers.contains(backup.getKey()))
                        .map(BackupCatalog::name)
                        .toList();
        for (List<String> names : List.of(List.of(SEAL), metadata)) {
            chain.confirm();
            names.forEach(store::forget);
            store.storage().delete(names);
        }
        discarded.addAll(numbers);
        metadata.forEach(decoded::remove);
    }

    /**
     * Commits the removal of the discarded backups, and writes the {@link RepositoryFiles#SEAL}, if
     * the last listing of the objects lacks it. Returns whether it did.
     */
    boolean seal() throws IOException {
        if (hasFiles() || store.isListed(SEAL)) {
            return false;
        }
        // Another writer may have discarded backups whose metadata is still cached here.
        SortedMap<Long, Chunk> unlisted = new TreeMap<>(head().backups());
        unlisted.entrySet().removeIf(backup -> store.isListed(name(backup)));
        var _ = noteDiscarded(unlisted.keySet());
        if (!discarded.isEmpty()) {
            commit(head());
        }
        byte[] content = SEAL.getBytes(StandardCharsets.US_ASCII);
        store.storage().put(SEAL, content);
        store.record(SEAL, content.length);
        return true;
    }

    /**
     * Commits the head with a roster. Even without a change, that shows that the writer is alive.
     */
    void put(Roster roster) throws IOException {
        commit(head().with(roster));
    }

    /**
     * Returns the current generation, a counter that is part of the name of each new chunk. A
     * writer may refer only to chunks of this generation, and to the chunks of the current backups.
     */
    long generation() {
        return head().generation();
    }

    /**
     * Starts a new {@link #generation}. No other writer can then refer to the chunks that are
     * unreferenced now, so they are safe to delete.
     */
    void endGeneration() throws IOException {
        commit(head().inGeneration(generation() + 1));
        chain.confirm();
    }

    /** Starts a new {@link #generation} with the next commit. */
    void abandonGeneration() {
        nextGeneration = generation() + 1;
    }

    /** Returns the objects that the catalog itself needs. */
    Stream<String> objects() {
        return chunks().stream().map(name -> hasFiles() ? Chunk.storeName(name) : name);
    }

    private Set<String> chunks() {
        return head().backups().entrySet().stream()
                .map(BackupCatalog::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static String name(Map.Entry<Long, Chunk> backup) {
        return backup.getValue().name(RepositoryFiles.backupName(backup.getKey()));
    }

    /**
     * Records in the head that the writer has finished. A directory needs no such record, because
     * releasing its lock has the same effect.
     */
    void release() throws IOException {
        if (isWriter && chain.isSettled() && !store.isLocal()) {
            try {
                commit(head().with(Head.Use.RELEASED));
            } catch (BackupStorage.Full noRoom) {
                // The next writer has no room either, and then finds the head silent.
            }
        }
    }
}
