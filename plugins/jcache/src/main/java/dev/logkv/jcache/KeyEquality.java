package dev.logkv.jcache;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares keys, and logs a warning for a class whose {@code equals} depends on more than is
 * stored. Arrays are compared by their elements. Thread-safe.
 */
final class KeyEquality {

    private final String cache;
    private final OneWarning warning = new OneWarning();

    /** A key as the key of a map. */
    record Wrapper(Object key, int hash) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Wrapper that && areEqual(key, that.key);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    KeyEquality(String cache) {
        this.cache = cache;
    }

    static int hashCodeOf(Object key) {
        return Arrays.deepHashCode(new Object[] {key});
    }

    static boolean areEqual(Object key, @Nullable Object other) {
        return other != null && compare(key, () -> other) == Outcome.EQUAL;
    }

    /** Whether a key equals the stored key that has the same id. */
    boolean matches(Object key, Supplier<Object> stored) {
        Outcome outcome = compare(key, stored);
        if (outcome == Outcome.DIFFERENT) {
            warn(
                    key,
                    "depends on more than their serialized fields, so their entries are not found");
        } else if (outcome == Outcome.UNKNOWN) {
            warn(
                    key,
                    "cannot be called on a deserialized copy, so equal keys can miss (does "
                            + LogKVCachingProvider.SERIAL_FILTER
                            + " allow them?)");
        }
        return outcome == Outcome.EQUAL;
    }

    private enum Outcome {
        EQUAL,
        DIFFERENT,
        UNKNOWN
    }

    private static Outcome compare(Object key, Supplier<Object> other) {
        try {
            return Objects.deepEquals(key, other.get()) ? Outcome.EQUAL : Outcome.DIFFERENT;
        } catch (RuntimeException ignored) {
            return Outcome.UNKNOWN;
        }
    }

    /**
     * Logs a problem with a key's class. Hibernate's keys are exempt: their {@code equals} compares
     * cached hash codes, which may differ for keys stored before a restart.
     */
    private void warn(Object key, String problem) {
        if (!Hibernate.owns(key.getClass())) {
            warning.log(
                    ("the cache %s has keys of type %s, whose equals %s: use an id as the key,"
                                    + " or give the cache a key codec with LogKVConfiguration")
                            .formatted(cache, key.getClass().getName(), problem));
        }
    }
}
