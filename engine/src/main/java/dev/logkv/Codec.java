package dev.logkv;

import dev.logkv.engine.typed.FunctionCodec;
import dev.logkv.engine.typed.ListCodec;
import dev.logkv.engine.typed.NamedRecordCodec;
import dev.logkv.engine.typed.RecordCodec;
import dev.logkv.engine.typed.Scalars;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Turns values of a type into bytes and back. Keys need a {@link KeyCodec}, whose bytes have the
 * order of the type; values need any codec.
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
 * <p>The bytes of the codecs here never change from one release to the next. They are described in
 * {@code docs/format/codecs.md}. These codecs are immutable and may be used by any number of
 * threads; one's own should be, too.
 *
 * @param <T> the type of the values, none of which is null
 */
public interface Codec<T> {

    /**
     * Returns a value as bytes. The caller must not change the array.
     *
     * @throws IllegalArgumentException if these bytes cannot stand for the value
     */
    byte[] encode(T value);

    /**
     * Returns the value that some bytes stand for. It may keep the array.
     *
     * @throws IllegalArgumentException if the bytes stand for no value; the message says what was
     *     expected and found
     */
    T decode(byte[] bytes);

    /**
     * Returns a codec made of two functions, for example those of a library for JSON or Protobuf.
     * What they throw, the codec throws.
     */
    static <T> Codec<T> of(
            Function<? super T, byte[]> encode, Function<byte[], ? extends T> decode) {
        return new FunctionCodec<>(encode, decode);
    }

    /** Returns the codec that leaves bytes as they are. It does not copy the array. */
    static Codec<byte[]> ofBytes() {
        return Scalars.BYTES;
    }

    /** Returns the codec of text as UTF-8. It refuses a surrogate without its other half. */
    static Codec<String> ofString() {
        return Scalars.STRING;
    }

    /**
     * Returns the codec of a number as eight bytes, the highest first, in two's complement. This is
     * the usual form of a counter. Keys have another one, {@link KeyCodec#ofLong()}, because
     * negative numbers would come last in this one.
     */
    static Codec<Long> ofLong() {
        return Scalars.COUNTER;
    }

    /**
     * Returns the codec of a list. Elements may be null. The lists that it decodes cannot be
     * changed.
     */
    static <T> Codec<List<T>> ofList(Codec<T> elements) {
        return ListCodec.of(elements);
    }

    /**
     * Returns the codec of a record whose components have types that are known here: {@code int},
     * {@code long}, {@code double}, {@code boolean} and their wrappers, {@link String}, {@code
     * byte[]}, {@link java.time.Instant}, {@link java.util.UUID}, {@link java.math.BigInteger},
     * {@link java.math.BigDecimal}, enums, records, and {@link List} and {@link java.util.Optional}
     * of all these. Components are stored by position: for a record that may change, use {@link
     * #ofNamedRecord(MethodHandles.Lookup, Class)}.
     *
     * @see #ofRecord(MethodHandles.Lookup, Class, Map)
     */
    static <T extends Record> Codec<T> ofRecord(MethodHandles.Lookup lookup, Class<T> type) {
        return ofRecord(lookup, type, Map.of());
    }

    /**
     * Returns the codec of a record, with codecs for types that are not known here, or that shall
     * have another form.
     *
     * <p>A component may be null, unless it is primitive or an {@code Optional}. Components are
     * stored by position, so they can be renamed, but not removed, moved, or given another type.
     *
     * <p>New components can be added at the end. In a value that was stored before, they are empty
     * if they are a {@code List} or an {@code Optional}, zero or false if they are primitive, and
     * null otherwise. The compact constructor can replace null by another default:
     *
     * <pre>{@code
     * record Task(String title, Integer priority) { // priority was added later
     *     Task {
     *         priority = priority == null ? 5 : priority;
     *     }
     * }
     * }</pre>
     *
     * <p>A value with more components than the record has is refused, because a program that stored
     * it again would lose them.
     *
     * @param lookup {@link MethodHandles#lookup()}, called in a class that can use the record and
     *     the records in it. So nothing has to be opened to this module
     * @param codecs what to use for a type wherever it occurs, also in lists and in other records.
     *     The codec for a wrapper such as {@code Integer} is also that for its primitive type
     * @throws IllegalArgumentException if there is no codec for a component, or if the lookup
     *     cannot use a record
     */
    static <T extends Record> Codec<T> ofRecord(
            MethodHandles.Lookup lookup, Class<T> type, Map<Class<?>, Codec<?>> codecs) {
        return RecordCodec.of(lookup, type, codecs);
    }

    /**
     * Returns a codec that stores each component of a record with its name and type, so that the
     * record can change. It supports the types of {@link #ofRecord(MethodHandles.Lookup, Class)}.
     * Each of the two refuses the bytes of the other.
     *
     * <p>When a stored value is decoded, also within nested records:
     *
     * <ul>
     *   <li>A moved component is found by its name.
     *   <li>An added component is empty if it is a {@code List} or an {@code Optional}, zero or
     *       false if it is primitive, and null otherwise.
     *   <li>A renamed component needs {@link FormerNames}, and a removed one {@link
     *       RemovedComponents}. Otherwise the value is refused, because storing it again would lose
     *       data. So is a value with a component that a newer program has added.
     *   <li>A component of another type is refused. {@code int}, {@code Integer} and {@code
     *       Optional<Integer>} count as one type, and so on, but a primitive refuses a stored null.
     *   <li>Records are matched by their components and enums by their constants, so their classes
     *       can be renamed. An unknown constant is refused.
     * </ul>
     *
     * @throws IllegalArgumentException if there is no codec for a component, if the lookup cannot
     *     use a record, or if a record declares a name twice
     */
    static <T extends Record> Codec<T> ofNamedRecord(MethodHandles.Lookup lookup, Class<T> type) {
        return ofNamedRecord(lookup, type, Map.of());
    }

    /**
     * Returns a codec like {@link #ofNamedRecord(MethodHandles.Lookup, Class)}, with codecs for
     * further types.
     *
     * @param codecs what to use for a type wherever it occurs. Such a type is identified by the
     *     simple names of its class and type arguments. Its codec must keep reading the bytes that
     *     it once wrote
     */
    static <T extends Record> Codec<T> ofNamedRecord(
            MethodHandles.Lookup lookup, Class<T> type, Map<Class<?>, Codec<?>> codecs) {
        return NamedRecordCodec.of(lookup, type, codecs);
    }
}
