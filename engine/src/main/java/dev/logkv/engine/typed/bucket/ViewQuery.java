package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Entry;
import dev.logkv.Query;
import dev.logkv.Range;
import dev.logkv.TupleCodec;
import dev.logkv.TypedEntry;
import dev.logkv.engine.typed.bucket.Scan.Conditions;
import dev.logkv.engine.typed.codec.KeyOrder;
import dev.logkv.engine.typed.codec.KeyOrder.Bound;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Query}: a range of encoded record keys, or of encoded index keys
 * (<em>terms</em>). Immutable.
 */
final class ViewQuery<Q, K, V> implements Query<Q, K, V> {

    private final BucketAccess<K, V> view;

    // The index and its declaration, or null if the query is in the order of the records' keys.
    private final @Nullable IndexTrust trust;
    private final @Nullable IndexDeclaration index;

    private final Range range;
    private final Conditions<V> conditions;

    /**
     * The page position after which the query resumes, or null. It is kept apart from the range,
     * because the query may still be reversed.
     */
    private final byte @Nullable [] position;

    /**
     * The most recent lower and upper bounds, kept to detect bounds that are in the wrong order, or
     * ambiguous.
     *
     * @param isThrough whether the upper bound is inclusive
     */
    private record Ends(@Nullable Bound lower, @Nullable Bound upper, boolean isThrough) {}

    private final Ends ends;

    ViewQuery(BucketAccess<K, V> view, @Nullable IndexTrust trust) {
        this(
                view,
                trust,
                Range.all(),
                new Conditions<>(null, null),
                null,
                new Ends(null, null, false));
    }

    private ViewQuery(
            BucketAccess<K, V> view,
            @Nullable IndexTrust trust,
            Range range,
            Conditions<V> conditions,
            byte @Nullable [] position,
            Ends ends) {
        this.view = view;
        this.trust = trust;
        this.index = trust == null ? null : trust.declared;
        this.range = range;
        this.conditions = conditions;
        this.position = position;
        this.ends = ends;
    }

    @Override
    public Query<Q, K, V> equalTo(Q key) {
        requireNonNull(key, "key");
        byte[] exact = index == null ? view.codecs.keys.encode(asKey(key)) : index.term(key);
        return narrow(Range.of(exact, after(exact, false)));
    }

    @Override
    public Query<Q, K, V> from(Q key) {
        return from(bound(key));
    }

    @Override
    public Query<Q, K, V> to(Q key) {
        return to(bound(key), false);
    }

    @Override
    public Query<Q, K, V> through(Q key) {
        return to(bound(key), true);
    }

    @Override
    public Query<Q, K, V> prefix(@Nullable Object... components) {
        return narrow(Range.prefix(order().prefix(composite(components))));
    }

    @Override
    public Query<Q, K, V> startsWith(@Nullable Object... components) {
        return narrow(Range.prefix(order().startOfText(components)));
    }

    @Override
    public Query<Q, K, V> fromPrefix(@Nullable Object... components) {
        return from(order().atPrefix(composite(components)));
    }

    @Override
    public Query<Q, K, V> toPrefix(@Nullable Object... components) {
        return to(order().atPrefix(composite(components)), false);
    }

    private KeyOrder<?> order() {
        return index == null ? view.codecs.order : index.order();
    }

    private Bound bound(Q key) {
        requireNonNull(key, "key");
        return index == null ? view.codecs.order.atKey(asKey(key)) : index.bound(key);
    }

    @SuppressWarnings("unchecked") // without an index, the bounds are keys
    private K asKey(Q key) {
        return (K) key;
    }

    private @Nullable Object[] composite(@Nullable Object @Nullable [] components) {
        if (!((index == null ? view.codecs.keys : index.index().codec()) instanceof TupleCodec)) {
            throw new IllegalArgumentException(
                    "only composite keys have components; use equalTo, startsWith, from, to or through");
        }
        // A single null argument arrives as a null varargs array; treat it as one null component.
        return components == null ? new Object[1] : components;
    }

