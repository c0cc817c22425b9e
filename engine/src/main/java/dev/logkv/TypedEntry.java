package dev.logkv;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A record of a {@link TypedBucket}.
 *
 * @param key the key
 * @param value the value
 * @param expiry when the value expires, or null if it does not
 * @param <K> the key type
 * @param <V> the value type
 */
public record TypedEntry<K, V>(K key, V value, @Nullable Instant expiry) {

    public TypedEntry {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
    }

    /** Creates an entry that does not expire. */
    public TypedEntry(K key, V value) {
        this(key, value, null);
    }
}
