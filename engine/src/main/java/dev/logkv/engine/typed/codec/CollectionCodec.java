package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The value codecs for sets, maps and arrays. Each element is written as a {@link Frame} (a length
 * and the encoded bytes), and each map entry as two frames. Set elements and map entries are sorted
 * by their encoded bytes, so that equal collections have equal encodings.
 *
 * @param kind the collection's kind in a {@link Schema}: list (for an array), set or map
 * @param frames the element frame; for a map, the key frame and then the value frame
 */
public record CollectionCodec<T>(
        String kind, List<Frame> frames, Function<T, byte[]> writer, Function<byte[], T> reader)
        implements Codec<T> {

    /** Returns a codec for sets with the given element codec. */
    @SuppressWarnings("unchecked") // decoded elements have the element codec's type
    public static <T> Codec<Set<T>> ofSet(Codec<T> elements) {
        return (Codec<Set<T>>) ofSet(Frame.of(elements, false));
    }

    /** Returns a codec for maps with the given codecs. */
    @SuppressWarnings("unchecked") // decoded entries have the codecs' types
    public static <K, V> Codec<Map<K, V>> ofMap(Codec<K> keys, Codec<V> values) {
        return (Codec<Map<K, V>>) ofMap(Frame.of(keys, false), Frame.of(values, false));
    }

    /** Returns a codec for sets of an enum's constants. */
    @SuppressWarnings("unchecked") // decoded elements are constants of the enum
    public static <E extends Enum<E>> Codec<EnumSet<E>> ofEnumSet(Class<E> type) {
        return (Codec<EnumSet<E>>) ofEnumSet(type, Frame.of(Scalars.ofEnum(type), false));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the type of an EnumSet's elements is an enum
    static Codec<?> ofEnumSet(Class<?> type, Frame element) {
        return new CollectionCodec<Set<Object>>(
                Schema.SET,
                // Declaring the element as a primitive makes the schema forbid null, as EnumSet
                // does.
                List.of(element.declaredAs(int.class)),
                set -> sorted(set.stream(), element::write),
                bytes -> {
                    List<@Nullable Object> elements = new ListCodec(element).decode(bytes);
                    if (elements.contains(null)) {
                        throw Malformed.bytes("an EnumSet without null", bytes);
                    }
                    Set<Object> set = EnumSet.noneOf((Class) type);
                    set.addAll(elements);
                    return set;
                });
    }

    static Codec<?> ofSet(Frame element) {
        var list = new ListCodec(element);
        return new CollectionCodec<Set<@Nullable Object>>(
                Schema.SET,
                List.of(element),
                set -> sorted(set.stream(), element::write),
                bytes -> Collections.unmodifiableSet(new LinkedHashSet<>(list.decode(bytes))));
    }

    // NullAway wrongly infers non-null keys and values for the lambda's entries.
    @SuppressWarnings("NullAway")
    static Codec<?> ofMap(Frame key, Frame value) {
        return new CollectionCodec<Map<@Nullable Object, @Nullable Object>>(
                Schema.MAP,
                List.of(key, value),
                map ->
                        sorted(
                                map.entrySet().stream(),
                                (entry, target) -> {
                                    key.write(entry.getKey(), target);
                                    value.write(entry.getValue(), target);
                                }),
                bytes -> {
                    var map = new LinkedHashMap<@Nullable Object, @Nullable Object>();
                    ByteBuffer source = ByteBuffer.wrap(bytes);
                    while (source.hasRemaining()) {
                        map.put(key.read(source), value.read(source));
                    }
                    return Collections.unmodifiableMap(map);
                });
    }

    static Codec<?> ofArray(Class<?> type, Frame element) {
        return new CollectionCodec<Object>(
                Schema.LIST,
                List.of(element),
                array -> {
                    var target = new ByteArrayOutputStream();
                    for (int i = 0; i < Array.getLength(array); i++) {
                        element.write(Array.get(array, i), target);
                    }
                    return target.toByteArray();
                },
                bytes -> {
                    List<@Nullable Object> elements = new ListCodec(element).decode(bytes);
                    if (type.isPrimitive() && elements.contains(null)) {
                        throw Malformed.bytes("an array of " + type + " without null", bytes);
                    }
                    Object array = Array.newInstance(type, elements.size());
                    for (int i = 0; i < elements.size(); i++) {
                        Array.set(array, i, elements.get(i));
                    }
                    return array;
                });
    }

    /** Encodes each element, and concatenates the encodings in unsigned byte order. */
    private static <E extends @Nullable Object> byte[] sorted(
            Stream<E> elements, BiConsumer<E, ByteArrayOutputStream> write) {
        var target = new ByteArrayOutputStream();
        elements.map(
                        each -> {
                            var one = new ByteArrayOutputStream();
                            write.accept(each, one);
                            return one.toByteArray();
                        })
                .sorted(Arrays::compareUnsigned)
                .forEachOrdered(target::writeBytes);
        return target.toByteArray();
    }

    @Override
    public byte[] encode(T value) {
        return writer.apply(value);
    }

    @Override
    public T decode(byte[] bytes) {
        return reader.apply(bytes);
    }
}
