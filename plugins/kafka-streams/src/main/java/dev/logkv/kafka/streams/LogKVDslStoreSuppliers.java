package dev.logkv.kafka.streams;

import java.util.Map;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.state.DslKeyValueParams;
import org.apache.kafka.streams.state.DslSessionParams;
import org.apache.kafka.streams.state.DslStoreSuppliers;
import org.apache.kafka.streams.state.DslWindowParams;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.SessionBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;

/**
 * Makes LogKV the default state store of the Kafka Streams DSL, instead of RocksDB. Name this class
 * in the application's configuration:
 *
 * <pre>{@code
 * dsl.store.suppliers.class=dev.logkv.kafka.streams.LogKVDslStoreSuppliers
 * }</pre>
 *
 * <p>All tasks of an instance share one LogKV store, in the directory {@code logkv} next to the
 * task directories.
 */
public final class LogKVDslStoreSuppliers implements DslStoreSuppliers {

    /**
     * Setting: the off-heap memory budget for memtables, in bytes, shared by all tasks of an
     * instance. At least 1 MiB, default 256 MiB.
     */
    public static final String MEMORY_BYTES_CONFIG = "logkv.memory.bytes";

    /**
     * Setting: table compression, {@code auto} (the default), {@code lz4}, {@code none} or {@code
     * zstd}. The last needs logkv-zstd.
     */
    public static final String COMPRESSION_CONFIG = "logkv.compression";

    /** Kafka Streams calls this constructor. */
    public LogKVDslStoreSuppliers() {}

    /**
     * Validates the settings, and logs a warning for an unknown name that begins with {@code
     * logkv.}. The stores read the settings again when they are opened.
     *
     * @throws org.apache.kafka.common.config.ConfigException if a value is invalid
     * @throws org.apache.kafka.streams.errors.StreamsException if Kafka Streams is older than 4.4
     */
    @Override
    public void configure(Map<String, ?> configuration) {
        KafkaVersion.check();
        Settings.options(configuration);
    }

    @Override
    public KeyValueBytesStoreSupplier keyValueStore(DslKeyValueParams parameters) {
        KafkaVersion.check();
        return KeyValueSupplier.of(
                parameters.name(), ValueFormat.of(parameters.dslStoreFormat(), ValueFormat.PLAIN));
    }

    @Override
    public WindowBytesStoreSupplier windowStore(DslWindowParams parameters) {
        KafkaVersion.check();
        ValueFormat values = ValueFormat.of(parameters.dslStoreFormat(), ValueFormat.TIMESTAMPED);
        return WindowSupplier.of(
                parameters.name(),
                parameters.retentionPeriod(),
                parameters.windowSize(),
                parameters.retainDuplicates(),
                order(parameters, values),
                values);
    }

    /** Returns the order of the RocksDB store that Kafka chooses for the same parameters. */
    private static WindowOrder order(DslWindowParams parameters, ValueFormat values) {
        if (!isReadByTime(parameters.emitStrategy())) {
            return WindowOrder.KEY;
        }
        return parameters.isSlidingWindow() || values == ValueFormat.HEADERS
                ? WindowOrder.TIME_EXCEPT_KEY_RANGES
                : WindowOrder.TIME;
    }

    @Override
    public SessionBytesStoreSupplier sessionStore(DslSessionParams parameters) {
        KafkaVersion.check();
        return SessionSupplier.of(
                parameters.name(),
                parameters.retentionPeriod(),
                isReadByTime(parameters.emitStrategy()),
                ValueFormat.of(parameters.storeFormat(), ValueFormat.PLAIN));
    }

    /**
     * Returns whether the store will be read by time range. An operator that emits only final
     * results does that to find the windows that have just closed.
     */
    private static boolean isReadByTime(EmitStrategy strategy) {
        return strategy.type() == EmitStrategy.StrategyType.ON_WINDOW_CLOSE;
    }
}
