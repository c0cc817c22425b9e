package dev.logkv.jcache;

import static dev.logkv.jcache.LogKVCachingProvider.COMPRESSION;
import static dev.logkv.jcache.LogKVCachingProvider.EXPIRY;
import static dev.logkv.jcache.LogKVCachingProvider.MAX_BYTES;
import static dev.logkv.jcache.LogKVCachingProvider.MEMORY_BYTES;
import static dev.logkv.jcache.LogKVCachingProvider.SERIAL_FILTER;
import static dev.logkv.jcache.LogKVCachingProvider.START_EMPTY;
import static dev.logkv.jcache.LogKVCachingProvider.STATISTICS;
import static dev.logkv.jcache.LogKVCachingProvider.UNREADABLE;
import static dev.logkv.jcache.LogKVCachingProvider.VERSION;
import static java.util.Objects.requireNonNull;

import dev.logkv.Options;
import java.io.ObjectInputFilter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a cache manager, from its URI and its properties. The URI takes precedence. Every
 * value is validated when the manager is created.
 */
final class Settings {

    private static final String PREFIX = "logkv.";

    /** {@code logkv.cache.NAME.expiry} overrides {@code logkv.expiry} for one cache. */
    private static final String CACHE_PREFIX = "logkv.cache.";

    private static final List<String> OF_STORE = List.of(MEMORY_BYTES, COMPRESSION);
    private static final List<String> OF_CACHE =
            List.of(SERIAL_FILTER, MAX_BYTES, EXPIRY, UNREADABLE, VERSION, START_EMPTY, STATISTICS);

    /**
     * If every cache has a size bound, segment and table files are limited to 1/8 of the largest
     * bound.
     */
    private static final int FILES_PER_BOUND = 8;

    private final Map<String, String> values = new TreeMap<>();
    private final Options storeOptions;

    /**
     * The version that is given to caches with {@code logkv.start.empty}. It is random, so it
     * differs from the stored version, which causes the cache to be emptied.
     */
    private final String uniqueVersion = UUID.randomUUID().toString();

    /**
     * The settings of one cache.
     *
     * @param maxBytes {@link Long#MAX_VALUE} for no bound
     * @param expiry the default time to live, or null
     * @param version the version of the cached data, or empty if none is set
     */
    record OfCache(
            @Nullable ObjectInputFilter filter,
            long maxBytes,
            @Nullable Duration expiry,
            boolean isUnreadableMiss,
            String version,
            boolean hasStatistics) {}

    /**
     * Merges and validates the settings.
     *
     * @throws CacheException if a value is invalid, or the URI has an unknown setting
     */
    Settings(Map<String, String> ofUri, Properties properties) {
        add(properties);
        for (String name : ofUri.keySet()) {
            if (!isKnown(name)) {
                throw new CacheException(
                        name + " is not a setting; the known settings are " + names());
            }
        }
        values.putAll(ofUri);
        storeOptions = parseStoreOptions(); // also validates all per-cache settings
    }

    /**
     * Adds the manager's properties. An unknown name is not an error, because it may be meant for
     * another library, and existing applications may rely on a typo causing only a warning.
     */
    private void add(Properties properties) {
        Set<String> names = new TreeSet<>(properties.stringPropertyNames());
        properties.keySet().forEach(name -> names.add(name.toString()));
        for (String name : names) {
            Object value = properties.getOrDefault(name, properties.getProperty(name));
            if (isKnown(name)) {
                values.put(name, text(name, requireNonNull(value)));
            } else if (name.toLowerCase(Locale.ROOT).startsWith(PREFIX)) {
                Log.warn(
                        ("the property %s of a cache manager has no effect; the known settings"
                                        + " are %s")
                                .formatted(name, names()));
            }
        }
    }

    private static String text(String name, Object value) {
        if (value instanceof CharSequence
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Enum
                || value instanceof Duration) {
            return value.toString();
        }
        throw new CacheException(
                "%s is a %s: must be text".formatted(name, value.getClass().getName()));
    }

