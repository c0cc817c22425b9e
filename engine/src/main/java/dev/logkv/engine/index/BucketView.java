package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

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
import dev.logkv.engine.index.Layout.Live;
import dev.logkv.engine.index.Upkeep.Value;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link TypedBucket} and of all its views. Thread-safe. */
final class BucketView<K, V> implements TypedBucket<K, V> {

    final BucketIndexes bucket;
    final KeyCodec<K> keys;
    final Codec<V> values;
    private final List<Declared> indexes;

    private final Reads reads;

    /** The batch that receives the writes, or null. */
    private final @Nullable Batch batch;

    private final Expiry expiry;
    private final Durability durability;

    /** Whether this view has enlisted its transaction. Guarded by the lock of that. */
    private boolean isEnlisted;

    BucketView(BucketIndexes bucket, KeyCodec<K> keys, Codec<V> values, List<Declared> indexes) {
        this.bucket = bucket;
        this.keys = keys;
        this.values = values;
        this.indexes = indexes;
        this.reads = new Reads.Current();
        this.batch = null;
        this.expiry = Expiry.never();
        this.durability = bucket.host().durability();
    }

    private BucketView(
            BucketView<K, V> other,
            Reads reads,
            @Nullable Batch batch,
            Expiry expiry,
            Durability durability) {
        this.bucket = other.bucket;
        this.keys = other.keys;
        this.values = other.values;
        this.indexes = other.indexes;
        this.reads = reads;
        this.batch = batch;
        this.expiry = requireNonNull(expiry);
        this.durability = requireNonNull(durability);
    }

    @Override
    public String name() {
        return bucket.records().name();
    }

    @Override
    public @Nullable V get(K key) {
        byte[] value = reads().get(bucket.records(), encode(key));
        return value == null ? null : values.decode(value);
    }

    /**
     * {@inheritDoc} It needs no snapshot: a record that has the index key is the right answer,
     * whatever has happened to the entry that led to it. Only a mismatch is left to a query.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // a change of the index replaces the object
    public <I> @Nullable V get(Index<? super V, I> index, I indexKey) {
        Declared declared = declared(index);
        if (!index.isUnique()) {
            throw new IllegalArgumentException(
                    declared + " is not unique; use query(index).equalTo(key)");
        }
        boolean isCurrent = reads() instanceof Reads.Current;
        Live live = isCurrent ? bucket.ifBuilt(declared) : bucket.forQuery(declared, reads);
        byte[] term = declared.term(requireNonNull(indexKey));
        if (live != null && declared.fits(term, term)) {
            byte[] key =
                    reads.get(bucket.storedEntries(), declared.entryKey(live.prefix(), term, term));
            if (key == null && (!isCurrent || bucket.ifBuilt(declared) == live)) {
                return null;
            }
            byte[] stored = key == null ? null : reads.get(bucket.records(), key);
            V value = stored == null ? null : values.decode(stored);
            if (value != null && declared.hasKey(value, indexKey, term)) {
                return value;
            }
        }
        TypedEntry<K, V> found = query(index).equalTo(indexKey).first();
        return found == null ? null : found.value();
    }

    @Override
    public @Nullable TypedEntry<K, V> entry(K key) {
        if (reads() instanceof Reads.At) { // a snapshot reveals an expiry only through a cursor
            return query().equalTo(key).first();
        }
        Entry found =
                reads instanceof Reads.In(Transaction transaction)
                        ? transaction.entry(bucket.records(), encode(key))
                        : bucket.records().entry(encode(key));
        return found == null
                ? null
                : new TypedEntry<>(
                        keys.decode(found.key()), values.decode(found.value()), found.expiry());
    }

    @Override
    public Query<K, K, V> query() {
        return new ViewQuery<>(this, keys, null);
    }

    @Override
    public <I> Query<I, K, V> query(Index<? super V, I> index) {
        return new ViewQuery<>(this, index.codec(), declared(index));
    }

    private Declared declared(Index<?, ?> index) {
        for (Declared declared : indexes) {
            if (declared.index().equals(index)) {
                return declared;
            }
        }
        throw new IllegalArgumentException(
                "bucket '%s' was not opened with this %s; pass the same object to LogKV.bucket"
                        .formatted(name(), index));
    }

    @Override
    public void put(K key, V value) {
        byte[] encoded = encode(key);
        Value next = Value.of(values, requireNonNull(value, "value"));
        if (batch != null) { // the caller may change its objects before the batch is written
            store(encoded.clone(), new Value(next.bytes().clone()));
        } else if (!isDirect() || bucket.writeDirectly(() -> putDirectly(encoded, next)) == null) {
            store(encoded, next);
        }
    }

    private boolean putDirectly(byte[] key, Value next) {
        Instant until = expiry.equals(Expiry.never()) ? null : expiryAfter(null);
        if (until == null) {
            bucket.writable().put(key, next.bytes(), durability);
        } else {
            bucket.writable().put(key, next.bytes(), until, durability);
        }
        return true;
    }

    @Override
    public void delete(K key) {
        byte[] encoded = batch == null ? encode(key) : encode(key).clone();
        if (!isDirect() || bucket.writeDirectly(() -> deleteDirectly(encoded)) == null) {
            store(encoded, null);
        }
    }

    private boolean deleteDirectly(byte[] key) {
        bucket.writable().delete(key, durability);
        return true;
    }

    /** Returns whether a put can be one write of the store, provided that there is no index. */
    private boolean isDirect() {
        return reads instanceof Reads.Current && batch == null && !keepsExpiry();
    }