    /**
     * Returns the exclusive upper bound of the entries that match a key, or null if they have no
     * upper bound.
     */
    private byte @Nullable [] after(byte[] key, boolean isPrefix) {
        return isPrefix || index != null
                ? Range.prefix(key).to()
                : Arrays.copyOf(key, key.length + 1);
    }

    private Query<Q, K, V> from(Bound bound) {
        return narrow(Range.from(bound.bytes()))
                .ending(new Ends(bound, ends.upper, ends.isThrough), bound, order -> order >= 0);
    }

    private Query<Q, K, V> to(Bound bound, boolean isInclusive) {
        byte[] end =
                isInclusive || bound.inexact() != null
                        ? after(bound.bytes(), bound.hasZone())
                        : bound.bytes();
        return narrow(Range.to(end))
                .ending(
                        new Ends(ends.lower, bound, isInclusive),
                        bound,
                        order -> order < 0 || (isInclusive && order == 0));
    }

    /**
     * Returns this query with a new bound recorded, after checking the order of its bounds. If a
     * byte range cannot express the bound exactly (see {@link Bound}), also adds a key filter.
     *
     * @param accepts tests the result of comparing a key with the added bound
     */
    private Query<Q, K, V> ending(Ends both, Bound added, IntPredicate accepts) {
        if (both.lower != null && both.upper != null) {
            order().checkRange(both.lower, both.upper);
        }
        byte[] inexact = added.inexact();
        Conditions<V> all =
                inexact == null
                        ? conditions
                        : new Conditions<>(
                                and(
                                        conditions.ofKey(),
                                        key -> accepts.test(order().compare(key, inexact))),
                                conditions.ofValue());
        return new ViewQuery<>(view, trust, range, all, position, both);
    }

    @Override
    public Query<Q, K, V> filter(Predicate<? super V> condition) {
        var all = new Conditions<V>(conditions.ofKey(), and(conditions.ofValue(), condition::test));
        return new ViewQuery<>(view, trust, range, all, position, ends);
    }

    private static <T> Predicate<T> and(@Nullable Predicate<T> first, Predicate<T> second) {
        return first == null ? second : first.and(second);
    }

    private ViewQuery<Q, K, V> narrow(Range bounds) {
        Range both =
                Range.of(
                                tighter(range.from(), bounds.from(), 1),
                                tighter(range.to(), bounds.to(), -1))
                        .limit(range.limit());
        return with(range.isReversed() ? both.reversed() : both);
    }

