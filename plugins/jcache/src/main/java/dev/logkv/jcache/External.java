package dev.logkv.jcache;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.cache.Cache;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;

/**
 * Calls a cache's optional {@link CacheLoader} and {@link CacheWriter}. Their failures are wrapped
 * as JCache specifies, including checked exceptions, which Kotlin code throws without declaring
 * them.
 */
final class External<K, V> {

    private final @Nullable CacheLoader<K, V> loader;
    private final boolean isReadThrough;

    /** Null unless the cache writes through. */
    private final @Nullable CacheWriter<? super K, ? super V> writer;

    External(CompleteConfiguration<K, V> configuration) {
        Factory<CacheLoader<K, V>> loaders = configuration.getCacheLoaderFactory();
        Factory<CacheWriter<? super K, ? super V>> writers = configuration.getCacheWriterFactory();
        this.loader = loaders == null ? null : loaders.create();
        this.isReadThrough = loader != null && configuration.isReadThrough();
        this.writer = writers == null || !configuration.isWriteThrough() ? null : writers.create();
    }

    /** Whether a cache miss calls the loader. */
    boolean isReadThrough() {
        return isReadThrough;
    }

    boolean isWriteThrough() {
        return writer != null;
    }

    /** Loads a value. Returns null if the loader has none or the cache is not read-through. */
    @Nullable V readThrough(K key) {
        return isReadThrough ? load(key) : null;
    }

    @Nullable V load(K key) {
        try {
            return loader == null ? null : loader.load(key);
        } catch (CacheLoaderException e) {
            throw e;
        } catch (Exception e) {
            throw new CacheLoaderException("cannot load " + key + ": " + e, e);
        }
    }

    /** Loads several keys. The result may contain null values. */
    Map<K, V> loadAll(Set<K> keys) {
        try {
            Map<K, V> loaded = loader == null ? null : loader.loadAll(keys);
            return loaded == null ? Map.of() : loaded;
        } catch (CacheLoaderException e) {
            throw e;
        } catch (Exception e) {
            throw new CacheLoaderException("cannot load " + keys.size() + " keys: " + e, e);
        }
    }

    void write(K key, V value) {
        if (writer != null) {
            CacheWriterException failure =
                    attempt(() -> writer.write(new CacheEntry<>(key, value)));
            if (failure != null) {
                throw failure;
            }
        }
    }

    void delete(K key) {
        if (writer != null) {
            CacheWriterException failure = attempt(() -> writer.delete(key));
            if (failure != null) {
                throw failure;
            }
        }
    }

    /**
     * Passes entries to the writer.
     *
     * @param failed receives the keys that were not written
     * @return the writer's failure, or null
     */
    @Nullable CacheWriterException writeAll(
            Map<? extends K, ? extends V> map, Collection<? super K> failed) {
        if (writer == null || map.isEmpty()) {
            return null;
        }
        List<Cache.Entry<? extends K, ? extends V>> left = new ArrayList<>();
        map.forEach((key, value) -> left.add(new CacheEntry<>(key, value)));
        CacheWriterException failure = attempt(() -> writeAll(writer, left));
        if (failure != null) {
            left.forEach(entry -> failed.add(entry.getKey()));
        }
        return failure;
    }

    @SuppressWarnings("unchecked") // a writer of supertypes can write these entries
    private static <K, V> void writeAll(
            CacheWriter<? super K, ? super V> writer,
            List<Cache.Entry<? extends K, ? extends V>> entries) {
        ((CacheWriter<K, V>) writer).writeAll(entries);
    }

    /** Deletes keys; see {@link #writeAll}. */
    @Nullable CacheWriterException deleteAll(
            Collection<? extends K> keys, Collection<Object> failed) {
        if (writer == null || keys.isEmpty()) {
            return null;
        }
        List<K> left = new ArrayList<>(keys);
        CacheWriterException failure = attempt(() -> writer.deleteAll(left));
        if (failure != null) {
            failed.addAll(left);
        }
        return failure;
    }

    private static @Nullable CacheWriterException attempt(Runnable write) {
        try {
            write.run();
            return null;
        } catch (CacheWriterException e) {
            return e;
        } catch (Exception e) {
            return new CacheWriterException("cannot write through: " + e, e);
        }
    }

    void close() {
        Closing.close(loader, writer);
    }
}
