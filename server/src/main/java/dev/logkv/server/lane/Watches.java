package dev.logkv.server.lane;

import dev.logkv.server.connection.WatchedKeys;
import dev.logkv.server.keyspace.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The keys of one lane that clients watch. */
final class Watches {
    /** The watchers by key. The map is concurrent because other threads call {@link #has}. */
    private final Map<Key, Set<WatchedKeys>> byKey = new ConcurrentHashMap<>();

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    /** Returns whether a client watches a key. Any thread may call this. */
    boolean has(Key key) {
        return !byKey.isEmpty() && byKey.containsKey(key);
    }

    void add(WatchedKeys watcher, Key key, boolean exists, long deadline) {
        if (watcher.add(key, exists, deadline, () -> remove(watcher, key))) {
            byKey.computeIfAbsent(key, _ -> new HashSet<>(2)).add(watcher);
        }
    }

    /** Marks a changed key's watchers as dirty. They stay dirty, so they are also unregistered. */
    void modified(Key key) {
        Set<WatchedKeys> watchers = byKey.isEmpty() ? null : byKey.remove(key);
        if (watchers != null) {
            watchers.forEach(WatchedKeys::markDirty);
        }
    }

    /** Handles a flush or a swap of a database. */
    void replaced(int database, Predicate<Key> exists) {
        byKey.forEach((key, watchers) -> {
            if (key.database() == database) {
                boolean existsNow = exists.test(key);
                watchers.forEach(watcher -> watcher.replaced(key, existsNow));
            }
        });
    }

    /** Treats all keys as changed. */
    void invalidateAll() {
        List.copyOf(byKey.keySet()).forEach(this::modified);
    }

    private void remove(WatchedKeys watcher, Key key) {
        byKey.computeIfPresent(
                key,
                (_, watchers) -> watchers.remove(watcher) && watchers.isEmpty() ? null : watchers);
    }
}
