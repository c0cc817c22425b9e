package dev.logkv.engine.store;

import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.KeyCodec;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.serving.Peek;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.engine.store.load.Loads;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.write.GroupCommit;
import dev.logkv.engine.store.write.Mutation;
import dev.logkv.engine.store.write.StarvationGuard;
import dev.logkv.engine.store.write.Take;
import dev.logkv.engine.store.write.Throttle;
import dev.logkv.engine.store.write.Update;
import dev.logkv.engine.store.write.WritePath;
import dev.logkv.engine.typed.bucket.KeyObserver;
import dev.logkv.engine.typed.map.BucketMap;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Bucket}. It validates arguments, rejects use after the bucket is
 * dropped, and delegates to the write path and the read path. Thread-safe.
 */
class StoreBucket implements ServingBucket {

    /**
     * How this handle treats writes. If the bucket is also a typed bucket, writes through this
     * untyped handle bypass its secondary indexes.
     */
    private enum Access {
        /**
         * The next write is the first since the store was opened. It is reported to {@link
         * StoreTypes#beforeFirstWrite}, and then allowed.
         */
        REPORTED,
        /** Deletions are allowed, and each put must first pass {@link #checkPut}. */
        GUARDED,
        /** Writes are allowed without being reported. */
        FREE,
        /** Writes throw, because an open typed bucket manages this bucket. */
        REFUSED
    }

    private final WritePath writePath;
    private final GroupCommit groupCommit;
    private final ReadPath readPath;
    private final TransactionScope transacting;
    private final Transactions transactions;
    private final StarvationGuard starvationGuard;

    private final Loads loads;
    private final Throttle throttle;
    private final InstantSource clock;
    private final Durability durability;
    private final String name;
    private final int id;

    /** The sequence number of the drop, or {@code Long.MAX_VALUE} while the bucket exists. */
    private volatile long droppedAt = Long.MAX_VALUE;

    /** Set as soon as a drop starts. */
    private volatile boolean dropping;

    /** The store's typed bucket support, or null if this handle never reports or refuses writes. */
    private final @Nullable StoreTypes types;

    /**
     * Whether this is an {@link #unguarded} handle. The engine reads through it inside transaction
     * bodies, so its reads join no transaction.
     */
    private final boolean isInternal;

    /** Guards changes to {@code access} and {@code unguarded}, and the start and end of a drop. */
    private final Object guard = new Object();

    /**
     * How writes are currently treated. A write may check this twice, the second time under the
     * store's write lock. The value never changes back to {@code REPORTED}, so no write is reported
     * under that lock.
     */
    private volatile Access access;

    private @Nullable StoreBucket unguarded;

    /**
     * Observes the written keys, so that generated ids stay greater than every key. Null unless
     * this is a typed bucket with integer keys.
     */
    private volatile @Nullable KeyObserver observer;

    /**
     * Whether the trial run of a migration is converting this bucket's records. Not volatile: only
     * the migrating thread must see it.
     */
    boolean isMigrating;

    StoreBucket(StoreParts parts, String name, int id, @Nullable StoreTypes types) {
        this.types = types;
        this.isInternal = types == null && id != CatalogLayout.DEFAULT_ID;
        this.access = types == null ? Access.FREE : Access.REPORTED;
        this.writePath = parts.writePath();
        this.groupCommit = parts.groupCommit();
        this.readPath = parts.readPath();
        this.transacting = parts.isolation().scope();
        this.transactions = new Transactions(parts);
        this.starvationGuard = parts.isolation().starvationGuard();

        this.loads = parts.loads();
        this.throttle = parts.pressure().throttle();
        this.clock = parts.expiryClock();
        this.durability = parts.options().durability();
        this.name = name;
        this.id = id;
    }

    /**
     * Casts a bucket to its implementation.
     *
     * @throws IllegalArgumentException if it belongs to another store
     */
    static StoreBucket of(Bucket bucket, WritePath store) {
        if (bucket instanceof StoreBucket own && own.writePath == store) {
            return own;
        }
        throw new IllegalArgumentException(
                "bucket '" + bucket.name() + "' belongs to another store");
    }

    int id() {
        return id;
    }

    /**
     * Returns the bucket id for a read at a sequence number.
     *
     * @throws IllegalStateException if the bucket had been dropped by then
     */
    int idAt(long sequence) {
        checkExistsAt(sequence);
        return id;
    }

