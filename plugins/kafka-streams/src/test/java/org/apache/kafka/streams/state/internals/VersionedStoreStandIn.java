package org.apache.kafka.streams.state.internals;

import dev.logkv.kafka.streams.LogKVStores;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.query.MultiVersionedKeyQuery;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.ResultOrder;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.VersionedRecord;
import org.apache.kafka.streams.state.VersionedRecordIterator;
import org.apache.kafka.test.InternalMockProcessorContext;
import org.jspecify.annotations.Nullable;

/** The versioned store on LogKV, with the methods that Kafka's tests call on Kafka's own store. */
public class VersionedStoreStandIn implements VersionedKeyValueStore<Bytes, byte[]> {

    private final VersionedKeyValueStore<Bytes, byte[]> store;
    private @Nullable InternalMockProcessorContext<?, ?> context;

    VersionedStoreStandIn(String name, long historyRetention) {
        store =
                ((VersionedKeyValueToBytesStoreAdapter)
                                LogKVStores.versionedKeyValueStore(
                                                name, Duration.ofMillis(historyRetention))
                                        .get())
                        .inner;
    }

    @Override
    public void init(StateStoreContext stateStoreContext, StateStore root) {
        context = (InternalMockProcessorContext<?, ?>) stateStoreContext;
        store.init(stateStoreContext, root);
    }

    public void restoreBatch(Collection<ConsumerRecord<byte[], byte[]>> records) {
        if (context != null) {
            context.restoreWithHeaders(name(), List.copyOf(records));
        }
    }

    @Override
    public long put(Bytes key, byte @Nullable [] value, long timestamp) {
        return store.put(key, value, timestamp);
    }

    @Override
    public VersionedRecord<byte[]> delete(Bytes key, long timestamp) {
        return store.delete(key, timestamp);
    }

    @Override
    public VersionedRecord<byte[]> get(Bytes key) {
        return store.get(key);
    }

    @Override
    public VersionedRecord<byte[]> get(Bytes key, long asOfTimestamp) {
        return store.get(key, asOfTimestamp);
    }

    public VersionedRecordIterator<byte[]> get(Bytes key, long from, long to, ResultOrder order) {
        return get(key, from, to, order, IsolationLevel.READ_UNCOMMITTED);
    }

    public VersionedRecordIterator<byte[]> get(
            Bytes key, long from, long to, ResultOrder order, IsolationLevel level) {
        MultiVersionedKeyQuery<Bytes, byte[]> query =
                MultiVersionedKeyQuery.<Bytes, byte[]>withKey(key)
                        .fromTime(Instant.ofEpochMilli(from))
                        .toTime(Instant.ofEpochMilli(to));
        return store.query(
                        switch (order) {
                            case ANY -> query;
                            case ASCENDING -> query.withAscendingTimestamps();
                            case DESCENDING -> query.withDescendingTimestamps();
                        },
                        PositionBound.unbounded(),
                        new QueryConfig(false, level))
                .getResult();
    }

    @Override
    public VersionedKeyValueStore<Bytes, byte[]> readOnly(IsolationLevel isolationLevel) {
        return store.readOnly(isolationLevel);
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public void commit(Map<TopicPartition, Long> changelogOffsets) {
        store.commit(changelogOffsets);
    }

    @Override
    public Position getPosition() {
        return store.getPosition();
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public boolean persistent() {
        return store.persistent();
    }

    @Override
    public boolean isOpen() {
        return store.isOpen();
    }
}
