package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.Migration;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.TypedBucket;
import dev.logkv.engine.index.Rows.IndexRow;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Opens the typed buckets of a store. Thread-safe. */
public final class TypedBuckets {

    /** The bucket of the {@link Rows}. On disk: never rename. */
    public static final String TYPES = ".types";

    /** The bucket of all index entries. On disk: never rename. */
    static final String INDEXES = ".indexes";

    private final Host host;

    /** Changed only under the monitor, which is taken before that of a value. */
    private final Map<String, BucketIndexes> open = new ConcurrentHashMap<>();

    /** The greatest id that an index has had since the store was opened. */
    private final AtomicInteger lastId = new AtomicInteger();

    // The handles for writing to the internal buckets, once a writable store needs them.
    private volatile @Nullable Bucket types;
    private volatile @Nullable Bucket entries;

    public TypedBuckets(Host host) {
        this.host = host;
    }

    /** See {@link dev.logkv.LogKV#bucket(String, KeyCodec, Codec, List, List)}. */
    public <K, V> TypedBucket<K, V> open(
            String name,
            KeyCodec<K> keys,
            Codec<V> values,
            List<? extends Index<? super V, ?>> indexes,
            List<Migration<V>> migrations) {
        if (name.isEmpty() || isInternal(name)) {
            throw new IllegalArgumentException(
                    "a typed bucket needs a name other than '', '%s' and '%s'"
                            .formatted(TYPES, INDEXES));
        }
        List<String> names = indexes.stream().map(Index::name).toList();
        if (names.stream().distinct().count() < names.size()) {
            throw new IllegalArgumentException("two indexes have the same name: " + names);
        }
        if (migrations.stream().map(Migration::number).distinct().count() < migrations.size()) {
            throw new IllegalArgumentException("two migrations have the same number");
        }
        return new Opening<>(find(name), keys, values, indexes, migrations).open();
    }

    /** Returns whether a bucket is one of the two that hold codecs and indexes. */
    public static boolean isInternal(String name) {
        return name.equals(TYPES) || name.equals(INDEXES);
    }

    @SuppressWarnings("ReferenceEquality") // a bucket that is created again has a new handle
    private synchronized BucketIndexes find(String name) {
        if (!host.isForReading()) {
            if (types == null) {
                Bucket rows = internal(TYPES);
                readIds(rows);
                types = rows;
            }
            if (host.db().findBucket(name) == null) { // a drop may have left its rows
                host.write(batch -> forget(batch, name));
            }
        }
        Bucket records = host.db().bucket(name);
        return open.compute(
                name,
                (ignored, known) ->
                        known != null && known.records() == records
                                ? known
                                : new BucketIndexes(this, records));
    }

    /**
     * Finds the greatest id, and forgets each index whose id another one has, as after an import.
     */
    private void readIds(Bucket rows) {
        var ids = new HashSet<Integer>();
        Map<List<Object>, IndexRow> clashing = Rows.indexes(rows);
        clashing.values().removeIf(row -> ids.add(row.id()));
        ids.forEach(id -> lastId.accumulateAndGet(id, Math::max));
        host.write(
                batch ->
                        clashing.keySet()
                                .forEach(names -> batch.delete(rows, Rows.KEYS.encode(names))));
    }

    private Bucket internal(String name) {
        Bucket bucket = host.db().bucket(name);
        host.refuseWrites(bucket, true);
        return host.unguarded(bucket);
    }

    /**
     * Revokes the tokens of a bucket's indexes, before a write bypasses them. Returns whether any
     * had one.
     */
    public boolean revoke(String name) {
        Bucket stored = host.db().findBucket(TYPES);
        long token = stored == null ? Host.NO_TOKEN : host.token();
        if (stored == null || token == Host.NO_TOKEN) {
            return false;
        }
        Bucket rows = host.unguarded(stored);
        Map<List<Object>, IndexRow> trusted = Rows.indexes(rows, name);
        trusted.values().removeIf(row -> !row.hasToken(token));
        host.write(
                batch -> {
                    batch.useDeletionReserve(); // the write may be a deletion on a full disk
                    trusted.forEach(
                            (names, row) ->
                                    batch.put(
                                            rows,
                                            Rows.KEYS.encode(names),
                                            Rows.INDEXES.encode(row.withToken(Host.NO_TOKEN))));
                });
        return !trusted.isEmpty();
    }

    /** Rebuilds a bucket's indexes, after a write of bytes has raced with their declaration. */
    public void bypassed(String name) {
        BucketIndexes bucket = open.get(name);
        if (bucket != null) {
            revoke(name);
            bucket.build(true, ProgressListener.NONE);
        }
    }

    /**
     * Drops a bucket, and then its codecs and indexes. These need a batch of their own, because the
     * consumers of feeds expect a drop to be alone in its batch.
     *
     * @param drop drops the bucket itself, and returns whether it existed
     */
    public synchronized boolean drop(String name, BooleanSupplier drop) {
        if (host.isForReading() || isInternal(name)) {
            return drop.getAsBoolean();
        }
        BucketIndexes bucket = open.get(name);
        synchronized (bucket == null ? this : bucket) {
            revoke(name); // a crash may leave the indexes to a new bucket of this name
            boolean existed = drop.getAsBoolean();
            if (bucket != null) {
                bucket.dropped();
                open.remove(name);
            }
            host.write(batch -> forget(batch, name));
            return existed;
        }
    }

    private void forget(Batch batch, String name) {
        Bucket stored = host.db().findBucket(TYPES);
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
        Bucket storedEntries = host.db().findBucket(INDEXES);
        if (storedEntries != null) {
            for (IndexRow row : Rows.indexes(rows, name).values()) {
                batch.deleteRange(host.unguarded(storedEntries), Range.prefix(row.prefix()));
            }
        }
    }

    Host host() {
        return host;
    }

    Bucket types() {
        return requireNonNull(types);
    }

    Bucket entries() {
        Bucket known = entries;
        if (known == null) {
            known = internal(INDEXES);
            entries = known;
        }
        return known;
    }

    int newId() {
        return lastId.incrementAndGet();
    }
}
