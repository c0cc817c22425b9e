package dev.logkv;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a secondary index: a name, and a function that derives index keys from a
 * record's value. Pass it to {@link LogKV#bucket(String, KeyCodec, Codec, List)}, and then to
 * {@link TypedBucket#query(Index)}. Immutable and thread-safe; keep it in a constant.
 *
 * <pre>{@code
 * Index<Item, String> byBarcode = Index.of("barcode", KeyCodec.ofString(), Item::barcode).unique();
 * Index<Item, String> byTag = Index.ofMany("tag", KeyCodec.ofString(), Item::tags);
 * Index<Item, Place> byPlace =
 *         Index.of(
 *                 "place",
 *                 KeyCodec.ofRecord(MethodHandles.lookup(), Place.class), // a composite key
 *                 item -> new Place(item.aisle(), item.shelf()));
 * }</pre>
 *
 * <p>The function must depend on nothing but the value, because it is called again to find the
 * entries that a later write must remove. Each open tries it on a sample of the records, and
 * rebuilds the index if a result has changed. If a change affects only a few records, raise the
 * {@linkplain #version(int) version}.
 *
 * <p>An encoded index key and the record's encoded key together may have a few bytes less than
 * {@value LogKV#KEY_BYTES_MAX}.
 *
 * @param <V> the type of the records' values
 * @param <I> the type of the index keys
 */
public final class Index<V, I> {

    private final String name;
    private final KeyCodec<I> codec;
    private final Function<V, Collection<? extends I>> function;
    private final int version;
    private final boolean isUnique;
    private final boolean isDeferred;

    private Index(
            String name,
            KeyCodec<I> codec,
            Function<V, Collection<? extends I>> function,
            int version,
            boolean isUnique,
            boolean isDeferred) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of an index must not be empty");
        }
        this.name = name;
        this.codec = requireNonNull(codec);
        this.function = function;
        this.version = version;
        this.isUnique = isUnique;
        this.isDeferred = isDeferred;
    }

    /**
     * Declares an index with at most one key per record.
     *
     * @param name identifies the index within its bucket; not empty
     * @param codec determines the order of the index
     * @param function returns the index key, or null to leave the record out of the index
     */
    public static <V, I> Index<V, I> of(
            String name, KeyCodec<I> codec, Function<? super V, ? extends @Nullable I> function) {
        requireNonNull(function);
        return ofMany(
                name,
                codec,
                (V value) -> {
                    I key = function.apply(value);
                    return key == null ? List.<I>of() : List.of(key);
                });
    }

    /**
     * Declares an index with any number of keys per record.
     *
     * @param function returns a record's index keys, none of which may be null. Equal keys count
     *     once. A null result counts as an empty collection
     */
    public static <V, I> Index<V, I> ofMany(
            String name,
            KeyCodec<I> codec,
            Function<? super V, ? extends @Nullable Collection<? extends I>> function) {
        requireNonNull(function);
        return new Index<V, I>(
                name,
                codec,
                value -> {
                    Collection<? extends I> keys = function.apply(value);
                    return keys == null ? List.of() : keys;
                },
                1,
                false,
                false);
    }

    /**
     * Returns this index with a constraint: a write that would give two records the same index key
     * throws {@link DuplicateKey}. Until the index is built, the build may throw it instead.
     */
    public Index<V, I> unique() {
        return new Index<>(name, codec, function, version, true, isDeferred);
    }

    /**
     * Returns a copy of this index with the given version number for its function; the default is
     * 1. A stored index is rebuilt if its version or key codec differs from the declared one, or if
     * it becomes unique. The store cannot see the code of the function, of a record's constructor,
     * or of a custom or {@linkplain KeyCodec#map mapped} codec. To detect changes in that code,
     * each open checks the first and last 32 records and entries. Raise the version after a change
     * that might affect only other records.
     */
    public Index<V, I> version(int number) {
        return new Index<>(name, codec, function, number, isUnique, isDeferred);
    }

    /** Returns the version of the function. */
    public int version() {
        return version;
    }

    /**
     * Returns a copy of this index that is not built when the bucket is opened. The program calls
     * {@link TypedBucket#buildIndexes}, on a thread of its choice, and can use the records and the
     * other indexes meanwhile.
     */
    public Index<V, I> deferred() {
        return new Index<>(name, codec, function, version, isUnique, true);
    }

    /** Returns the name. */
    public String name() {
        return name;
    }

    /** Returns the codec of the index keys. */
    public KeyCodec<I> codec() {
        return codec;
    }

    /** Returns whether the index is {@linkplain #unique unique}. */
    public boolean isUnique() {
        return isUnique;
    }

    /** Returns whether the index is {@linkplain #deferred deferred}. */
    public boolean isDeferred() {
        return isDeferred;
    }

    /** Returns the index keys of a value. */
    public Collection<? extends I> keysOf(V value) {
        return function.apply(value);
    }

    /**
     * Returns whether the other index comes from the same call of {@link #of} or {@link #ofMany},
     * and has the same version and uniqueness.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Index<?, ?> that
                && function.equals(that.function)
                && version == that.version
                && isUnique == that.isUnique;
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, version, isUnique);
    }

    @Override
    public String toString() {
        return "Index[" + name + ", version " + version + (isUnique ? ", unique]" : "]");
    }
}
