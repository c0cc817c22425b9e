package dev.logkv.server.executor;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The keys that clients watch, and whether they have changed since. */
public final class Watches {

    private static final class Watcher {
        /** Each watched key, and whether it existed when it was watched. */
        final Map<Key, Boolean> keys = new HashMap<>();

        long earliestDeadline = Long.MAX_VALUE;
        boolean dirty;
    }

    private final Map<Client, Watcher> byClient = new HashMap<>();
    private final Map<Key, Set<Watcher>> byKey = new HashMap<>();

    Watches() {}

    /**
     * Watches a key.
     *
     * @param deadline the key's deadline, whose passing also counts as a change
     */
    public void watch(Client client, Key key, boolean exists, long deadline) {
        Watcher watcher = byClient.computeIfAbsent(client, _ -> new Watcher());
        if (watcher.keys.putIfAbsent(key, exists) == null) {
            byKey.computeIfAbsent(key, _ -> new HashSet<>(2)).add(watcher);
            client.register(key.name(), 1);
            if (deadline != Item.NO_DEADLINE) {
                watcher.earliestDeadline = Math.min(watcher.earliestDeadline, deadline);
            }
        }
    }

    /** Returns whether a key that a client watches has changed or expired. */
    public boolean isDirty(Client client, long now) {
        Watcher watcher = byClient.get(client);
        return watcher != null && (watcher.dirty || watcher.earliestDeadline < now);
    }

    public void unwatch(Client client) {
        Watcher watcher = byClient.remove(client);
        if (watcher == null) {
            return;
        }
        for (Key key : watcher.keys.keySet()) {
            client.register(key.name(), -1);
            byKey.computeIfPresent(
                    key,
                    (_, watchers) ->
                            watchers.remove(watcher) && watchers.isEmpty() ? null : watchers);
        }
    }

    Set<Key> keysOf(Client client) {
        Watcher watcher = byClient.get(client);
        return watcher == null ? Set.of() : watcher.keys.keySet();
    }

    /** Makes a client's next transaction fail, unless the client unwatches first. */
    void fail(Client client) {
        byClient.computeIfAbsent(client, _ -> new Watcher()).dirty = true;
    }

    /** Treats some keys as changed. */
    void invalidate(Predicate<Key> affected) {
        byKey.keySet().stream().filter(affected).toList().forEach(this::modified);
    }

    /** Its watchers stay dirty, so the key's later changes need not visit them again. */
    void modified(Key key) {
        Set<Watcher> watchers = byKey.isEmpty() ? null : byKey.remove(key);
        if (watchers != null) {
            watchers.forEach(watcher -> watcher.dirty = true);
        }
    }

    /** A flush or a swap changes the keys that existed before it or exist after it. */
    void replaced(Predicate<Key> affected, Predicate<Key> exists) {
        byKey.forEach(
                (key, watchers) -> {
                    if (affected.test(key)) {
                        boolean existsNow = exists.test(key);
                        watchers.forEach(
                                watcher ->
                                        watcher.dirty |=
                                                existsNow || watcher.keys.getOrDefault(key, false));
                    }
                });
    }
}
