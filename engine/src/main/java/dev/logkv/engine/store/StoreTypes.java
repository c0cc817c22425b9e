package dev.logkv.engine.store;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Transaction;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.engine.store.write.Faults;
import dev.logkv.engine.store.write.Mutation;
import dev.logkv.engine.tree.version.TokenFile;
import dev.logkv.engine.typed.bucket.Host;
import dev.logkv.engine.typed.bucket.KeyObserver;
import dev.logkv.engine.typed.bucket.Rows;
import dev.logkv.engine.typed.bucket.TypedBuckets;
import dev.logkv.engine.typed.bucket.UniqueIndexes;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives the typed buckets access to their store's internals. Thread-safe.
 *
 * <p>It also manages the <i>index token</i>, a random number in a {@link TokenFile} that marks the
 * secondary indexes which have seen every write. Deleting the token marks all indexes as stale.
 */
final class StoreTypes implements Host {

    /**
     * A cached index token. In a read-only store, {@code sequence} is the sequence number that was
     * visible before the token was read; in a writable store it is 0. A sequence of -1 forces a
     * reread.
     */
    private record Token(long value, long sequence) {}

    private final StoreParts parts;
    private final LogKV db;
    private final TypedBuckets buckets;

    private volatile Token token = new Token(NO_TOKEN, -1);

    StoreTypes(StoreParts parts, LogKV db) {
        this.parts = parts;
        this.db = db;
        this.buckets = new TypedBuckets(this);
    }

    TypedBuckets buckets() {
        return buckets;
    }

    /**
     * Marks the affected indexes as stale before the first untyped write to a bucket, because that
     * write bypasses them.
     */
    void beforeFirstWrite(Bucket bucket) {
        if (isForReading() || db.findBucket(Rows.TYPES) == null) {
            return;
        }
        if (TypedBuckets.isInternal(bucket.name())) {
            // Invalidate all indexes. An untyped write to an internal bucket could store index
            // metadata that contains the current token, and so make a stale index look valid.
            deleteToken();
        } else {
            CacheOnly.suspend(() -> buckets.beforeFirstWrite(bucket));
        }
    }

    /** Refuses an untyped put to a bucket that has a unique index. */
    void checkNoUniqueIndex(String bucket) {
        Bucket rows = isForReading() ? null : db.findBucket(Rows.TYPES);
        if (rows != null) {
            CacheOnly.suspend(() -> UniqueIndexes.checkNone(bucket, unguarded(rows)));
        }
    }

    private synchronized void deleteToken() {
        if (token() != NO_TOKEN) {
            parts.health().checkWritable();
            // Clear the cached token first, so that the file is read again if the deletion fails.
            token = new Token(NO_TOKEN, -1);
            call(() -> {
                TokenFile.delete(parts.directory());
                return NO_TOKEN;
            });
        }
    }

    @Override
    public LogKV db() {
        return db;
    }

    @Override
    public Durability durability() {
        return parts.options().durability();
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(parts.expiryClock().millis());
    }

    @Override
    public boolean isForReading() {
        return parts.health().isForReading();
    }

    /**
     * {@inheritDoc} A read-only store rereads the token file after each refresh that has found a
     * write.
     */
    @Override
    public long token() {
        long visible = isForReading() ? parts.state().visibleSequence() : 0;
        Token known = token;
        return known.sequence == visible ? known.value : readToken(visible);
    }

    private synchronized long readToken(long visible) {
        token = new Token(call(() -> TokenFile.read(parts.directory())), visible);
        return token.value;
    }

    @Override
    public synchronized long ensureToken() {
        if (token() == NO_TOKEN) {
            parts.health().checkWritable();
            // Add the sequence number, so that tokens differ even with a fixed random seed.
            long random = parts.environment().random().nextLong() + parts.state().visibleSequence();
            long value = random == NO_TOKEN ? 1 : random;
            token = new Token(call(() -> TokenFile.write(parts.directory(), value)), 0);
        }
        return token.value;
    }

    private long call(Callable<Long> action) {
        try {
            return parts.environment().scheduler().call("token", action);
        } catch (IOException e) {
            throw new LogKVException.Io("cannot access the token of the indexes: " + e, e);
        } catch (Exception e) {
            throw parts.health().explain(Faults.rethrow(e));
        }
    }

    @Override
    public void refuseWrites(Bucket bucket, boolean refuses) {
        own(bucket).refuseWrites(refuses);
    }

