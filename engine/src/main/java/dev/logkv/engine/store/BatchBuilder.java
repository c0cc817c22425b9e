package dev.logkv.engine.store;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.serving.ServingBatch;
import dev.logkv.engine.store.write.Mutation;
import dev.logkv.engine.store.write.WritePath;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Batch}: encodes operations in the log format as they are added.
 * Thread-safe. An operation that throws is not added.
 */
final class BatchBuilder implements ServingBatch {

    private static final int FIRST_CAPACITY = 1 << 8;

    /**
     * Guards all mutable state. Not {@code this}, which callers may lock for their own purposes.
     */
    private final Object lock = new Object();

    private final WritePath store;
    private final @Nullable OwnWrites own;

    private Set<StoreBucket> buckets = Set.of();

    /**
     * The clock that turns a time to live into an expiry time when the put is added to the batch.
     */
    private final InstantSource clock;

    private byte[] encoded = new byte[FIRST_CAPACITY];
    private int length;
    private int count;
    private boolean hasPut;
    private boolean hasRangeDeletion;
    private boolean usesReserve;
    private boolean defersThrottling;
    private Set<Integer> ids = Set.of();
    private int lastId = -1;
    private boolean finished;

    /**
     * The writes to typed buckets. They depend on the stored records, so they are deferred until
     * the batch is written, and then run in a transaction.
     */
    private List<Consumer<Transaction>> deferred = List.of();

    /** Set by the thread that adds the puts. */
    private boolean allowsUncheckedPuts;

    /**
     * Creates an empty batch.
     *
     * @param store the store that the batch's buckets must belong to
     * @param own receives each operation so that a transaction can read its own writes, or null
     */
    BatchBuilder(WritePath store, InstantSource clock, @Nullable OwnWrites own) {
        this.store = store;
        this.clock = clock;
        this.own = own;
    }

    static BatchBuilder of(StoreParts parts) {
        return new BatchBuilder(parts.writePath(), parts.expiryClock(), null);
    }

    /**
     * Casts a batch to its implementation.
     *
     * @throws IllegalArgumentException if it belongs to another store
     */
    static BatchBuilder of(Batch batch, WritePath store) {
        if (batch instanceof BatchBuilder own && own.store == store) {
            return own;
        }
        throw new IllegalArgumentException("the batch belongs to another store");
    }

    @Override
    public Batch put(byte[] key, byte[] value) {
        return add(OperationKind.PUT, null, key, value, Operation.NEVER);
    }

    @Override
    public Batch put(byte[] key, byte[] value, Duration timeToLive) {
        return addExpiring(null, key, value, Arguments.expiryMillis(timeToLive, clock.millis()));
    }

    @Override
    public Batch put(Bucket bucket, byte[] key, byte[] value) {
        return add(OperationKind.PUT, enlistForPut(bucket), key, value, Operation.NEVER);
    }

    @Override
    public Batch put(Bucket bucket, byte[] key, byte[] value, Duration timeToLive) {
        return addExpiring(
                enlistForPut(bucket),
                key,
                value,
                Arguments.expiryMillis(timeToLive, clock.millis()));
    }

    @Override
    public Batch put(byte[] key, byte[] value, Instant expiry) {
        return addExpiring(null, key, value, Arguments.expiryMillis(expiry));
    }

    @Override
    public Batch put(Bucket bucket, byte[] key, byte[] value, Instant expiry) {
        return addExpiring(enlistForPut(bucket), key, value, Arguments.expiryMillis(expiry));
    }

    @Override
    public Batch delete(byte[] key) {
        return add(OperationKind.DELETE, null, key, Mutation.NO_VALUE, Operation.NEVER);
    }

    @Override
    public Batch delete(Bucket bucket, byte[] key) {
        return add(OperationKind.DELETE, enlist(bucket), key, Mutation.NO_VALUE, Operation.NEVER);
    }

    @Override
    public Batch deleteRange(Range range) {
        return addDeletion(null, range);
    }

    @Override
    public Batch deleteRange(Bucket bucket, Range range) {
        return addDeletion(enlist(bucket), range);
    }

    private Batch addDeletion(@Nullable StoreBucket bucket, Range range) {
        Arguments.checkDeletable(range);
        return Arguments.isEmpty(range)
                ? this
                : add(
                        OperationKind.DELETE_RANGE,
                        bucket,
                        Arguments.lowerBound(range),
                        Arguments.upperBound(range),
                        Operation.NEVER);
    }

    @Override
    public Batch useDeletionReserve() {
        synchronized (lock) {
            checkNotFinished();
            usesReserve = true;
        }
        return this;
    }

    @Override
    public Batch deferThrottling() {
        synchronized (lock) {
            checkNotFinished();
            defersThrottling = true;
        }
        return this;
    }

    /**
     * Checks that a bucket is writable, and registers it for another check when the batch is
     * written.
     */
    private StoreBucket enlist(Bucket bucket) {
        StoreBucket own = StoreBucket.of(bucket, store);
        own.checkWritable();
        synchronized (lock) {
            checkNotFinished();
            buckets = with(buckets, own);
        }
        return own;
    }

    private StoreBucket enlistForPut(Bucket bucket) {
        if (!allowsUncheckedPuts) {
            StoreBucket.of(bucket, store).checkPut();
        }
        return enlist(bucket);
    }

    @Override
    public Batch allowUncheckedPuts() {
        allowsUncheckedPuts = true;
        return this;
    }

    private Batch addExpiring(
            @Nullable StoreBucket bucket, byte[] key, byte[] value, long expiryMillis) {
        return add(OperationKind.PUT_EXPIRING, bucket, key, value, expiryMillis);
    }

