package dev.logkv.kafka.streams;

import java.time.Duration;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.SessionBytesStoreSupplier;
import org.apache.kafka.streams.state.VersionedBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;

/**
 * Suppliers for single stores on LogKV, in the place of those in Kafka's {@code Stores}. They are
 * for {@code Materialized.as}, and for the stores of processors:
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

    /** Returns a supplier for {@code Stores.timestampedKeyValueStoreBuilder} and tables. */
    public static KeyValueBytesStoreSupplier timestampedKeyValueStore(String name) {
        KafkaVersion.check();
        return KeyValueSupplier.of(name, ValueFormat.TIMESTAMPED);
    }

    /**
     * Returns a supplier for {@code Stores.windowStoreBuilder}.
     *
     * @param retention how long entries are kept at least; not shorter than a window
     * @param window how long a window is
     * @param retainDuplicates whether entries with the same key and window are kept beside each
     *     other
     * @throws IllegalArgumentException if the retention is shorter than a window
     */
    public static WindowBytesStoreSupplier windowStore(
            String name, Duration retention, Duration window, boolean retainDuplicates) {
        KafkaVersion.check();
        return WindowSupplier.of(
                name, retention, window, retainDuplicates, WindowOrder.KEY, ValueFormat.PLAIN);
    }

    /**
     * Returns a supplier for {@code Stores.timestampedWindowStoreBuilder} and windowed tables.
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
     * @param retention how long sessions are kept at least, after their end
     */
    public static SessionBytesStoreSupplier sessionStore(String name, Duration retention) {
        KafkaVersion.check();
        // No time index: few topologies emit final results from it, and all writes would pay.
        return SessionSupplier.of(name, retention, /* isReadByTime= */ false, ValueFormat.PLAIN);
    }

    /**
     * Returns a supplier for {@code Stores.versionedKeyValueStoreBuilder} and tables. Their joins
     * with streams find the value of the time of a record.
     *
     * @param historyRetention how far the history goes back. Records that are older are dropped
     */
    public static VersionedBytesStoreSupplier versionedKeyValueStore(
            String name, Duration historyRetention) {
        KafkaVersion.check();
        return new VersionedSupplier(name, Retention.millis("historyRetention", historyRetention));
    }
}
