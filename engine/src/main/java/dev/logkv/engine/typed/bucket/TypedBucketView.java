package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.logkv.Batch;
import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.ProgressListener;
import dev.logkv.Query;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import dev.logkv.TypedChange;
import dev.logkv.TypedEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link TypedBucket} and of all its views. Thread-safe. */
final class TypedBucketView<K, V> implements TypedBucket<K, V> {

    private final BucketAccess<K, V> access;
    private final StoredBucket bucket;
    private final RecordCodecs<K, V> codecs;
    private final List<IndexTrust> indexes;

    /**
     * The codecs for change feed entries written before the bucket's last migration. Null if there
     * was no migration, or the program did not pass its function.
     */
    private final @Nullable RecordCodecs<K, V> converting;

    /** The expiry of all writes, or null if the view names none. */
    private final @Nullable Expiry expiry;

    TypedBucketView(
            BucketAccess<K, V> access,
            List<IndexTrust> indexes,
            @Nullable RecordCodecs<K, V> converting,
            @Nullable Expiry expiry) {
        this.access = access;
        this.bucket = access.bucket;
        this.codecs = access.codecs;
        this.indexes = indexes;
        this.converting = converting;
        this.expiry = expiry;
    }

    @Override
    public String name() {
        return bucket.name();
    }

    @Override
    public @Nullable V get(K key) {
        byte[] encoded = encode(key);
        byte[] value = access.forRead().reader(bucket.records()).get(encoded);
        return value == null ? null : decode(encoded, value);
    }

    /**
     * {@inheritDoc}
     *
     * <p>The fast path reads the index entry and then the record, without a snapshot. If the record
     * has the requested index key, it is a correct result even if the entry has changed meanwhile.
     * On a mismatch, the lookup falls back to a query.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // a change of the index replaces the object
    public <I> @Nullable V get(Index<? super V, I> index, I indexKey) {
        IndexTrust trust = find(index);
        IndexDeclaration declared = trust.declared;
        if (!index.isUnique()) {
            throw new IllegalArgumentException(
                    declared + " is not unique; use query(index).equalTo(key)");
        }
        BucketAccess<K, V> view = access.forRead();
        boolean isCurrent = view.isCurrent();
        ActiveIndex active = isCurrent ? view.ifAccepted(trust) : view.forQuery(trust);
        byte[] term = declared.term(requireNonNull(indexKey));
        if (active != null && declared.fits(term, term)) {
            byte[] key =
                    view.reader(bucket.storedEntries())
                            .get(declared.entryKey(active.prefix(), term, term));
            if (key == null && (!isCurrent || view.ifAccepted(trust) == active)) {
                return null;
            }
            byte[] stored = key == null ? null : view.reader(bucket.records()).get(key);
            V value = key == null || stored == null ? null : decode(key, stored);
            if (value != null && declared.hasKey(value, indexKey, term)) {
                return value;
            }
        }
        TypedEntry<K, V> found = query(index).equalTo(indexKey).first();
        return found == null ? null : found.value();
    }

    @Override
    public @Nullable TypedEntry<K, V> entry(K key) {
        Entry found = access.forRead().reader(bucket.records()).entry(encode(key));
        return found == null
                ? null
                : new TypedEntry<>(
                        codecs.keys.decode(found.key()),
                        decode(found.key(), found.value()),
                        found.expiry());
    }

    /**
     * Decodes a record that was just read. Throws if a migration has begun since this handle was
     * opened, because the record may then have the new format.
     */
    private V decode(byte[] key, byte[] value) {
        codecs.check(bucket.history());
        return codecs.decode(key, value);
    }

    @Override
    public Query<K, K, V> query() {
        return new ViewQuery<>(access, null);
    }

    @Override
    public <I> Query<I, K, V> query(Index<? super V, I> index) {
        return new ViewQuery<>(access, find(index));
    }

