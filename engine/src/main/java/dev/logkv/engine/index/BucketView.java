package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.BucketReader;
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
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link TypedBucket} and of all its views. Thread-safe. */
final class BucketView<K, V> implements TypedBucket<K, V> {

    final BucketIndexes bucket;
    final RecordCodecs<K, V> codecs;
    private final List<Declared> indexes;

    /** Reads what was written before the bucket's last migration; null if that was not passed. */
    private final @Nullable RecordCodecs<K, V> converting;

    // What this view reads or writes through. At most one is not null.
    final @Nullable Snapshot snapshot;
    final @Nullable Transaction transaction;
    private final @Nullable Batch batch;

    private final Expiry expiry;
    private final Durability durability;

    /** Whether this view has enlisted its transaction. Guarded by the lock of that. */
    private boolean isEnlisted;

    BucketView(
            BucketIndexes bucket,
            RecordCodecs<K, V> codecs,
            List<Declared> indexes,
            @Nullable RecordCodecs<K, V> converting) {
        this.bucket = bucket;
        this.codecs = codecs;
        this.indexes = indexes;
        this.converting = converting;
        this.snapshot = null;
        this.transaction = null;
        this.batch = null;
        this.expiry = Expiry.never();
        this.durability = bucket.host().durability();
    }

    /** Creates a view, through a snapshot, a batch, which may be a transaction, or neither. */
    private BucketView(
            BucketView<K, V> other,
            @Nullable Snapshot snapshot,
            @Nullable Batch batch,
            Expiry expiry,
            Durability durability) {
        this.bucket = other.bucket;
        this.codecs = other.codecs;
        this.indexes = other.indexes;
        this.converting = other.converting;
        this.snapshot = snapshot;
        this.transaction = batch instanceof Transaction given ? given : null;
        this.batch = transaction == null ? batch : null;
        this.expiry = requireNonNull(expiry);
        this.durability = requireNonNull(durability);
    }

    @Override
    public String name() {
        return bucket.records().name();
    }

