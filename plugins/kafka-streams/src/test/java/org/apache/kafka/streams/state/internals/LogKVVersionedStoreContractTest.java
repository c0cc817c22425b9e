package org.apache.kafka.streams.state.internals;

import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.mockConstruction;
import static org.mockito.Mockito.withSettings;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.mockito.MockSettings;
import org.mockito.MockedConstruction;

/**
 * Runs Kafka's tests of versioned stores. They construct Kafka's own store, so during each test
 * every new one forwards all calls to a {@link VersionedStoreStandIn}.
 */
class LogKVVersionedStoreContractTest extends RocksDBVersionedStoreTest {

    private final MockedConstruction<RocksDBVersionedStore> replaced =
            mockConstruction(RocksDBVersionedStore.class, call -> standIn(call.arguments()));

    private static MockSettings standIn(List<?> arguments) {
        var store = new VersionedStoreStandIn((String) arguments.get(0), (Long) arguments.get(2));
        return withSettings().stubOnly().defaultAnswer(delegatesTo(store));
    }

    @AfterEach
    void stopReplacing() {
        replaced.close();
    }

    /** Disabled: it tests a file left by earlier versions of Kafka's own store. */
    @Override
    public void shouldMigrateExistingPositionFromFile() {}
}
