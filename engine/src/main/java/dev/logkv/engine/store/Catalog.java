package dev.logkv.engine.store;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.engine.base.encoding.PrintableBytes;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.task.OutOfMemory;
import dev.logkv.engine.store.feed.FeedReader;
import dev.logkv.engine.store.read.Pin;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.write.Mutation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates, drops and looks up the buckets (column families) of a store. Thread-safe.
 *
 * <p>Buckets are recorded in the internal bucket 0, which maps each name to its id and the empty
 * name to the next id to allocate. Creating and dropping a bucket are therefore ordinary batches:
 * atomic, recovered from the log, and visible in snapshots.
 *
 * <p>Ids are never reused, because the data of a dropped bucket stays in the log for a while.
 */
final class Catalog {

    private static final byte[] NEXT_ID_KEY = {};

    private final StoreParts parts;
    private final StoreTypes types;

    /** Holds a bucket once its creation is committed. */
    private static final class Slot {
        volatile @Nullable StoreBucket bucket;
    }

    /**
     * The buckets by name. A slot is added before the commit, so that running out of memory cannot
     * leave a bucket in the log but not in this map. Modified only while synchronized on this.
     */
    private volatile Map<String, Slot> byName = new ConcurrentHashMap<>();

    private volatile int count;

    /** Whether {@link #byName} must be reloaded, because a failed commit may have taken effect. */
    private volatile boolean isStale;

    /** Guarded by this. */
    private int nextId = CatalogLayout.FIRST_ID;

    Catalog(StoreParts parts, StoreTypes types) {
        this.parts = parts;
        this.types = types;
    }

    /**
     * Loads the buckets from the store. Called before any other method, and again whenever another
     * process may have changed them.
     *
     * @throws LogKVException.Corruption if the catalog is malformed although its checksums are
     *     valid
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    synchronized void load() {
        Map<String, Slot> stored = new ConcurrentHashMap<>();
        Set<Integer> ids = new HashSet<>();
        try (Cursor cursor =
                parts.readPath()
                        .scanUntracked(CatalogLayout.CATALOG_ID, Range.all(), ReadPath.LATEST)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                CatalogLayout.CatalogEntry entry =
                        CatalogLayout.decode(key, cursor.value())
                                .orElseThrow(() -> malformed(PrintableBytes.of(key)));
                if (entry.isNextId()) {
                    nextId = entry.id();
                } else if (ids.add(entry.id())) {
                    String name = entry.name();
                    StoreBucket known = bucketIn(byName.get(name));
                    stored.computeIfAbsent(name, ignored -> new Slot()).bucket =
                            known != null && known.id() == entry.id()
                                    ? known
                                    : new StoreBucket(parts, name, entry.id(), types);
                } else {
                    throw malformed(PrintableBytes.of(key) + " has the same id as another bucket");
                }
            }
        }
        for (int id : ids) {
            if (id >= nextId) {
                throw malformed(
                        "bucket id %s is not below the next id to allocate, %s"
                                .formatted(id, nextId));
            }
        }
        byName.forEach((name, slot) -> {
            StoreBucket bucket = slot.bucket;
            if (bucket != null && bucketIn(stored.get(name)) != bucket) {
                bucket.dropped(parts.readPath().visibleSequence());
            } else if (bucket != null) {
                bucket.dropping(false);
            }
        });
        byName = stored;
        count = stored.size();
        isStale = false;
    }

    private static LogKVException.Corruption malformed(String what) {
        return new LogKVException.Corruption("the catalog of buckets", 0, what);
    }

    @Nullable StoreBucket find(String name) {
        reloadIfStale();
        return bucketIn(byName.get(name));
    }

    private void reloadIfStale() {
        if (isStale) {
            parts.writePath().settleDoubt();
            load();
        }
    }

    private static @Nullable StoreBucket bucketIn(@Nullable Slot slot) {
        return slot == null ? null : slot.bucket;
    }

    StoreBucket getOrCreate(String name) {
        StoreBucket existing = find(name);
        return existing != null ? existing : create(name);
    }

    private synchronized StoreBucket create(String name) {
        StoreBucket existing = find(name);
        if (existing != null) {
            return existing;
        }
        int id = nextId;
        if (id == Integer.MAX_VALUE) {
            throw new IllegalStateException(
                    "cannot create a bucket: all bucket ids have been used");
        }
        BatchBuilder batch = BatchBuilder.of(parts);
        batch.add(
                OperationKind.PUT,
                CatalogLayout.CATALOG_ID,
                encodeName(name),
                CatalogLayout.encodeId(id),
                Operation.NEVER);
        batch.add(
                OperationKind.PUT,
                CatalogLayout.CATALOG_ID,
                NEXT_ID_KEY,
                CatalogLayout.encodeId(id + 1),
                Operation.NEVER);
        StoreBucket created = new StoreBucket(parts, name, id, types);
        Slot slot = new Slot();
        byName.put(name, slot);
        // Advance first: if an error follows a successful commit, the id must not be reused.
        nextId = id + 1;
        try {
            commit(batch);
        } catch (Throwable failure) {
            byName.remove(name);
            throw failure;
        }
        slot.bucket = created;
        count = byName.size();
        return created;
    }

    synchronized boolean drop(String name) {
        StoreBucket bucket = find(name);
        if (bucket == null) {
            return false;
        }
        BatchBuilder batch = BatchBuilder.of(parts);
        batch.add(
                OperationKind.DELETE,
                CatalogLayout.CATALOG_ID,
                encodeName(name),
                Mutation.NO_VALUE,
                Operation.NEVER);
        // Delete the bucket's contents; compaction reclaims the space.
        batch.add(
                OperationKind.DELETE_RANGE,
                bucket.id(),
                Mutation.NO_VALUE,
                Mutation.NO_VALUE,
                Operation.NEVER);
        // Reject writers first: data written after the drop would be unreachable.
        bucket.dropping(true);
        try {
            long sequence = commit(batch);
            byName.remove(name);
            count = byName.size();
            bucket.dropped(sequence);
            return true;
        } catch (Throwable failure) {
            // Keep rejecting writes if the drop may have taken effect, because they would be lost.
            bucket.dropping(isStale);
            throw failure;
        }
    }

    /** Returns the bucket names, sorted by their UTF-8 bytes. */
    List<String> names() {
        reloadIfStale();
        List<String> names = new ArrayList<>(byName.keySet());
        names.removeIf(name -> find(name) == null);
        names.sort(
                Comparator.comparing(
                        name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned));
        return names;
    }