    private boolean keepsExpiry() {
        return Instant.MAX.equals(expiry.resolve(Instant.MAX, Instant.EPOCH));
    }

    private void store(byte[] key, @Nullable Value next) {
        write(
                upkeep -> {
                    Entry old = upkeep.hasIndexes() || keepsExpiry() ? upkeep.entry(key) : null;
                    upkeep.replace(key, old, next, expiryAfter(old));
                });
    }

    private @Nullable Instant expiryAfter(@Nullable Entry old) {
        return expiry.equals(Expiry.never())
                ? null
                : expiry.resolve(old == null ? null : old.expiry(), bucket.host().now());
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        byte[] encoded = encode(key);
        Value next = Value.of(values, requireNonNull(value, "value"));
        return this.<@Nullable V>update(
                upkeep -> {
                    Entry old = upkeep.entry(encoded);
                    if (old == null) {
                        upkeep.replace(encoded, null, next, expiryAfter(null));
                    }
                    return valueOf(old);
                });
    }

    @Override
    public boolean compareAndSet(K key, @Nullable V expected, @Nullable V next) {
        byte[] encoded = encode(key);
        byte[] wanted = expected == null ? null : values.encode(expected);
        return update(
                upkeep -> {
                    Entry old = upkeep.entry(encoded);
                    V present =
                            valueOf(old); // encoded again, since an older class may have written it
                    if (!Arrays.equals(present == null ? null : values.encode(present), wanted)) {
                        return false;
                    }
                    replace(upkeep, encoded, old, next);
                    return true;
                });
    }

    @Override
    public @Nullable V compute(K key, UnaryOperator<@Nullable V> function) {
        byte[] encoded = encode(key);
        return this.<@Nullable V>update(
                upkeep -> {
                    Entry old = upkeep.entry(encoded);
                    int writes = upkeep.transaction().count();
                    // A copy, because a value may share its bytes, and the function may change it.
                    V next =
                            function.apply(old == null ? null : values.decode(old.value().clone()));
                    if (upkeep.transaction().count() != writes) {
                        throw new IllegalStateException(
                                "the function of compute must not write to the transaction");
                    }
                    replace(upkeep, encoded, old, next);
                    return next;
                });
    }

    private void replace(Upkeep upkeep, byte[] key, @Nullable Entry old, @Nullable V next) {
        if (old != null || next != null) {
            upkeep.replace(
                    key, old, next == null ? null : Value.of(values, next), expiryAfter(old));
        }
    }

    private @Nullable V valueOf(@Nullable Entry entry) {
        return entry == null ? null : values.decode(entry.value());
    }

    @Override
    @SuppressWarnings("unchecked") // the values are longs
    public long add(K key, long delta) {
        if (!values.equals(Codec.ofLong())) {
            throw new UnsupportedOperationException(
                    "the values of bucket '%s' are not counters: open it with Codec.ofLong(), or use compute"
                            .formatted(name()));
        }
        Long sum =
                reads() instanceof Reads.Current
                        ? bucket.writeDirectly(
                                () -> bucket.writable().add(encode(key), delta, expiry, durability))
                        : null;
        if (sum != null) {
            return sum;
        }
        var counters = (TypedBucket<K, Long>) this;
        return requireNonNull(
                counters.compute(
                        key, count -> count == null ? delta : Math.addExact(count, delta)));
    }

    /** Runs a write without a result, which a batch can take. */
    void write(Consumer<Upkeep> operation) {
        if (batch != null) {
            bucket.host().defer(batch, transaction -> in(transaction).write(operation));
            return;
        }
        update(
                upkeep -> {
                    operation.accept(upkeep);
                    return Boolean.TRUE;
                });
    }

