package dev.logkv.kafka.streams;

import java.time.Duration;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.SessionBytesStoreSupplier;
import org.apache.kafka.streams.state.VersionedBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;

/**
 * Factories for individual LogKV state stores, the counterpart of Kafka's {@code Stores}. Use the
 * suppliers with {@code Materialized.as} or in the Processor API:
 *
 * <pre>{@code
 * topology.addStateStore(
 *         Stores.keyValueStoreBuilder(
 *                 LogKVStores.keyValueStore("prices"), Serdes.String(), Serdes.Double()),
 *         "processor");
 * }</pre>
 *
 * <p>Every method throws a {@code StreamsException} if Kafka Streams is older than 4.4.
 */
public final class LogKVStores {

    private LogKVStores() {}

    /** Returns a supplier for {@code Stores.keyValueStoreBuilder}. */
    public static KeyValueBytesStoreSupplier keyValueStore(String name) {
        KafkaVersion.check();
        return KeyValueSupplier.of(name, ValueFormat.PLAIN);
    }

    /**
     * Returns a supplier for {@code Stores.timestampedKeyValueStoreBuilder} or a {@code KTable}.
     */
    public static KeyValueBytesStoreSupplier timestampedKeyValueStore(String name) {
        KafkaVersion.check();
        return KeyValueSupplier.of(name, ValueFormat.TIMESTAMPED);
    }

    /**
     * Returns a supplier for {@code Stores.windowStoreBuilder}.
     *
     * @param retention the minimum time for which entries are kept; at least the window size
     * @param window the window size
     * @param retainDuplicates whether to keep multiple entries with the same key and window
     * @throws IllegalArgumentException if the retention is shorter than a window
     */
    public static WindowBytesStoreSupplier windowStore(
            String name, Duration retention, Duration window, boolean retainDuplicates) {
        KafkaVersion.check();
        return WindowSupplier.of(
                name, retention, window, retainDuplicates, WindowOrder.KEY, ValueFormat.PLAIN);
    }

    /**
     * Returns a supplier for {@code Stores.timestampedWindowStoreBuilder} or a windowed {@code
     * KTable}.
     *
     * @see #windowStore
     */
    public static WindowBytesStoreSupplier timestampedWindowStore(
            String name, Duration retention, Duration window, boolean retainDuplicates) {
        KafkaVersion.check();
        return WindowSupplier.of(
                name,
                retention,
                window,
                retainDuplicates,
                WindowOrder.KEY,
                ValueFormat.TIMESTAMPED);
    }

    /**
     * Returns a supplier for {@code Stores.sessionStoreBuilder}.
     *
     * @param retention the minimum time for which a session is kept after its end
     */
    public static SessionBytesStoreSupplier sessionStore(String name, Duration retention) {
        KafkaVersion.check();
        // No time index: it would slow every write, and few topologies emit final results from this
        // store.
        return SessionSupplier.of(name, retention, /* isReadByTime= */ false, ValueFormat.PLAIN);
    }

    /**
     * Returns a supplier for {@code Stores.versionedKeyValueStoreBuilder} or a {@code KTable}. A
     * stream-table join then sees the value that was valid at each record's timestamp.
     *
     * @param historyRetention how long old versions are kept; older records are dropped
     */
    public static VersionedBytesStoreSupplier versionedKeyValueStore(
            String name, Duration historyRetention) {
        KafkaVersion.check();
        return new VersionedSupplier(name, Retention.millis("historyRetention", historyRetention));
    }
}
