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
 * A JCache provider that stores each cache in a bucket of a LogKV store. Thread-safe.
 *
 * <p>A manager's URI locates the store. {@code file:///var/lib/shop/caches}, as {@link
 * java.nio.file.Path#toUri} returns it, is a directory: a cache that is created there again has the
 * entries of the previous run. {@code logkv:memory}, the default, is an in-memory store that is
 * discarded when its manager closes. {@code logkv:memory/NAME} is a separate in-memory store.
 *
 * <p>The constants of this class name the settings. Each can be a property of the manager, or be in
 * the query of its URI, which takes precedence: {@code file:caches?logkv.max.bytes=1GB}. A URI that
 * ends in {@code .properties} names a settings file, which must include {@code logkv.directory}.
 * All settings except {@link #MEMORY_BYTES} and {@link #COMPRESSION} can be overridden per cache:
 * for example, {@code logkv.cache.NAME.max.bytes} overrides {@code logkv.max.bytes}.
 */
public final class LogKVCachingProvider implements CachingProvider {

    /**
     * Setting: the off-heap memory budget for the memtables, in bytes or with a unit such as {@code
     * 256MB}. See {@link dev.logkv.Options.Builder#memoryBudget}.
     */
    public static final String MEMORY_BYTES = "logkv.memory.bytes";

    /**
     * Setting: table compression, {@code auto} (the default), {@code lz4}, {@code none} or {@code
     * zstd}. The last needs {@code logkv-zstd}.
     */
    public static final String COMPRESSION = "logkv.compression";

    /**
     * Setting: the classes that caches may deserialize, as a pattern for {@link
     * java.io.ObjectInputFilter.Config#createFilter}. By default only the JVM-wide filter applies.
     */
    public static final String SERIAL_FILTER = "logkv.serial.filter";

    /**
     * Setting: the size bound of each cache, such as {@code 512MB}; at least 1 MiB. Entries that
     * were not used recently are evicted. Default {@code none}.
     */
    public static final String MAX_BYTES = "logkv.max.bytes";

    /**
     * Setting: the time to live after each write, such as {@code 10m}, for caches that are
     * configured without an expiry policy. Default {@code none}.
     */
    public static final String EXPIRY = "logkv.expiry";

    /**
     * Setting: the default, {@code miss}, treats an entry as absent if it cannot be decoded or the
     * fields of its class have changed. With {@code fail}, reading it throws {@link
     * CacheException}.
     */
    public static final String UNREADABLE = "logkv.unreadable";

    /**
     * Setting: the version of the cached data, as any text. A cache is emptied when it is created
     * with a different version than last time.
     */
    public static final String VERSION = "logkv.version";

    /** Setting: {@code true} empties each cache when this manager first creates it. */
    public static final String START_EMPTY = "logkv.start.empty";

    /**
     * Setting: {@code true} enables the statistics of every cache, which metrics libraries read.
     */
    public static final String STATISTICS = "logkv.statistics";

    private static final URI DEFAULT_URI = URI.create(StoreAddress.MEMORY);

    /** The identity of a manager. */
    private record Scope(URI uri, ClassLoader classLoader) {

        /**
         * Returns the identity for a URI and class loader. Ignores a trailing slash, which {@code
         * Path.toUri} adds only if the directory exists.
         */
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
     * Maps each result of {@link CacheManager#getURI} to the original URI with its query. Guarded
     * by this.
     */
    private final Map<URI, URI> addresses = new HashMap<>();

    /**
     * Creates a provider. Applications normally call {@link
     * javax.cache.Caching#getCachingProvider()} instead.
     */
    public LogKVCachingProvider() {
        this(InstantSource.system());
    }

    LogKVCachingProvider(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * {@inheritDoc}
     *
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
        closeAll(ignored -> true);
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

    /** Closes managers outside the lock, because a closing manager calls {@link #forget}. */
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

    /** Deregisters a closed manager. */
    synchronized void forget(LogKVCacheManager manager) {
        managers.values().removeIf(known -> known == manager);
    }

    /** Returns false. The only optional feature is store-by-reference, and LogKV stores bytes. */
    @Override
    public boolean isSupported(OptionalFeature optionalFeature) {
        return false;
    }
}
