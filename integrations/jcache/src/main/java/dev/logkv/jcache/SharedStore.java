package dev.logkv.jcache;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * A store and the caches in it. All managers of this process that name the same directory share it,
 * whatever their class loaders are. It is open while one of them is.
 */
final class SharedStore {

    /** By real path. Guarded by the class. */
    private static final Map<Path, SharedStore> OPEN = new HashMap<>();

    private final LogKV store;
    private final @Nullable Path directory;
    private final Map<String, SharedCache> contents = new ConcurrentHashMap<>();

    /** How many managers use this. Guarded by the class. */
    private int users = 1;

    private SharedStore(LogKV store, @Nullable Path directory) {
        this.store = store;
        this.directory = directory;
    }

    /**
     * Returns the store in a directory, and opens it for the first one who asks.
     *
     * @param directory null for a store in memory, which is shared with nobody
     * @param options matter only when it is opened
     */
    static SharedStore acquire(@Nullable Path directory, Options options) {
        try {
            return directory == null
                    ? new SharedStore(LogKV.inMemory(options), null)
                    : acquireDirectory(directory, options);
        } catch (LogKVException | IllegalStateException | IOException e) {
            throw new CacheException("cannot open the store of the caches: " + e.getMessage(), e);
        }
    }

    private static synchronized SharedStore acquireDirectory(Path directory, Options options)
            throws IOException {
        SharedStore open = Files.exists(directory) ? OPEN.get(directory.toRealPath()) : null;
        if (open != null) {
            open.users++;
            return open;
        }
        LogKV store = LogKV.open(directory, options);
        Path path = directory.toRealPath();
        SharedStore opened = new SharedStore(store, path);
        OPEN.put(path, opened);
        return opened;
    }

    /** Closes the store if nobody else uses it. */
    void release() {
        synchronized (SharedStore.class) {
            users--;
            if (users > 0) {
                return;
            }
            if (directory != null) {
                OPEN.remove(directory);
            }
            // With the lock: who opens the directory next has to find it closed.
            store.close();
        }
    }

    LogKV store() {
        return store;
    }

    /** Whether entries are gone when their cache is closed. */
    boolean isInMemory() {
        return directory == null;
    }

    /** Returns what a cache contains. All caches of that name have the same. */
    SharedCache cache(String cache) {
        return contents.computeIfAbsent(cache, name -> new SharedCache(new Content(store, name)));
    }

    /** Deletes a cache and everything in it. Caches that still use it throw exceptions. */
    void drop(String cache) {
        contents.remove(cache);
        Content.drop(store, cache);
    }
}
