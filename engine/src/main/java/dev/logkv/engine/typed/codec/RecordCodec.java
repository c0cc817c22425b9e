package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The positional value codec for records: the component count as one byte, then one {@link Frame}
 * per component. Later versions of a record may append components.
 */
public final class RecordCodec<T extends Record> implements Codec<T> {

    private final RecordShape<T> shape;
    private final List<Frame> frames;

    /**
     * Creates the codec. It is registered in {@code codecs} before its components are resolved,
     * because a record may contain itself.
     */
    private RecordCodec(
            MethodHandles.Lookup lookup,
            Class<T> type,
            ComponentCodecs codecs,
            Map<String, Codec<?>> byName) {
        shape = RecordShape.of(lookup, type);
        codecs.add(type, this);
        frames = codecs.frames(shape, byName);
    }

    /** Returns the codec for a record. The given codecs take precedence over the built-in ones. */
    public static <T extends Record> Codec<T> of(
            MethodHandles.Lookup lookup,
            Class<T> type,
            Map<Class<?>, Codec<?>> byType,
            Map<String, Codec<?>> byName) {
        return new RecordCodec<>(
                lookup, type, new ComponentCodecs(lookup, byType, RecordCodec::nested), byName);
    }

    private static <T extends Record> Codec<T> nested(
            MethodHandles.Lookup lookup, Class<T> type, ComponentCodecs codecs) {
        return new RecordCodec<>(lookup, type, codecs, Map.of());
    }

    List<String> names() {
        return shape.names();
    }

    String place(int index) {
        return shape.place(index);
    }

    List<Frame> frames() {
        return frames;
    }

    @Override
    public byte[] encode(T value) {
        @Nullable Object[] parts = shape.split(value);
        var target = new ByteArrayOutputStream();
        target.write(parts.length);
        for (int i = 0; i < parts.length; i++) {
            try {
                frames.get(i).write(parts[i], target);
            } catch (IllegalArgumentException e) {
                throw Malformed.at(shape.place(i), e);
            }
        }
        return target.toByteArray();
    }

    @Override
    public T decode(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        int stored = source.hasRemaining() ? source.get() & 0xff : Integer.MAX_VALUE;
        if (stored == NamedRecordCodec.MARKER) {
            throw Malformed.bytes(
                    "a Codec.ofRecord value (a leading FF marks a Codec.ofNamedRecord value)",
                    bytes);
        }
        if (stored > frames.size()) {
            throw Malformed.bytes(
                    "a " + shape.typeName() + " with at most " + frames.size() + " components",
                    bytes);
        }
        var parts = new @Nullable Object[frames.size()];
        for (int i = 0; i < parts.length; i++) {
            try {
                parts[i] =
                        i < stored
                                ? frames.get(i).read(source)
                                : Types.missing(shape.components().get(i).type(), frames.get(i));
            } catch (IllegalArgumentException e) {
                throw Malformed.at(shape.place(i), e);
            }
        }
        if (source.hasRemaining()) {
            throw Malformed.bytes("nothing after " + stored + " components", bytes);
        }
        return shape.join(parts);
    }
}
