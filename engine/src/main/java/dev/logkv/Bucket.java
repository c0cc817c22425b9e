package dev.logkv;

import dev.logkv.engine.typed.BucketMap;
import dev.logkv.engine.typed.BucketSource;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A named, ordered key space of a store. Keys are ordered by their bytes, compared as unsigned
 * numbers from the first byte on.
 *
 * <p>A key has 0 to {@value LogKV#KEY_BYTES_MAX} bytes, a value 0 to {@value
 * LogKV#VALUE_BYTES_MAX}. Arrays that are passed in are copied before the call returns. Arrays that
 * are returned belong to the caller.
 *
 * <p>Handles are cheap, need no closing, and may be used by any number of threads. A handle throws
 * {@link IllegalStateException} once its bucket was {@linkplain LogKV#dropBucket dropped}.
 *
 * <p>When a write returns, every later read sees it, and it is as safe as its {@link Durability}
 * says. After a write that throws {@link LogKVException.Io}, the store may or may not contain it
 * when it is opened again, but never a part of it. After a {@link StackOverflowError} a write may
 * still appear. A write that throws anything else was not written.
 */
public interface Bucket {

    /** Returns the name, which is empty for the default bucket. */
    String name();

    /**
     * Stores a value under a key and replaces the value that was there. Uses the store's
     * durability.
     *
     * @throws LogKVException.ReadOnly if an earlier fault has made the store read-only
     * @throws LogKVException.OutOfSpace if the device has too little free space; nothing was
     *     written
     */
    void put(byte[] key, byte[] value);

    /** Stores a value like {@link #put(byte[], byte[])}, with the given durability. */
    void put(byte[] key, byte[] value, Durability durability);

    /**
     * Stores a value that expires. After that time the key reads as absent. The time of expiry is
     * stored as wall-clock time in milliseconds, so a change of the system clock makes the value
     * expire earlier or later.
     *
     * @param timeToLive how long the value can be read; more than zero, rounded up to milliseconds
     */
    void put(byte[] key, byte[] value, Duration timeToLive);

    /**
     * Stores a value that expires like {@link #put(byte[], byte[], Duration)}, with the given
     * durability.
     */
    void put(byte[] key, byte[] value, Duration timeToLive, Durability durability);

    /**
     * Stores a value that can be read until a moment. If that has passed, the key is absent.
     *
     * @param expiry rounded up to milliseconds
     * @see #put(byte[], byte[], Duration)
     */
    default void put(byte[] key, byte[] value, Instant expiry) {
        throw new UnsupportedOperationException("put until an instant");
    }

    /** Stores a value that can be read until a moment, with the given durability. */
    default void put(byte[] key, byte[] value, Instant expiry, Durability durability) {
        throw new UnsupportedOperationException("put until an instant");
    }

    /** Returns a copy of the value, or null if the key is absent. */
    byte @Nullable [] get(byte[] key);

    /** Returns the entry of a key, which says when it expires, or null if the key is absent. */
    default @Nullable Entry entry(byte[] key) {
        Entry found = ceiling(key);
        return found != null && Arrays.equals(found.key(), key) ? found : null;
    }

    /** Returns the entry with the least key, or null if the bucket is empty. */
    default @Nullable Entry first() {
        return first(Range.all());
    }

    /** Returns the entry with the greatest key, or null if the bucket is empty. */
    default @Nullable Entry last() {
        return first(Range.all().reversed());
    }

    /** Returns the entry that a scan of a range comes to first, or null if there is none. */
    default @Nullable Entry first(Range range) {
        try (Cursor cursor = scan(range.limit(Math.min(1, range.limit())))) {
            return cursor.next() ? new Entry(cursor.key(), cursor.value(), cursor.expiry()) : null;
        }
    }

    /** Returns the entry with the greatest key that is not greater than a key, or null. */
    default @Nullable Entry floor(byte[] key) {
        return first(Range.to(Range.all().after(key).from()).reversed());
    }

    /** Returns the entry with the least key that is not less than a key, or null. */
    default @Nullable Entry ceiling(byte[] key) {
        return first(Range.from(key));
    }

    /**
     * Returns copies of the values of several keys, in the order of the keys, with null for each
     * absent key. All values are from the same moment.
     */
    List<byte @Nullable []> getAll(List<byte[]> keys);

    /**
     * Applies a function to a stored value without copying the value. The call allocates only the
     * segment object, 40 bytes, and the JIT compiler often removes even that.
     *
     * @param reader receives the value as a read-only segment, which is valid only until the
     *     function returns. If several threads call this method, they call the function at the same
     *     time. It should not write to the store. {@link Cursor} says what else it must not do with
     *     the segment
     * @return the result of the function, or null if the key is absent and the function was not
     *     called
     * @throws LogKVException.Io if the device cannot read the value, whatever the function returned
     *     or threw
     */
    <R extends @Nullable Object> @Nullable R read(
            byte[] key, Function<? super MemorySegment, ? extends R> reader);

    /**
     * Replaces a value if it is the expected one. Atomic: of several threads that expect the same
     * value, one succeeds. The new value does not expire, even if the old one did: pass an {@link
     * Expiry} to change that.
     *
     * <p>To wait for other threads is not needed: read the value, compute the next one, and begin
     * again if this returns false.
     *
     * @param expected the value that must be there, or null if the key must be absent or expired
     * @param next the new value, or null to remove the key
     * @return whether the expected value was there
     */
    default boolean compareAndSet(byte[] key, byte @Nullable [] expected, byte @Nullable [] next) {
        throw new UnsupportedOperationException("compareAndSet");
    }

    /** Does the same as above, with the given durability. */
    default boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, Durability durability) {
        throw new UnsupportedOperationException("compareAndSet");
    }

    /**
     * Replaces a value like {@link #compareAndSet(byte[], byte[], byte[])}, and sets or keeps its
     * expiry in the same step. With equal values, this renews a lease only for its holder.
     */
    default boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, Expiry expiry) {
        throw new UnsupportedOperationException("compareAndSet with an expiry");
    }

    /**
     * Replaces a value like {@link #compareAndSet(byte[], byte[], byte[], Expiry)}, with the given
     * durability.
     */
    default boolean compareAndSet(
            byte[] key,
            byte @Nullable [] expected,
            byte @Nullable [] next,
            Expiry expiry,
            Durability durability) {
        throw new UnsupportedOperationException("compareAndSet with an expiry");
    }

    /**
     * Stores a value if the key is absent or expired. Atomic.
     *
     * @return null if the value was stored, else the value that is there
     */
    default byte @Nullable [] putIfAbsent(byte[] key, byte[] value) {
        throw new UnsupportedOperationException("putIfAbsent");
    }

    /** Stores a value like {@link #putIfAbsent(byte[], byte[])}, with the given durability. */
    default byte @Nullable [] putIfAbsent(byte[] key, byte[] value, Durability durability) {
        throw new UnsupportedOperationException("putIfAbsent");
    }

    /**
     * Stores a value like {@link #putIfAbsent(byte[], byte[])}, and sets its expiry in the same
     * step. An existing value keeps its own expiry.
     */
    default byte @Nullable [] putIfAbsent(byte[] key, byte[] value, Expiry expiry) {
        throw new UnsupportedOperationException("putIfAbsent with an expiry");
    }

    /**
     * Stores a value like {@link #putIfAbsent(byte[], byte[], Expiry)}, with the given durability.
     */
    default byte @Nullable [] putIfAbsent(
            byte[] key, byte[] value, Expiry expiry, Durability durability) {
        throw new UnsupportedOperationException("putIfAbsent with an expiry");
    }

    /**
     * Adds a number to a counter and returns the result. Atomic: no addition is lost. A counter is
     * a value of eight bytes, a long with the highest byte first, as {@link Codec#ofLong} has it;
     * an absent or expired key counts as 0. The counter does not expire, even if it did before:
     * pass an {@link Expiry} to change that.
     *
     * @throws IllegalArgumentException if the value under the key does not have eight bytes
     * @throws ArithmeticException if the result does not fit a long; the counter stays as it is
     */
    default long add(byte[] key, long delta) {
        throw new UnsupportedOperationException("add");
    }

    /** Adds a number like {@link #add(byte[], long)}, with the given durability. */
    default long add(byte[] key, long delta, Durability durability) {
        throw new UnsupportedOperationException("add");
    }

    /**
     * Adds a number like {@link #add(byte[], long)}, and sets or keeps the counter's expiry in the
     * same step. {@link Expiry#keepOrAfter} counts within a fixed window.
     */
    default long add(byte[] key, long delta, Expiry expiry) {
        throw new UnsupportedOperationException("add with an expiry");
    }

    /** Adds a number like {@link #add(byte[], long, Expiry)}, with the given durability. */
    default long add(byte[] key, long delta, Expiry expiry, Durability durability) {
        throw new UnsupportedOperationException("add with an expiry");
    }

    /**
     * Changes a value to what a function makes of it, as one step. If another thread was faster,
     * the function is called again. It should change nothing else. The new value does not expire,
     * even if the old one did: pass an {@link Expiry} to change that.
     *
     * @param function receives the value, or null if the key is absent. It returns the new value,
     *     or null to remove the key. It may not write to the store
     * @return the new value, or null
     * @throws LogKVException.Conflict if others were faster every time; nothing was written
     */
    default byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function) {
        throw new UnsupportedOperationException("compute");
    }

    /** Changes a value like {@link #compute(byte[], UnaryOperator)}, with the given durability. */
    default byte @Nullable [] compute(
            byte[] key, UnaryOperator<byte @Nullable []> function, Durability durability) {
        throw new UnsupportedOperationException("compute");
    }

    /**
     * Changes a value like {@link #compute(byte[], UnaryOperator)}, and sets or keeps its expiry in
     * the same step.
     */
    default byte @Nullable [] compute(
            byte[] key, UnaryOperator<byte @Nullable []> function, Expiry expiry) {
        throw new UnsupportedOperationException("compute with an expiry");
    }

    /**
     * Changes a value like {@link #compute(byte[], UnaryOperator, Expiry)}, with the given
     * durability.
     */
    default byte @Nullable [] compute(
            byte[] key,
            UnaryOperator<byte @Nullable []> function,
            Expiry expiry,
            Durability durability) {
        throw new UnsupportedOperationException("compute with an expiry");
    }

    /**
     * Removes the entry that a scan of a range comes to first, and returns it. Atomic: of several
     * threads, each gets another entry. So a bucket can be a queue, whose first entries are those
     * with the least keys, or with the greatest if the range is reversed. A transaction that has
     * read from the range may conflict with this, even if it has read other keys.
     *
     * @return the entry, or null if there is none
     */
    default @Nullable Entry takeFirst(Range range) {
        throw new UnsupportedOperationException("takeFirst");
    }

    /** Takes an entry like {@link #takeFirst(Range)}, with the given durability. */
    default @Nullable Entry takeFirst(Range range, Durability durability) {
        throw new UnsupportedOperationException("takeFirst");
    }

    /** Removes a key, with the store's durability. Does nothing to an absent key. */
    void delete(byte[] key);

    /** Removes a key, with the given durability. */
    void delete(byte[] key, Durability durability);

    /**
     * Removes all keys of a range, with the store's durability. The time it takes does not depend
     * on the number of keys. The direction of the range does not matter.
     *
     * @throws IllegalArgumentException if the range has a limit, or if a bound is longer than the
     *     longest key
     */
    void deleteRange(Range range);

    /** Removes all keys of a range, with the given durability. */
    void deleteRange(Range range, Durability durability);

    /**
     * Stores very many entries at once. They are written to their final place, and not to the log.
     * All of them are stored, or none. Until then nobody sees any of them, and when this returns
     * they are on the device.
     *
     * <pre>{@code
     * bucket.load(load -> rows.forEach(row -> load.put(key(row), value(row))));
     * }</pre>
     *
     * <p>Millions of entries that are put in the order of their keys take about half the time of
     * puts, and are written once. Others are sorted on the device first, which takes twice the
     * space for that time, and as long as puts or longer. For a few thousand entries, {@link
     * LogKV#write} is better: each load begins a new file of the log, of up to 64 MiB, which stays
     * as long as a feed or a backup needs it. Entries replace those that are in the bucket already.
     * Others can read and write meanwhile; in the end, writers wait for some milliseconds.
     *
     * <p>A {@link ChangeFeed} returns a load in pieces. A backup cannot be restored to a moment
     * between a load and the next backup.
     *
     * @param source puts the entries; it is called on the calling thread. What it throws ends the
     *     load
     * @return how many entries were stored, each key counted once
     * @throws LogKVException.OutOfSpace if the device has too little free space; nothing was stored
     */
    default <X extends Exception> long load(Load.Source<X> source) throws X {
        return load(source, ProgressListener.NONE);
    }

    /**
     * Stores entries like {@link #load(Load.Source)}.
     *
     * @param progress is told how far it is with merging, once all entries were put. There is
     *     nothing to merge if they came in order
     */
    default <X extends Exception> long load(Load.Source<X> source, ProgressListener progress)
            throws X {
        throw new UnsupportedOperationException("load");
    }

    /**
     * Returns about how many entries a range has, after reading a bounded number of keys. Numbers
     * up to 4,000 are exact, unless the range has a corrupt block, or more than 20,000 deleted or
     * expired keys that no scan has passed yet. Otherwise, keys that were overwritten or deleted
     * may still count, some of them several times, until they are compacted.
     */
    default long estimateCount(Range range) {
        throw new UnsupportedOperationException("estimateCount");
    }

    /**
     * Returns a cursor over the entries of a range as they are now. It does not see later writes.
     * It must be closed.
     */
    Cursor scan(Range range);

    /**
     * Returns this bucket as a map. The map is a view: it reads and writes the bucket, with the
     * store's durability, and keeps no entries in memory.
     *
     * <pre>{@code
     * ConcurrentNavigableMap<String, Long> visits =
     *         store.bucket("visits").asMap(KeyCodec.ofString(), Codec.ofLong());
     * visits.merge("ada", 1L, Long::sum);
     * visits.tailMap("b").forEach((user, count) -> System.out.println(user + " " + count));
     * }</pre>
     *
     * <p>Every method that changes one key is atomic, also {@code compute}, {@code merge} and
     * {@code pollFirstEntry}. A function that is passed to them runs without a lock, and runs again
     * if another thread has changed the value in the meantime; it may not write to the store.
     * Values that the map stores do not expire. Neither keys nor values can be null. Arrays are
     * equal values if their elements are equal.
     *
     * <p>Some methods cost more than in other maps. {@code size()} counts the entries one by one,
     * up to {@link Integer#MAX_VALUE}; {@code isEmpty()} looks at only one. {@code put} and {@code
     * remove} read the old value to return it, which {@link #put(byte[], byte[])} and {@link
     * #delete(byte[])} do not.
     *
     * <p>Iterators and streams read the entries in pages and keep no cursor open. They may or may
     * not show what is written meanwhile. An iterator over entries or values removes an entry only
     * if it still has the value that was shown. An iterator is not thread-safe: once calls from two
     * threads overlap, it throws {@link IllegalStateException}.
     *
     * <p>A method that changes one key and fails to decode its entry has changed nothing. To remove
     * such an entry, use {@link #delete(byte[])}. Inside a transaction, use {@link
     * Transaction#asMap}.
     *
     * @param keys the codec of the keys, which decides their order
     * @param values the codec of the values
     */
    default <K, V> ConcurrentNavigableMap<K, V> asMap(KeyCodec<K> keys, Codec<V> values) {
        return asMap(keys, values, Expiry.never());
    }

    /** Returns a map like {@link #asMap(KeyCodec, Codec)} whose writes set or keep an expiry. */
    default <K, V> ConcurrentNavigableMap<K, V> asMap(
            KeyCodec<K> keys, Codec<V> values, Expiry expiry) {
        return new BucketMap<>(new BucketSource(this, expiry), keys, values);
    }
}
