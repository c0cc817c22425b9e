package org.apache.kafka.streams.state.internals;

import dev.logkv.kafka.streams.LogKVStores;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.Stores;

/** Runs Kafka's tests of session stores. */
class LogKVSessionStoreContractTest extends AbstractSessionBytesStoreTest {

    @Override
    <K, V> SessionStore<K, V> buildSessionStore(
            long retentionPeriod, Serde<K> keySerde, Serde<V> valueSerde) {
        return Stores.sessionStoreBuilder(
                        LogKVStores.sessionStore("store", Duration.ofMillis(retentionPeriod)),
                        keySerde,
                        valueSerde)
                .build();
    }

    /** Names the store that finds sessions by time, and removes them to the millisecond. */
    @Override
    StoreType storeType() {
        return StoreType.InMemoryStore;
    }
}
