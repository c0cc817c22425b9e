package dev.logkv.engine.index;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Expiry;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Transaction;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** What typed buckets need from their store beyond its public API. Thread-safe. */
public interface Host {

    /** The token of an index that a write may have bypassed, and of a store without a token. */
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

    /** Returns the time of the expiry clock. */
    Instant now();

    /** Returns whether the store was opened read-only. */
    boolean isForReading();

    /**
     * Returns the store's token, or {@link #NO_TOKEN}. It is a random number that stays the same
     * for as long as only releases that know of indexes write to this directory.
     */
    long token();

    /** Returns the store's token, and first creates one if there is none. */
    long ensureToken();

    /**
     * Makes a bucket refuse writes through its ordinary handle, or accept them again. A bucket that
     * this was never called for reports its first write to {@code TypedBuckets}.
     */
    void refuseWrites(Bucket bucket, boolean refuses);

    /** Returns a handle whose writes are neither refused nor reported. */
    Bucket unguarded(Bucket bucket);

    /**
     * Writes a batch with the default durability, even from the body of a transaction. It does not
     * wait for transactions with priority.
     */
    void write(Consumer<Batch> operations);

    /**
     * Puts one row at once, even from the body of a transaction.
     *
     * @param cause the write that needs this row, whose reserved disk space the row may use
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
     * @param installer receives the rest of the load once the source has ended, and runs it
     */
    long load(Bucket bucket, Consumer<Load> source, ToLongFunction<LongSupplier> installer);

    /** Reports all later writes through a handle to an observer. It takes no lock. */
    void observe(Bucket handle, KeyObserver observer);

    /**
     * Marks the running transaction body as a step of a build or a migration, which may read
     * outside its transaction.
     */
    void enterPass();

    /** Runs a step of a migration's trial, in which the function must not read the bucket. */
    void migrating(Bucket bucket, Runnable step);

    /** Adds an operation to a batch, which is then committed as a transaction that also runs it. */
    void defer(Batch batch, Consumer<Transaction> operation);

    /** Makes a transaction depend on a key as if it had read it, without the cost of a read. */
    void watch(Transaction transaction, Bucket bucket, byte[] key);

    /** Returns the exception that ends a transaction early if it can no longer commit. */
    LogKVException.Conflict conflict(Transaction transaction, String message);

    /** Runs an operation in which the expiry of a value that is read causes no conflict. */
    <R extends @Nullable Object> R ignoringExpiry(Transaction transaction, Supplier<R> operation);

    /** Returns the sequence number at which a transaction reads, or for null the newest one. */
    long sequence(@Nullable Transaction transaction);

    /** Returns the monitor that excludes all other use of a transaction, including its commit. */
    Object lockOf(Transaction transaction);

    void warn(String message);
}
