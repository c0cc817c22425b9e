package org.apache.kafka.streams.state.internals;

/** Runs Kafka's tests of window stores on a transactional store. */
class LogKVTransactionalWindowStoreContractTest extends LogKVWindowStoreContractTest {

    @Override
    boolean transactional() {
        return true;
    }
}
