package dev.logkv.jcache;

import java.net.URI;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Predicate;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/**
 * Makes cache managers whose caches are buckets of a LogKV store.
 *
 * <p>The URI of a manager says where the store is. {@code file:///var/lib/shop/caches}, or what
 * {@link java.nio.file.Path#toUri} returns, is a directory: caches that are created there again
 * have the entries of the last run. {@code logkv:memory}, the default, is a store that ends with
 * its manager. {@code logkv:memory/NAME} is another one.
 *
 * <p>The constants of this class name the settings. Each can be a property of the manager, or be in
 * the query of its URI, which takes precedence: {@code file:caches?logkv.max.bytes=1GB}. A URI that
 * ends in {@code .properties} names a file of settings, with {@code logkv.directory} among them.
 * {@code logkv.cache.NAME.max.bytes} overrides {@code logkv.max.bytes} for one cache, and likewise
 * for all settings but {@link #MEMORY_BYTES} and {@link #COMPRESSION}.
 */
public final class LogKVCachingProvider implements CachingProvider {

    /**
     * Property of a manager: memory for recent writes, outside the heap, in bytes. See {@link
     * dev.logkv.Options.Builder#memoryBudget}.
     */
    public static final String MEMORY_BYTES = "logkv.memory.bytes";

    /** Property of a manager: {@code none} or {@code lz4}, which needs {@code logkv-lz4}. */
    public static final String COMPRESSION = "logkv.compression";

    /**
     * Property of a manager: which classes its caches may deserialize, as a pattern of {@link
     * java.io.ObjectInputFilter.Config#createFilter}. Without it, all that the JVM's own filter
     * admits.
     */
    public static final String SERIAL_FILTER = "logkv.serial.filter";

    /**
     * Setting: the size bound of each cache, such as {@code 512MB}; at least 1 MiB. Entries that
     * were not used recently are evicted. Default {@code none}.
     */
    public static final String MAX_BYTES = "logkv.max.bytes";

    /**
     * Setting: how long after its last write an entry expires, such as {@code 10m}, in caches whose
     * configuration has no expiry policy. Default {@code none}.
     */
    public static final String EXPIRY = "logkv.expiry";

    /**
     * Setting: {@code miss} treats an entry as absent if it cannot be decoded or its class has
     * other fields now. The default, {@code fail}, throws {@link CacheException} if it cannot be
     * decoded.
     */
    public static final String UNREADABLE = "logkv.unreadable";

    /**
     * Setting: any text. A cache that is created with another version than last time is emptied.
     */
    public static final String VERSION = "logkv.version";

    /** Setting: {@code true} empties each cache when this manager first creates it. */
    public static final String START_EMPTY = "logkv.start.empty";

    /**
     * Setting: {@code true} enables the statistics of every cache, which metrics libraries read.
     */
    public static final String STATISTICS = "logkv.statistics";

    private static final URI DEFAULT_URI = URI.create(StoreAddress.MEMORY);

    /** What identifies a manager. */
    private record Scope(URI uri, ClassLoader classLoader) {

        /** A path as URI has a slash at its end only once the directory is there. */
        static Scope of(URI uri, ClassLoader classLoader) {
            String text =
                    StoreAddress.name(uri).toString().replaceFirst("^([^#]*[^#:/])/(#|$)", "$1$2");
            return new Scope(URI.create(text), classLoader);
        }
    }

    private final InstantSource clock;

    /** Guarded by this. */
    private final Map<Scope, LogKVCacheManager> managers = new HashMap<>();

    /**
     * The URIs with their queries, by what {@link CacheManager#getURI} returns. Guarded by this.
     */
    private final Map<URI, URI> addresses = new HashMap<>();

    /** Makes a provider. Programs rather ask {@link javax.cache.Caching#getCachingProvider()}. */
    public LogKVCachingProvider() {
        this(InstantSource.system());
    }

    LogKVCachingProvider(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * @throws CacheException if the URI or a property cannot be used, or the store cannot be opened
     */
    @Override
    public synchronized CacheManager getCacheManager(
            @Nullable URI uri, @Nullable ClassLoader classLoader, @Nullable Properties properties) {
        Scope scope = scope(uri, classLoader);
        LogKVCacheManager manager = managers.get(scope);
        if (manager == null || manager.isClosed()) {
            URI address = uri == null ? getDefaultURI() : addresses.getOrDefault(uri, uri);
            addresses.put(StoreAddress.name(address), address);
            manager =
                    new LogKVCacheManager(
                            this,
                            address,
                            scope.classLoader,
                            properties == null ? getDefaultProperties() : properties,
                            clock);
            managers.put(scope, manager);
        }
        return manager;
    }

    private Scope scope(@Nullable URI uri, @Nullable ClassLoader classLoader) {
        return Scope.of(
                uri == null ? getDefaultURI() : uri,
                classLoader == null ? getDefaultClassLoader() : classLoader);
    }

    @Override
    public CacheManager getCacheManager(@Nullable URI uri, @Nullable ClassLoader classLoader) {
        return getCacheManager(uri, classLoader, null);
    }

    @Override
    public CacheManager getCacheManager() {
        return getCacheManager(null, null, null);
    }

    @Override
    public ClassLoader getDefaultClassLoader() {
        return LogKVCachingProvider.class.getClassLoader();
    }

    @Override
    public URI getDefaultURI() {
        return DEFAULT_URI;
    }

    @Override
    public Properties getDefaultProperties() {
        return new Properties();
    }

    @Override
    public void close() {
        closeAll(_ -> true);
    }

    @Override
    public void close(@Nullable ClassLoader classLoader) {
        ClassLoader meant = scope(null, classLoader).classLoader;
        closeAll(scope -> scope.classLoader.equals(meant));
    }

    @Override
    public void close(@Nullable URI uri, @Nullable ClassLoader classLoader) {
        closeAll(scope(uri, classLoader)::equals);
    }

    /** Closes without the lock, because a manager that closes calls {@link #forget}. */
    private void closeAll(Predicate<Scope> isMeant) {
        List<LogKVCacheManager> closing;
        synchronized (this) {
            closing =
                    managers.entrySet().stream()
                            .filter(entry -> isMeant.test(entry.getKey()))
                            .map(Map.Entry::getValue)
                            .toList();
        }
        closing.forEach(LogKVCacheManager::close);
    }

    /** Lets go of a manager that was closed. */
    synchronized void forget(LogKVCacheManager manager) {
        managers.values().removeIf(known -> known == manager);
    }

    /** Store by reference is not supported: what is in a store is bytes. */
    @Override
    public boolean isSupported(OptionalFeature optionalFeature) {
        return false;
    }
}
