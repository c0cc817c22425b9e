package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Range;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import dev.logkv.engine.typed.codec.Schema;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The store's two internal buckets, which hold the metadata entries (<em>rows</em>) and the index
 * entries of all typed buckets. Thread-safe.
 */
final class SystemBuckets {

    /** No index has this id. On disk: never change. */
    private static final int SCRATCH_ID = 0;

    private final Host host;
    private final AtomicInteger lastScratch = new AtomicInteger();

    /** The id generator of each bucket, keyed by the bucket's untyped handle. */
    private final Map<Bucket, Ids> generators = new ConcurrentHashMap<>();

    /** The greatest id that an index has had since the store was opened. */
    private final AtomicInteger lastId = new AtomicInteger();

    // The handles for writing to the internal buckets. Each is null until it is first needed.
    private volatile @Nullable Bucket types;
    private volatile @Nullable Bucket entries;

    SystemBuckets(Host host) {
        this.host = host;
    }

    /**
     * Creates or opens the internal bucket that holds the metadata rows. Calls must not overlap.
     */
    void open() {
        if (types == null) {
            Bucket rows = internal(Rows.TYPES);
            readIds(rows);
            types = rows;
        }
    }

    /**
     * Returns the id generator of a bucket, which observes the bucket's writes from now on. Returns
     * null if the store is read-only, or has recorded no codecs for the bucket.
     */
    @Nullable Ids ids(Bucket records) {
        Ids known = generators.get(records);
        Bucket stored =
                known != null || host.isForReading() ? null : host.db().findBucket(Rows.TYPES);
        byte[] codecs =
                stored == null ? null : host.unguarded(stored).get(Rows.key(records.name(), ""));
        if (codecs == null) {
            return known;
        }
        var created = new Ids(host, records, Schema.parse(Rows.CODECS.decode(codecs).keys()));
        Bucket writable = host.unguarded(records);
        return generators.computeIfAbsent(
                records,
                absent -> {
                    if (created.hasIntegerKeys()) {
                        host.observe(records, created);
                        host.observe(writable, created);
                    }
                    return created;
                });
    }

    /**
     * Initializes {@link #lastId} from the stored indexes. If several indexes share an id, as can
     * happen after an import, deletes the rows of all but the first.
     */
    private void readIds(Bucket rows) {
        var ids = new HashSet<Integer>();
        Map<List<Object>, IndexRow> clashing = Rows.indexes(rows);
        clashing.values().removeIf(row -> ids.add(row.id()));
        ids.forEach(id -> lastId.accumulateAndGet(id, Math::max));
        host.write(batch ->
                clashing.keySet().forEach(names -> batch.delete(rows, Rows.KEYS.encode(names))));
    }

    private Bucket internal(String name) {
        Bucket bucket = host.db().bucket(name);
        host.refuseWrites(bucket, true);
        return host.unguarded(bucket);
    }

    /** Prepares a write that bypasses a bucket's indexes, and warns if it is the first. */
    void bypass(String name) {
        if (revoke(name)) {
            host.warn(
                    "a write to '%s' bypasses its indexes. The application rebuilds them at its next start"
                            .formatted(name));
        }
    }

    /**
     * Marks a bucket's indexes as untrusted by clearing their {@linkplain Host#token tokens},
     * before a write bypasses them. Returns whether any index had a valid token.
     */
    boolean revoke(String name) {
        Bucket stored = host.db().findBucket(Rows.TYPES);
        long token = stored == null ? Host.NO_TOKEN : host.token();
        if (stored == null || token == Host.NO_TOKEN) {
            return false;
        }
        Bucket rows = host.unguarded(stored);
        Map<List<Object>, IndexRow> trusted = Rows.indexes(rows, name);
        trusted.values().removeIf(row -> !row.hasToken(token));
        host.write(batch -> {
            // the bypassing write may be a delete on a full disk
            batch.useDeletionReserve();
            trusted.forEach((names, row) ->
                    batch.put(
                            rows,
                            Rows.KEYS.encode(names),
                            Rows.INDEXES.encode(row.withToken(Host.NO_TOKEN))));
        });
        return !trusted.isEmpty();
    }

    /** Adds the deletion of a dropped bucket's rows and index entries to a batch. */
    void forget(Batch batch, String name) {
        generators.keySet().removeIf(records -> records.name().equals(name));
        Bucket stored = host.db().findBucket(Rows.TYPES);
        if (stored == null) {
            return;
        }
        Bucket rows = host.unguarded(stored);
        Range own = Range.prefix(Rows.KEYS.prefix(name));
        if (rows.first(own) != null) {
            batch.deleteRange(rows, own);
        }
        for (byte[] key : List.of(Rows.historyKey(name), Rows.idKey(name))) {
            if (rows.get(key) != null) {
                batch.delete(rows, key);
            }
        }
        Bucket storedEntries = host.db().findBucket(Rows.ENTRIES);
        if (storedEntries != null) {
            for (IndexRow row : Rows.indexes(rows, name).values()) {
                batch.deleteRange(host.unguarded(storedEntries), Range.prefix(row.prefix()));
            }
        }
    }

    Bucket types() {
        return requireNonNull(types);
    }

    Bucket entries() {
        Bucket known = entries;
        if (known == null) {
            known = internal(Rows.ENTRIES);
            deleteScratch(known);
            entries = known;
        }
        return known;
    }

    int newIndexId() {
        return lastId.incrementAndGet();
    }

    /** Returns an unused key prefix for temporary entries among the index entries. */
    byte[] newScratchPrefix() {
        return Rows.join(
                Rows.IndexRow.prefixOf(SCRATCH_ID),
                Rows.IndexRow.prefixOf(lastScratch.incrementAndGet()));
    }

    /** Deletes the temporary entries that a crash has left. */
    private void deleteScratch(Bucket stored) {
        Range scratch = Range.prefix(Rows.IndexRow.prefixOf(SCRATCH_ID));
        if (lastScratch.get() == 0 && stored.first(scratch) != null) {
            host.write(batch -> batch.useDeletionReserve().deleteRange(stored, scratch));
        }
    }
}
