package dev.logkv.kafka.streams;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.TimeWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.WindowKeyQuery;
import org.apache.kafka.streams.query.WindowRangeQuery;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.ReadOnlyWindowStore;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.WindowStoreIterator;
import org.apache.kafka.streams.state.internals.CachingWindowStore;
import org.apache.kafka.streams.state.internals.WrappedStateStore;
import org.jspecify.annotations.Nullable;

/** A Kafka Streams window store. See {@link TimedKeys} for the key encoding. */
class LogKVWindowStore extends TimedStore implements WindowStore<Bytes, byte[]> {

    private static final System.Logger LOG = System.getLogger("dev.logkv.kafka.streams");

    private final WindowSupplier settings;

    /**
     * The order in which windows are returned. It is the supplier's order, unless Kafka wraps this
     * store in a cache that requires key order.
     */
    private volatile WindowOrder order;

    /** The sequence number that distinguishes duplicates with the same key and window. */
    private int duplicate;

    private LogKVWindowStore(WindowSupplier settings) {
        super(settings, TimedKeys.WINDOW_SUFFIX_BYTES);
        this.settings = settings;
        this.order = settings.order();
    }

    private LogKVWindowStore(LogKVWindowStore store, IsolationLevel level) {
        super(store, level);
        this.settings = store.settings;
        this.order = store.order;
        this.duplicate = store.duplicate;
    }

    /**
     * Creates a store with the marker interface from which Kafka Streams infers the value format.
     */
    static LogKVWindowStore of(WindowSupplier settings) {
        return switch (settings.values()) {
            case PLAIN -> new LogKVWindowStore(settings);
            case TIMESTAMPED -> new WithTimestamps(settings);
            case HEADERS -> new WithHeaders(settings);
        };
    }

    private static class WithTimestamps extends LogKVWindowStore implements TimestampedBytesStore {
        WithTimestamps(WindowSupplier settings) {
            super(settings);
        }
    }

    private static final class WithHeaders extends WithTimestamps implements HeadersBytesStore {
        WithHeaders(WindowSupplier settings) {
            super(settings);
        }
    }

    @Override
    public void init(StateStoreContext stateStoreContext, StateStore root) {
        if (order != WindowOrder.KEY
                && root instanceof WrappedStateStore<?, ?, ?> layers
                && layers.findInner(CachingWindowStore.class) != null) {
            order = WindowOrder.KEY; // in any other order the cache would return windows twice
            LOG.log(
                    System.Logger.Level.WARNING,
                    "State store "
                            + name()
                            + " emits windows that close together in key order, so a windowed operator downstream may drop some as late. For time order, use Materialized.withCachingDisabled(), or put org.rocksdb:rocksdbjni on the class path, which Kafka's time-ordered cache needs");
        }
        super.init(stateStoreContext, root);
    }

    @Override
    public ReadOnlyWindowStore<Bytes, byte[]> readOnly(IsolationLevel isolationLevel) {
        return new LogKVWindowStore(this, isolationLevel);
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value, long windowStartTimestamp) {
        if (settings.retainDuplicates()) {
            if (value == null) {
                return; // a delete cannot identify one of the duplicates
            }
            duplicate = (duplicate + 1) & Integer.MAX_VALUE;
        }
        store(changelogKey(key, windowStartTimestamp), value);
    }

    private byte[] changelogKey(Bytes key, long start) {
        return ByteBuffer.allocate(key.get().length + TimedKeys.WINDOW_SUFFIX_BYTES)
                .put(key.get())
                .putLong(start)
                .putInt(duplicate)
                .array();
    }

    @Override
    public byte @Nullable [] fetch(Bytes key, long timestamp) {
        return timestamp < earliest()
                ? null
                : bucket().get(keys.stored(changelogKey(key, timestamp)), level);
    }

    @Override
    public WindowStoreIterator<byte[]> fetch(Bytes key, long timeFrom, long timeTo) {
        return fetch(key, timeFrom, timeTo, true);
    }

    @Override
    public WindowStoreIterator<byte[]> backwardFetch(Bytes key, long timeFrom, long timeTo) {
        return fetch(key, timeFrom, timeTo, false);
    }

    private long earliest() {
        // If the store is read by time, keep windows readable for 1 ms longer. A window can expire
        // at the instant it closes, and the operator must still fetch its final result.
        return settings.isReadByTime() ? Math.max(0, time.earliest() - 1) : time.earliest();
    }

    private WindowStoreIterator<byte[]> fetch(Bytes key, long from, long to, boolean isForward) {
        Selection wanted = new Selection(key, key, Math.max(from, earliest()), to);
        return new Entries.OfWindows(bucket(), level, byKey(wanted, isForward, keys::timeOf));
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(
            @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long timeFrom, long timeTo) {
        return fetchKeys(keyFrom, keyTo, timeFrom, timeTo, true);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(
            @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long timeFrom, long timeTo) {
        return fetchKeys(keyFrom, keyTo, timeFrom, timeTo, false);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetchAll(long timeFrom, long timeTo) {
        return fetchTimes(timeFrom, timeTo, true);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetchAll(long timeFrom, long timeTo) {
        return fetchTimes(timeFrom, timeTo, false);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> all() {
        return fetchTimes(0, Long.MAX_VALUE, true);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardAll() {
        return fetchTimes(0, Long.MAX_VALUE, false);
    }

    private KeyValueIterator<Windowed<Bytes>, byte[]> fetchKeys(
            @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long from, long to, boolean isForward) {
        Selection wanted = new Selection(keyFrom, keyTo, Math.max(from, earliest()), to);
        return new Entries<>(
                bucket(),
                level,
                order == WindowOrder.TIME
                        ? byTime(wanted, isForward, this::windowed)
                        : byKey(wanted, isForward, this::windowed));
    }

    private KeyValueIterator<Windowed<Bytes>, byte[]> fetchTimes(
            long from, long to, boolean isForward) {
        long first = Math.max(from, earliest());
        return new Entries<>(
                bucket(),
                level,
                order == WindowOrder.KEY
                        ? timesByKey(first, to, isForward, this::windowed)
                        : byTime(new Selection(null, null, first, to), isForward, this::windowed));
    }

    private Windowed<Bytes> windowed(byte[] storedKey) {
        long start = keys.timeOf(storedKey);
        long end = start + settings.windowSize();
        return new Windowed<>(
                keys.keyOf(storedKey), new TimeWindow(start, end < 0 ? Long.MAX_VALUE : end));
    }

    // Kafka Streams passes the query's keys in serialized form.
    @Override
    @Nullable Supplier<@Nullable Object> answerTo(Query<?> query, IsolationLevel isolationLevel) {
        ReadOnlyWindowStore<Bytes, byte[]> view = readOnly(isolationLevel);
        if (query instanceof WindowKeyQuery<?, ?> ofKey
                && ofKey.getTimeFrom().isPresent()
                && ofKey.getTimeTo().isPresent()) {
            return () ->
                    view.fetch(
                            (Bytes) ofKey.getKey(),
                            ofKey.getTimeFrom().get(),
                            ofKey.getTimeTo().get());
        }
        if (query instanceof WindowRangeQuery<?, ?> ofTime
                && ofTime.getTimeFrom().isPresent()
                && ofTime.getTimeTo().isPresent()) {
            return () -> view.fetchAll(ofTime.getTimeFrom().get(), ofTime.getTimeTo().get());
        }
        return null;
    }
}
