package dev.logkv.jcache;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives equal keys the same id while they are being changed. Otherwise two threads could both find
 * no entry in the {@link KeyIndex}, lock different ids, and store two entries. Thread-safe.
 */
final class KeyClaims {

    private final Content content;
    private final ConcurrentHashMap<KeyEquality.Wrapper, Shared> claimed =
            new ConcurrentHashMap<>();

    /** The index of each class loader that has used the cache. Guarded by itself. */
    private final Map<ClassLoader, KeyIndex> indexes = new WeakHashMap<>();

    /** A key with the id of its entry, which stays valid until the claim is closed. */
    interface Claim extends AutoCloseable {

        StoredKey encoded();

        /** Must be called after each write of the entry. */
        default void written() {}

        @Override
        default void close() {}
    }

    KeyClaims(Content content) {
        this.content = content;
    }

    KeyIndex indexOf(ClassLoader loader) {
        synchronized (indexes) {
            return indexes.computeIfAbsent(loader, _ -> new KeyIndex(content));
        }
    }

    Claim claim(Object key, StoredKey encoded, Serialization codec) {
        KeyIndex index = indexOf(codec.classLoader());
        var name = new KeyEquality.Wrapper(key, KeyEquality.hashCodeOf(key));
        Shared shared =
                claimed.compute(
                        name,
                        (_, present) -> {
                            Shared used = present == null ? new Shared(name) : present;
                            used.users++;
                            return used;
                        });
        try {
            return new Open(shared, index, encoded.at(shared.id(index, key, encoded, codec)));
        } catch (RuntimeException | Error failure) {
            release(shared);
            throw failure;
        }
    }

    private void release(Shared shared) {
        claimed.computeIfPresent(shared.name, (_, used) -> --used.users == 0 ? null : used);
    }

    /** What the open claims of equal keys have in common. */
    private static final class Shared {

        private final KeyEquality.Wrapper name;

        /** The number of open claims. Guarded by the map entry. */
        private int users;

        /** Guarded by this. */
        private byte @Nullable [] id;

        Shared(KeyEquality.Wrapper name) {
            this.name = name;
        }

        synchronized byte[] id(KeyIndex index, Object key, StoredKey encoded, Serialization codec) {
            if (id == null) {
                id = index.find(key, encoded, codec);
            }
            return id;
        }
    }

    private final class Open implements Claim {

        private final Shared shared;
        private final KeyIndex index;
        private final StoredKey encoded;

        Open(Shared shared, KeyIndex index, StoredKey encoded) {
            this.shared = shared;
            this.index = index;
            this.encoded = encoded;
        }

        @Override
        public StoredKey encoded() {
            return encoded;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // each class loader has one index
        public void written() {
            index.add(shared.name.hash(), encoded.id());
            synchronized (indexes) {
                for (KeyIndex other : indexes.values()) {
                    if (other != index) {
                        other.addForeign(encoded.id());
                    }
                }
            }
        }

        @Override
        public void close() {
            release(shared);
        }
    }
}
