package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.query.KeyQuery;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.RangeQuery;
import org.apache.kafka.streams.query.ResultOrder;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.jspecify.annotations.Nullable;

/** A Kafka Streams key-value store. Its keys map directly to the keys of a {@link TaskBucket}. */
class LogKVKeyValueStore extends LogKVStateStore implements KeyValueStore<Bytes, byte[]> {

    private LogKVKeyValueStore(String name, ValueFormat values) {
        super(name, new Layout(values, null, /* hasTimeIndex= */ false));
    }

    private LogKVKeyValueStore(LogKVKeyValueStore store, IsolationLevel level) {
        super(store, level);
    }

    /**
     * Creates a store with the marker interface from which Kafka Streams infers the value format.
     */
    static LogKVKeyValueStore of(String name, ValueFormat values) {
        return switch (values) {
            case PLAIN -> new LogKVKeyValueStore(name, values);
            case TIMESTAMPED -> new WithTimestamps(name);
            case HEADERS -> new WithHeaders(name);
        };
    }

    private static final class WithTimestamps extends LogKVKeyValueStore
            implements TimestampedBytesStore {
        WithTimestamps(String name) {
            super(name, ValueFormat.TIMESTAMPED);
        }
    }

    private static final class WithHeaders extends LogKVKeyValueStore implements HeadersBytesStore {
        WithHeaders(String name) {
            super(name, ValueFormat.HEADERS);
        }
    }

    @Override
    public ReadOnlyKeyValueStore<Bytes, byte[]> readOnly(IsolationLevel isolationLevel) {
        return new LogKVKeyValueStore(this, isolationLevel);
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        TaskBucket bucket = openBucket();
        bucket.put(key.get(), value);
        bucket.advancePosition();
    }

    @Override
    public void putAll(List<KeyValue<Bytes, byte[]>> entries) {
        TaskBucket bucket = openBucket();
        bucket.putAll(rows -> entries.forEach(entry -> rows.put(entry.key.get(), entry.value)));
        bucket.advancePosition();
    }

    @Override
    public byte @Nullable [] putIfAbsent(Bytes key, byte @Nullable [] value) {
        byte[] old = get(key);
        if (old == null && value != null) {
            put(key, value);
        }
        return old;
    }

    @Override
    public byte @Nullable [] delete(Bytes key) {
        byte[] old = get(key);
        put(key, null);
        return old;
    }

    @Override
    void restore(Collection<ConsumerRecord<byte[], byte[]>> records, TaskBucket into) {
        into.restore(
                records,
                List.of(),
                rows -> records.forEach(record -> rows.put(record.key(), record.value())));
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        return openBucket().get(key.get(), level);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> range(@Nullable Bytes from, @Nullable Bytes to) {
        return range(from, to, true);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(@Nullable Bytes from, @Nullable Bytes to) {
        return range(from, to, false);
    }

    private KeyValueIterator<Bytes, byte[]> range(
            @Nullable Bytes from, @Nullable Bytes to, boolean isForward) {
        if (KeyBounds.areInverted(from, to)) {
            return entries(List.<Range>of().iterator());
        }
        return entries(
                KeyBounds.range(from == null ? null : from.get(), to == null ? null : to.get()),
                isForward);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> all() {
        return entries(Range.all(), true);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseAll() {
        return entries(Range.all(), false);
    }

    @Override
    public <PS extends Serializer<P>, P> KeyValueIterator<Bytes, byte[]> prefixScan(
            P prefix, PS prefixKeySerializer) {
        return entries(Range.prefix(prefixKeySerializer.serialize(null, prefix)), true);
    }

    private KeyValueIterator<Bytes, byte[]> entries(Range range, boolean isForward) {
        return entries(List.of(isForward ? range : range.reversed()).iterator());
    }

    private KeyValueIterator<Bytes, byte[]> entries(Iterator<Range> ranges) {
        return new Entries.OfKeys(openBucket(), level, ranges);
    }

    @Override
    public long approximateNumEntries() {
        return openBucket().estimateCount();
    }

    private TaskBucket openBucket() {
        TaskBucket bucket = bucket();
        if (bucket.isClosed()) {
            throw new InvalidStateStoreException("State store " + name() + " is closed");
        }
        return bucket;
    }

    // Kafka Streams passes the query's keys in serialized form.
    @SuppressWarnings("unchecked")
    @Override
    @Nullable Supplier<@Nullable Object> answerTo(Query<?> query, IsolationLevel isolationLevel) {
        ReadOnlyKeyValueStore<Bytes, byte[]> view = readOnly(isolationLevel);
        if (query instanceof KeyQuery<?, ?> single) {
            return () -> view.get((Bytes) single.getKey());
        }
        if (query instanceof RangeQuery<?, ?> range) {
            Bytes from = (Bytes) range.getLowerBound().orElse(null);
            Bytes to = (Bytes) range.getUpperBound().orElse(null);
            return range.resultOrder() == ResultOrder.DESCENDING
                    ? () -> view.reverseRange(from, to)
                    : () -> view.range(from, to);
        }
        return null;
    }
}
