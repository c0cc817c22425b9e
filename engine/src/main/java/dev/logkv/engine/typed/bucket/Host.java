package dev.logkv.engine.typed.bucket;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Transaction;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** What typed buckets need from their store beyond its public API. Thread-safe. */
public interface Host {

    /**
     * The absence of a {@link #token}. In an index's metadata, it means that a write may have
     * bypassed the index.
     */
    long NO_TOKEN = 0;

    /** The kinds of writes, each of which has its own limit on a full disk. */
    enum WriteKind {
        PUT,
        DELETE,
        DELETE_RANGE
    }

    LogKV db();

    /** Returns the store's default durability. */
    Durability durability();

    /** Returns the current time of the clock by which entries expire. */
    Instant now();

    /** Returns whether the store was opened read-only. */
    boolean isForReading();

    /**
     * Returns the store's index token, or {@link #NO_TOKEN}. The token is a random number, and an
     * index whose metadata has the same number has seen every write. The store loses its token when
     * a LogKV release without index support opens it for writing.
     */
    long token();

    /** Returns the store's token, and first creates one if there is none. */
    long ensureToken();

    /**
     * Makes a bucket refuse writes through its untyped handle, or accept them again. Until this
     * method is called for a bucket, that bucket reports its first write to {@code TypedBuckets}.
     */
    void refuseWrites(Bucket bucket, boolean refuses);

    /**
     * Returns an internal handle for a bucket that bypasses {@link #refuseWrites}: its writes are
     * neither refused nor reported to {@code TypedBuckets}.
     */
    Bucket unguarded(Bucket bucket);

    /**
     * Writes a batch with the default durability, even from the body of a transaction. It does not
     * wait for starved transactions that have been given priority over other writers.
     */
    void write(Consumer<Batch> operations);

    /**
     * Writes one metadata entry immediately, even if called from the body of a transaction.
     *
     * @param cause the kind of write that needs this entry. On a full disk, the entry may use the
     *     space reserved for that kind
     */
    void putRow(Bucket bucket, byte[] key, byte[] value, WriteKind cause, Durability durability);

    /**
     * Puts a value, or deletes the key if the value is null.
     *
     * @param precondition runs under the write lock, and throws to prevent the write
     */
    void writeIf(
            Runnable precondition,
            Bucket bucket,
            byte[] key,
            byte @Nullable [] value,
            @Nullable Instant expiry,
            Durability durability);

    /** Like {@link Bucket#add}, with a precondition as for {@link #writeIf}. */
    long addIf(
            Runnable precondition,
            Bucket bucket,
            byte[] key,
            long delta,
            Expiry expiry,
            Durability durability);

    /**
     * Runs a bulk load, and returns the number of its entries.
     *
     * @param installer called once the source has ended, with the action that completes the load;
     *     it must run that action and return its result
     */
    long load(Bucket bucket, Consumer<Load> source, ToLongFunction<LongSupplier> installer);

    /** Reports all later writes through a handle to an observer. It takes no lock. */
    void observe(Bucket handle, KeyObserver observer);

    /**
     * Marks the running transaction body as a step of an index build or a migration, which may read
     * outside its transaction.
     */
    void enterPass();

    /**
     * Runs a step of a migration's dry run, and meanwhile forbids the migration's function to read
     * the bucket.
     */
    void migrating(Bucket bucket, Runnable step);

    /**
     * Adds a deferred operation to a batch. The batch is then committed as a transaction, in which
     * the operation runs.
     */
    void defer(Batch batch, Consumer<Transaction> operation);

    /**
     * Runs a typed write in a transaction of its own. Its callbacks may read the store directly.
     */
    <R extends @Nullable Object> R transact(Function<Transaction, R> write, Durability durability);

    /**
     * Returns the transaction that the calling thread's direct reads of a bucket join, or null
     * outside the body of {@code transact}.
     */
    @Nullable Transaction enclosingTransaction();

    /**
     * Reads like {@link Transaction#entry}, but passes an entry that has expired and is still
     * stored to a consumer.
     */
    @Nullable Entry entry(
            Transaction transaction, Bucket bucket, byte[] key, Consumer<Entry> ifExpired);

    /** Makes a transaction depend on a key as if it had read it, without the cost of a read. */
    void watch(Transaction transaction, Bucket bucket, byte[] key);

    /** Returns the exception that ends a transaction early if it can no longer commit. */
    LogKVException.Conflict conflict(Transaction transaction, String message);

    /**
     * Runs an operation within a transaction. If a value that the operation reads expires before
     * the commit, that expiry does not make the transaction conflict.
     */
    <R extends @Nullable Object> R ignoringExpiry(Transaction transaction, Supplier<R> operation);

    /**
     * Returns the sequence number at which a transaction reads, or the store's newest sequence
     * number if the transaction is null.
     */
    long sequence(@Nullable Transaction transaction);

    /** Returns the monitor that excludes all other use of a transaction, including its commit. */
    Object lockOf(Transaction transaction);

    void warn(String message);
}
