package dev.logkv;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A named, ordered key space in a store, like a column family in RocksDB. Keys are sorted
 * lexicographically as unsigned bytes.
 *
 * <p>A key has 0 to {@value LogKV#KEY_BYTES_MAX} bytes, and a value 0 to {@value
 * LogKV#VALUE_BYTES_MAX} bytes. Array arguments are copied before the call returns. Returned arrays
 * belong to the caller.
 *
 * <p>A bucket handle is thread-safe and cheap, and needs no closing. It throws {@link
 * IllegalStateException} once its bucket has been {@linkplain LogKV#dropBucket dropped}.
 *
 * <p>When a write returns, it is visible to every later read, and as durable as its {@link
 * Durability} specifies. Methods without that parameter use the store's {@linkplain
 * Options.Builder#durability default durability}. If a write throws {@link LogKVException.Io}, it
 * may or may not be present when the store is reopened, but never in part. After an {@link
 * OutOfMemoryError}, a write may have taken effect, and the next read shows whether it has. After a
 * {@link StackOverflowError}, a write may still become visible. Any other exception means that
 * nothing was written.
 */
public interface Bucket extends BucketReader {

    /** Returns the bucket's name, which is empty for the default bucket. */
    String name();

    /**
     * Stores a value under a key, replacing any existing value, with the store's default
     * durability.
     *
     * @throws LogKVException.ReadOnly if an earlier failure has made the store read-only
     * @throws LogKVException.OutOfSpace if the disk has too little free space; nothing was written
     */
    void put(byte[] key, byte[] value);

    /** Stores a value like {@link #put(byte[], byte[])}, with the given durability. */
    void put(byte[] key, byte[] value, Durability durability);

    /**
     * Stores a value with a time to live (TTL). Once it has expired, the key reads as absent. The
     * expiry is stored as a wall-clock time in milliseconds, so adjusting the system clock makes
     * the value expire earlier or later.
     *
     * @param timeToLive must be positive; rounded up to milliseconds
     */
    void put(byte[] key, byte[] value, Duration timeToLive);

    /**
     * Stores a value with a time to live like {@link #put(byte[], byte[], Duration)}, with the
     * given durability.
     */
    void put(byte[] key, byte[] value, Duration timeToLive, Durability durability);

    /**
     * Stores a value that expires at an instant. If the instant is in the past, the key reads as
     * absent.
     *
     * @param expiry rounded up to milliseconds
     * @see #put(byte[], byte[], Duration)
     */
    void put(byte[] key, byte[] value, Instant expiry);

    /**
     * Stores an expiring value like {@link #put(byte[], byte[], Instant)}, with the given
     * durability.
     */
    void put(byte[] key, byte[] value, Instant expiry, Durability durability);

    /**
     * Atomically replaces a key's value if it equals the expected value. If several threads expect
     * the same value, one succeeds. The entry keeps its expiry.
     *
     * <p>This allows read-modify-write without locks: read the value, compute the new one, and
     * retry if this returns false.
     *
     * @param expected the expected value, or null if the key must be absent or expired
     * @param next the new value, or null to delete the key
     * @return whether the key had the expected value
     */
    boolean compareAndSet(byte[] key, byte @Nullable [] expected, byte @Nullable [] next);

    /**
     * Replaces a value like {@link #compareAndSet(byte[], byte[], byte[])}, with the given
     * durability.
     */
    boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, Durability durability);

    /**
     * Replaces a value like {@link #compareAndSet(byte[], byte[], byte[])}, and atomically sets or
     * keeps its expiry. If {@code expected} equals {@code next}, only the expiry changes, which
     * lets the holder of a lease renew it.
     */
    boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, Expiry expiry);

    /**
     * Replaces a value like {@link #compareAndSet(byte[], byte[], byte[], Expiry)}, with the given
     * durability.
     */
    boolean compareAndSet(
            byte[] key,
            byte @Nullable [] expected,
            byte @Nullable [] next,
            Expiry expiry,
            Durability durability);

    /**
     * Atomically stores a value if the key is absent or expired.
     *
     * @return null if the value was stored, otherwise the existing value
     */
    byte @Nullable [] putIfAbsent(byte[] key, byte[] value);

    /** Stores a value like {@link #putIfAbsent(byte[], byte[])}, with the given durability. */
    byte @Nullable [] putIfAbsent(byte[] key, byte[] value, Durability durability);

    /**
     * Stores a value like {@link #putIfAbsent(byte[], byte[])}, and atomically sets its expiry. An
     * existing value keeps its own expiry.
     */
    byte @Nullable [] putIfAbsent(byte[] key, byte[] value, Expiry expiry);

    /**
     * Stores a value like {@link #putIfAbsent(byte[], byte[], Expiry)}, with the given durability.
     */
    byte @Nullable [] putIfAbsent(byte[] key, byte[] value, Expiry expiry, Durability durability);

    /**
     * Atomically adds to a counter and returns the new count. A counter is an 8-byte big-endian
     * {@code long}, as encoded by {@link Codec#ofLong}. An absent or expired key counts as 0. The
     * counter keeps its expiry.
     *
     * @throws IllegalArgumentException if the existing value is not 8 bytes long
     * @throws ArithmeticException if the result overflows a {@code long}; the counter is unchanged
     */
    long add(byte[] key, long delta);

    /** Adds to a counter like {@link #add(byte[], long)}, with the given durability. */
    long add(byte[] key, long delta, Durability durability);

    /**
     * Adds to a counter like {@link #add(byte[], long)}, and atomically sets or keeps its expiry.
     * Use {@link Expiry#keepOrAfter} to count within a fixed time window.
     */
    long add(byte[] key, long delta, Expiry expiry);

    /** Adds to a counter like {@link #add(byte[], long, Expiry)}, with the given durability. */
    long add(byte[] key, long delta, Expiry expiry, Durability durability);

    /**
     * Atomically replaces a key's value with the result of a function. If another thread changes
     * the value first, the function is called again, so it should have no side effects. The entry
     * keeps its expiry.
     *
     * @param function receives the current value, or null if the key is absent, and returns the new
     *     value, or null to delete the key. It must not write to the store
     * @return the new value, or null if there is none
     * @throws LogKVException.Conflict if every attempt conflicted with another write, or the value
     *     expired during it; nothing was written
     */
    byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function);

    /** Updates a value like {@link #compute(byte[], UnaryOperator)}, with the given durability. */
    byte @Nullable [] compute(
            byte[] key, UnaryOperator<byte @Nullable []> function, Durability durability);

    /**
     * Updates a value like {@link #compute(byte[], UnaryOperator)}, and atomically sets or keeps
     * its expiry.
     */
    byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function, Expiry expiry);

    /**
     * Updates a value like {@link #compute(byte[], UnaryOperator, Expiry)}, with the given
     * durability.
     */
    byte @Nullable [] compute(
            byte[] key,
            UnaryOperator<byte @Nullable []> function,
            Expiry expiry,
            Durability durability);

    /**
     * Atomically removes and returns the first entry of a range: the one with the least key, or the
     * greatest if the range is reversed. Concurrent callers get different entries, so a bucket can
     * serve as a queue. A transaction that has read from the range may conflict with this call,
     * even if it read other keys.
     *
     * @return the entry, or null if there is none
     */
    @Nullable Entry takeFirst(Range range);

    /** Removes and returns an entry like {@link #takeFirst(Range)}, with the given durability. */
    @Nullable Entry takeFirst(Range range, Durability durability);

    /** Deletes a key, with the store's default durability. Deleting an absent key has no effect. */
    void delete(byte[] key);

    /** Deletes a key, with the given durability. */
    void delete(byte[] key, Durability durability);

    /**
     * Deletes all keys in a range, with the store's default durability. This writes one range
     * tombstone, so its time does not depend on the number of keys. The direction of the range is
     * ignored.
     *
     * @throws IllegalArgumentException if the range has a limit, or if a bound exceeds the maximum
     *     key length
     */
    void deleteRange(Range range);

    /** Deletes a range like {@link #deleteRange(Range)}, with the given durability. */
    void deleteRange(Range range, Durability durability);

    /**
     * Bulk-loads entries by writing tables directly, bypassing the log. The load is atomic: no
     * entry is visible until all are stored. They are durable when this returns, and overwrite
     * existing keys.
     *
     * <pre>{@code
     * bucket.load(load -> rows.forEach(row -> load.put(key(row), value(row))));
     * }</pre>
     *
     * <p>Sorted input is written once; for millions of entries, that takes about half as long as
     * individual puts. Unsorted input is first sorted on disk, which temporarily needs twice the
     * space and takes at least as long as puts. For a few thousand entries, use {@link LogKV#write}
     * instead: each load starts a new log segment of up to 64 MiB, which is retained as long as a
     * feed or a backup needs it. Other threads can read and write during a load. Writers stall for
     * a few milliseconds at its end.
     *
     * <p>A {@link ChangeFeed} returns a load in parts. Points in time between a load and the next
     * backup cannot be restored.
     *
     * @param source supplies the entries, on the calling thread. If it throws, the load is aborted
     * @return the number of distinct keys stored
     * @throws LogKVException.OutOfSpace if the disk has too little free space; nothing was stored
     */
    default <X extends Exception> long load(Load.Source<X> source) throws X {
        return load(source, ProgressListener.NONE);
    }

    /**
     * Bulk-loads entries like {@link #load(Load.Source)}, and reports progress.
     *
     * @param progress receives the progress of the merge phase, which follows the last put. Sorted
     *     input needs no merge
     */
    <X extends Exception> long load(Load.Source<X> source, ProgressListener progress) throws X;

    /**
     * Returns an estimate of the number of entries in a range, reading a bounded number of keys.
     * Counts up to 4,000 are exact, unless the range has a corrupt block, or more than 20,000
     * deleted or expired keys that no scan has passed yet. Otherwise, overwritten or deleted keys
     * may still be counted, some of them several times, until they are compacted.
     */
    long estimateCount(Range range);

    /**
     * Returns a live, thread-safe map view of this bucket. The map reads and writes the bucket
     * directly, with the store's default durability, and caches no entries.
     *
     * <pre>{@code
     * ConcurrentNavigableMap<String, Long> visits =
     *         store.bucket("visits").asMap(KeyCodec.ofString(), Codec.ofLong());
     * visits.merge("ada", 1L, Long::sum);
     * visits.tailMap("b").forEach((user, count) -> System.out.println(user + " " + count));
     * }</pre>
     *
     * <p>Every single-key update is atomic, including {@code compute}, {@code merge} and {@code
     * pollFirstEntry}. A function passed to such a method runs without a lock, and runs again if
     * another thread changes the value first. It must not write to the store. {@code put} removes
     * an entry's expiry, and the other updates keep it. Null keys and values are not permitted.
     * Array values are compared by content.
     *
     * <p>Some methods cost more than in other maps. {@code size()} scans the entries, counting up
     * to {@link Integer#MAX_VALUE}; {@code isEmpty()} reads only one. {@code put} and {@code
     * remove} read the old value in order to return it, unlike {@link #put(byte[], byte[])} and
     * {@link #delete(byte[])}.
     *
     * <p>Iterators and streams read entries in pages and keep no cursor open. They are weakly
     * consistent: they may or may not reflect concurrent writes. An iterator over entries or values
     * removes an entry only if it still has the value that was returned. Iterators are not
     * thread-safe, and throw {@link IllegalStateException} once calls from two threads have
     * overlapped.
     *
     * <p>A single-key update that fails to decode the existing entry changes nothing. To remove
     * such an entry, use {@link #delete(byte[])}. Inside a transaction, use {@link
     * Transaction#asMap}.
     *
     * @param keys the key codec, which determines the order of the map
     * @param values the value codec
     */
    <K, V> ConcurrentNavigableMap<K, V> asMap(KeyCodec<K> keys, Codec<V> values);

    /** Returns a map like {@link #asMap(KeyCodec, Codec)} whose writes set or keep an expiry. */
    <K, V> ConcurrentNavigableMap<K, V> asMap(KeyCodec<K> keys, Codec<V> values, Expiry expiry);
}
