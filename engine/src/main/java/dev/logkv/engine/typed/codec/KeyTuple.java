package dev.logkv.engine.typed.codec;

import dev.logkv.KeyCodec;
import dev.logkv.TupleCodec;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The codec for composite keys: the concatenation of their {@link KeyPart} encodings. */
public final class KeyTuple<T> implements TupleCodec<T> {

    private final List<KeyCodec<Object>> parts;

    /** The component names if keys are records; empty if keys are lists. */
    private final List<String> names;

    private final Function<T, @Nullable Object[]> split;
    private final Function<Object[], T> join;
    private final int fixedBytes;

    private KeyTuple(
            List<KeyCodec<Object>> parts,
            List<String> names,
            Function<T, @Nullable Object[]> split,
            Function<Object[], T> join) {
        if (parts.isEmpty()) {
            throw new IllegalArgumentException("a composite key must have at least 1 part");
        }
        this.parts = parts;
        this.names = names;
        this.split = split;
        this.join = join;
        boolean isFixed = parts.stream().allMatch(part -> part.fixedBytes() > 0);
        fixedBytes = isFixed ? parts.stream().mapToInt(KeyCodec::fixedBytes).sum() : 0;
    }

    /** Returns a codec for lists that have one element per part codec. */
    public static TupleCodec<List<Object>> ofList(List<KeyCodec<?>> parts) {
        return new KeyTuple<>(
                untyped(parts),
                List.of(),
                List::toArray,
                values -> Collections.unmodifiableList(Arrays.asList(values)));
    }

    /**
     * Returns a codec for a record. If {@code parts} is empty, the component types select the
     * codecs.
     */
    public static <T extends Record> TupleCodec<T> ofRecord(
            MethodHandles.Lookup lookup, Class<T> type, List<KeyCodec<?>> parts) {
        RecordShape<T> shape = RecordShape.of(lookup, type);
        int count = shape.components().size();
        if (!parts.isEmpty() && parts.size() != count) {
            throw new IllegalArgumentException(
                    parts.size()
                            + " codecs for the "
                            + count
                            + " components of "
                            + shape.typeName());
        }
        return ofShape(
                shape, parts.isEmpty() ? byType(lookup, shape, Set.of(type), Map.of()) : parts);
    }

    /**
     * Returns a codec for a record. Components named in {@code byName} use the codec given there,
     * and the rest use the built-in codec of their type.
     */
    public static <T extends Record> TupleCodec<T> ofRecord(
            MethodHandles.Lookup lookup, Class<T> type, Map<String, KeyCodec<?>> byName) {
        RecordShape<T> shape = RecordShape.of(lookup, type);
        shape.checkNames(byName.keySet());
        return ofShape(shape, byType(lookup, shape, Set.of(type), byName));
    }

    private static <T extends Record> TupleCodec<T> ofShape(
            RecordShape<T> shape, List<KeyCodec<?>> parts) {
        return new KeyTuple<>(untyped(parts), shape.names(), shape::split, shape::join);
    }

    /**
     * Returns a codec for each component of a record, by default the built-in codec of its type.
     *
     * @param enclosing the record and the records that contain it, to detect recursive types
     * @param byName custom codecs by component name, which override the built-in codecs
     */
    private static List<KeyCodec<?>> byType(
            MethodHandles.Lookup lookup,
            RecordShape<?> shape,
            Set<Class<?>> enclosing,
            Map<String, KeyCodec<?>> byName) {
        var codecs = new ArrayList<KeyCodec<?>>();
        for (int i = 0; i < shape.components().size(); i++) {
            KeyCodec<?> given = byName.get(shape.components().get(i).name());
            if (given != null) {
                codecs.add(given);
                continue;
            }
            Class<?> type = Types.rawWrapper(shape.components().get(i).type());
            KeyCodec<?> codec = Scalars.ofType(type);
            if (codec == null && type.isRecord() && !enclosing.contains(type)) {
                RecordShape<?> inner = RecordShape.of(lookup, type.asSubclass(Record.class));
                Set<Class<?>> all =
                        Stream.concat(enclosing.stream(), Stream.of(type))
                                .collect(Collectors.toUnmodifiableSet());
                codec = ofShape(inner, byType(lookup, inner, all, Map.of()));
            }
            if (codec == null) {
                throw new IllegalArgumentException(
                        shape.place(i)
                                + ": no order-preserving codec for "
                                + type.getTypeName()
                                + "; pass codecs for all components");
            }
            codecs.add(codec);
        }
        return codecs;
    }

    @SuppressWarnings("unchecked") // encoding rejects a value of the wrong type
    private static List<KeyCodec<Object>> untyped(List<KeyCodec<?>> parts) {
        return parts.stream().map(part -> (KeyCodec<Object>) part).toList();
    }

    List<KeyCodec<Object>> parts() {
        return parts;
    }

    List<String> names() {
        return names;
    }

    @Override
    public byte[] encode(T value) {
        @Nullable Object[] values = split.apply(value);
        if (values.length != parts.size()) {
            throw new IllegalArgumentException(
                    "the key has " + values.length + " parts; expected " + parts.size());
        }
        return write(values);
    }

    @Override
    public byte[] prefix(@Nullable Object... firstParts) {
        if (firstParts.length > parts.size()) {
            throw new IllegalArgumentException(
                    "the prefix has "
                            + firstParts.length
                            + " parts; must have at most "
                            + parts.size());
        }
        return write(firstParts);
    }

    private byte[] write(@Nullable Object[] values) {
        byte[] key = values.length == 0 ? new byte[0] : encodePart(0, values[0]);
        for (int i = 1; i < values.length; i++) {
            byte[] part = encodePart(i, values[i]);
            key = Arrays.copyOf(key, key.length + part.length);
            System.arraycopy(part, 0, key, key.length - part.length, part.length);
        }
        return key;
    }

    @SuppressWarnings("NullAway") // a nullable codec takes null, which its type cannot express
    private byte[] encodePart(int index, @Nullable Object value) {
        if (value == null && !NullableCodec.acceptsNull(parts.get(index))) {
            throw new IllegalArgumentException(
                    "part "
                            + (index + 1)
                            + " of a key is null; key parts must not be null, unless their codec is nullable()");
        }
        try {
            return KeyPart.encode(parts.get(index), value);
        } catch (IllegalArgumentException e) {
            throw Malformed.at("part " + (index + 1) + " of a key", e);
        }
    }

    @Override
    public T decode(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        Object[] values = new Object[parts.size()];
        for (int i = 0; i < values.length; i++) {
            try {
                values[i] = KeyPart.read(parts.get(i), source);
            } catch (IllegalArgumentException e) {
                throw Malformed.at("part " + (i + 1) + " of a key", e);
            }
        }
        if (source.hasRemaining()) {
            throw Malformed.bytes("nothing after part " + values.length + " of a key", bytes);
        }
        return join.apply(values);
    }

    @Override
    public int fixedBytes() {
        return fixedBytes;
    }

    @Override
    public TupleCodec<T> reversed() {
        return withParts(KeyCodec::reversed);
    }

    /**
     * Returns a copy of this codec in which {@code change} has been applied to each part's codec.
     */
    TupleCodec<T> withParts(UnaryOperator<KeyCodec<Object>> change) {
        return new KeyTuple<>(parts.stream().map(change).toList(), names, split, join);
    }
}
