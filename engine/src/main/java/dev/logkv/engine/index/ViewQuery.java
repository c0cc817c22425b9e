package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.KeyCodec;
import dev.logkv.Query;
import dev.logkv.Range;
import dev.logkv.TupleCodec;
import dev.logkv.TypedEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link Query}: a range of encoded keys or terms. Immutable. */
final class ViewQuery<Q, K, V> implements Query<Q, K, V> {

    private final BucketView<K, V> view;
    private final KeyCodec<Q> codec;

    /** Null if the query is in the order of the records' keys. */
    private final @Nullable Declared index;

    private final Range range;

    /** The position after which the query starts, whichever direction it gets; or null. */
    private final byte @Nullable [] position;

    ViewQuery(BucketView<K, V> view, KeyCodec<Q> codec, @Nullable Declared index) {
        this(view, codec, index, Range.all(), null);
    }

    private ViewQuery(
            BucketView<K, V> view,
            KeyCodec<Q> codec,
            @Nullable Declared index,
            Range range,
            byte @Nullable [] position) {
        this.view = view;
        this.codec = codec;
        this.index = index;
        this.range = range;
        this.position = position;
    }

    @Override
    public Query<Q, K, V> equalTo(Q key) {
        return narrow(matching(key));
    }

    @Override
    public Query<Q, K, V> from(Q key) {
        return narrow(Range.of(matching(key).from(), null));
    }

    @Override
    public Query<Q, K, V> to(Q key) {
        return narrow(Range.to(matching(key).from()));
    }

    @Override
    public Query<Q, K, V> through(Q key) {
        return narrow(Range.to(matching(key).to()));
    }

    private Range matching(Q key) {
        requireNonNull(key, "key");
        if (index != null) {
            return Range.prefix(index.term(key));
        }
        byte[] encoded = codec.encode(key);
        return Range.of(encoded, Arrays.copyOf(encoded, encoded.length + 1));
    }

    @Override
    public Query<Q, K, V> prefix(Object... components) {
        return narrow(Range.prefix(encode(components)));
    }

    @Override
    public Query<Q, K, V> fromPrefix(Object... components) {
        return narrow(Range.from(encode(components)));
    }

    @Override
    public Query<Q, K, V> toPrefix(Object... components) {
        return narrow(Range.to(encode(components)));
    }

    private byte[] encode(Object[] components) {
        if (codec instanceof TupleCodec<Q> tuple) {
            return tuple.prefix(components);
        }
        throw new IllegalArgumentException(
                "only composite keys have components; use equalTo, from, to or through");
    }

    private Query<Q, K, V> narrow(Range bounds) {
        Range both =
                Range.of(
                                tighter(range.from(), bounds.from(), 1),
                                tighter(range.to(), bounds.to(), -1))
                        .limit(range.limit());
        return with(range.isReversed() ? both.reversed() : both);
    }

    /** Returns the greater bound for a sign of 1, and the lesser for -1. Null is no bound. */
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

    private Query<Q, K, V> with(Range other) {
        return new ViewQuery<>(view, codec, index, other, position);
    }

    @Override
    public Query<Q, K, V> after(@Nullable String text) {
        if (text == null) {
            return new ViewQuery<>(view, codec, index, range, null);
        }
        String problem = "'" + text + "' is not the position of a page of this bucket and index";
        String tag = tag();
        if (!text.startsWith(tag)) {
            throw new IllegalArgumentException(problem);
        }
        try {
            return new ViewQuery<>(
                    view,
                    codec,
                    index,
                    range,
                    Base64.getUrlDecoder().decode(text.substring(tag.length())));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    /**
     * Returns the start of this query's positions, which tells them from those of another order.
     */
    private String tag() {
        int hash = List.of(view.name(), index == null ? "" : index.name()).hashCode();
        return HexFormat.of().toHexDigits(hash);
    }

    private Range range() {
        return position == null ? range : range.after(position);
    }

    private Scan<K, V> open(BucketView<K, V> where) {
        return new Scan<>(where, index, range());
    }

    @Override
    public Stream<TypedEntry<K, V>> stream() {
        return streamOf(Scan::entry);
    }

    @Override
    public Stream<K> keys() {
        return streamOf(Scan::key);
    }

    @Override
    public Stream<V> values() {
        return streamOf(Scan::value);
    }

    /** A {@code flatMap} opens its inner stream late, and closes it however the operation ends. */
    private <T> Stream<T> streamOf(Function<Scan<K, V>, T> element) {
        return Stream.of(view)
                .flatMap(
                        where -> {
                            Scan<K, V> scan = open(where);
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
        try (Scan<K, V> scan = new Scan<>(view, index, range().limit(Math.min(1, range.limit())))) {
            return scan.next() ? scan.entry() : null;
        }
    }

    @Override
    public long count() {
        long count = 0;
        try (Scan<K, V> scan = open(view)) {
            while (scan.next()) {
                count++;
            }
        }
        return count;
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
        return view.<@Nullable TypedEntry<K, V>>update(
                upkeep -> {
                    try (Scan<K, V> scan = open(view.in(upkeep.transaction()))) {
                        TypedEntry<K, V> first = scan.next() ? scan.entry() : null;
                        if (first != null) {
                            upkeep.delete(scan.encodedKey());
                        }
                        return first;
                    }
                });
    }

    @Override
    public void delete() {
        Range keys = range();
        boolean isRange = index == null && keys.limit() == Long.MAX_VALUE;
        view.write(
                upkeep -> {
                    if (isRange
                            && (!upkeep.hasIndexes()
                                    || (keys.from() == null && keys.to() == null))) {
                        upkeep.deleteRange(keys);
                        return;
                    }
                    var found = new ArrayList<byte[]>();
                    try (Scan<K, V> scan = open(view.in(upkeep.transaction()))) {
                        while (scan.next()) {
                            found.add(scan.encodedKey());
                        }
                    }
                    found.forEach(upkeep::delete);
                });
    }
}