    int count() {
        return count;
    }

    /**
     * Returns the bucket names by id, with the sequence number at which they were read. It reads
     * the store instead of {@link #byName}, because a new bucket reaches the log before it reaches
     * that map.
     */
    FeedReader.Buckets buckets() {
        Map<Integer, String> names = new HashMap<>();
        ReadPath latest = parts.readPath();
        try (Pin now = latest.snapshot(null, 0);
                Cursor cursor =
                        latest.of(now)
                                .scan(CatalogLayout.CATALOG_ID, Range.all(), now.sequence())) {
            while (cursor.next()) {
                CatalogLayout.decode(cursor.key(), cursor.value())
                        .filter(entry -> !entry.isNextId())
                        .ifPresent(entry -> names.put(entry.id(), entry.name()));
            }
            return new FeedReader.Buckets(names, now.sequence());
        }
    }

    private long commit(BatchBuilder batch) {
        try {
            return parts.groupCommit().write(batch.finish(), parts.options().durability());
        } catch (Throwable failure) {
            // Set the flag first, in case the check below also runs out of memory or stack.
            isStale = true;
            isStale = failure instanceof StackOverflowError || OutOfMemory.caused(failure);
            throw failure;
        }
    }

    private static byte[] encodeName(String name) {
        byte[] bytes = CatalogLayout.encodeName(name);
        if (bytes.length == 0 || bytes.length > LogKV.BUCKET_NAME_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "bucket name is %,d bytes; must be at most %,d",
                            bytes.length,
                            LogKV.BUCKET_NAME_BYTES_MAX));
        }
        if (!new String(bytes, StandardCharsets.UTF_8).equals(name)) {
            throw new IllegalArgumentException(
                    "bucket name contains an unpaired surrogate, which UTF-8 cannot encode");
        }
        return bytes;
    }
}
