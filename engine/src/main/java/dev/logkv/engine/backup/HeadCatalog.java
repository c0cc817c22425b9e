package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of an object store or an encrypted directory. The metadata of each backup is a chunk,
 * and the {@link Head} lists these, so a missing one is noticed. The growing log of the newest
 * backup is described in the head itself, which keeps a commit small.
 */
final class HeadCatalog implements BackupCatalog {
    private final ObjectStore store;
    private final HeadChain chain;

    /** The decoded chunks by name, so that each is downloaded once. */
    private final Map<String, StoredBackup> decoded = new HashMap<>();

    private boolean isWriter;

    HeadCatalog(ObjectStore store, UUID writer) {
        this.store = store;
        this.chain = new HeadChain(store, writer);
    }

    /** See {@link HeadChain#load}. */
    Head load() throws IOException {
        return chain.load();
    }

    long headNumber() {
        return chain.number();
    }

    @Override
    public RepositoryListing read() throws IOException {
        if (isWriter) {
            chain.confirm();
            return listing(chain.head());
        }
        try {
            Head head = chain.load();
            while (true) {
                RepositoryListing listing = listing(head);
                if (listing.damaged().isEmpty() || chain.load().generation() == head.generation()) {
                    return listing;
                }
                head = chain.head(); // the missing backups may have been pruned meanwhile
            }
        } catch (LogKVException.Corruption lost) {
            return withoutHead(lost);
        }
    }

    private RepositoryListing listing(Head head) throws IOException {
        Set<String> names = objects();
        decoded.keySet().retainAll(names);
        RepositoryListing.Builder listing = download(names);
        StoredBackup grown = grown(head);
        if (grown != null) {
            listing.add(grown);
        }
        return listing.build();
    }

    /**
     * Returns the backups that can still be restored by number. The head counts as a corrupt newest
     * backup.
     */
    private RepositoryListing withoutHead(LogKVException.Corruption lost) throws IOException {
        List<String> names =
                store.names("").stream().filter(RepositoryFiles::isBackupChunk).toList();
        RepositoryListing.Builder listing = download(names);
        decoded.values().stream()
                .sorted(Comparator.comparingLong(StoredBackup::sequence))
                .forEach(listing::add);
        listing.addDamaged(listing.build().nextNumber(), lost);
        return listing.build();
    }

    private RepositoryListing.Builder download(Collection<String> names) throws IOException {
        var listing = new RepositoryListing.Builder();
        try (Transfers transfers = store.transfers(Progress.none())) {
            for (String name : names) {
                StoredBackup known = decoded.get(name);
                if (known != null) {
                    listing.add(known);
                } else {
                    transfers.submit(() -> fetch(name, listing), Runnable::run);
                }
            }
            transfers.finish();
        }
        return listing;
    }

    /** Reads a chunk on any thread, and returns the action that records the outcome. */
    private Runnable fetch(String name, RepositoryListing.Builder listing) throws IOException {
        long number = RepositoryFiles.storeNumber(name);
        try {
            StoredBackup backup = BackupFormat.read(store.read(name), number);
            return () -> decoded.put(name, listing.add(backup));
        } catch (LogKVException.Corruption problem) {
            return () -> listing.addDamaged(number, problem);
        }
    }

    /** Returns the newest backup if it is readable and has outgrown its chunk. */
    private @Nullable StoredBackup grown(Head head) {
        StoredBackup base =
                head.growth().length == 0 ? null : decoded.get(name(head.backups().lastEntry()));
        return base == null ? null : BackupFormat.withGrowth(base, head.growth());
    }

    @Override
    public void claim(Head.Claim claim) throws IOException {
        chain.claim(claim);
        isWriter = true;
    }

    @Override
    public void put(StoredBackup backup) throws IOException {
        Head head = chain.head();
        long newest = head.backups().isEmpty() ? 0 : head.backups().lastKey();
        if (backup.number() == newest) {
            chain.commit(head.with(head.backups(), BackupFormat.growthBytes(backup)));
            return;
        }
        SortedMap<Long, Chunk> backups = new TreeMap<>(head.backups());
        StoredBackup grown = grown(head);
        if (grown != null) {
            backups.put(newest, upload(grown));
        }
        backups.put(backup.number(), upload(backup));
        chain.commit(head.with(backups, new byte[0]));
    }

    private Chunk upload(StoredBackup backup) throws IOException {
        byte[] bytes = BackupFormat.toBytes(backup);
        var chunk = new Chunk(0, bytes.length, store.digest(bytes), generation());
        store.ensure(chunk.name(backup.name()), bytes);
        decoded.put(chunk.name(backup.name()), backup);
        return chunk;
    }

    @Override
    public void remove(List<Long> numbers) throws IOException {
        Head head = chain.head();
        SortedMap<Long, Chunk> backups = new TreeMap<>(head.backups());
        assert !numbers.contains(backups.lastKey()) : "the growth belongs to the newest backup";
        backups.keySet().removeAll(numbers);
        chain.commit(head.with(backups, head.growth()));
    }

    @Override
    public long generation() {
        return chain.head().generation();
    }

    @Override
    public void endGeneration() throws IOException {
        chain.commit(chain.head().inNextGeneration());
        chain.confirm();
    }

    @Override
    public Set<String> objects() {
        return chain.head().backups().entrySet().stream()
                .map(HeadCatalog::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String name(Map.Entry<Long, Chunk> backup) {
        return backup.getValue().name(RepositoryFiles.backupName(backup.getKey()));
    }

    @Override
    public void release() throws IOException {
        if (isWriter && chain.isSettled()) {
            chain.commit(chain.head().released());
        }
    }
}
