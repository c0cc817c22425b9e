package org.apache.kafka.streams.state.internals;

/** Runs Kafka's tests of key-value stores on a transactional store. */
class LogKVTransactionalKeyValueStoreContractTest extends LogKVKeyValueStoreContractTest {

    @Override
    boolean transactional() {
        return true;
    }
}