    @Override
    public @Nullable V get(K key) {
        byte[] encoded = encode(key);
        byte[] value = reader(bucket.records()).get(encoded);
        return value == null ? null : decode(encoded, value);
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
        boolean isCurrent = isCurrent();
        Live live = isCurrent ? bucket.ifTrusted(declared) : bucket.trust.forQuery(declared, this);
        byte[] term = declared.term(requireNonNull(indexKey));
        if (live != null && declared.fits(term, term)) {
            byte[] key =
                    reader(bucket.storedEntries())
                            .get(declared.entryKey(live.prefix(), term, term));
            if (key == null && (!isCurrent || bucket.ifTrusted(declared) == live)) {
                return null;
            }
            byte[] stored = key == null ? null : reader(bucket.records()).get(key);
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
        Entry found = reader(bucket.records()).entry(encode(key));
        return found == null
                ? null
                : new TypedEntry<>(
                        codecs.keys.decode(found.key()),
                        decode(found.key(), found.value()),
                        found.expiry());
    }

    /** Decodes a record that was just read. A migration may have preceded that read. */
    private V decode(byte[] key, byte[] value) {
        codecs.check(bucket.history());
        return codecs.decode(key, value);
    }

    @Override
    public Query<K, K, V> query() {
        return new ViewQuery<>(this, null);
    }

    @Override
    public <I> Query<I, K, V> query(Index<? super V, I> index) {
        return new ViewQuery<>(this, declared(index));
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
        Value next = Value.of(codecs, encoded, requireNonNull(value, "value"));
        if (batch != null) { // the caller may change its objects before the batch is written
            byte[] copy = encoded.clone();
            store(copy, new Value(copy, next.bytes().clone()));
        } else if (!isCurrent()
                || keepsExpiry()
                || directly(() -> putDirectly(encoded, next)) == null) {
            store(encoded, next);
        }
    }

    /** Returns null if the put needs the old record after all. */
    private @Nullable Boolean putDirectly(byte[] key, Value next) {
        if (codecs.mayHaveUnknown()) {
            return null;
        }
        Instant until = expiryAfter(null);
        if (until == null) {
            bucket.writable().put(key, next.bytes(), durability);
        } else {
            bucket.writable().put(key, next.bytes(), until, durability);
        }
        return true;
    }

    private void store(byte[] key, Value next) {
        write(
                !keepsExpiry(),
                upkeep -> {
                    boolean needsOld =
                            upkeep.hasIndexes() || keepsExpiry() || codecs.mayHaveUnknown();
                    replace(upkeep, key, needsOld ? upkeep.entry(key) : null, next);
                });
    }

    @Override
    public K insert(V value) {
        if (!hasLongKeys()) {
            throw new UnsupportedOperationException(
                    "the keys of bucket '%s' are not longs: make a key from nextId(), and use put"
                            .formatted(name()));
        }
        while (true) { // another thread may put the same key
            K key = codecs.keys.decode(KeyCodec.ofLong().encode(nextId(Durability.BUFFERED)));
            if (batch != null) {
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
        return nextId(durability);
    }

    private long nextId(Durability ofId) {
        if (snapshot != null) {
            throw snapshotWritten();
        }
        return bucket.nextId(hasLongKeys(), transaction == null ? ofId : null);
    }

    private boolean hasLongKeys() {
        return codecs.keySchema.kind().equals("long");
    }

    @Override
    public void delete(K key) {
        byte[] encoded = batch == null ? encode(key) : encode(key).clone();
        if (batch != null || !isCurrent() || directly(() -> deleteDirectly(encoded)) == null) {
            write(true, upkeep -> upkeep.deleteAll(List.of(encoded)));
        }
    }

    private boolean deleteDirectly(byte[] key) {
        bucket.writable().delete(key, durability);
        return true;
    }

    /** Runs a write without a transaction and returns its result, or null if it needs one. */
    private <R> @Nullable R directly(Supplier<@Nullable R> write) {
        return bucket.writeDirectly(
                () -> {
                    codecs.check(bucket.history());
                    return write.get();
                });
    }

    private boolean keepsExpiry() {
        return Instant.MAX.equals(expiry.resolve(Instant.MAX, Instant.EPOCH));
    }

    private @Nullable Instant expiryAfter(@Nullable Entry old) {
        return expiry.equals(Expiry.never())
                ? null
                : expiry.resolve(old == null ? null : old.expiry(), bucket.host().now());
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        byte[] encoded = encode(key);
        Value next = Value.of(codecs, encoded, requireNonNull(value, "value"));
        return this.<@Nullable V>update(
                upkeep -> {
                    Entry old = upkeep.entry(encoded);
                    if (old == null) {
                        replace(upkeep, encoded, null, next);
                    }
                    return valueOf(old);
                });
    }

    @Override
    public boolean compareAndSet(K key, @Nullable V expected, @Nullable V next) {
        byte[] encoded = encode(key);
        byte[] wanted = expected == null ? null : codecs.values.encode(expected);
        return update(
                upkeep -> {
                    Entry old = upkeep.entry(encoded);
                    V present =
                            valueOf(old); // encoded again, since another class may have written it
                    if (!Arrays.equals(
                            present == null ? null : codecs.values.encode(present), wanted)) {
                        return false;
                    }
                    replace(
                            upkeep,
                            encoded,
                            old,
                            next == null ? null : Value.of(codecs, encoded, next));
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
                            function.apply(
                                    old == null
                                            ? null
                                            : codecs.decode(encoded, old.value().clone()));
                    if (upkeep.transaction().count() != writes) {
                        throw new IllegalStateException(
                                "the function of compute must not write to the transaction");
                    }
                    replace(
                            upkeep,
                            encoded,
                            old,
                            next == null ? null : Value.of(codecs, encoded, next));
                    return next;
                });
    }

    private void replace(Upkeep upkeep, byte[] key, @Nullable Entry old, @Nullable Value next) {
        if (old != null && next != null && codecs.mayHaveUnknown()) {
            upkeep.replace(
                    key,
                    old,
                    new Value(key, codecs.keep(key, old.value(), next.bytes())),
                    expiryAfter(old));
        } else if (old != null || next != null) {
            upkeep.replace(key, old, next, expiryAfter(old));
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
                isCurrent()
                        ? directly(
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

    /**
     * Runs a write without a result, which a batch can take.
     *
     * @param ignoresExpiry whether its effect is the same if a record expires while it runs
     */
    void write(boolean ignoresExpiry, Consumer<Upkeep> operation) {
        if (batch != null) {
            bucket.host().defer(batch, deferred -> in(deferred).write(ignoresExpiry, operation));
            return;
        }
        Function<Upkeep, Boolean> withResult =
                upkeep -> {
                    operation.accept(upkeep);
                    return Boolean.TRUE;
                };
        update(ignoresExpiry ? ignoringExpiry(withResult) : withResult);
    }

    <R> Function<Upkeep, R> ignoringExpiry(Function<Upkeep, R> operation) {
        return upkeep ->
                bucket.host().ignoringExpiry(upkeep.transaction(), () -> operation.apply(upkeep));
    }

    /** Runs a write in this view's transaction, or else in one of its own. */
    <R extends @Nullable Object> R update(Function<Upkeep, R> operation) {
        if (isCurrent()) {
            return bucket.host()
                    .db()
                    .<R, RuntimeException>transact(
                            own -> {
                                bucket.enlist(own);
                                codecs.check(bucket.history());
                                return operation.apply(bucket.upkeep(own));
                            },
                            durability);
        }
        if (transaction == null) {
            throw snapshotWritten();
        }
        synchronized (bucket.host().lockOf(transaction)) {
            if (!isEnlisted) {
                bucket.enlist(transaction);
                isEnlisted = true;
            }
            codecs.check(bucket.history());
            return operation.apply(bucket.upkeep(transaction));
        }
    }

    private static IllegalStateException snapshotWritten() {
        return new IllegalStateException("a snapshot cannot be written to");
    }

    /** Returns whether this view reads the current state, in which two reads may differ. */
    boolean isCurrent() {
        if (batch != null) {
            throw new IllegalStateException(
                    "a batch can only put and delete; to read as well, use a transaction");
        }
        return snapshot == null && transaction == null;
    }

    /** Returns a bucket as this view reads it. */
    BucketReader reader(Bucket target) {
        if (isCurrent()) {
            return target;
        }
        return snapshot != null
                ? snapshot.reader(target)
                : requireNonNull(transaction).reader(target);
    }

    private byte[] encode(K key) {
        return codecs.keys.encode(requireNonNull(key, "key"));
    }

    @Override
    public TypedBucket<K, V> withExpiry(Expiry other) {
        return new BucketView<>(
                this, snapshot, batch == null ? transaction : batch, other, durability);
    }

    @Override
    public TypedBucket<K, V> withDurability(Durability other) {
        return new BucketView<>(this, snapshot, batch == null ? transaction : batch, expiry, other);
    }

    @Override
    public BucketView<K, V> in(Transaction other) {
        var view = new BucketView<>(this, null, requireNonNull(other), expiry, durability);
        bucket.checkMigrated(view, bucket.host().sequence(other));
        return view;
    }

    @Override
    public TypedBucket<K, V> in(Batch other) {
        return other instanceof Transaction given
                ? in(given)
                : new BucketView<>(this, null, requireNonNull(other), expiry, durability);
    }

    @Override
    public BucketView<K, V> in(Snapshot other) {
        var view = new BucketView<>(this, requireNonNull(other), null, expiry, durability);
        bucket.checkMigrated(view, other.sequence());
        return view;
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
            case Change.Put put ->
                    new TypedChange.Put<>(
                            keys.decode(put.key()),
                            codecsAt(sequence).decode(put.key(), put.value()),
                            put.expiry());
            case Change.Delete delete -> new TypedChange.Delete<>(keys.decode(delete.key()));
            case Change.DeleteRange deletion ->
                    new TypedChange.DeleteRange<>(key -> deletion.range().contains(encode(key)));
            case Change.DropBucket ignored -> new TypedChange.DeleteRange<>(unused -> true);
        };
    }

    /** Returns the codecs for what was written at a sequence number. */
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
        checkWhole("load");
        return bucket.load(
                load ->
                        entries.forEachOrdered(
                                entry ->
                                        load.put(
                                                encode(entry.key()),
                                                loaded(entry),
                                                entry.expiry() == null
                                                        ? expiryAfter(null)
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
        return bucket.trust.ifBuilt(declared(index), this) != null;
    }

    @Override
    public List<String> verifyIndexes() {
        checkWhole("verifyIndexes");
        var problems = new ArrayList<String>();
        var built = new ArrayList<Live>();
        try (Snapshot at = bucket.host().db().snapshot()) {
            for (Declared declared : indexes) {
                Live live = bucket.trust.ifBuilt(declared, in(at));
                if (live == null) {
                    problems.add(bucket.notBuilt(declared));
                } else {
                    built.add(live);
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

    void checkWhole(String method) {
        codecs.check(bucket.history());
        if (batch != null || !isCurrent()) {
            throw new IllegalStateException(
                    method + " is not available in a transaction, a batch or a snapshot");
        }
    }

    @Override
    public String toString() {
        return "TypedBucket[" + name() + "]";
    }
}