    private static boolean isKnown(String name) {
        return OF_STORE.contains(name) || OF_CACHE.contains(name) || cacheOf(name).isPresent();
    }

    private static String names() {
        return String.join(", ", OF_STORE) + ", " + String.join(", ", OF_CACHE);
    }

    /**
     * Returns NAME for a per-cache setting such as {@code logkv.cache.NAME.expiry}, and otherwise
     * empty.
     */
    private static Optional<String> cacheOf(String name) {
        if (!name.startsWith(CACHE_PREFIX)) {
            return Optional.empty();
        }
        String rest = name.substring(CACHE_PREFIX.length());
        return OF_CACHE.stream()
                .map(Settings::suffix)
                .filter(rest::endsWith)
                .map(suffix -> rest.substring(0, rest.length() - suffix.length()))
                .findFirst();
    }

    private static String suffix(String setting) {
        return "." + setting.substring(PREFIX.length());
    }

    private Stream<String> cachesWithOverrides() {
        return values.keySet().stream().flatMap(name -> cacheOf(name).stream()).distinct();
    }

    /** Warns of overrides for caches that were never created, which are probably typos. */
    void warnOfUnused(Set<String> created) {
        cachesWithOverrides()
                .filter(cache -> !created.contains(cache))
                .forEach(cache ->
                        Log.warn(
                                ("the settings %s%s.* had no effect; the created caches"
                                                + " were %s")
                                        .formatted(CACHE_PREFIX, cache, created)));
    }

    Options storeOptions() {
        return storeOptions;
    }

    private Options parseStoreOptions() {
        Options.Builder options = Options.builder();
        var unusedBudget =
                parse(
                        MEMORY_BYTES,
                        text -> options.memoryBudget(SettingValues.bytes(text)).build());
        parse(COMPRESSION, SettingValues::compression).ifPresent(options::compression);
        long largestBound =
                Stream.concat(Stream.of(""), cachesWithOverrides())
                        .mapToLong(cache -> of(cache).maxBytes())
                        .max()
                        .orElseThrow();
        // Space is reclaimed a file at a time, so a small bound needs small files.
        long fileBytes =
                Math.min(
                        Long.highestOneBit(largestBound / FILES_PER_BOUND),
                        Options.defaults().segmentBytes());
        return options.segmentBytes(fileBytes).tableBytes(fileBytes).build();
    }

    OfCache of(String cache) {
        boolean startsEmpty = isTrue(cache, START_EMPTY);
        String version = parse(cache, VERSION, SettingValues::version).orElse("");
        long maxBytes = parse(cache, MAX_BYTES, SettingValues::bound).orElse(Long.MAX_VALUE);
        Duration expiry = parse(cache, EXPIRY, SettingValues::timeToLive).orElse(null);
        boolean mustKeepAll = Hibernate.isTimestampsRegion(cache);
        return new OfCache(
                parse(cache, SERIAL_FILTER, ObjectInputFilter.Config::createFilter).orElse(null),
                mustKeepAll ? Long.MAX_VALUE : maxBytes,
                mustKeepAll ? null : expiry,
                parse(cache, UNREADABLE, text -> SettingValues.isFirst(text, "miss", "fail"))
                        .orElse(true),
                startsEmpty ? uniqueVersion : version,
                isTrue(cache, STATISTICS));
    }

    private boolean isTrue(String cache, String setting) {
        return parse(cache, setting, text -> SettingValues.isFirst(text, "true", "false"))
                .orElse(false);
    }

    private <T> Optional<T> parse(
            String cache, String setting, Function<String, @Nullable T> parser) {
        String override = CACHE_PREFIX + cache + suffix(setting);
        return parse(values.containsKey(override) ? override : setting, parser);
    }

    private <T> Optional<T> parse(String name, Function<String, @Nullable T> parser) {
        String value = values.get(name);
        try {
            return Optional.ofNullable(value == null ? null : parser.apply(value.strip()));
        } catch (IllegalArgumentException e) {
            throw new CacheException(name + " is " + value + ": " + e.getMessage(), e);
        }
    }
}
