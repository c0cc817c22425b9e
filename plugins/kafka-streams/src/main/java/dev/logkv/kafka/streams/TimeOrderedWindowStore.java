package dev.logkv.kafka.streams;

import java.time.Duration;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.ReadOnlyWindowStore;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.WindowStoreIterator;
import org.apache.kafka.streams.state.internals.RocksDbIndexedTimeOrderedWindowBytesStoreSupplier;
import org.apache.kafka.streams.state.internals.WrappedStateStore;
import org.jspecify.annotations.Nullable;

/**
 * Makes Kafka Streams put its time-ordered cache above a window store that is read by time.
 *
 * <p>A cache merges its entries with those of the store, so both must have the same order. Kafka
 * has no interface by which a store can state its order: it picks the time-ordered cache only if
 * following {@link #wrapped} leads to its own time-ordered RocksDB store. So that method returns
 * one, as a marker. The marker is never opened, loads no native library and creates no file. All
 * operations go to the LogKV store.
 */
class TimeOrderedWindowStore extends WrappedStateStore<StateStore, Bytes, byte[]>
        implements WindowStore<Bytes, byte[]>, TimestampedBytesStore {

    private final LogKVWindowStore store;
    private final StateStore marker;

    private TimeOrderedWindowStore(LogKVWindowStore store, StateStore marker) {
        super(store);
        this.store = store;
        this.marker = marker;
    }

    /**
     * Wraps a store. Returns the store itself if the marker cannot be made because rocksdbjni is
     * not on the class path; the store then switches to key order if Kafka wraps it in a
     * key-ordered cache.
     */
    static WindowStore<Bytes, byte[]> around(LogKVWindowStore store, WindowSupplier settings) {
        StateStore marker;
        try {
            marker =
                    RocksDbIndexedTimeOrderedWindowBytesStoreSupplier.create(
                                    settings.name(),
                                    Duration.ofMillis(settings.retentionPeriod()),
                                    Duration.ofMillis(settings.windowSize()),
                                    settings.retainDuplicates(),
                                    /* hasIndex= */ settings.order() != WindowOrder.TIME)
                            .get();
        } catch (LinkageError e) {
            return store;
        }
        return store instanceof HeadersBytesStore
                ? new WithHeaders(store, marker)
                : new TimeOrderedWindowStore(store, marker);
    }

    private static final class WithHeaders extends TimeOrderedWindowStore
            implements HeadersBytesStore {
        WithHeaders(LogKVWindowStore store, StateStore marker) {
            super(store, marker);
        }
    }

    @Override
    public StateStore wrapped() {
        return marker;
    }

    @Override
    public <R> QueryResult<R> query(Query<R> query, PositionBound bound, QueryConfig config) {
        return store.query(query, bound, config);
    }

    @Override
    public ReadOnlyWindowStore<Bytes, byte[]> readOnly(IsolationLevel level) {
        return store.readOnly(level);
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value, long start) {
        store.put(key, value, start);
    }

    @Override
    public byte @Nullable [] fetch(Bytes key, long start) {
        return store.fetch(key, start);
    }

    @Override
    public WindowStoreIterator<byte[]> fetch(Bytes key, long from, long to) {
        return store.fetch(key, from, to);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(
            @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long from, long to) {
        return store.fetch(keyFrom, keyTo, from, to);
    }

    @Override
    public WindowStoreIterator<byte[]> backwardFetch(Bytes key, long from, long to) {
        return store.backwardFetch(key, from, to);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(
            @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long from, long to) {
        return store.backwardFetch(keyFrom, keyTo, from, to);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetchAll(long from, long to) {
        return store.fetchAll(from, to);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetchAll(long from, long to) {
        return store.backwardFetchAll(from, to);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> all() {
        return store.all();
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardAll() {
        return store.backwardAll();
    }
}