    /** Runs a write in this view's transaction, or else in one of its own. */
    <R extends @Nullable Object> R update(Function<Upkeep, R> operation) {
        return switch (reads()) {
            case Reads.Current _ ->
                    bucket.host()
                            .db()
                            .<R, RuntimeException>transact(
                                    transaction -> {
                                        bucket.enlist(transaction);
                                        return operation.apply(bucket.upkeep(transaction));
                                    },
                                    durability);
            case Reads.In(Transaction transaction) -> {
                synchronized (bucket.host().lockOf(transaction)) {
                    if (!isEnlisted) {
                        bucket.enlist(transaction);
                        isEnlisted = true;
                    }
                    yield operation.apply(bucket.upkeep(transaction));
                }
            }
            case Reads.At _ -> throw new IllegalStateException("a snapshot cannot be written to");
        };
    }

    Reads reads() {
        if (batch != null) {
            throw new IllegalStateException(
                    "a batch can only put and delete; to read as well, use a transaction");
        }
        return reads;
    }

    private byte[] encode(K key) {
        return keys.encode(requireNonNull(key, "key"));
    }

    @Override
    public TypedBucket<K, V> withExpiry(Expiry other) {
        return new BucketView<>(this, reads, batch, other, durability);
    }

    @Override
    public TypedBucket<K, V> withDurability(Durability other) {
        return new BucketView<>(this, reads, batch, expiry, other);
    }

    @Override
    public BucketView<K, V> in(Transaction transaction) {
        return new BucketView<>(
                this, new Reads.In(requireNonNull(transaction)), null, expiry, durability);
    }

    @Override
    public TypedBucket<K, V> in(Batch other) {
        return other instanceof Transaction transaction
                ? in(transaction)
                : new BucketView<>(
                        this, new Reads.Current(), requireNonNull(other), expiry, durability);
    }

    @Override
    public TypedBucket<K, V> in(Snapshot snapshot) {
        return new BucketView<>(
                this, new Reads.At(requireNonNull(snapshot)), null, expiry, durability);
    }

    @Override
    public List<TypedChange<K, V>> changes(ChangeBatch changes) {
        return changes.changes().stream()
                .filter(change -> change.bucket().equals(name()))
                .map(this::decode)
                .toList();
    }

    private TypedChange<K, V> decode(Change change) {
        return switch (change) {
            case Change.Put put ->
                    new TypedChange.Put<>(
                            keys.decode(put.key()), values.decode(put.value()), put.expiry());
            case Change.Delete delete -> new TypedChange.Delete<>(keys.decode(delete.key()));
            case Change.DeleteRange deletion ->
                    new TypedChange.DeleteRange<>(key -> deletion.range().contains(encode(key)));
            case Change.DropBucket _ -> new TypedChange.DeleteRange<>(_ -> true);
        };
    }

    @Override
    public long load(Stream<TypedEntry<K, V>> entries) {
        checkWhole("load");
        return bucket.load(
                load ->
                        entries.forEachOrdered(
                                entry ->
                                        load.put(
                                                encode(entry.key()),
                                                values.encode(entry.value()),
                                                entry.expiry() == null
                                                        ? expiryAfter(null)
                                                        : entry.expiry())));
    }

    @Override
    public void buildIndexes(ProgressListener progress) {
        checkWhole("buildIndexes");
        bucket.build(false, requireNonNull(progress));
    }

    @Override
    public void rebuildIndexes(ProgressListener progress) {
        checkWhole("rebuildIndexes");
        bucket.build(true, requireNonNull(progress));
    }

    @Override
    public boolean isBuilt(Index<? super V, ?> index) {
        checkWhole("isBuilt");
        return bucket.ifBuilt(declared(index), reads) != null;
    }

    @Override
    public List<String> verifyIndexes() {
        checkWhole("verifyIndexes");
        var problems = new ArrayList<String>();
        var built = new ArrayList<Live>();
        try (Snapshot snapshot = bucket.host().db().snapshot()) {
            for (Declared declared : indexes) {
                Live live = bucket.ifBuilt(declared, new Reads.At(snapshot));
                if (live == null) {
                    problems.add(bucket.notBuilt(declared));
                } else {
                    built.add(live);
                }
            }
            problems.addAll(IndexCheck.problems(bucket, snapshot, built).values());
        }
        return List.copyOf(problems);
    }

    private void checkWhole(String method) {
        if (batch != null || !(reads instanceof Reads.Current)) {
            throw new IllegalStateException(
                    method + " is not available in a transaction, a batch or a snapshot");
        }
    }

    @Override
    public String toString() {
        return "TypedBucket[" + name() + "]";
    }
}
