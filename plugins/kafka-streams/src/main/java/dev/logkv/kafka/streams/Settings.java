package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.LogKVDslStoreSuppliers.COMPRESSION_CONFIG;
import static dev.logkv.kafka.streams.LogKVDslStoreSuppliers.MEMORY_BYTES_CONFIG;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.streams.StreamsConfig;
import org.jspecify.annotations.Nullable;

/** Reads the settings that affect the state stores from an application's configuration. */
final class Settings {

    private static final System.Logger LOG = System.getLogger("dev.logkv.kafka.streams");

    private static final String PREFIX = "logkv.";

    private static final List<String> KNOWN = List.of(COMPRESSION_CONFIG, MEMORY_BYTES_CONFIG);

    /**
     * The unknown setting names that were already logged. Without this set, every store of every
     * task would repeat the warning.
     */
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /** Whether {@link #probe} has succeeded. */
    private static volatile boolean hasZstd;

    private Settings() {}

    /**
     * Returns the options of the store that all tasks share, and warns of unknown settings.
     *
     * @throws ConfigException if a value cannot be used
     */
    static Options options(Map<String, ?> configuration) {
        return options(configuration, Settings::probe);
    }

    /** Like the other {@code options}, with a check that throws if a compression cannot run. */
    static Options options(Map<String, ?> configuration, Consumer<Compression> probe) {
        configuration.keySet().forEach(Settings::warnIfUnknown);
        Options.Builder options = Options.builder();
        apply(
                configuration,
                MEMORY_BYTES_CONFIG,
                text -> options.memoryBudget(bytes(text)).build());
        apply(
                configuration,
                COMPRESSION_CONFIG,
                text -> {
                    Compression compression = compression(text);
                    probe.accept(compression);
                    options.compression(compression);
                });
        return options.build();
    }

    private static void warnIfUnknown(String name) {
        if (name.strip().toLowerCase(Locale.ROOT).startsWith(PREFIX)
                && !KNOWN.contains(name)
                && REPORTED.add(name)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Unknown setting '" + name + "' is ignored; the known settings are " + KNOWN);
        }
    }

    private static void apply(Map<String, ?> configuration, String name, Consumer<String> setter) {
        Object value = configuration.get(name);
        try {
            if (value != null) {
                setter.accept(value.toString().strip());
            }
        } catch (IllegalArgumentException e) {
            throw new ConfigException(name + " is " + value + ": " + e.getMessage());
        }
    }

    /**
     * Parses a number of bytes. Accepts forms such as {@code 1.0E9}, because JSON and YAML parsers
     * may deliver a double.
     */
    private static long bytes(String text) {
        try {
            return new BigDecimal(text).longValueExact();
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "must be a whole number of bytes, without a unit", e);
        }
    }

    private static Compression compression(String text) {
        for (Compression compression : Compression.values()) {
            if (compression.name().equalsIgnoreCase(text)) {
                return compression;
            }
        }
        throw new IllegalArgumentException(
                "must be one of " + Arrays.toString(Compression.values()).toLowerCase(Locale.ROOT));
    }

    /** Opens a store in memory, once, to find out whether Zstandard is installed and can run. */
    private static void probe(Compression compression) {
        if (compression == Compression.ZSTD && !hasZstd) {
            try {
                LogKV.inMemory(Options.builder().compression(compression).build()).close();
            } catch (IllegalStateException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
            hasZstd = true;
        }
    }

    /** Whether stores buffer their writes until Kafka Streams commits. */
    static boolean areStoresTransactional(Map<String, ?> configuration) {
        return isTrue(configuration.get(StreamsConfig.TRANSACTIONAL_STATE_STORES_CONFIG));
    }

    /** Whether changelog records carry the store's position in their headers. */
    static boolean arePositionsLogged(Map<String, ?> configuration) {
        return isTrue(
                configuration.get(
                        StreamsConfig.InternalConfig.IQ_CONSISTENCY_OFFSET_VECTOR_ENABLED));
    }

    static boolean isExactlyOnce(Map<String, ?> configuration) {
        return StreamsConfig.EXACTLY_ONCE_V2.equals(
                configuration.get(StreamsConfig.PROCESSING_GUARANTEE_CONFIG));
    }

    private static boolean isTrue(@Nullable Object value) {
        return value != null && Boolean.parseBoolean(value.toString());
    }
}
