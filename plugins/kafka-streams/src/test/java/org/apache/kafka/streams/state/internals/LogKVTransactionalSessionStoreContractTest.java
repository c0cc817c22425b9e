package org.apache.kafka.streams.state.internals;

/** Runs Kafka's tests of session stores on a transactional store. */
class LogKVTransactionalSessionStoreContractTest extends LogKVSessionStoreContractTest {

    @Override
    boolean transactional() {
        return true;
    }
}