    private IndexTrust find(Index<?, ?> index) {
        for (IndexTrust each : indexes) {
            if (each.declared.index().equals(index)) {
                return each;
            }
        }
        throw new IllegalArgumentException(
                "bucket '%s' was not opened with this %s; pass the same object to LogKV.bucket"
                        .formatted(name(), index));
    }

    @Override
    public void put(K key, V value) {
        byte[] encoded = encode(key);
        RecordValue next = RecordValue.of(codecs, encoded, requireNonNull(value, "value"));
        // Copy the bytes: the caller may modify its objects before the batch is written.
        if (access.batch != null) {
            byte[] copy = encoded.clone();
            store(copy, new RecordValue(copy, next.bytes().clone()));
        } else if (keepsExpiry() || !writeDirectly(encoded, next.bytes())) {
            store(encoded, next);
        }
    }

    /**
     * Puts or deletes a record without a transaction, and returns false if the write needs a
     * transaction.
     */
    private boolean writeDirectly(byte[] key, byte @Nullable [] value) {
        Function<Runnable, Boolean> write =
                precondition -> {
                    Instant until = value == null ? null : expiryAfter(null, true);
                    bucket.host()
                            .writeIf(
                                    precondition,
                                    bucket.writable(),
                                    key,
                                    value,
                                    until,
                                    access.durability);
                    return true;
                };
        return access.writeDirectly(write) != null;
    }

    private void store(byte[] key, RecordValue next) {
        access.write(
                !keepsExpiry(),
                writer -> {
                    boolean needsOld =
                            writer.hasIndexes() || keepsExpiry() || codecs.mayHaveUnknown();
                    replace(writer, key, needsOld ? writer.entry(key) : null, next, true);
                });
    }

    @Override
    public K insert(V value) {
        if (!codecs.keySchema.kind().equals("long")) {
            throw new UnsupportedOperationException(
                    "the keys of bucket '%s' are not longs: make a key from nextId(), and use put"
                            .formatted(name()));
        }
        while (true) { // retry if another thread has put the generated key first
            K key = codecs.keys.decode(KeyCodec.ofLong().encode(nextId(Durability.BUFFERED)));
            if (access.batch != null) {
                put(key, value);
                return key;
            }
            if (putIfAbsent(key, value) == null) {
                return key;
            }
        }
    }

    @Override
    public long nextId() {
        return nextId(access.durability);
    }

    private long nextId(Durability ofId) {
        if (access.snapshot != null) {
            throw BucketAccess.snapshotWritten();
        }
        bucket.checkWritable();
        Ids ids = bucket.system.ids(bucket.records());
        bucket.checkExists();
        return requireNonNull(ids).next(access.transaction == null ? ofId : null);
    }

    @Override
    public void delete(K key) {
        byte[] encoded = access.batch == null ? encode(key) : encode(key).clone();
        if (!writeDirectly(encoded, null)) {
            access.write(true, writer -> writer.deleteAll(List.of(encoded)));
        }
    }

    /** Returns whether this view's puts keep the expiry of the record that they overwrite. */
    private boolean keepsExpiry() {
        return expiry != null && Instant.MAX.equals(expiry.resolve(Instant.MAX, Instant.EPOCH));
    }

    /**
     * Returns the expiry of a new value. Unless the view names one, a put has none, and an update
     * keeps the old one.
     */
    private @Nullable Instant expiryAfter(@Nullable Entry old, boolean isPut) {
        Instant present = old == null ? null : old.expiry();
        if (expiry == null) {
            return isPut ? null : present;
        }
        return expiry.resolve(present, bucket.host().now());
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        byte[] encoded = encode(key);
        RecordValue next = RecordValue.of(codecs, encoded, requireNonNull(value, "value"));
        return access.<@Nullable V>update(writer -> {
            Entry old = writer.entry(encoded);
            if (old == null) {
                replace(writer, encoded, null, next, true);
            }
            return valueOf(old);
        });
    }

