package dev.logkv;

import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes that take effect together, as if nobody else used the store meanwhile. All
 * transactions are serializable.
 *
 * <p>A transaction reads the store as it was when it began, with its own writes over that. Nobody
 * waits for it, and it locks nothing. When it commits, the store checks whether anybody has changed
 * what it has read, and throws {@link LogKVException.Conflict} if so: that concerns keys that it
 * asked for, absent ones too, and the ranges over which its cursors have moved, with all their
 * gaps. It is a conflict, too, if a value that it has read has expired since; then the next read
 * throws it already. A transaction that only writes never conflicts.
 *
 * <p>{@link LogKV#transact} begins and commits a transaction, and runs it again after a conflict.
 * {@link LogKV#begin} leaves both to the caller. Such a transaction must be closed. Until then data
 * that is overwritten or deleted keeps its space on the device.
 *
 * <p>Only reads through the transaction, its cursors and its {@linkplain #asMap maps} are checked.
 * The first time that the thread of a {@link Body} reads the store in another way, a warning that
 * names the call goes to the {@link System.Logger} {@code dev.logkv}. Reads of a {@link Snapshot}
 * taken before the body cause no warning.
 *
 * <p>A transaction is thread-safe, but threads that share one are not isolated from each other, and
 * its cursors are not thread-safe. A write that races with the commit is either part of it or
 * throws {@link IllegalStateException}. Its writes have the limits of a {@link Batch}: they are in
 * memory until it commits. Cursors and values that were read without a copy end with it.
 */
public interface Transaction extends Batch, AutoCloseable {

    /**
     * What a transaction does.
     *
     * @param <T> type of the result
     * @param <X> type of the checked exceptions that it throws, if any
     */
    @FunctionalInterface
    interface Body<T extends @Nullable Object, X extends Exception> {

        /**
         * Reads and writes through the transaction. May run several times, so it should change
         * nothing else.
         *
         * @return what {@link LogKV#transact} returns
         * @throws X to give up: nothing is written, and the caller gets the exception as it is
         */
        T run(Transaction transaction) throws X;
    }

    /** Returns a copy of a value in the default bucket, or null if the key is absent. */
    byte @Nullable [] get(byte[] key);

    /** Returns a copy of a value, or null if the key is absent. */
    byte @Nullable [] get(Bucket bucket, byte[] key);

    /** Returns an entry of the default bucket with its expiry, or null if the key is absent. */
    default @Nullable Entry entry(byte[] key) {
        throw new UnsupportedOperationException("entry");
    }

    /** Returns an entry with its expiry, or null if the key is absent. */
    default @Nullable Entry entry(Bucket bucket, byte[] key) {
        throw new UnsupportedOperationException("entry");
    }

    /** Returns copies of the values of several keys; see {@link Bucket#getAll}. */
    List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys);

    /** Reads a value without copying it; see {@link Bucket#read}. */
    <R extends @Nullable Object> @Nullable R read(
            Bucket bucket, byte[] key, Function<? super MemorySegment, ? extends R> reader);

    /** Returns a cursor over a range of the default bucket; see {@link #scan(Bucket, Range)}. */
    Cursor scan(Range range);

    /**
     * Returns a cursor over a range of a bucket. It shows the writes that this transaction has made
     * before this call, and none that follow. The transaction has read only as far as the cursor
     * has moved.
     */
    Cursor scan(Bucket bucket, Range range);

    /**
     * Returns a bucket as a map like {@link Bucket#asMap(KeyCodec, Codec)} that reads and writes
     * through this transaction. It throws {@link IllegalStateException} once the transaction has
     * ended.
     *
     * <pre>{@code
     * db.transact(transaction -> {
     *     var balances = transaction.asMap(accounts, KeyCodec.ofString(), Codec.ofLong());
     *     balances.merge("ada", -5L, Long::sum);
     *     return balances.merge("bob", 5L, Long::sum);
     * });
     * }</pre>
     *
     * <p>An iterator seeks each entry when it is asked for it, so it shows the transaction's writes
     * up to then; {@link #scan(Bucket, Range)} is faster over long ranges. {@code put} and {@code
     * remove} read the old value and {@code size()} reads the whole range, so they can conflict.
     * While a function passed to {@code compute} or {@code merge} runs, other threads that use this
     * transaction wait, so the function must not wait for them.
     */
    default <K, V> ConcurrentNavigableMap<K, V> asMap(
            Bucket bucket, KeyCodec<K> keys, Codec<V> values) {
        return asMap(bucket, keys, values, Expiry.never());
    }

    /**
     * Returns a map like {@link #asMap(Bucket, KeyCodec, Codec)} whose writes set or keep an
     * expiry.
     */
    default <K, V> ConcurrentNavigableMap<K, V> asMap(
            Bucket bucket, KeyCodec<K> keys, Codec<V> values, Expiry expiry) {
        throw new UnsupportedOperationException("asMap");
    }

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

    /**
     * Writes all operations of this transaction or none, with the store's durability, and ends it.
     *
     * @throws LogKVException.Conflict if somebody has changed what was read; nothing was written
     * @throws IllegalStateException if this is the body of {@link LogKV#transact}, which commits by
     *     itself
     */
    void commit();

    /** Does the same as {@link #commit()}, with the given durability. */
    void commit(Durability durability);

    /**
     * Ends the transaction. If it was not committed, nothing is written. The body of {@link
     * LogKV#transact} can give up this way, without an exception.
     */
    @Override
    void close();
}