    /** Starts rejecting writes, or accepts them again after a failed drop. */
    void dropping(boolean dropping) {
        synchronized (guard) {
            this.dropping = dropping;
            if (unguarded != null) {
                unguarded.dropping = dropping;
            }
        }
    }

    void dropped(long sequence) {
        synchronized (guard) {
            droppedAt = sequence;
            if (unguarded != null) {
                unguarded.droppedAt = sequence;
            }
        }
    }

    /**
     * Returns a second handle to this bucket, whose writes are neither refused nor reported. See
     * {@link dev.logkv.engine.typed.bucket.Host#unguarded}.
     */
    StoreBucket unguarded(StoreParts parts) {
        synchronized (guard) {
            if (unguarded == null) {
                unguarded = new StoreBucket(parts, name, id, null);
                unguarded.dropping = dropping;
                unguarded.droppedAt = droppedAt;
            }
            return unguarded;
        }
    }

    /**
     * Makes this handle refuse writes, or accept them again. See {@link
     * dev.logkv.engine.typed.bucket.Host#refuseWrites}.
     */
    void refuseWrites(boolean refuses) {
        synchronized (guard) {
            access = refuses ? Access.REFUSED : Access.GUARDED;
        }
    }

    void observe(KeyObserver next) {
        observer = next;
    }

    /** Reports an operation to the observer, before the operation is written. */
    void announce(byte kind, byte[] key, byte[] value) {
        KeyObserver present = observer;
        if (present == null) {
            return;
        }
        if (OperationKind.isDeletion(kind)) {
            present.beforeDelete(key, kind == OperationKind.DELETE_RANGE ? value : key);
        } else {
            present.beforePut(key, kind == OperationKind.PUT_EXPIRING);
        }
    }

    void checkWritable() {
        if (dropping) {
            throw droppedException();
        }
        if (access != Access.FREE) {
            checkAccess();
        }
    }

    @Override
    public void checkPut() {
        if (access != Access.FREE) {
            checkUniqueIndexes();
        }
    }

    private void checkUniqueIndexes() {
        if (access == Access.REFUSED) {
            checkAccess();
        }
        requireNonNull(types).checkNoUniqueIndex(name);
        synchronized (guard) {
            if (access == Access.GUARDED) {
                access = Access.FREE;
            }
        }
    }

    private void checkAccess() {
        if (access == Access.REPORTED) {
            synchronized (guard) {
                if (access == Access.REPORTED) {
                    requireNonNull(types).beforeFirstWrite(this);
                    access = Access.GUARDED;
                }
            }
        }
        if (access == Access.REFUSED) {
            throw new IllegalStateException(
                    "bucket '%s' belongs to an open TypedBucket, whose indexes this write would bypass: write through the TypedBucket"
                            .formatted(name));
        }
    }

    private void checkExistsAt(long sequence) {
        long dropped = droppedAt;
        if (dropped <= sequence && dropped != Long.MAX_VALUE) {
            throw droppedException();
        }
    }

    private IllegalStateException droppedException() {
        return new IllegalStateException("bucket '" + name + "' was dropped");
    }

    private void checkExists() {
        checkExistsAt(Long.MAX_VALUE);
    }

    /** Checks a read, and returns its reader if it joins a transaction, or else null. */
    private @Nullable BucketReader beginRead() {
        checkExists();
        if (!transacting.isUsed || isInternal) {
            return null;
        }
        if (isMigrating) {
            transacting.checkNotInPass(name);
        }
        StoreTransaction enclosing = transacting.enclosing();
        return enclosing == null ? null : new JoinedReader(enclosing, this);
    }

    /** Returns whether the calling thread's reads join a transaction. */
    boolean isInTransaction() {
        return transacting.enclosing() != null;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        put(key, value, durability);
    }

    @Override
    public void put(byte[] key, byte[] value, Durability durability) {
        write(OperationKind.PUT, key, value, Operation.NEVER, durability);
    }

    @Override
    public void put(byte[] key, byte[] value, Duration timeToLive) {
        put(key, value, timeToLive, durability);
    }

    @Override
    public void put(byte[] key, byte[] value, Duration timeToLive, Durability durability) {
        long expiryMillis = Arguments.expiryMillis(timeToLive, clock.millis());
        write(OperationKind.PUT_EXPIRING, key, value, expiryMillis, durability);
    }

    @Override
    public void put(byte[] key, byte[] value, Instant expiry) {
        put(key, value, expiry, durability);
    }