    @Override
    public boolean compareAndSet(K key, @Nullable V expected, @Nullable V next) {
        byte[] encoded = encode(key);
        byte[] wanted = expected == null ? null : codecs.values.encode(expected);
        return access.update(writer -> {
            Entry old = writer.entry(encoded);
            // Re-encode the stored value for the comparison, because another
            // version of the record class may have written different bytes for it.
            V present = valueOf(old);
            if (!Arrays.equals(present == null ? null : codecs.values.encode(present), wanted)) {
                return false;
            }
            replace(
                    writer,
                    encoded,
                    old,
                    next == null ? null : RecordValue.of(codecs, encoded, next),
                    false);
            return true;
        });
    }

    @Override
    public @Nullable V compute(K key, UnaryOperator<@Nullable V> function) {
        byte[] encoded = encode(key);
        return access.<@Nullable V>update(writer -> {
            Entry old = writer.entry(encoded);
            int writes = writer.transaction().count();
            // Decode a copy: the decoded value may share the array, and the function may
            // modify the value.
            V next =
                    function.apply(
                            old == null ? null : codecs.decode(encoded, old.value().clone()));
            if (writer.transaction().count() != writes) {
                throw new IllegalStateException(
                        "the function of compute must not write to the transaction");
            }
            replace(
                    writer,
                    encoded,
                    old,
                    next == null ? null : RecordValue.of(codecs, encoded, next),
                    false);
            return next;
        });
    }

    private void replace(
            IndexedWriter writer,
            byte[] key,
            @Nullable Entry old,
            @Nullable RecordValue next,
            boolean isPut) {
        if (old != null && next != null && codecs.mayHaveUnknown()) {
            writer.replace(
                    key,
                    old,
                    new RecordValue(key, codecs.keep(key, old.value(), next.bytes())),
                    expiryAfter(old, isPut));
        } else if (old != null || next != null || writer.hasExpired(key)) {
            writer.replace(key, old, next, expiryAfter(old, isPut));
        }
    }

    private @Nullable V valueOf(@Nullable Entry entry) {
        return entry == null ? null : codecs.decode(entry.key(), entry.value());
    }

    @Override
    @SuppressWarnings("unchecked") // the values are longs
    public long add(K key, long delta) {
        if (!codecs.values.equals(Codec.ofLong())) {
            throw new UnsupportedOperationException(
                    "the values of bucket '%s' are not counters: open it with Codec.ofLong(), or use compute"
                            .formatted(name()));
        }
        Long sum =
                access.writeDirectly(precondition ->
                        bucket.host()
                                .addIf(
                                        precondition,
                                        bucket.writable(),
                                        encode(key),
                                        delta,
                                        requireNonNullElse(expiry, Expiry.keep()),
                                        access.durability));
        if (sum != null) {
            return sum;
        }
        var counters = (TypedBucket<K, Long>) this;
        return requireNonNull(
                counters.compute(
                        key, count -> count == null ? delta : Math.addExact(count, delta)));
    }

    private byte[] encode(K key) {
        return codecs.keys.encode(requireNonNull(key, "key"));
    }

    @Override
    public TypedBucket<K, V> withExpiry(Expiry other) {
        return new TypedBucketView<>(access, indexes, converting, requireNonNull(other));
    }

    @Override
    public TypedBucket<K, V> withDurability(Durability other) {
        return with(access.withDurability(other));
    }

    @Override
    public TypedBucket<K, V> in(Transaction other) {
        return with(access.in(other));
    }

    @Override
    public TypedBucket<K, V> in(Batch other) {
        return with(access.in(other));
    }

    @Override
    public TypedBucket<K, V> in(Snapshot other) {
        return with(access.in(other));
    }

    private TypedBucket<K, V> with(BucketAccess<K, V> other) {
        return new TypedBucketView<>(other, indexes, converting, expiry);
    }

