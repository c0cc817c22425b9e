package dev.logkv.engine.typed.bucket;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.Migration;
import dev.logkv.ProgressListener;
import dev.logkv.TypedBucket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Opens the typed buckets of a store. Thread-safe. */
public final class TypedBuckets {

    private final Host host;
    private final SystemBuckets system;

    /**
     * The open typed buckets, by name. Modified only under this object's monitor, which is taken
     * before the monitor of a {@link StoredBucket}.
     */
    private final Map<String, IndexLifecycle> open = new ConcurrentHashMap<>();

    public TypedBuckets(Host host) {
        this.host = host;
        this.system = new SystemBuckets(host);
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
                            .formatted(Rows.TYPES, Rows.ENTRIES));
        }
        List<String> names = indexes.stream().map(Index::name).toList();
        if (names.stream().distinct().count() < names.size()) {
            throw new IllegalArgumentException("two indexes have the same name: " + names);
        }
        var plan = new MigrationPlan<>(name, keys, values, migrations);
        return new TypedBucketOpener<>(find(name), plan, indexes).open();
    }

    /** See {@link dev.logkv.LogKV#dropIndex}. */
    public boolean dropIndex(String bucket, String index) {
        if (host.db().findBucket(Rows.TYPES) == null
                || bucket.isEmpty()
                || isInternal(bucket)
                || host.db().findBucket(bucket) == null) {
            return false;
        }
        IndexLifecycle lifecycle = find(bucket);
        lifecycle.bucket.checkWritable();
        return lifecycle.changeLock.call(() -> lifecycle.indexes.drop(index));
    }

    /** Returns whether a bucket is one of the two that hold codecs and indexes. */
    public static boolean isInternal(String name) {
        return name.equals(Rows.TYPES) || name.equals(Rows.ENTRIES);
    }

    @SuppressWarnings("ReferenceEquality") // a bucket that is created again has a new handle
    private synchronized IndexLifecycle find(String name) {
        if (!host.isForReading()) {
            system.open();
            // An interrupted drop may have left metadata under this name, so delete it.
            if (host.db().findBucket(name) == null) {
                host.write(batch -> system.forget(batch, name));
            }
        }
        Bucket records = host.db().bucket(name);
        return open.compute(
                name,
                (ignored, known) ->
                        known != null && known.bucket.records() == records
                                ? known
                                : new IndexLifecycle(new StoredBucket(host, system, records)));
    }

    /**
     * Prepares a bucket for its first untyped write, which bypasses the indexes. Makes the id
     * generator observe the bucket's writes, and marks the indexes as untrusted.
     */
    public void beforeFirstWrite(Bucket records) {
        system.ids(records);
        system.bypass(records.name());
    }

    /**
     * Rebuilds a bucket's indexes. Called if they were declared while an untyped write, which does
     * not update indexes, was in progress.
     */
    public void bypassed(String name) {
        IndexLifecycle lifecycle = open.get(name);
        if (lifecycle != null) {
            system.revoke(name);
            lifecycle.rebuild(ProgressListener.NONE);
        }
    }

    /**
     * Drops a bucket, and then its codecs and indexes. The codecs and indexes are deleted in a
     * separate batch, because change feed consumers expect a drop to be alone in its batch.
     *
     * @param drop drops the bucket itself, and returns whether it existed
     */
    public synchronized boolean drop(String name, BooleanSupplier drop) {
        if (host.isForReading() || isInternal(name)) {
            return drop.getAsBoolean();
        }
        IndexLifecycle lifecycle = open.get(name);
        synchronized (lifecycle == null ? this : lifecycle.bucket) {
            // Mark the indexes as stale first. If a crash interrupts the drop, the indexes remain,
            // and a new bucket of the same name must not trust them.
            system.revoke(name);
            boolean existed = drop.getAsBoolean();
            if (lifecycle != null) {
                lifecycle.indexes.markDropped();
                open.remove(name);
            }
            host.write(batch -> system.forget(batch, name));
            return existed;
        }
    }
}
