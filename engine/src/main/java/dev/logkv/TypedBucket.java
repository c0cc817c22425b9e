package dev.logkv;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bucket of typed records, with secondary {@linkplain Index indexes}. {@link LogKV#bucket(String,
 * KeyCodec, Codec, List)} opens one.
 *
 * <pre>{@code
 * record User(String email, String city) {}
 *
 * Index<User, String> byEmail = Index.of("email", KeyCodec.ofString(), User::email).unique();
 * Index<User, String> byCity = Index.of("city", KeyCodec.ofString(), User::city);
 * Codec<User> codec = Codec.ofNamedRecord(MethodHandles.lookup(), User.class);
 * TypedBucket<Long, User> users =
 *         db.bucket("users", KeyCodec.ofLong(), codec, List.of(byEmail, byCity));
 *
 * users.put(7L, new User("ada@example.com", "London"));
 * User ada = users.get(byEmail, "ada@example.com");
 * List<User> londoners = users.query(byCity).equalTo("London").values().toList();
 * }</pre>
 *
 * <p>Every method that writes is atomic, and changes the indexes together with the records. It
 * throws {@link DuplicateKey} if a unique index already has the key for another record, and has
 * then changed nothing. A write that depends on the stored record runs as a {@linkplain
 * LogKV#transact transaction}, so it throws {@link LogKVException.Conflict} if every attempt
 * conflicted. In a bucket with indexes, that applies to every write.
 *
 * <p>The methods {@code in} and {@code with...} return <em>views</em> of the same records. {@code
 * users.in(transaction)} reads and writes through a transaction, for example. The methods that
 * concern the whole bucket, from {@link #load} to {@link #verifyIndexes}, throw {@link
 * IllegalStateException} in a view of a transaction, a batch or a snapshot.
 *
 * <p>A typed bucket and its views are immutable, thread-safe and cheap, and need no closing. Keys
 * and values must not be null. Exceptions of codecs and index functions propagate to the caller. A
 * record that cannot be decoded causes an {@link IllegalArgumentException} that names its key, and
 * can still be replaced or deleted. Only LogKV implements this interface, and later releases may
 * add methods.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public interface TypedBucket<K, V> {

    /** Returns the bucket's name. */
    String name();

    /** Returns the value of a key, or null if the key is absent. */
    @Nullable V get(K key);

    /**
     * Returns the value that has a key in a unique index, or null if there is none. To get the
     * record's own key too, use {@code query(index).equalTo(indexKey).first()}.
     *
     * @throws IllegalArgumentException if the index is not unique, or this bucket was opened
     *     without it
     * @throws IllegalStateException if the index is not {@linkplain #isBuilt built}
     */
    <I> @Nullable V get(Index<? super V, I> index, I indexKey);

    /** Returns a key's entry, including its expiry, or null if the key is absent. */
    @Nullable TypedEntry<K, V> entry(K key);

    /** Returns a query for all records, in the order of their keys. */
    Query<K, K, V> query();

    /**
     * Returns a query for all records that an index contains, in the order of their index keys.
     * Records with equal index keys are in the order of their own keys. A record with several index
     * keys is returned once for each that matches.
     *
     * @throws IllegalArgumentException if this bucket was opened without the index
     */
    <I> Query<I, K, V> query(Index<? super V, I> index);

    /**
     * Stores a value under a key, replacing any existing value. Like every write, it preserves
     * unknown record components, which a later release of the application has added to the stored
     * value.
     *
     * @throws IllegalStateException if the unknown components cannot be preserved, because the
     *     value changes an element of a list or a set that has such components
     */
    void put(K key, V value);

    /** Stores a value with an expiry, which also applies to its index entries. */
    default void put(K key, V value, Expiry expiry) {
        withExpiry(expiry).put(key, value);
    }

    /**
     * Stores a value under the {@link #nextId}, and returns that key.
     *
     * @throws UnsupportedOperationException unless the key codec is {@link KeyCodec#ofLong}, or is
     *     mapped from it
     */
    K insert(V value);

    /**
     * Returns an id that is greater than all earlier ids of this bucket, starting with 1. If the
     * bucket's key is one {@code long} or {@code int}, the id is also greater than every key that
     * the bucket has had, even if its record was deleted or has expired. Taking an id is not part
     * of a transaction, so it causes no conflict. A rollback, a retry or a restart can leave a gap.
     *
     * @throws ArithmeticException if the bucket has had the key {@link Long#MAX_VALUE}
     */
    long nextId();

    /** Deletes a key. Deleting an absent key has no effect. {@link Query#delete} deletes many. */
    void delete(K key);

    /**
     * Stores a value if the key is absent or expired.
     *
     * @return null if the value was stored, otherwise the existing value
     */
    @Nullable V putIfAbsent(K key, V value);

    /**
     * Replaces a key's value if it is the expected one. Two values are the same if the codec gives
     * them the same encoding.
     *
     * @param expected the expected value, or null if the key must be absent
     * @param next the new value, or null to delete the key
     * @return whether the key had the expected value
     */
    boolean compareAndSet(K key, @Nullable V expected, @Nullable V next);

    /**
     * Replaces a key's value with the result of a function. If another thread changes the value
     * first, the function is called again, so it should have no side effects.
     *
     * @param function receives the current value, or null if the key is absent, and returns the new
     *     value, or null to delete the key. It must not write to the store
     * @return the new value, or null if there is none
     */
    @Nullable V compute(K key, UnaryOperator<@Nullable V> function);

    /**
     * Adds to a counter and returns the new count. An absent or expired key counts as 0.
     *
     * @throws UnsupportedOperationException unless the value codec is {@link Codec#ofLong}
     * @throws ArithmeticException if the result overflows a {@code long}; the counter is unchanged
     */
    long add(K key, long delta);

    /**
     * Returns a view whose writes set or keep an expiry. Otherwise, {@code put} removes a record's
     * expiry, and the other updates keep it.
     */
    TypedBucket<K, V> withExpiry(Expiry expiry);

    /**
     * Returns a view whose writes have the given durability instead of the store's default. Writes
     * in a transaction or a batch use the durability of the transaction or batch instead.
     */
    TypedBucket<K, V> withDurability(Durability durability);

    /**
     * Returns a view that reads and writes through a transaction. Its queries see the transaction's
     * earlier writes, and are validated at the commit like any other read. A transaction that has
     * written through the view also conflicts if the bucket gets a new index before the commit.
     */
    TypedBucket<K, V> in(Transaction transaction);

    /**
     * Returns a view that adds writes to a batch. It supports {@link #put}, {@link #delete} and
     * {@link Query#delete}. Methods that return something about the records throw {@link
     * IllegalStateException}, because a batch cannot read.
     *
     * <p>These writes are applied when the batch's callback has returned, after the batch's untyped
     * writes. The whole batch is then committed as a transaction, and {@link LogKV#write} throws
     * any {@link DuplicateKey}.
     */
    TypedBucket<K, V> in(Batch batch);

    /**
     * Returns a view that reads from a snapshot. Its methods that write throw {@link
     * IllegalStateException}, and so do queries of an index that was built after the snapshot.
     */
    TypedBucket<K, V> in(Snapshot snapshot);

    /**
     * Returns the changes to this bucket in a batch of a {@link ChangeFeed}, in order. Feeds do not
     * report expiry. {@link ChangeFeed#only} restricts a feed to this bucket. A {@link Migration}
     * appears as a put of each record. Changes written before the latest migration are converted by
     * that migration.
     */
    List<TypedChange<K, V>> changes(ChangeBatch batch);

    /**
     * {@linkplain Bucket#load Bulk-loads} records atomically, and then builds the bucket's indexes
     * anew. The indexes can neither be queried nor enforce uniqueness from the end of the stream
     * until this method returns. If the bucket has indexes and many more records than the stream,
     * batches are faster.
     *
     * @param entries the records, fastest in the order of their keys. Records without an expiry get
     *     this view's expiry
     * @return the number of distinct keys stored
     * @throws DuplicateKey if two records have the same key in a unique index. Nothing was stored,
     *     unless another thread wrote the duplicate during the load. Then change or delete it, and
     *     call {@link #buildIndexes}
     */
    long load(Stream<TypedEntry<K, V>> entries);

    /**
     * Builds those indexes of the bucket that are not built, such as {@linkplain Index#deferred
     * deferred} ones. Other threads can read and write meanwhile. The work is committed in small
     * steps, so a build needs little memory, and resumes after a failure or a crash.
     *
     * @param progress receives the number of records done, and an estimate of their total. To pause
     *     the build, throw from it
     * @throws DuplicateKey if two records have the same key in a unique index. Change or delete the
     *     second of each pair, and call this method again
     */
    void buildIndexes(ProgressListener progress);

    /**
     * Discards the content of all indexes of the bucket, and {@linkplain #buildIndexes builds} them
     * again. This fixes what {@link #verifyIndexes} has found.
     */
    void rebuildIndexes(ProgressListener progress);

    /**
     * Returns whether an index is complete, so that it can be queried.
     *
     * @throws IllegalArgumentException if this bucket was opened without the index
     */
    boolean isBuilt(Index<? super V, ?> index);

    /**
     * Checks the indexes that this bucket was opened with against the records, at one point in
     * time. It scans the records and each index once, and changes nothing.
     *
     * @return a description of each index that is wrong or not built; empty if all are right
     */
    List<String> verifyIndexes();
}
