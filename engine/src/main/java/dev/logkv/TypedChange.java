package dev.logkv;

import java.time.Instant;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Change} to a typed bucket, as returned by {@link TypedBucket#changes}.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public sealed interface TypedChange<K, V> {

    /**
     * A put.
     *
     * @param expiry when the value expires, or null if it does not
     */
    record Put<K, V>(K key, V value, @Nullable Instant expiry) implements TypedChange<K, V> {}

    /** The deletion of a key, which may not have existed. */
    record Delete<K, V>(K key) implements TypedChange<K, V> {}

    /**
     * The deletion of a range of keys, or of the bucket.
     *
     * @param covers tells whether a key is in the range
     */
    record DeleteRange<K, V>(Predicate<K> covers) implements TypedChange<K, V> {}
}
