package dev.logkv.kafka.streams;

import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.HeadersBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;

/** Creates a LogKV key-value store for each Kafka Streams task. */
class KeyValueSupplier implements KeyValueBytesStoreSupplier {

    private final String name;
    private final ValueFormat values;

    private KeyValueSupplier(String name, ValueFormat values) {
        this.name = Objects.requireNonNull(name, "name");
        this.values = values;
    }

    static KeyValueSupplier of(String name, ValueFormat values) {
        return values == ValueFormat.HEADERS
                ? new WithHeaders(name)
                : new KeyValueSupplier(name, values);
    }

    /**
     * A supplier with the marker interface that tells Kafka Streams that values include headers.
     */
    private static final class WithHeaders extends KeyValueSupplier
            implements HeadersBytesStoreSupplier {
        WithHeaders(String name) {
            super(name, ValueFormat.HEADERS);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public KeyValueStore<Bytes, byte[]> get() {
        return LogKVKeyValueStore.of(name, values);
    }

    @Override
    public String metricsScope() {
        return "logkv";
    }
}
