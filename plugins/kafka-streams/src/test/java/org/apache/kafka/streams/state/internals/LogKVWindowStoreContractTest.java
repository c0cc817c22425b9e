package org.apache.kafka.streams.state.internals;

import dev.logkv.kafka.streams.LogKVStores;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.WindowStore;

/** Runs Kafka's tests of window stores. */
class LogKVWindowStoreContractTest extends AbstractWindowBytesStoreTest {

    @Override
    <K, V> WindowStore<K, V> buildWindowStore(
            long retentionPeriod,
            long windowSize,
            boolean retainDuplicates,
            Serde<K> keySerde,
            Serde<V> valueSerde) {
        return Stores.windowStoreBuilder(
                        LogKVStores.windowStore(
                                "store",
                                Duration.ofMillis(retentionPeriod),
                                Duration.ofMillis(windowSize),
                                retainDuplicates),
                        keySerde,
                        valueSerde)
                .build();
    }
}
