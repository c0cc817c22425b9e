package dev.logkv.engine.store;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.engine.codec.PrintableBytes;
import dev.logkv.engine.entry.CatalogLayout;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.OperationKind;
import dev.logkv.engine.feed.FeedReader;
import dev.logkv.engine.write.Mutation;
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
 * The buckets of a store. They are kept in a bucket of their own, with the id 0, that users cannot
 * reach: the name of a bucket gives its id, and the empty name the next id to give out. So creating
 * and dropping are ordinary batches, with everything that those have: atomic, recovered, visible in
 * snapshots.
 *
 * <p>An id is never given out twice, because what is in a dropped bucket stays in the log for a
 * while.
 */
final class Catalog {

    private static final byte[] NEXT_ID_KEY = {};

    private final StoreParts parts;

    /** Holds a bucket once its creation is committed. */
    private static final class Slot {
        volatile @Nullable StoreBucket bucket;
    }

    /**
     * A slot is added before the commit, so that no lack of memory can come between the log and
     * this. Changed with this locked.
     */
    private volatile Map<String, Slot> byName = new ConcurrentHashMap<>();

    private volatile int count;

    /** Guarded by this. */
    private int nextId = CatalogLayout.FIRST_ID;

    Catalog(StoreParts parts) {
        this.parts = parts;
    }

    /**
     * Reads the buckets that the store has: before anybody else calls, and again when another
     * process may have changed them.
     *
     * @throws LogKVException.Corruption if that is not what a store writes, though its checksums
     *     are right
     */
    synchronized void load() {
        Map<String, Slot> stored = new ConcurrentHashMap<>();
        Set<Integer> ids = new HashSet<>();
        try (Cursor cursor = parts.readPath().glance(CatalogLayout.CATALOG_ID, Range.all())) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                CatalogLayout.CatalogEntry entry =
                        CatalogLayout.decode(key, cursor.value())
                                .orElseThrow(() -> malformed(PrintableBytes.of(key)));
                if (entry.isNextId()) {
                    nextId = entry.id();
                } else if (ids.add(entry.id())) {
                    String name = entry.name();
                    StoreBucket known = find(name);
                    stored.computeIfAbsent(name, _ -> new Slot()).bucket =
                            known != null && known.id() == entry.id()
                                    ? known
                                    : new StoreBucket(parts, name, entry.id());
                } else {
                    throw malformed(PrintableBytes.of(key) + ", whose id another bucket has");
                }
            }
        }
        for (int id : ids) {
            if (id >= nextId) {
                throw malformed("bucket %s, and %s is to be the next".formatted(id, nextId));
            }
        }
        byName.forEach(
                (name, slot) -> {
                    StoreBucket bucket = slot.bucket;
                    if (bucket != null && bucketIn(stored.get(name)) != bucket) {
                        bucket.dropped(parts.readPath().visibleSequence());
                    }
                });
        byName = stored;
        count = stored.size();
    }

    private static LogKVException.Corruption malformed(String what) {
        return new LogKVException.Corruption("the catalog of buckets", 0, what);
    }

    @Nullable StoreBucket find(String name) {
        return bucketIn(byName.get(name));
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
            throw new IllegalStateException("all ids of buckets were given out");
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
        StoreBucket created = new StoreBucket(parts, name, id);
        Slot slot = new Slot();
        byName.put(name, slot);
        // First: when an error comes after the commit, no other bucket may get the same keys.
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
        // What is in it goes with it, and merges give the space back.
        batch.add(
                OperationKind.DELETE_RANGE,
                bucket.id(),
                Mutation.NO_VALUE,
                Mutation.NO_VALUE,
                Operation.NEVER);
        // Writers are turned away first: what is written after the drop would be nowhere.
        bucket.dropping(true);
        try {
            long sequence = commit(batch);
            byName.remove(name);
            count = byName.size();
            bucket.dropped(sequence);
            return true;
        } catch (Throwable failure) {
            bucket.dropping(false);
            throw failure;
        }
    }

    /** Returns the names, in the order of their bytes. */
    List<String> names() {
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
     * Returns all buckets by their ids, with the number at which that is so. From the store itself:
     * whoever creates a bucket is in the log before this knows of it.
     */
    FeedReader.Buckets buckets() {
        Map<Integer, String> names = new HashMap<>();
        Beginning now = Beginning.ofSnapshot(parts);
        try (Cursor cursor =
                now.readPath().scan(CatalogLayout.CATALOG_ID, Range.all(), now.sequence())) {
            while (cursor.next()) {
                CatalogLayout.decode(cursor.key(), cursor.value())
                        .filter(entry -> !entry.isNextId())
                        .ifPresent(entry -> names.put(entry.id(), entry.name()));
            }
            return new FeedReader.Buckets(names, now.sequence());
        } finally {
            now.end();
        }
    }

    private long commit(BatchBuilder batch) {
        return parts.groupCommit().write(batch.finish(), parts.options().durability());
    }

    private static byte[] encodeName(String name) {
        byte[] bytes = CatalogLayout.encodeName(name);
        if (bytes.length == 0 || bytes.length > LogKV.BUCKET_NAME_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "bucket name of %,d bytes, at most %,d",
                            bytes.length,
                            LogKV.BUCKET_NAME_BYTES_MAX));
        }
        if (!new String(bytes, StandardCharsets.UTF_8).equals(name)) {
            throw new IllegalArgumentException(
                    "bucket name with an unpaired surrogate, which UTF-8 cannot encode");
        }
        return bytes;
    }
}
