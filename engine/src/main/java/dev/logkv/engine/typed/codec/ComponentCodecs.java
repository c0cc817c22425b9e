package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Resolves the codecs for the components of a record and its nested records by type. Not
 * thread-safe: it is used only while a record codec is being built.
 */
final class ComponentCodecs {

    /** Creates the codec for a nested record. */
    interface RecordFactory {
        Codec<?> of(
                MethodHandles.Lookup lookup, Class<? extends Record> type, ComponentCodecs codecs);
    }

    private final MethodHandles.Lookup lookup;
    private final RecordFactory records;
    private final Set<Class<?>> givenTypes = new HashSet<>();

    /** The caller's custom codecs, and the codecs of the records resolved so far. */
    private final Map<Class<?>, Codec<?>> known = new HashMap<>();

    ComponentCodecs(
            MethodHandles.Lookup lookup, Map<Class<?>, Codec<?>> given, RecordFactory records) {
        this.lookup = lookup;
        this.records = records;
        given.keySet().forEach(type -> givenTypes.add(Types.rawWrapper(type)));
        known.put(BigDecimal.class, Scalars.BIG_DECIMAL);
        given.forEach((type, codec) -> known.put(Types.rawWrapper(type), codec));
    }

    /**
     * Registers the codec of a record or sealed interface, unless the type already has a codec,
     * such as a custom codec from the caller.
     */
    void add(Class<?> type, Codec<?> codec) {
        known.putIfAbsent(type, codec);
    }

    /** Returns whether the caller supplied a custom codec for a class. */
    boolean isGiven(Class<?> type) {
        return givenTypes.contains(type);
    }

    /**
     * Returns a {@link Frame}, which reads and writes a length-prefixed value, for each component
     * of a record.
     *
     * @param byName custom codecs by component name, which override the codec of the component's
     *     type
     */
    List<Frame> frames(RecordShape<?> shape, Map<String, Codec<?>> byName) {
        shape.checkNames(byName.keySet());
        var found = new ArrayList<Frame>();
        for (int i = 0; i < shape.components().size(); i++) {
            RecordShape.Component component = shape.components().get(i);
            Codec<?> given = byName.get(component.name());
            try {
                found.add(
                        given == null
                                ? frame(component.type())
                                : Frame.of(given, false).declaredAs(component.type()));
            } catch (IllegalArgumentException e) {
                throw Malformed.at(shape.place(i), e);
            }
        }
        return List.copyOf(found);
    }

    Frame frame(Type type) {
        Class<?> raw = Types.rawWrapper(type);
        return raw == Optional.class && !known.containsKey(raw)
                ? Frame.of(codec(Types.argument(type, 0)), true)
                : Frame.of(codec(type), false).declaredAs(type);
    }

    private Codec<?> codec(Type type) {
        Class<?> raw = Types.rawWrapper(type);
        Codec<?> codec = known.get(raw);
        if (codec == null) {
            codec = Scalars.ofType(raw);
        }
        if (codec != null) {
            return codec;
        }
        if (raw == List.class) {
            return new ListCodec(frame(Types.argument(type, 0)));
        }
        if (raw == Set.class) {
            return CollectionCodec.ofSet(frame(Types.argument(type, 0)));
        }
        if (raw == EnumSet.class) {
            Type element = Types.argument(type, 0);
            return CollectionCodec.ofEnumSet(Types.rawWrapper(element), frame(element));
        }
        if (raw == Map.class) {
            return CollectionCodec.ofMap(
                    frame(Types.argument(type, 0)), frame(Types.argument(type, 1)));
        }
        if (raw.isArray()) {
            return CollectionCodec.ofArray(raw.componentType(), frame(raw.componentType()));
        }
        if (raw.isInterface() && raw.isSealed()) {
            return new SealedCodec<>(raw, this);
        }
        if (raw.isRecord()) {
            return records.of(lookup, raw.asSubclass(Record.class), this);
        }
        throw new IllegalArgumentException(
                "no codec for " + raw.getTypeName() + "; pass one for this type");
    }
}