    /**
     * Returns the greater of two bounds if {@code sign} is 1, and the lesser if it is -1. A null
     * bound is ignored.
     */
    private static byte @Nullable [] tighter(
            byte @Nullable [] one, byte @Nullable [] other, int sign) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return sign * Arrays.compareUnsigned(one, other) > 0 ? one : other;
    }

    @Override
    public Query<Q, K, V> reversed() {
        return with(range.reversed());
    }

    @Override
    public Query<Q, K, V> limit(long records) {
        return with(range.limit(records));
    }

    private ViewQuery<Q, K, V> with(Range other) {
        return new ViewQuery<>(view, trust, other, conditions, position, ends);
    }

    @Override
    public Query<Q, K, V> after(@Nullable String text) {
        if (text == null) {
            return new ViewQuery<>(view, trust, range, conditions, null, ends);
        }
        String problem = "'" + text + "' is not the position of a page of this bucket and index";
        String tag = tag();
        if (!text.startsWith(tag)) {
            throw new IllegalArgumentException(problem);
        }
        try {
            return new ViewQuery<>(
                    view,
                    trust,
                    range,
                    conditions,
                    Base64.getUrlDecoder().decode(text.substring(tag.length())),
                    ends);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    /**
     * Returns the prefix of this query's page positions: a hash of the bucket and index names, by
     * which a position from another bucket or index is rejected.
     */
    private String tag() {
        int hash = List.of(view.bucket.name(), index == null ? "" : index.name()).hashCode();
        return HexFormat.of().toHexDigits(hash);
    }

    private Range range() {
        return position == null ? range : range.after(position);
    }

    private Scan<K, V> open(BucketAccess<K, V> where) {
        return new Scan<>(where, trust, range(), conditions);
    }

    @Override
    public Stream<TypedEntry<K, V>> stream() {
        return streamOf(scan -> scan, Scan::entry);
    }

    @Override
    public Stream<K> keys() {
        return streamOf(Scan::onlyKeys, Scan::key);
    }

    @Override
    public Stream<V> values() {
        return streamOf(scan -> scan, Scan::value);
    }

    /**
     * Returns a stream of the query's results. It uses {@code flatMap} so that the scan is opened
     * only by the terminal operation, and is closed even if that operation ends early or throws.
     */
    private <T> Stream<T> streamOf(
            UnaryOperator<Scan<K, V>> mode, Function<Scan<K, V>, T> element) {
        return Stream.of(view)
                .flatMap(where -> {
                    Scan<K, V> scan = mode.apply(open(where));
                    return StreamSupport.stream(elements(scan, element), false)
                            .onClose(scan::close);
                });
    }

    private <T> Spliterator<T> elements(Scan<K, V> scan, Function<Scan<K, V>, T> element) {
        return new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED) {
            @Override
            public boolean tryAdvance(Consumer<? super T> action) {
                boolean hasNext = scan.next();
                if (hasNext) {
                    action.accept(element.apply(scan));
                }
                return hasNext;
            }
        };
    }

    @Override
    public @Nullable TypedEntry<K, V> first() {
        try (Scan<K, V> scan =
                new Scan<>(view, trust, range().limit(Math.min(1, range.limit())), conditions)) {
            return scan.next() ? scan.entry() : null;
        }
    }

    @Override
    public long count() {
        return countIn(view);
    }

    private long countIn(BucketAccess<K, V> where) {
        try (Scan<K, V> scan = open(where)) {
            return scan.count();
        }
    }

    @Override
    public Page<K, V> page(int size) {
        if (size < 1) {
            throw new IllegalArgumentException("page size is " + size + "; must be at least 1");
        }
        if (range.limit() != Long.MAX_VALUE) {
            throw new IllegalStateException(
                    "a query with a limit has no pages, since a position does not count records");
        }
        var entries = new ArrayList<TypedEntry<K, V>>();
        try (Scan<K, V> scan = open(view)) {
            while (scan.next()) {
                entries.add(scan.entry());
                if (entries.size() == size) {
                    String next =
                            tag()
                                    + Base64.getUrlEncoder()
                                            .withoutPadding()
                                            .encodeToString(scan.position());
                    return new Page<>(entries, scan.next() ? next : null);
                }
            }
        }
        return new Page<>(entries, null);
    }

    @Override
    public @Nullable TypedEntry<K, V> takeFirst() {
        return view.<@Nullable TypedEntry<K, V>>update(writer -> {
            try (Scan<K, V> scan = open(view.in(writer.transaction()))) {
                TypedEntry<K, V> first = scan.next() ? scan.entry() : null;
                if (first != null) {
                    writer.deleteAll(List.of(scan.encodedKey()));
                }
                return first;
            }
        });
    }

    @Override
    public void delete() {
        view.write(true, writer -> delete(writer, false));
    }

    @Override
    public long deleteAndCount() {
        return view.update(view.ignoringExpiry(writer -> delete(writer, true)));
    }

    /**
     * Refuses a deletion whose only bound names a group, such as a symbol, and that would reach the
     * records of other groups. A deletion through a stored record is not ambiguous: that record
     * marks a position, as in an outbox. A cutoff, in contrast, may equal a stored key by chance.
     */
    private void checkConfined(BucketAccess<K, V> where) {
        Bound lone = ends.lower == null ? ends.upper : ends.upper == null ? ends.lower : null;
        byte[] group = lone == null ? new byte[0] : order().groupOf(lone);
        byte[] after = Range.prefix(group).to();
        if (lone == null || group.length == 0 || (ends.upper == null && after == null)) {
            return;
        }
        ViewQuery<Q, K, V> outside =
                narrow(ends.lower == null ? Range.to(group) : Range.of(after, null));
        try (Scan<K, V> scan = outside.open(where)) {
            if (scan.next() && !(ends.isThrough && isStored(lone, where))) {
                throw new IllegalArgumentException(
                        "this deletion has a bound at one end only, and would reach other leading components, such as those of the record %s. Add prefix(...) to stay within one. To delete across them, bound the other end too"
                                .formatted(view.codecs.show(scan.encodedKey())));
            }
        }
    }

    private boolean isStored(Bound key, BucketAccess<K, V> where) {
        Range exact = Range.of(key.bytes(), after(key.bytes(), key.hasZone()));
        try (var scan = new Scan<>(where, trust, exact.limit(1), new Conditions<V>(null, null))) {
            return scan.next();
        }
    }

    private long delete(IndexedWriter writer, boolean counts) {
        checkConfined(view.in(writer.transaction()));
        Range keys = range();
        boolean isRange =
                index == null
                        && conditions.isEmpty()
                        && keys.limit() == Long.MAX_VALUE
                        && (!writer.hasIndexes() || (keys.from() == null && keys.to() == null));
        if (!isRange) {
            return writer.deleteAll(selectedKeys(writer));
        }
        long count = counts ? countIn(view.in(writer.transaction())) : 0;
        writer.deleteRange(keys);
        return count;
    }

    private List<byte[]> selectedKeys(IndexedWriter writer) {
        var found = new ArrayList<byte[]>();
        try (Scan<K, V> scan = open(view.in(writer.transaction()))) {
            while (scan.next()) {
                found.add(scan.encodedKey());
            }
        }
        return found;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Each step's transaction reads only the records that it deletes or rechecks, so a
     * concurrent insert into the range causes no conflict.
     */
    @Override
    public long deleteInSteps() {
        view.checkWhole("deleteInSteps");
        checkConfined(view);
        long count = 0;
        var step = new ArrayList<byte[]>();
        try (Scan<K, V> scan = open(view)) {
            for (boolean hasMore = true; hasMore; step.clear()) {
                while (step.size() < Steps.RECORDS_MAX && (hasMore = scan.next())) {
                    step.add(scan.encodedKey());
                }
                count += view.update(view.ignoringExpiry(writer -> deleteStep(writer, step)));
            }
        }
        return count;
    }

    private long deleteStep(IndexedWriter writer, List<byte[]> keys) {
        return writer.deleteAll(keys.stream().filter(key -> isStillSelected(writer, key)).toList());
    }

    private boolean isStillSelected(IndexedWriter writer, byte[] key) {
        Entry stored = writer.entry(key);
        Predicate<V> condition = conditions.ofValue();
        if (stored == null || (index == null && condition == null)) {
            return stored != null;
        }
        V value;
        try {
            value = view.codecs.decode(key, stored.value());
        } catch (RuntimeException e) {
            // Treat an undecodable record as still selected. It must be the record that the scan
            // saw, because a typed write since then would have stored a decodable one.
            return true;
        }
        return (condition == null || condition.test(value))
                && (index == null
                        || index.terms(value).stream()
                                .anyMatch(term ->
                                        isSelected(index.entryKey(new byte[0], term, key), term)));
    }

    private boolean isSelected(byte[] at, byte[] term) {
        Predicate<byte[]> ofKey = conditions.ofKey();
        return range().contains(at) && (ofKey == null || ofKey.test(term));
    }
}
