package dev.logkv.jcache;

import dev.logkv.Codec;
import dev.logkv.LogKV;
import java.util.Arrays;
import java.util.Set;
import java.util.UUID;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Maps cache keys to bucket keys, so that equal keys share one entry.
 *
 * <p>A key codec must encode equal keys to equal bytes. A serialized key is identified by its
 * {@link CanonicalForm}, and if that is not enough, found through the {@link KeyIndex}.
 */
final class Keys<K> {

    /** Classes whose equal instances serialize to equal bytes. On disk: never change. */
    private static final Set<Class<?>> DIRECT =
            Set.of(
                    String.class,
                    Boolean.class,
                    Character.class,
                    Byte.class,
                    Short.class,
                    Integer.class,
                    Long.class,
                    UUID.class);

    private final CheckedCodec<K> codec;
    private final Content content;

    /** Null if the cache has a custom key codec. */
    private final @Nullable Serialization serialization;

    private final KeyEquality equality;

    Keys(String cache, Class<K> type, Codec<K> codec, Content content) {
        this.codec = new CheckedCodec<>(cache, "key", type, codec);
        this.content = content;
        this.serialization = codec instanceof Serialization own ? own : null;
        this.equality = new KeyEquality(cache);
    }

    void check(K key) {
        codec.check(key);
    }

    /**
     * Encodes a key. If {@link KeyMigration} had to leave the key's entry under its old bucket key,
     * the serialized bytes, this method also moves the entry to its hashed key.
     */
    StoredKey encode(K key) {
        StoredKey encoded = identify(key);
        byte[] bytes = encoded.bytes();
        if (content.hasUnmigratedKeys()
                && StoredKey.isHashed(encoded.id())
                && bytes.length <= LogKV.KEY_BYTES_MAX
                && content.find(bytes) != null) {
            try (KeyClaims.Claim claim = claim(key, encoded)) {
                content.move(bytes, claim.encoded());
                claim.written();
            }
        }
        return encoded;
    }

    /** Encodes a key for a read, with the id of an equal key's entry if there is one. */
    StoredKey locate(K key) {
        StoredKey encoded = encode(key);
        if (serialization == null || encoded.isSettled()) {
            return encoded;
        }
        KeyIndex index = content.claims().indexOf(serialization.classLoader());
        return encoded.at(index.find(key, encoded, serialization));
    }

    /**
     * Determines the id under which a key's entry is changed.
     *
     * @throws CacheException if equal keys cannot be found, because a filter rejects their class
     */
    KeyClaims.Claim claim(K key, StoredKey encoded) {
        if (serialization == null || encoded.isSettled()) {
            return () -> encoded;
        }
        if (serialization.isFiltered()) {
            codec.decode(
                    encoded.bytes(),
                    () ->
                            "compare keys of type %s unless it may deserialize them"
                                    .formatted(key.getClass().getName()));
        }
        return content.claims().claim(key, encoded, serialization);
    }

    private StoredKey identify(K key) {
        if (serialization == null || isDirect(key)) {
            return StoredKey.of(bytes(key));
        }
        // Call hashCode before serializing, because it may set a field that caches the hash.
        int _ = key.hashCode();
        byte[] bytes = bytes(key);
        return CanonicalForm.of(key, serialization).storedKey(bytes);
    }

    /**
     * Converts a bucket key of the {@linkplain Catalog#FIRST_LAYOUT first layout} to the current
     * layout.
     *
     * @throws RuntimeException if the key is unreadable, or its class has changed
     */
    @SuppressWarnings("unchecked") // encoding checks the type
    StoredKey recode(byte[] bytes) {
        return serialization != null
                ? identify((K) serialization.decode(bytes))
                : StoredKey.of(bytes);
    }

    private byte[] bytes(K key) {
        return codec.encode(key, () -> "use the key " + key);
    }

    K decode(StoredKey key) {
        return codec.decode(key.bytes(), () -> "read a key");
    }

    /**
     * Whether the entry stored under a key's id belongs to that key. Equal bytes do not prove that
     * for a serialized key, whose {@code equals} may depend on a transient field.
     */
    boolean owns(K key, StoredKey encoded, byte[] stored) {
        StoredKey owner = StoredKey.read(encoded.id(), stored);
        if (!Arrays.equals(owner.bytes(), encoded.bytes())) {
            return equality.matches(key, () -> decode(owner));
        }
        return survivesStoring(key, encoded);
    }

    /**
     * Whether a key equals its stored copy. Otherwise that copy could equal another key, which
     * would get its value.
     */
    boolean survivesStoring(K key, StoredKey encoded) {
        return serialization == null
                || encoded.isComplete()
                || equality.matches(key, () -> serialization.copy(encoded.bytes()));
    }

    private static boolean isDirect(Object key) {
        return key instanceof Enum || DIRECT.contains(key.getClass());
    }

    /**
     * Warns if the first or last stored key cannot be decoded. After a change of key codec or type,
     * the cache would otherwise just appear empty.
     */
    void warnOfForeignKeys() {
        try {
            content.outerEntries()
                    .forEach(entry -> decode(StoredKey.read(entry.key(), entry.value())));
        } catch (CacheException e) {
            Log.warn("entries of earlier runs may not be found: " + e.getMessage());
        }
    }
}
