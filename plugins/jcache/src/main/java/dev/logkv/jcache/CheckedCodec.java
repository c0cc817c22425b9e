package dev.logkv.jcache;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a cache's key or value codec. Enforces the configured type when encoding and decoding, and
 * translates failures to JCache exceptions.
 *
 * @param kind "key" or "value"
 */
record CheckedCodec<T>(String cache, String kind, Class<T> type, Codec<T> codec) {

    /** The store returned the bytes intact, but they are not an object of the expected type. */
    static final class Unreadable extends CacheException {

        private static final long serialVersionUID = 1L;

        Unreadable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    void check(Object object) {
        requireNonNull(object, kind);
        if (!type.isInstance(object)) {
            throw new ClassCastException(
                    "the cache %s cannot accept a %s of type %s; expected %s"
                            .formatted(cache, kind, object.getClass().getName(), type.getName()));
        }
    }

    /**
     * Checks the type of a key or value, and encodes it.
     *
     * @param action describes the operation; follows "cannot" in an error message
     */
    byte[] encode(T object, Supplier<String> action) {
        check(object);
        try {
            return codec.encode(object);
        } catch (IllegalArgumentException e) {
            throw new CacheException(message(action, e), e);
        }
    }

    /**
     * Decodes a key or value, and checks its type.
     *
     * @param action describes the operation; follows "cannot" in an error message
     * @throws Unreadable if the bytes cannot be decoded, or are of another type
     */
    T decode(byte[] bytes, Supplier<String> action) {
        T object;
        try {
            object = requireNonNull(codec.decode(bytes), "its codec returned null");
        } catch (Exception | LinkageError e) {
            throw new Unreadable(message(action, e), e);
        }
        if (!type.isInstance(object)) {
            throw new Unreadable(
                    "the cache %s has %ss of type %s; expected %s"
                            .formatted(cache, kind, object.getClass().getName(), type.getName()),
                    null);
        }
        return object;
    }

    private String message(Supplier<String> action, Throwable cause) {
        return "the cache " + cache + " cannot " + action.get() + ": " + cause.getMessage();
    }
}
