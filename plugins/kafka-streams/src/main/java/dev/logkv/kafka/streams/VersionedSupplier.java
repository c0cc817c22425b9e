package dev.logkv.kafka.streams;

import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.VersionedBytesStoreSupplier;
import org.apache.kafka.streams.state.internals.VersionedKeyValueToBytesStoreAdapter;

/** Creates a LogKV versioned store for each Kafka Streams task. */
record VersionedSupplier(String name, long historyRetentionMs)
        implements VersionedBytesStoreSupplier {

    @Override
    public KeyValueStore<Bytes, byte[]> get() {
        return new VersionedKeyValueToBytesStoreAdapter(
                new LogKVVersionedStore(name, Retention.ofHistory(historyRetentionMs)));
    }

    @Override
    public String metricsScope() {
        return "logkv-versioned";
    }
}