    /**
     * Adds an operation on the given bucket, or on the default bucket if {@code bucket} is null.
     */
    private Batch add(
            byte kind, @Nullable StoreBucket bucket, byte[] key, byte[] value, long expiryMillis) {
        if (bucket == null) {
            return add(kind, CatalogLayout.DEFAULT_ID, key, value, expiryMillis);
        }
        bucket.announce(kind, key, value);
        return add(kind, bucket.id(), key, value, expiryMillis);
    }

    /** Adds an operation to any bucket, including the catalog. */
    BatchBuilder add(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        Arguments.checkKey(key);
        Arguments.checkValue(value);
        synchronized (lock) {
            checkNotFinished();
            // In a transaction, copy the key, so that the log record and the transaction's index of
            // its own writes agree even if the caller modifies the array.
            append(kind, bucket, own == null ? key : key.clone(), value, expiryMillis);
        }
        return this;
    }

    private void checkNotFinished() {
        if (finished) {
            throw new IllegalStateException(
                    "the batch was used outside the lambda that received it: the"
                            + " lambda must wait for all threads that add to it");
        }
    }

    private void append(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        reserve((long) Operation.HEADER_BYTES_MAX + key.length + value.length);
        int valueFrom =
                Operation.writeHeaderAndKey(
                        encoded, length, kind, bucket, key, value.length, expiryMillis);
        System.arraycopy(value, 0, encoded, valueFrom, value.length);
        if (own != null) {
            own.add(kind, bucket, key, value, valueFrom, expiryMillis);
        } else if (bucket != lastId) {
            ids = with(ids, bucket);
            lastId = bucket;
        }
        hasPut |= !OperationKind.isDeletion(kind);
        hasRangeDeletion |= kind == OperationKind.DELETE_RANGE;
        length = valueFrom + value.length;
        count++;
    }

    /**
     * Returns the set with an element added. A mutable set is allocated only for the second
     * element.
     */
    private static <T> Set<T> with(Set<T> set, T element) {
        if (set.contains(element)) {
            return set;
        }
        if (set.isEmpty()) {
            return Set.of(element);
        }
        Set<T> grown = set.size() == 1 ? new HashSet<>(set) : set;
        grown.add(element);
        return grown;
    }

    /** Returns a read-only slice of a value in the batch. */
    MemorySegment value(int from, int bytes) {
        synchronized (lock) {
            return MemorySegment.ofArray(encoded).asSlice(from, bytes).asReadOnly();
        }
    }

    /** Returns a copy of a value in the batch. */
    byte[] copyOfValue(int from, int bytes) {
        synchronized (lock) {
            return Arrays.copyOfRange(encoded, from, from + bytes);
        }
    }

    private void reserve(long more) {
        long needed = length + more;
        if (needed > LogKV.BATCH_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "batch is %,d bytes; must be at most %,d",
                            needed,
                            LogKV.BATCH_BYTES_MAX));
        }
        if (needed > encoded.length) {
            long doubled = Math.min(2L * encoded.length, LogKV.BATCH_BYTES_MAX);
            encoded = Arrays.copyOf(encoded, (int) Math.max(needed, doubled));
        }
    }

    @Override
    public int count() {
        synchronized (lock) {
            return count + deferred.size();
        }
    }

    /** Adds an operation that needs a transaction. */
    void defer(Consumer<Transaction> operation) {
        synchronized (lock) {
            checkNotFinished();
            if (deferred.isEmpty()) {
                deferred = new ArrayList<>();
            }
            deferred.add(operation);
        }
    }

    /** Returns whether this finished batch must be written by {@link #replay}. */
    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Adds all operations of this finished batch to a transaction, and returns their number. */
    int replay(Transaction transaction, Bucket defaultBucket) {
        if (usesReserve) {
            transaction.useDeletionReserve();
        }
        Map<Integer, Bucket> byId = new HashMap<>();
        buckets.forEach(bucket -> byId.put(bucket.id(), bucket));
        // Copy the batch off the heap, because Operation must only be used with native memory.
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(length);
            MemorySegment.copy(encoded, 0, bytes, ValueLayout.JAVA_BYTE, 0, length);
            Operation each = new Operation();
            for (long at = 0; at < length; at = each.end()) {
                Bucket bucket = byId.getOrDefault(each.at(bytes, at).bucket(), defaultBucket);
                byte[] key = Bytes.copy(bytes, each.keyOffset(), each.keyBytes());
                byte[] value = Bytes.copy(bytes, each.valueOffset(), each.valueBytes());
                switch (each.kind()) {
                    case OperationKind.PUT -> transaction.put(bucket, key, value);
                    case OperationKind.DELETE -> transaction.delete(bucket, key);
                    case OperationKind.DELETE_RANGE ->
                            transaction.deleteRange(
                                    bucket, Range.of(key, value.length == 0 ? null : value));
                    default ->
                            transaction.put(
                                    bucket, key, value, Instant.ofEpochMilli(each.expiryMillis()));
                }
            }
        }
        deferred.forEach(operation -> operation.accept(transaction));
        return transaction.count();
    }

    private void checkBuckets() {
        for (StoreBucket bucket : buckets) {
            bucket.checkWritable();
        }
    }

    /** Closes the batch to further operations and returns it as a mutation for the write path. */
    Mutation.Several finish() {
        synchronized (lock) {
            finished = true;
            return new Mutation.Several(
                    encoded, length, count, spaceKind(), defersThrottling, ids, this::checkBuckets);
        }
    }

    /**
     * Returns the operation kind that decides which reserved disk space the batch may use; see
     * {@link Mutation#spaceKind}. The caller holds the lock.
     */
    private byte spaceKind() {
        if (hasPut && !usesReserve) {
            return OperationKind.PUT;
        }
        return hasRangeDeletion ? OperationKind.DELETE_RANGE : OperationKind.DELETE;
    }
}
