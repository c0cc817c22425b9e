package dev.logkv.jcache;

import dev.logkv.Entry;
import dev.logkv.jcache.Content.Stored;
import java.time.InstantSource;
import java.util.List;
import javax.cache.Cache;
import javax.cache.expiry.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The typed view of a cache's {@link Content}, with codecs, expiry policy and listeners.
 *
 * <p>Reads take no lock. Every change goes through a {@link Slot}, which holds the key's lock.
 */
record Entries<K, V>(
        Cache<K, V> cache,
        Content content,
        Keys<K> keys,
        Values<V> values,
        Expiry expiry,
        Listeners<K, V> listeners,
        Statistics statistics,
        InstantSource clock) {

    boolean contains(K key) {
        StoredKey encoded = keys.locate(key);
        byte[] value = find(key, encoded);
        return value != null && (!values.isUnreadableMiss() || values.decode(key, value) != null);
    }

    /**
     * Returns the value of a key, or null. A hit counts as an access, which may change the expiry
     * time.
     */
    @Nullable V get(K key) {
        StoredKey encoded = keys.locate(key);
        byte[] bytes = find(key, encoded);
        V value = bytes == null ? null : values.decode(key, bytes);
        if (value != null) {
            content.recordRead(encoded.id());
            access(key, encoded);
        }
        return value;
    }

    private byte @Nullable [] find(K key, StoredKey encoded) {
        byte[] stored = content.get(encoded.id(), clock.millis());
        return stored != null && keys.owns(key, encoded, stored) ? encoded.unwrap(stored) : null;
    }

    /** Applies the expiry policy after a read. */
    void access(K key, StoredKey encoded) {
        Duration duration = expiry.ofAccessed();
        if (duration != null) {
            try (Slot<K, V> slot = open(key, encoded)) {
                slot.expireAfter(duration);
            }
        }
    }

    /** Locks a key, present or absent, until the slot is closed. */
    Slot<K, V> open(K key) {
        return open(key, keys.encode(key));
    }

    Slot<K, V> open(K key, StoredKey encoded) {
        return new Slot<>(this, key, keys.claim(key, encoded));
    }

    /**
     * Removes the entry that an expiry index key refers to, if it has expired.
     *
     * @throws javax.cache.CacheException if its key cannot be decoded; no listener is notified then
     */
    void expire(byte[] line) {
        byte[] id = Content.keyOf(line);
        try {
            Stored stored = content.find(id);
            if (stored != null && stored.hasExpired(clock.millis())) {
                StoredKey encoded = StoredKey.read(id, stored.value());
                try (Slot<K, V> slot = open(keys.decode(encoded), encoded)) {
                    slot.isPresent();
                }
            }
        } finally {
            // Delete the expired entry even after a failure, because the expirer cannot find it
            // once its index entry is gone.
            content.deleteExpired(id, clock.millis());
            content.strike(line);
        }
    }

    /** Returns all entries in lazily read pages. */
    Iterable<List<Entry>> pages() {
        return content.pages(clock::millis);
    }
}
