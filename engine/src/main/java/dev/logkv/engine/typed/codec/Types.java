package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Helpers for the types of record components and key parts, which are known only at run time. */
final class Types {

    private Types() {}

    /**
     * Returns the raw class of a type, boxed if it is primitive: {@code Integer} for {@code int}.
     */
    static Class<?> rawWrapper(Type type) {
        return switch (type) {
            case Class<?> plain -> MethodType.methodType(plain).wrap().returnType();
            case ParameterizedType generic -> rawWrapper(generic.getRawType());
            default ->
                    throw new IllegalArgumentException(
                            "the type "
                                    + type.getTypeName()
                                    + " cannot be resolved to a class; use a concrete type");
        };
    }

    /** Returns the type argument at an index, such as {@code String} for {@code List<String>}. */
    static Type argument(Type type, int index) {
        if (type instanceof ParameterizedType generic) {
            return generic.getActualTypeArguments()[index];
        }
        throw new IllegalArgumentException(
                type.getTypeName()
                        + " is a raw type; declare it as "
                        + type.getTypeName()
                        + "<...>");
    }

    /**
     * Encodes a value whose type the compiler could not check.
     *
     * @throws IllegalArgumentException if the codec is for another type
     */
    static <T> byte[] encode(Codec<T> codec, T value) {
        try {
            return codec.encode(value);
        } catch (ClassCastException e) {
            throw new IllegalArgumentException("value has the wrong type: " + e.getMessage(), e);
        }
    }

    /** Returns the default for a component that is missing from an older stored value. */
    static @Nullable Object missing(Type type, Frame frame) {
        if (frame.codec() instanceof CollectionCodec<?> collection && !frame.isOptional()) {
            return collection.decode(new byte[0]);
        }
        if (type instanceof Class<?> plain) {
            return plain.isPrimitive() ? Array.get(Array.newInstance(plain, 1), 0) : null;
        }
        Class<?> raw = rawWrapper(type);
        return raw == List.class ? List.of() : raw == Optional.class ? Optional.empty() : null;
    }
}