    @Override
    public void put(byte[] key, byte[] value, Instant expiry, Durability durability) {
        long expiryMillis = Arguments.expiryMillis(expiry);
        write(OperationKind.PUT_EXPIRING, key, value, expiryMillis, durability);
    }

    @Override
    public void delete(byte[] key) {
        delete(key, durability);
    }

    @Override
    public void delete(byte[] key, Durability durability) {
        write(OperationKind.DELETE, key, Mutation.NO_VALUE, Operation.NEVER, durability);
    }

    private void write(
            byte kind, byte[] key, byte[] value, long expiryMillis, Durability durability) {
        if (key.length > LogKV.KEY_BYTES_MAX || value.length > LogKV.VALUE_BYTES_MAX) {
            Arguments.checkKey(key);
            Arguments.checkValue(value);
        }
        if (transacting.get() != null) {
            throw transacting.refusal();
        }
        if (kind != OperationKind.DELETE) {
            checkPut();
        }
        checkWritable();
        append(kind, key, value, expiryMillis, durability);
    }

    /**
     * Puts a value, or deletes the key if {@code next} is null. The precondition runs under the
     * write lock, and throws to prevent the write. See {@link
     * dev.logkv.engine.typed.bucket.Host#writeIf}.
     */
    void writeIf(
            Runnable precondition,
            byte[] key,
            byte @Nullable [] next,
            @Nullable Instant expiry,
            Durability durability) {
        byte kind = next == null ? OperationKind.DELETE : putKind(expiry != null);
        byte[] value = next == null ? Mutation.NO_VALUE : next;
        long expiryMillis = expiry == null ? Operation.NEVER : Arguments.expiryMillis(expiry);
        Arguments.checkKey(key);
        Arguments.checkValue(value);
        transacting.check();
        checkWritable();
        announce(kind, key, value);
        // Copy the key of a synced write, so that the log and the conflict checks see the same key.
        byte[] stable = durability == Durability.BUFFERED ? key : key.clone();
        groupCommit.write(
                new Mutation.Single(kind, id, stable, value, expiryMillis, kind, precondition::run),
                durability);
    }

    static byte putKind(boolean expires) {
        return expires ? OperationKind.PUT_EXPIRING : OperationKind.PUT;
    }

    private void append(
            byte kind, byte[] key, byte[] value, long expiryMillis, Durability durability) {
        if (observer != null) {
            announce(kind, key, value);
        }
        if (durability == Durability.BUFFERED) {
            writePath.write(kind, id, key, value, expiryMillis);
        } else {
            // Copy the key, so that the log and the group commit's conflict checks see the same key
            // even if the caller modifies the array.
            groupCommit.commit(new Mutation.Single(kind, id, key.clone(), value, expiryMillis));
        }
        // Rebuild the indexes if they were declared during this write. Unlike a batch, a single
        // write does not check its access again under the write lock.
        if (access == Access.REFUSED) {
            requireNonNull(types).buckets().bypassed(name);
        }
    }

    @Override
    public <X extends Exception> long load(Load.Source<X> source, ProgressListener progress)
            throws X {
        return load(source, progress, LongSupplier::getAsLong);
    }

    /**
     * Runs a bulk load, and lets {@code finisher} run the steps that follow the end of the source.
     * See {@link dev.logkv.engine.typed.bucket.Host#load}.
     */
    <X extends Exception> long load(
            Load.Source<X> source, ProgressListener progress, ToLongFunction<LongSupplier> finisher)
            throws X {
        transacting.check();
        checkPut();
        checkWritable();
        return loads.load(
                id,
                input -> StoreLoad.run(this, input, source),
                progress,
                this::checkWritable,
                finisher);
    }

    @Override
    public boolean compareAndSet(byte[] key, byte @Nullable [] expected, byte @Nullable [] next) {
        return compareAndSet(key, expected, next, durability);
    }

