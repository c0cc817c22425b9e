package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The value codec for a sealed interface of records: a {@link Frame} with the record's simple name,
 * followed by the record.
 */
public final class SealedCodec<T> implements Codec<T> {

    private final Class<T> type;
    private final Map<String, Class<?>> classes = new HashMap<>();
    private final SortedMap<String, Codec<Object>> alternatives = new TreeMap<>();

    /**
     * Creates the codec. It is registered in {@code codecs} before the permitted records are
     * resolved, because their components may have the interface's type.
     */
    SealedCodec(Class<T> type, ComponentCodecs codecs) {
        this.type = type;
        codecs.add(type, this);
        addPermitted(type, codecs);
    }

    /** Returns the codec for a sealed interface, whose records are stored as named records. */
    public static <T> Codec<T> of(
            MethodHandles.Lookup lookup, Class<T> type, Map<Class<?>, Codec<?>> codecs) {
        if (!type.isInterface() || !type.isSealed()) {
            throw new IllegalArgumentException(type.getTypeName() + " is not a sealed interface");
        }
        return new SealedCodec<>(type, NamedRecordCodec.components(lookup, codecs));
    }

    private void addPermitted(Class<?> sealed, ComponentCodecs codecs) {
        for (Class<?> each : sealed.getPermittedSubclasses()) {
            if (each.isInterface() && each.isSealed()) {
                addPermitted(each, codecs);
            } else if (!each.isRecord()) {
                throw new IllegalArgumentException(
                        "%s permits %s, which is not a record; pass a codec for the interface"
                                .formatted(sealed.getTypeName(), each.getTypeName()));
            } else if (classes.computeIfAbsent(each.getSimpleName(), ignored -> each) != each) {
                throw new IllegalArgumentException(
                        "%s has two records named %s; rename one"
                                .formatted(type.getTypeName(), each.getSimpleName()));
            } else {
                alternatives.put(each.getSimpleName(), codecs.frame(each).codec());
            }
        }
    }

    /** Returns the codecs of the records, by simple name. */
    SortedMap<String, Codec<Object>> alternatives() {
        return alternatives;
    }

    @Override
    public byte[] encode(T value) {
        String name = type.cast(value).getClass().getSimpleName();
        var target = new ByteArrayOutputStream();
        NamedRecordCodec.TEXT.write(name, target);
        target.writeBytes(alternative(name).encode(value));
        return target.toByteArray();
    }

    @Override
    public T decode(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        Codec<Object> codec = alternative(NamedRecordCodec.readText(source));
        return type.cast(codec.decode(Arrays.copyOfRange(bytes, source.position(), bytes.length)));
    }

    Codec<Object> alternative(String name) {
        Codec<Object> codec = alternatives.get(name);
        if (codec == null) {
            throw new IllegalArgumentException(
                    "%s has no record named '%s', only %s"
                            .formatted(type.getTypeName(), name, alternatives.keySet()));
        }
        return codec;
    }
}
