package dev.logkv;

import dev.logkv.engine.typed.codec.CollectionCodec;
import dev.logkv.engine.typed.codec.FunctionCodec;
import dev.logkv.engine.typed.codec.ListCodec;
import dev.logkv.engine.typed.codec.NamedRecordCodec;
import dev.logkv.engine.typed.codec.RecordCodec;
import dev.logkv.engine.typed.codec.Scalars;
import dev.logkv.engine.typed.codec.SealedCodec;
import java.lang.invoke.MethodHandles;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Converts values of a type to bytes and back. Values can use any codec. Keys need a {@link
 * KeyCodec}, whose encoding preserves the order of the type.
 *
 * <pre>{@code
 * record Person(String name, int age, List<String> emails) {}
 *
 * KeyCodec<Long> ids = KeyCodec.ofLong();
 * Codec<Person> people = Codec.ofNamedRecord(MethodHandles.lookup(), Person.class);
 *
 * store.put(ids.encode(7L), people.encode(new Person("Ada", 36, List.of())));
 * byte[] value = store.get(ids.encode(7L));
 * Person ada = value == null ? null : people.decode(value);
 * }</pre>
 *
 * <p>The encodings of the built-in codecs never change between releases, and are specified in
 * {@code docs/format/codecs.md}. The built-in codecs are immutable and thread-safe; custom codecs
 * should be too.
 *
 * @param <T> the value type; null values are not permitted
 */
public interface Codec<T> {

    /**
     * Encodes a value. The caller must not modify the returned array.
     *
     * @throws IllegalArgumentException if this codec cannot represent the value
     */
    byte[] encode(T value);

    /**
     * Decodes a value. The result may retain the array.
     *
     * @throws IllegalArgumentException if the bytes are not a valid encoding; the message says what
     *     was expected and what was found
     */
    T decode(byte[] bytes);

    /**
     * Returns a codec that delegates to two functions, such as those of a JSON or Protobuf library.
     * Their exceptions propagate to the caller.
     */
    static <T> Codec<T> of(
            Function<? super T, byte[]> encode, Function<byte[], ? extends T> decode) {
        return new FunctionCodec<>(encode, decode);
    }

    /** Returns the identity codec for byte arrays. It does not copy the array. */
    static Codec<byte[]> ofBytes() {
        return Scalars.BYTES;
    }

    /** Returns the UTF-8 codec for strings. It rejects unpaired surrogates. */
    static Codec<String> ofString() {
        return Scalars.STRING;
    }

    /**
     * Returns the codec for a {@code long} as 8 bytes in big-endian two's complement, the usual
     * format of a counter. For keys, use {@link KeyCodec#ofLong()}, because negative numbers would
     * sort last in this encoding.
     */
    static Codec<Long> ofLong() {
        return Scalars.COUNTER;
    }

    /** Returns a codec for lists. Elements may be null. Decoded lists are unmodifiable. */
    static <T> Codec<List<T>> ofList(Codec<T> elements) {
        return ListCodec.of(elements);
    }

    /**
     * Returns a codec for sets. Elements may be null. Decoded sets are unmodifiable, and do not
     * keep the order of the original.
     */
    static <T> Codec<Set<T>> ofSet(Codec<T> elements) {
        return CollectionCodec.ofSet(elements);
    }

    /** Returns a codec for sets of enum constants, with the encoding of {@link #ofSet}. */
    static <E extends Enum<E>> Codec<EnumSet<E>> ofEnumSet(Class<E> type) {
        return CollectionCodec.ofEnumSet(type);
    }

    /**
     * Returns a codec for maps. Keys and values may be null. Decoded maps are unmodifiable, and do
     * not keep the order of the original.
     */
    static <K, V> Codec<Map<K, V>> ofMap(Codec<K> keys, Codec<V> values) {
        return CollectionCodec.ofMap(keys, values);
    }

    /**
     * Returns a positional codec for a record whose components have built-in types: the primitives
     * and their wrappers, every type for which {@link KeyCodec} has a codec, records, sealed
     * interfaces of records, and arrays, {@link List}, {@link Set}, {@link EnumSet}, {@link Map}
     * and {@link java.util.Optional} of any of these. Components are stored by position. For a
     * record that may evolve, use {@link #ofNamedRecord(MethodHandles.Lookup, Class)}.
     *
     * @see #ofRecord(MethodHandles.Lookup, Class, Map)
     */
    static <T extends Record> Codec<T> ofRecord(MethodHandles.Lookup lookup, Class<T> type) {
        return ofRecord(lookup, type, Map.of());
    }