    @Override
    public List<TypedChange<K, V>> changes(ChangeBatch changes) {
        return changes.changes().stream()
                .filter(change -> change.bucket().equals(name()))
                .map(change -> decode(change, changes.sequence()))
                .toList();
    }

    private TypedChange<K, V> decode(Change change, long sequence) {
        KeyCodec<K> keys = codecs.keys;
        return switch (change) {
            case Change.Put put -> {
                V value = codecsAt(sequence).decodeConverted(put.key(), put.value());
                yield value == null
                        ? new TypedChange.Delete<>(keys.decode(put.key()))
                        : new TypedChange.Put<>(keys.decode(put.key()), value, put.expiry());
            }
            case Change.Delete delete -> new TypedChange.Delete<>(keys.decode(delete.key()));
            case Change.DeleteRange deletion ->
                    new TypedChange.DeleteRange<>(key -> deletion.range().contains(encode(key)));
            case Change.DropBucket ignored -> new TypedChange.DeleteRange<>(_ -> true);
        };
    }

    /** Returns the codecs that decode a record written at the given sequence number. */
    private RecordCodecs<K, V> codecsAt(long sequence) {
        History history = bucket.history();
        codecs.check(history);
        History.Run run = history == null ? null : history.run();
        if (run == null
                || sequence > run.sequence()
                || !run.store().equals(bucket.host().db().storeId())) {
            return codecs;
        }
        if (converting == null || sequence <= run.earlier()) {
            throw new IllegalStateException(
                    "this change precedes a migration of bucket '%s'; only the function of the latest migration is available to convert changes, so restart the feed from a snapshot"
                            .formatted(name()));
        }
        return converting;
    }

    @Override
    public long load(Stream<TypedEntry<K, V>> entries) {
        access.checkWhole("load");
        return access.lifecycle.load(
                codecs,
                load ->
                        entries.forEachOrdered(entry ->
                                load.put(
                                        encode(entry.key()),
                                        loaded(entry),
                                        entry.expiry() == null
                                                ? expiryAfter(null, true)
                                                : entry.expiry())));
    }

    private byte[] loaded(TypedEntry<K, V> entry) {
        codecs.check(bucket.history());
        byte[] next = codecs.values.encode(entry.value());
        byte[] old = codecs.mayHaveUnknown() ? bucket.records().get(encode(entry.key())) : null;
        return old == null ? next : codecs.keep(encode(entry.key()), old, next);
    }

    @Override
    public void buildIndexes(ProgressListener progress) {
        access.checkWhole("buildIndexes");
        access.lifecycle.build(requireNonNull(progress));
    }

    @Override
    public void rebuildIndexes(ProgressListener progress) {
        access.checkWhole("rebuildIndexes");
        access.lifecycle.rebuild(requireNonNull(progress));
    }

    @Override
    public boolean isBuilt(Index<? super V, ?> index) {
        access.checkWhole("isBuilt");
        try (Snapshot snapshot = bucket.host().db().snapshot()) {
            return find(index).ifBuilt(access.in(snapshot)::reader) != null;
        }
    }

    @Override
    public List<String> verifyIndexes() {
        access.checkWhole("verifyIndexes");
        var problems = new ArrayList<String>();
        var built = new ArrayList<ActiveIndex>();
        try (Snapshot at = bucket.host().db().snapshot()) {
            for (IndexTrust index : indexes) {
                ActiveIndex active = index.ifBuilt(access.in(at)::reader);
                if (active == null) {
                    problems.add(index.notBuilt());
                } else {
                    built.add(active);
                }
            }
            var check = new IndexCheck(bucket, at, built);
            problems.addAll(check.problems.values());
            if (check.omitted != null) {
                problems.add(check.omitted);
            }
        }
        return List.copyOf(problems);
    }

    @Override
    public String toString() {
        return "TypedBucket[" + name() + "]";
    }
}
