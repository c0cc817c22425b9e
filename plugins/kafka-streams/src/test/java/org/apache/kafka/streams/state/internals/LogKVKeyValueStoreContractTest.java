package org.apache.kafka.streams.state.internals;

import dev.logkv.kafka.streams.LogKVStores;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/** Runs Kafka's tests of key-value stores. */
class LogKVKeyValueStoreContractTest extends AbstractKeyValueStoreTest {

    // The context has the serdes of the test.
    @SuppressWarnings("unchecked")
    @Override
    protected <K, V> KeyValueStore<K, V> createKeyValueStore(StateStoreContext context) {
        KeyValueStore<K, V> made =
                Stores.keyValueStoreBuilder(
                                LogKVStores.keyValueStore("store"),
                                (Serde<K>) context.keySerde(),
                                (Serde<V>) context.valueSerde())
                        .build();
        made.init(context, made);
        return made;
    }
}