    @Override
    public Bucket unguarded(Bucket bucket) {
        return own(bucket).unguarded(parts);
    }

    /**
     * Writes without waiting for a transaction that was given priority after repeated conflicts.
     * Waiting could deadlock, because that transaction may need a lock that the calling thread
     * holds.
     */
    private void writeAtOnce(Mutation mutation, Durability durability) {
        parts.isolation()
                .starvationGuard()
                .bypass(() -> parts.groupCommit().write(mutation, durability));
    }

    private StoreBucket own(Bucket bucket) {
        return StoreBucket.of(bucket, parts.writePath());
    }

    @Override
    public void write(Consumer<Batch> operations) {
        BatchBuilder batch = BatchBuilder.of(parts);
        operations.accept(batch);
        Mutation mutation = batch.finish();
        if (mutation.operations() > 0) {
            writeAtOnce(mutation, durability());
        }
    }

    @Override
    public void putRow(
            Bucket bucket, byte[] key, byte[] value, WriteKind cause, Durability durability) {
        StoreBucket rows = own(bucket);
        byte space =
                switch (cause) {
                    case PUT -> OperationKind.PUT;
                    case DELETE -> OperationKind.DELETE;
                    case DELETE_RANGE -> OperationKind.DELETE_RANGE;
                };
        var put =
                new Mutation.Single(
                        OperationKind.PUT,
                        rows.id(),
                        key,
                        value,
                        Operation.NEVER,
                        space,
                        rows::checkWritable);
        writeAtOnce(put, durability);
    }

    @Override
    public void writeIf(
            Runnable precondition,
            Bucket bucket,
            byte[] key,
            byte @Nullable [] value,
            @Nullable Instant expiry,
            Durability durability) {
        own(bucket).writeIf(precondition, key, value, expiry, durability);
    }

    @Override
    public long addIf(
            Runnable precondition,
            Bucket bucket,
            byte[] key,
            long delta,
            Expiry expiry,
            Durability durability) {
        return own(bucket).addIf(precondition, key, delta, expiry, durability);
    }

    @Override
    public long load(Bucket bucket, Consumer<Load> source, ToLongFunction<LongSupplier> installer) {
        return own(bucket).load(source::accept, ProgressListener.NONE, installer);
    }

    @Override
    public void observe(Bucket handle, KeyObserver observer) {
        own(handle).observe(observer);
    }

    @Override
    public void enterPass() {
        parts.isolation().scope().enterPass();
    }

    @Override
    public void migrating(Bucket bucket, Runnable step) {
        own(bucket).isMigrating = true;
        try {
            step.run();
        } finally {
            own(bucket).isMigrating = false;
        }
    }

    @Override
    public void defer(Batch batch, Consumer<Transaction> operation) {
        BatchBuilder.of(batch, parts.writePath()).defer(operation);
    }

    @Override
    public LogKVException.Conflict conflict(Transaction transaction, String message) {
        return ((StoreTransaction) transaction).abort(new LogKVException.Conflict(message));
    }

    @Override
    public void watch(Transaction transaction, Bucket bucket, byte[] key) {
        ((StoreTransaction) transaction).watch(bucket, key);
    }

    @Override
    public <R extends @Nullable Object> R ignoringExpiry(
            Transaction transaction, Supplier<R> operation) {
        return ((StoreTransaction) transaction).ignoringExpiry(operation);
    }

    @Override
    public long sequence(@Nullable Transaction transaction) {
        return transaction instanceof StoreTransaction own
                ? own.sequence()
                : parts.state().visibleSequence();
    }

    @Override
    public Object lockOf(Transaction transaction) {
        return ((StoreTransaction) transaction).lock;
    }

    @Override
    public <R extends @Nullable Object> R transact(
            Function<Transaction, R> write, Durability durability) {
        parts.health().checkOpen();
        return new Transactions(parts).runForWrite(write, durability);
    }

    @Override
    public @Nullable Transaction enclosingTransaction() {
        return parts.isolation().scope().enclosing();
    }

    @Override
    public @Nullable Entry entry(
            Transaction transaction, Bucket bucket, byte[] key, Consumer<Entry> ifExpired) {
        return ((StoreTransaction) transaction).entry(bucket, key, ifExpired);
    }

    @Override
    public void warn(String message) {
        parts.events().warn("%s", message);
    }
}
