package dev.logkv;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A range of the records of a {@link TypedBucket}, in the order of their keys or of an index.
 * Immutable and thread-safe.
 *
 * <pre>{@code
 * items.query(byPrice).from(ten).to(twenty).values().forEach(System.out::println);
 * orders.query().prefix("ada").reversed().limit(10).stream().toList();
 * }</pre>
 *
 * <p>Each bound narrows the range, and refers to the order of the key codec, whether or not the
 * query is reversed. A range over a {@linkplain KeyCodec#reversed reversed} part therefore starts
 * at the greater value; the opposite throws {@link IllegalArgumentException}. The ends of a range
 * compare times by their instants, whatever their offsets or zones.
 *
 * <p>Nothing is read until one of the methods from {@link #stream} on is called. Each of these sees
 * the records at one point in time. In a transaction, a record that the transaction changes while
 * the query runs is not returned a second time.
 *
 * <p>A query of an index throws {@link IllegalStateException} when it runs, if the index is not
 * {@linkplain TypedBucket#isBuilt built}, or has an entry that does not match its record. Only
 * LogKV implements this interface, and later releases may add methods.
 *
 * @param <Q> the type of the bounds: that of the bucket's keys, or of the index keys
 * @param <K> the type of the bucket's keys
 * @param <V> the value type
 */
public interface Query<Q, K, V> {

    /**
     * A part of a query's result.
     *
     * @param entries the records, in the order of the query
     * @param next the position for {@link #after}, or null if this is the last page. It is URL-safe
     *     text that stays valid after a restart, and reveals the last keys of this page
     */
    record Page<K, V>(List<TypedEntry<K, V>> entries, @Nullable String next) {

        public Page {
            entries = List.copyOf(entries);
        }
    }

    /** Selects the records with exactly this key. */
    Query<Q, K, V> equalTo(Q key);

    /**
     * Selects the records with this key or a greater one. A composite key also matches if its first
     * component is greater; add {@link #prefix} to prevent that, as for {@link #fromPrefix}.
     */
    Query<Q, K, V> from(Q key);

    /**
     * Selects the records with a key less than this one. A composite key also matches if its first
     * component is less; add {@link #prefix} to prevent that, as for {@link #toPrefix}.
     */
    Query<Q, K, V> to(Q key);

    /**
     * Selects the records with this key or a lesser one. Like {@link #to}, it has no lower bound.
     */
    Query<Q, K, V> through(Q key);

    /**
     * Selects the records whose composite key starts with these components. This bounds both ends
     * of the range, and a further bound can narrow it.
     *
     * @throws IllegalArgumentException if the key codec is not a {@link TupleCodec}, or as for
     *     {@link TupleCodec#prefix}
     */
    Query<Q, K, V> prefix(@Nullable Object... components);

    /**
     * Selects the records whose key is a text that starts with the given one. For a composite key,
     * pass the leading components, followed by the prefix of the next component: {@code
     * startsWith("acme", "Jo")}.
     *
     * @throws IllegalArgumentException if the last component is not text or has a mapped codec, or
     *     as for {@link #prefix}
     */
    Query<Q, K, V> startsWith(@Nullable Object... components);

    /**
     * Selects the records whose composite key starts with these components or greater ones. For
     * keys of symbol, time and id, {@code fromPrefix("xrp", start).toPrefix("xrp", end)} selects a
     * period of one symbol.
     *
     * <p>This is only a lower bound: alone, it also selects every symbol after "xrp", and a
     * deletion refuses that. For one symbol from a time on, write {@code
     * prefix("xrp").fromPrefix("xrp", start)}.
     *
     * @throws IllegalArgumentException as for {@link #prefix}
     */
    Query<Q, K, V> fromPrefix(@Nullable Object... components);

    /**
     * Selects the records whose composite key starts with components less than these.
     *
     * <p>This is only an upper bound. For keys of symbol, time and id, {@code toPrefix("xrp",
     * cutoff)} alone also selects every symbol before "xrp", and a deletion refuses that. For the
     * old records of one symbol, write {@code prefix("xrp").toPrefix("xrp", cutoff)}.
     *
     * @throws IllegalArgumentException as for {@link #prefix}
     */
    Query<Q, K, V> toPrefix(@Nullable Object... components);

    /**
     * Selects the records whose value meets a condition. Unlike a filter of the stream, it applies
     * before a limit, and to pages, counts and deletions. It reads each record within the bounds.
     */
    Query<Q, K, V> filter(Predicate<? super V> condition);

    /** Returns this query in the opposite direction. A limit then counts from the other end. */
    Query<Q, K, V> reversed();

    /**
     * Selects at most this many records.
     *
     * @throws IllegalArgumentException if the number is negative
     */
    Query<Q, K, V> limit(long records);

    /**
     * Selects the records that follow a {@linkplain #page page}, in the direction of the query.
     *
     * @param position the {@link Page#next} of a query with the same order, or null for the start
     * @throws IllegalArgumentException if the position is malformed, or belongs to another bucket
     *     or index
     */
    Query<Q, K, V> after(@Nullable String position);

    /**
     * Returns the records as a stream. It reads them one by one during its terminal operation, and
     * needs no closing. Its {@code iterator()} and {@code spliterator()} read all records into
     * memory first; to pull a long result, use {@link #page}.
     */
    Stream<TypedEntry<K, V>> stream();

    /** Returns the keys of the records, as for {@link #stream}. */
    Stream<K> keys();

    /** Returns the values of the records, as for {@link #stream}. */
    Stream<V> values();

    /** Returns the first record, or null if there is none. */
    @Nullable TypedEntry<K, V> first();

    /** Counts what {@link #stream} returns. Without a {@link #filter}, it decodes no record. */
    long count();

    /**
     * Returns the first records, and the position at which {@link #after} continues. Each page sees
     * the writes before it; to see one state throughout, query {@link TypedBucket#in(Snapshot)}.
     *
     * @param size the maximum number of records, at least 1
     * @throws IllegalStateException if the query has a {@link #limit}
     */
    Page<K, V> page(int size);

    /**
     * Atomically deletes and returns the first record, or returns null if there is none. Concurrent
     * callers get different records, so a bucket or an index can serve as a queue.
     */
    @Nullable TypedEntry<K, V> takeFirst();

    /**
     * Atomically deletes the records. This takes constant time for all records of a bucket, and for
     * any range without a limit or a filter in a bucket without indexes. Otherwise it is one
     * transaction that holds each deletion in memory, and conflicts with writes to its range; see
     * {@link #deleteInSteps}.
     *
     * <p>A range with one bound extends to the bucket's first or last key. That is ambiguous if the
     * bound names a group, such as a symbol before a time, so the deletion is refused if it would
     * reach other groups. Two bounds are positions instead, and do reach them: {@link #through}
     * with a stored key, and a whole key that starts with a {@code long} and has no time. To delete
     * the old records of one symbol, add {@link #prefix}:
     *
     * <pre>{@code
     * trades.query().prefix(symbol).toPrefix(symbol, cutoff).delete();
     * }</pre>
     */
    void delete();

    /**
     * Atomically deletes the records like {@link #delete}, but reads them, and returns their
     * number.
     */
    long deleteAndCount();

    /**
     * Deletes the records in many small transactions, and returns their number. It needs little
     * memory, and other threads can write meanwhile. It deletes the records that match the query
     * both when the call starts and when the transaction that deletes them runs. After a failure,
     * the transactions that were already committed remain in effect.
     *
     * @throws IllegalStateException in a view of a transaction, a batch or a snapshot
     */
    long deleteInSteps();
}
