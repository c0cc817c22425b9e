package dev.logkv;

import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A serializable transaction with optimistic concurrency control. Its reads and writes take effect
 * atomically, as if no other thread used the store at the same time.
 *
 * <p>A transaction reads an MVCC snapshot from its start, overlaid with its own writes. It takes no
 * locks and blocks no other thread, unless {@link LogKV#transact} gives it priority after repeated
 * conflicts. The commit validates its reads, and throws {@link LogKVException.Conflict} if another
 * write has changed them. Validation covers every key that was read, including absent keys, and the
 * ranges that its cursors have traversed, including the gaps between keys. A transaction that only
 * reads, or only writes, never conflicts.
 *
 * <p>Stored values are visible if they had not expired when the transaction began. For a
 * transaction that writes, it is a {@linkplain LogKVException.Conflict#isExpiry conflict} if a
 * value that it read expires before the commit. If the transaction has already written, its next
 * read throws that conflict, without waiting for the commit. A query of an index that was rebuilt
 * after the transaction began also throws a conflict.
 *
 * <p>{@link LogKV#transact} begins and commits a transaction, and retries it after a conflict. With
 * {@link LogKV#begin}, the caller does both, and must close the transaction. Until then, the disk
 * space of overwritten or deleted data is not reclaimed.
 *
 * <p>If the thread of a {@link Body} reads the store directly, that read also sees the
 * transaction's snapshot, and is validated. It throws {@link IllegalStateException} at a key that
 * the transaction has written. To read outside the transaction on purpose, use a {@link Snapshot}.
 *
 * <p>A transaction is thread-safe, but threads that share one are not isolated from each other, and
 * its cursors are not thread-safe. A write that races with the commit is either included in it or
 * throws {@link IllegalStateException}. Writes are buffered in memory until the commit, and have
 * the limits of a {@link Batch}. Cursors and zero-copy values become invalid when the transaction
 * ends.
 */
public interface Transaction extends Batch, AutoCloseable {

    /**
     * The function that {@link LogKV#transact} runs in a transaction.
     *
     * @param <T> the result type
     * @param <X> the type of checked exception that it throws, if any
     */
    @FunctionalInterface
    interface Body<T extends @Nullable Object, X extends Exception> {

        /**
         * Reads and writes through the transaction. It may run several times, so it should have no
         * other side effects. With {@link Durability#SYNC}, a later run may read writes that are
         * not durable yet; its result is returned only once they are.
         *
         * @return the value for {@link LogKV#transact} to return
         * @throws X to roll back; nothing is written, and the exception propagates unchanged
         */
        T run(Transaction transaction) throws X;
    }

    /**
     * The function that {@link LogKV#update} runs: a {@link Body} without a result.
     *
     * @param <X> the type of checked exception that it throws, if any
     */
    @FunctionalInterface
    interface Action<X extends Exception> {

        /** Reads and writes through the transaction, as {@link Body#run} does. */
        void run(Transaction transaction) throws X;
    }

    /**
     * Returns a view that reads a bucket through this transaction. Its reads see the transaction's
     * writes, and are validated at the commit.
     */
    default BucketReader reader(Bucket bucket) {
        return new BucketReaders.OfTransaction(this, bucket);
    }

    /** Returns a copy of a value in the default bucket, or null if the key is absent. */
    byte @Nullable [] get(byte[] key);

    /** Returns a copy of a value, or null if the key is absent. */
    byte @Nullable [] get(Bucket bucket, byte[] key);

    /** Returns an entry of the default bucket with its expiry, or null if the key is absent. */
    @Nullable Entry entry(byte[] key);

    /** Returns an entry with its expiry, or null if the key is absent. */
    @Nullable Entry entry(Bucket bucket, byte[] key);

    /** Returns copies of the values of several keys; see {@link Bucket#getAll}. */
    List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys);

    /** Applies a function to a value; see {@link Bucket#read(byte[], Function)}. */
    <R extends @Nullable Object> @Nullable R read(
            Bucket bucket, byte[] key, Function<? super MemorySegment, ? extends R> reader);

    /** Returns a cursor over a range of the default bucket; see {@link #scan(Bucket, Range)}. */
    Cursor scan(Range range);

    /**
     * Returns a cursor over a range of a bucket. It sees the writes that this transaction made
     * before this call, but no later ones. Only the parts of the range that the cursor traverses
     * count as read. A seek traverses the keys from its argument to the entry that it finds, and
     * not those that it jumps over.
     */
    Cursor scan(Bucket bucket, Range range);

    /**
     * Returns a map view of a bucket, like {@link Bucket#asMap(KeyCodec, Codec)}, that reads and
     * writes through this transaction. The map throws {@link IllegalStateException} once the
     * transaction has ended.
     *
     * <pre>{@code
     * db.transact(transaction -> {
     *     var balances = transaction.asMap(accounts, KeyCodec.ofString(), Codec.ofLong());
     *     balances.merge("ada", -5L, Long::sum);
     *     return balances.merge("bob", 5L, Long::sum);
     * });
     * }</pre>
     *
     * <p>An iterator seeks each entry on demand, so it sees the transaction's writes up to that
     * point. {@link #scan(Bucket, Range)} is faster over long ranges. {@code put} and {@code
     * remove} read the old value, and {@code size()} reads the entire range, so they can cause
     * conflicts. While a function passed to {@code compute} or {@code merge} runs, other threads
     * that use this transaction block, so the function must not wait for them.
     */
    <K, V> ConcurrentNavigableMap<K, V> asMap(Bucket bucket, KeyCodec<K> keys, Codec<V> values);

    /**
     * Returns a map like {@link #asMap(Bucket, KeyCodec, Codec)} whose writes set or keep an
     * expiry.
     */
    <K, V> ConcurrentNavigableMap<K, V> asMap(
            Bucket bucket, KeyCodec<K> keys, Codec<V> values, Expiry expiry);

    @Override
    Transaction put(byte[] key, byte[] value);

    @Override
    Transaction put(byte[] key, byte[] value, Duration timeToLive);

    @Override
    Transaction put(Bucket bucket, byte[] key, byte[] value);

    @Override
    Transaction put(Bucket bucket, byte[] key, byte[] value, Duration timeToLive);

    @Override
    Transaction put(byte[] key, byte[] value, Instant expiry);

    @Override
    Transaction put(Bucket bucket, byte[] key, byte[] value, Instant expiry);

    @Override
    Transaction delete(byte[] key);

    @Override
    Transaction delete(Bucket bucket, byte[] key);

    @Override
    Transaction deleteRange(Range range);

    @Override
    Transaction deleteRange(Bucket bucket, Range range);

    @Override
    Transaction useDeletionReserve();

    /**
     * Commits all writes atomically, with the store's default durability, and ends the transaction.
     *
     * @throws LogKVException.Conflict if another write has changed data that this transaction read,
     *     or that data has expired; nothing was written
     * @throws IllegalStateException if called from the body of {@link LogKV#transact}, which
     *     commits automatically
     */
    void commit();

    /** Commits like {@link #commit()}, with the given durability. */
    void commit(Durability durability);

    /**
     * Ends the transaction, and rolls it back if it was not committed. The body of {@link
     * LogKV#transact} can call this to roll back without throwing an exception.
     */
    @Override
    void close();
}
