package org.apache.kafka.streams.state.internals;

/**
 * Runs Kafka's tests of key-value stores on one that keeps writes back until they are committed.
 */
class LogKVTransactionalKeyValueStoreContractTest extends LogKVKeyValueStoreContractTest {

    @Override
    boolean transactional() {
        return true;
    }
}
