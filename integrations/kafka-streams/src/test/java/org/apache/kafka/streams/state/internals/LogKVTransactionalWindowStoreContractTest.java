package org.apache.kafka.streams.state.internals;

/** Runs Kafka's tests of window stores on one that keeps writes back until they are committed. */
class LogKVTransactionalWindowStoreContractTest extends LogKVWindowStoreContractTest {

    @Override
    boolean transactional() {
        return true;
    }
}