    @Override
    public boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, Durability durability) {
        return compareAndSet(key, expected, next, Expiry.keep(), durability);
    }

    @Override
    public boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, Expiry expiry) {
        return compareAndSet(key, expected, next, expiry, durability);
    }

    @Override
    public boolean compareAndSet(
            byte[] key,
            byte @Nullable [] expected,
            byte @Nullable [] next,
            Expiry expiry,
            Durability durability) {
        byte @Nullable [] wanted = copyOf(expected);
        byte @Nullable [] replacement = copyOf(next);
        boolean[] isSet = {false};
        update(
                key,
                next == null,
                expiry,
                durability,
                present -> {
                    isSet[0] = Arrays.equals(present, wanted);
                    return isSet[0] && !(present == null && replacement == null)
                            ? replacement
                            : present;
                });
        return isSet[0];
    }

    private static byte @Nullable [] copyOf(byte @Nullable [] value) {
        if (value == null) {
            return null;
        }
        Arguments.checkValue(value);
        return value.clone();
    }

    @Override
    public byte @Nullable [] putIfAbsent(byte[] key, byte[] value) {
        return putIfAbsent(key, value, durability);
    }

    @Override
    public byte @Nullable [] putIfAbsent(byte[] key, byte[] value, Durability durability) {
        return putIfAbsent(key, value, Expiry.never(), durability);
    }

    @Override
    public byte @Nullable [] putIfAbsent(byte[] key, byte[] value, Expiry expiry) {
        return putIfAbsent(key, value, expiry, durability);
    }

    @Override
    public byte @Nullable [] putIfAbsent(
            byte[] key, byte[] value, Expiry expiry, Durability durability) {
        Arguments.checkValue(value);
        byte[] copy = value.clone();
        return update(key, false, expiry, durability, present -> present == null ? copy : present)
                .present();
    }

    @Override
    public long add(byte[] key, long delta) {
        return add(key, delta, durability);
    }

    @Override
    public long add(byte[] key, long delta, Durability durability) {
        return add(key, delta, Expiry.keep(), durability);
    }

    @Override
    public long add(byte[] key, long delta, Expiry expiry) {
        return add(key, delta, expiry, durability);
    }

    @Override
    public long add(byte[] key, long delta, Expiry expiry, Durability durability) {
        return addIf(() -> {}, key, delta, expiry, durability);
    }

    /**
     * Adds to a counter, and returns the sum. The precondition runs under the write lock, and
     * throws to prevent the write. See {@link dev.logkv.engine.typed.bucket.Host#addIf}.
     */
    long addIf(
            Runnable precondition, byte[] key, long delta, Expiry expiry, Durability durability) {
        long[] sum = {0};
        update(
                key,
                false,
                expiry,
                durability,
                present -> {
                    precondition.run();
                    sum[0] = Math.addExact(Arguments.counter(present), delta);
                    return ByteBuffer.allocate(Long.BYTES).putLong(sum[0]).array();
                });
        return sum[0];
    }

    @Override
    public byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function) {
        return compute(key, function, durability);
    }

    @Override
    public byte @Nullable [] compute(
            byte[] key, UnaryOperator<byte @Nullable []> function, Durability durability) {
        return compute(key, function, Expiry.keep(), durability);
    }

    @Override
    public byte @Nullable [] compute(
            byte[] key, UnaryOperator<byte @Nullable []> function, Expiry expiry) {
        return compute(key, function, expiry, durability);
    }

    @Override
    public byte @Nullable [] compute(
            byte[] key,
            UnaryOperator<byte @Nullable []> function,
            Expiry expiry,
            Durability durability) {
        return transactions.compute(this, key.clone(), function, expiry, durability);
    }

    @Override
    public @Nullable Entry takeFirst(Range range) {
        return takeFirst(range, durability);
    }

    @Override
    public @Nullable Entry takeFirst(Range range, Durability durability) {
        transacting.check();
        checkWritable();
        // Read first, so that any disk I/O happens before the write lock is taken.
        if (range.limit() == 0 || first(range) == null) {
            return null;
        }
        return take(range, ignored -> true, durability);
    }

    @Override
    public <K, V> ConcurrentNavigableMap<K, V> asMap(
            KeyCodec<K> keys, Codec<V> values, Expiry expiry) {
        return new BucketMap<>(
                new StoreSource(this, requireNonNull(expiry), starvationGuard), keys, values);
    }

    @Override
    public <K, V> ConcurrentNavigableMap<K, V> asMap(KeyCodec<K> keys, Codec<V> values) {
        return new BucketMap<>(new StoreSource(this, null, starvationGuard), keys, values);
    }

    /** Returns whether a key has an entry, even one that has expired. */
    boolean isStored(byte[] key) {
        return readPath.<Boolean>read(id, key, ReadPath.LATEST, Long.MIN_VALUE, null, value -> true)
                != null;
    }

    /** Removes an entry if it is unchanged and still the first of a range. */
    boolean removeFirst(Range range, byte[] key, byte[] value) {
        transacting.check();
        checkWritable();
        Predicate<Entry> isSame =
                first -> Arrays.equals(first.key(), key) && Arrays.equals(first.value(), value);
        return take(range, isSame, durability) != null;
    }

    private @Nullable Entry take(Range range, Predicate<Entry> condition, Durability durability) {
        announce(
                OperationKind.DELETE_RANGE,
                Arguments.lowerBound(range),
                Arguments.upperBound(range));
        Take take = new Take(readPath, this::checkWritable, id, range, condition);
        groupCommit.write(take, durability);
        return take.taken();
    }

    @Override
    public long estimateCount(Range range) {
        checkExists();
        return readPath.estimateCount(id, range);
    }

    private Update update(
            byte[] key, boolean deletes, Expiry expiry, Durability durability, Update.Rule rule) {
        Arguments.checkKey(key);
        transacting.check();
        if (!deletes) {
            checkPut();
        }
        checkWritable();
        announce(
                deletes
                        ? OperationKind.DELETE
                        : putKind(expiry.resolve(null, Instant.EPOCH) != null),
                key,
                Mutation.NO_VALUE);
        // Read the key once and discard the result, so that any disk I/O happens before the write
        // lock is taken.
        readPath.get(id, key, ReadPath.LATEST);
        Update.ExpiryRule expiryRule =
                expiry.equals(Expiry.never())
                        ? null
                        : present -> Arguments.expiryMillis(expiry, present, clock.millis());
        Update update = new Update(readPath, this::checkWritable, id, key, rule, expiryRule);
        groupCommit.write(update, durability);
        return update;
    }

    @Override
    public void deleteRange(Range range) {
        deleteRange(range, durability);
    }

    @Override
    public void deleteRange(Range range, Durability durability) {
        Arguments.checkDeletable(range);
        readPath.checkOpen();
        transacting.check();
        checkWritable();
        if (!Arguments.isEmpty(range)) {
            append(
                    OperationKind.DELETE_RANGE,
                    Arguments.lowerBound(range),
                    Arguments.upperBound(range),
                    Operation.NEVER,
                    durability);
        }
    }

    @Override
    public List<byte @Nullable []> getAll(List<byte[]> keys) {
        keys.forEach(Arguments::checkKey);
        BucketReader joined = beginRead();
        return joined != null ? joined.getAll(keys) : readPath.getAll(id, keys, ReadPath.LATEST);
    }

    @Override
    public Duration writeDelay() {
        readPath.checkOpen();
        return Duration.ofMillis(throttle.delayMillis());
    }

    @Override
    public List<Peek> peekAll(List<byte[]> keys, int valueBytesMax) {
        keys.forEach(Arguments::checkKey);
        checkExists();
        return readPath.peekAll(id, keys, ReadPath.LATEST, valueBytesMax);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        if (key.length > LogKV.KEY_BYTES_MAX) {
            Arguments.checkKey(key);
        }
        BucketReader joined = beginRead();
        return joined != null ? joined.get(key) : readPath.get(id, key, ReadPath.LATEST);
    }

    @Override
    public @Nullable Entry entry(byte[] key) {
        Arguments.checkKey(key);
        BucketReader joined = beginRead();
        return joined != null ? joined.entry(key) : readPath.entry(id, key, ReadPath.LATEST);
    }

    @Override
    public <R extends @Nullable Object> @Nullable R read(
            byte[] key, Function<? super MemorySegment, ? extends R> reader) {
        Arguments.checkKey(key);
        BucketReader joined = beginRead();
        return joined != null
                ? joined.read(key, reader)
                : readPath.read(id, key, ReadPath.LATEST, reader);
    }

    @Override
    public <R extends @Nullable Object> @Nullable R read(
            byte[] key, Instant liveAt, Function<? super MemorySegment, ? extends R> reader) {
        Arguments.checkKey(key);
        checkExists();
        return readPath.read(id, key, ReadPath.LATEST, liveAt, reader);
    }

    @Override
    public Cursor scan(Range range) {
        BucketReader joined = beginRead();
        return joined != null ? joined.scan(range) : readPath.scan(id, range, ReadPath.LATEST);
    }

    @Override
    public String toString() {
        return "Bucket[" + name + "]";
    }
}
