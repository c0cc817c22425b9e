package dev.logkv.kafka.streams.differential;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.query.KeyQuery;
import org.apache.kafka.streams.query.MultiVersionedKeyQuery;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.query.RangeQuery;
import org.apache.kafka.streams.query.TimestampedRangeQuery;
import org.apache.kafka.streams.query.VersionedKeyQuery;
import org.apache.kafka.streams.query.WindowKeyQuery;
import org.apache.kafka.streams.query.WindowRangeQuery;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.internals.TimeOrderedKeyValueBuffer;
import org.jspecify.annotations.Nullable;

/** Reads stores with random arguments, through their methods and through {@code query}. */
final class StoreReader {

    private final Consumer<String> results;
    private final String low;
    private final String high;
    private final String key;
    private final long from;
    private final long to;
    private final boolean wasRestarted;
    private final IsolationLevel level;

    StoreReader(Random random, long now, boolean wasRestarted, Consumer<String> results) {
        List<String> keys =
                List.of(Keys.next(random), Keys.next(random)).stream().sorted().toList();
        this.results = results;
        this.low = keys.getFirst();
        this.high = keys.getLast();
        this.key = Keys.next(random);
        this.from = Math.max(0, now - random.nextInt(900_000));
        this.to = from + random.nextInt(900_000);
        this.wasRestarted = wasRestarted;
        this.level =
                random.nextInt(3) == 0
                        ? IsolationLevel.READ_COMMITTED
                        : IsolationLevel.READ_UNCOMMITTED;
    }

    // The names of the stores say that their keys are strings.
    @SuppressWarnings("unchecked")
    void read(StateStore store) {
        if (!(store instanceof TimeOrderedKeyValueBuffer)) { // Kafka's own, with no position
            addPosition(store, "store", store.getPosition(), IsolationLevel.READ_UNCOMMITTED);
        }
        if (!store.name().startsWith("q-") || store.name().contains("shared")) {
            return;
        }
        switch (store) {
            case VersionedKeyValueStore<?, ?> versions ->
                    versions((VersionedKeyValueStore<String, ?>) versions);
            case KeyValueStore<?, ?> keys -> keys((KeyValueStore<String, ?>) keys);
            case WindowStore<?, ?> windows -> windows((WindowStore<String, ?>) windows);
            default -> sessions((SessionStore<String, ?>) store);
        }
    }

    private void keys(KeyValueStore<String, ?> store) {
        add(store, "get", store.get(key));
        add(store, "all", store.all());
        add(store, "range", store.range(low, high));
        // With an open end, Kafka's transactional store ignores the lower bound of a reverse range.
        addBackward(store, "reverseRange", () -> store.reverseRange(low, high));
        add(store, "prefixScan", store.prefixScan(key, new StringSerializer()));
        ask(store, KeyQuery.withKey(key));
        ask(store, RangeQuery.withRange(low, high));
        ask(store, RangeQuery.withUpperBound(high).withDescendingKeys());
        ask(store, TimestampedRangeQuery.withLowerBound(low));
    }

    private void windows(WindowStore<String, ?> store) {
        add(store, "point", store.fetch(key, from - from % 60_000));
        add(store, "fetch", store.fetch(key, from, to));
        addBackward(store, "backwardFetch", () -> store.backwardFetch(key, from, to));
        add(store, "fetch keys", store.fetch(low, high, from, to));
        addBackward(store, "backwardFetch keys", () -> store.backwardFetch(low, high, from, to));
        add(store, "fetchAll", store.fetchAll(from, to));
        addBackward(store, "backwardFetchAll", () -> store.backwardFetchAll(from, to));
        add(store, "all", store.all());
        Instant start = Instant.ofEpochMilli(from);
        Instant end = Instant.ofEpochMilli(to);
        ask(store, WindowKeyQuery.withKeyAndWindowStartRange(key, start, end));
        ask(store, WindowRangeQuery.withWindowStartRange(start, end));
        ask(store, WindowRangeQuery.withKey(key));
    }

    private void sessions(SessionStore<String, ?> store) {
        add(store, "fetch", store.fetch(key));
        add(store, "findSessions", store.findSessions(key, from, to));
        addBackward(store, "backwardFindSessions", () -> store.backwardFindSessions(key, from, to));
        add(store, "findSessions keys", store.findSessions(low, high, from, to));
        addBackward(store, "backwardFetch keys", () -> store.backwardFetch(low, high));
        ask(store, WindowRangeQuery.withKey(key));
    }

    private void versions(VersionedKeyValueStore<String, ?> store) {
        add(store, "get", store.get(key));
        add(store, "get as of", store.get(key, from));
        ask(store, VersionedKeyQuery.withKey(key).asOf(Instant.ofEpochMilli(to)));
        // No upper bound: with one, Kafka's store misses versions that end in a later segment.
        Instant start = Instant.ofEpochMilli(from);
        ask(store, MultiVersionedKeyQuery.withKey(key).fromTime(start));
        ask(store, MultiVersionedKeyQuery.withKey(key).withAscendingTimestamps());
    }

    private void ask(StateStore store, Query<?> query) {
        QueryResult<?> result =
                store.query(query, PositionBound.unbounded(), new QueryConfig(false, level));
        String name = query.getClass().getSimpleName() + " " + level;
        add(store, name, result.isSuccess() ? result.getResult() : result.getFailureReason());
        addPosition(store, name, result.getPosition(), level);
    }

    /**
     * Kafka's versioned store loses its position in a restart, and reports uncommitted positions to
     * readers of committed data. LogKV's does neither.
     */
    private void addPosition(
            StateStore store, String call, Position position, IsolationLevel seen) {
        if (!(store instanceof VersionedKeyValueStore)
                || (!wasRestarted && seen == IsolationLevel.READ_UNCOMMITTED)) {
            add(store, call + " position", position);
        }
    }

    private void add(StateStore store, String call, @Nullable Object answer) {
        Object shown = answer instanceof Iterator<?> entries ? drain(entries) : answer;
        results.accept(store.name() + " " + call + ": " + shown);
    }

    /** Kafka's caches fail on some backward reads. They must then fail above both stores. */
    private void addBackward(StateStore store, String call, Supplier<Iterator<?>> read) {
        try {
            add(store, call, read.get());
        } catch (IllegalStateException | IllegalArgumentException e) {
            add(store, call, e.getClass());
        }
    }

    private static List<Object> drain(Iterator<?> entries) {
        try (var ignored = (AutoCloseable) entries) {
            List<Object> found = new ArrayList<>();
            entries.forEachRemaining(found::add);
            return found;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String toString() {
        return "read key "
                + key
                + ", keys "
                + low
                + " to "
                + high
                + ", times "
                + from
                + " to "
                + to;
    }
}