    /**
     * Returns a positional codec for a record, with custom codecs that add types or override
     * built-in ones.
     *
     * <p>A component may be null, unless it is primitive or an {@code Optional}. Components are
     * stored by position, so they can be renamed, but not removed, reordered or given another type.
     *
     * <p>New components can be added at the end. In values that were stored earlier, they decode as
     * empty for a collection, an array or an {@code Optional}, as zero or false for a primitive,
     * and as null otherwise. A compact constructor can replace null with another default:
     *
     * <pre>{@code
     * record Task(String title, Integer priority) { // priority was added later
     *     Task {
     *         priority = priority == null ? 5 : priority;
     *     }
     * }
     * }</pre>
     *
     * <p>A stored value with more components than the record is rejected, because writing it back
     * would lose them. A {@link TypedBucket} reads such a value and keeps those components. It also
     * reads an {@code int} as a {@code long}, and a {@code float} as a {@code double}.
     *
     * @param lookup the result of {@link MethodHandles#lookup()} in a class that can access the
     *     record and its nested records. No package has to be opened to this module
     * @param codecs custom codecs by type, which also apply inside lists and nested records. The
     *     codec for a wrapper such as {@code Integer} also applies to its primitive type
     * @throws IllegalArgumentException if a component has no codec, or if the lookup cannot access
     *     a record
     */
    static <T extends Record> Codec<T> ofRecord(
            MethodHandles.Lookup lookup, Class<T> type, Map<Class<?>, Codec<?>> codecs) {
        return ofRecord(lookup, type, codecs, Map.of());
    }

    /**
     * Returns a codec like {@link #ofRecord(MethodHandles.Lookup, Class, Map)}, with custom codecs
     * for single components.
     *
     * @param byType custom codecs by type
     * @param byComponent custom codecs by the name of a component of this record, not of a nested
     *     one. Each encodes the component's declared type, and takes precedence over {@code byType}
     * @throws IllegalArgumentException also if the record has no component with such a name
     */
    static <T extends Record> Codec<T> ofRecord(
            MethodHandles.Lookup lookup,
            Class<T> type,
            Map<Class<?>, Codec<?>> byType,
            Map<String, Codec<?>> byComponent) {
        return RecordCodec.of(lookup, type, byType, byComponent);
    }

    /**
     * Returns a record codec that supports schema evolution by storing each component's name and
     * type. It supports the same types as {@link #ofRecord(MethodHandles.Lookup, Class)}. The two
     * codecs reject each other's encodings.
     *
     * <p>Decoding follows these rules, in nested records too:
     *
     * <ul>
     *   <li>A reordered component is matched by name.
     *   <li>An added component is empty for a collection, an array or an {@code Optional}, zero or
     *       false for a primitive, and null otherwise.
     *   <li>A renamed component needs {@link FormerNames}, and a removed one needs {@link
     *       RemovedComponents}. Otherwise the value is rejected, because writing it back would lose
     *       data. A value with a component that a newer program added is rejected too.
     *   <li>A component whose type has changed is rejected. A primitive, its wrapper and an {@code
     *       Optional} of it, such as {@code int}, {@code Integer} and {@code Optional<Integer>},
     *       count as one type, but a primitive rejects a stored null.
     *   <li>Records are matched by their components and enums by their constants, so their classes
     *       can be renamed. An unknown constant is rejected.
     * </ul>
     *
     * <p>A {@link TypedBucket} also reads and keeps the components that a newer program added, and
     * reads an {@code int} as a {@code long}, and a {@code float} as a {@code double}.
     *
     * @throws IllegalArgumentException if a component has no codec, if the lookup cannot access a
     *     record, or if a record declares a name twice
     */
    static <T extends Record> Codec<T> ofNamedRecord(MethodHandles.Lookup lookup, Class<T> type) {
        return ofNamedRecord(lookup, type, Map.of());
    }

    /**
     * Returns a codec like {@link #ofNamedRecord(MethodHandles.Lookup, Class)}, with custom codecs
     * for additional types.
     *
     * @param codecs custom codecs by type, which apply wherever the type occurs. Such a type is
     *     identified by the simple names of its class and type arguments. Its codec must remain
     *     able to decode everything that it has written
     */
    static <T extends Record> Codec<T> ofNamedRecord(
            MethodHandles.Lookup lookup, Class<T> type, Map<Class<?>, Codec<?>> codecs) {
        return ofNamedRecord(lookup, type, codecs, Map.of());
    }

    /**
     * Returns a codec like {@link #ofNamedRecord(MethodHandles.Lookup, Class, Map)}, with custom
     * codecs for single components.
     *
     * @see #ofRecord(MethodHandles.Lookup, Class, Map, Map)
     */
    static <T extends Record> Codec<T> ofNamedRecord(
            MethodHandles.Lookup lookup,
            Class<T> type,
            Map<Class<?>, Codec<?>> byType,
            Map<String, Codec<?>> byComponent) {
        return NamedRecordCodec.of(lookup, type, byType, byComponent);
    }

    /**
     * Returns a codec for a sealed interface that permits only records and other such interfaces.
     * It stores the simple name of the record's class, and the record as {@link
     * #ofNamedRecord(MethodHandles.Lookup, Class)} does. Records can be added to the interface, but
     * not renamed or removed.
     *
     * @throws IllegalArgumentException if the type is no such interface, if two records have the
     *     same simple name, or if one of them has no codec
     */
    static <T> Codec<T> ofSealed(MethodHandles.Lookup lookup, Class<T> type) {
        return ofSealed(lookup, type, Map.of());
    }

    /**
     * Returns a codec like {@link #ofSealed(MethodHandles.Lookup, Class)}, with custom codecs by
     * type.
     */
    static <T> Codec<T> ofSealed(
            MethodHandles.Lookup lookup, Class<T> type, Map<Class<?>, Codec<?>> codecs) {
        return SealedCodec.of(lookup, type, codecs);
    }
}
