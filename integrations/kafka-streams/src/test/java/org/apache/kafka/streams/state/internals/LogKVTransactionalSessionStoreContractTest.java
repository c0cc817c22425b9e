package org.apache.kafka.streams.state.internals;

/** Runs Kafka's tests of session stores on one that keeps writes back until they are committed. */
class LogKVTransactionalSessionStoreContractTest extends LogKVSessionStoreContractTest {

    @Override
    boolean transactional() {
        return true;
    }
}
