package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.TaskFixture.entries;
import static dev.logkv.kafka.streams.TaskFixture.key;
import static dev.logkv.kafka.streams.TaskFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.query.FailureReason;
import org.apache.kafka.streams.query.KeyQuery;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.query.RangeQuery;
import org.apache.kafka.streams.query.WindowKeyQuery;
import org.apache.kafka.streams.query.WindowRangeQuery;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Interactive queries, as Kafka Streams passes them on to a store. */
class QueriesTest {

    private static final QueryConfig ALL = new QueryConfig(false);
    private static final QueryConfig COMMITTED =
            new QueryConfig(false, IsolationLevel.READ_COMMITTED);

    @TempDir private Path instance;

    private static <R> QueryResult<R> ask(StateStore store, Query<R> query, QueryConfig config) {
        return store.query(query, PositionBound.unbounded(), config);
    }

    @Test
    void keyValueStore_answersKeysAndRanges() {
        KeyValueStore<Bytes, byte[]> store =
                new TaskFixture(instance, "0_0").open(LogKVStores.keyValueStore("store").get());
        for (String name : new String[] {"a", "b", "c", "d"}) {
            store.put(key(name), value(name + name));
        }

        assertThat(ask(store, KeyQuery.<Bytes, byte[]>withKey(key("b")), ALL).getResult())
                .isEqualTo(value("bb"));
        assertThat(ask(store, KeyQuery.<Bytes, byte[]>withKey(key("x")), ALL).getResult()).isNull();
        RangeQuery<Bytes, byte[]> range = RangeQuery.withRange(key("b"), key("c"));
        assertThat(entries(ask(store, range, ALL).getResult())).containsExactly("b=bb", "c=cc");
        assertThat(entries(ask(store, range.withDescendingKeys(), ALL).getResult()))
                .containsExactly("c=cc", "b=bb");
        assertThat(
                        ask(store, WindowRangeQuery.<Bytes, byte[]>withKey(key("b")), ALL)
                                .getFailureReason())
                .isEqualTo(FailureReason.UNKNOWN_QUERY_TYPE);
        store.close();
    }

    @Test
    void answers_waitForTheWantedPosition() {
        TaskFixture task = new TaskFixture(instance, "0_0");
        KeyValueStore<Bytes, byte[]> store = task.open(LogKVStores.keyValueStore("store").get());
        task.process(5);
        store.put(key("a"), value("1"));
        KeyQuery<Bytes, byte[]> query = KeyQuery.withKey(key("a"));
        Position reached = Position.emptyPosition().withComponent("input", 0, 5);
        Position ahead = Position.emptyPosition().withComponent("input", 0, 6);

        QueryResult<byte[]> found = store.query(query, PositionBound.at(reached), ALL);
        assertThat(found.getResult()).isEqualTo(value("1"));
        assertThat(found.getPosition()).isEqualTo(reached);
        assertThat(store.query(query, PositionBound.at(ahead), ALL).getFailureReason())
                .isEqualTo(FailureReason.NOT_UP_TO_BOUND);
        store.close();
    }

    /** Kafka's versioned store cannot be the reference here: it forgets its position. */
    @Test
    void versionedPosition_countsLatePuts_andSurvivesARestart() {
        TaskFixture task = new TaskFixture(instance, "0_0");
        LogKVVersionedStore store =
                task.open(new LogKVVersionedStore("store", Retention.ofHistory(10)));
        task.process(1);
        store.put(key("a"), value("1"), 1_000);
        task.process(2);
        store.put(key("a"), value("late"), 1);
        store.commit(Map.of());
        store.close();

        store = task.open(new LogKVVersionedStore("store", Retention.ofHistory(10)));
        assertThat(store.getPosition())
                .isEqualTo(Position.emptyPosition().withComponent("input", 0, 2));
        store.close();
    }

    @Test
    void committedAnswers_leaveOutStagedWrites() {
        TaskFixture task =
                new TaskFixture(instance, "0_0", "enable.transactional.statestores", "true");
        KeyValueStore<Bytes, byte[]> store = task.open(LogKVStores.keyValueStore("store").get());
        task.process(1);
        store.put(key("a"), value("1"));
        store.commit(Map.of());
        task.process(2);
        store.put(key("a"), value("2"));
        store.put(key("b"), value("2"));
        KeyQuery<Bytes, byte[]> single = KeyQuery.withKey(key("a"));
        RangeQuery<Bytes, byte[]> range = RangeQuery.withNoBounds();

        assertThat(ask(store, single, ALL).getResult()).isEqualTo(value("2"));
        assertThat(ask(store, single, COMMITTED).getResult()).isEqualTo(value("1"));
        assertThat(entries(ask(store, range, ALL).getResult())).containsExactly("a=2", "b=2");
        assertThat(entries(ask(store, range, COMMITTED).getResult())).containsExactly("a=1");
        assertThat(ask(store, single, COMMITTED).getPosition())
                .isEqualTo(Position.emptyPosition().withComponent("input", 0, 1));
        store.close();
    }

    @Test
    void windowAndSessionStores_answerByKeyAndByTime() {
        TaskFixture task = new TaskFixture(instance, "0_0");
        Duration hour = Duration.ofHours(1);
        WindowStore<Bytes, byte[]> windows =
                task.open(LogKVStores.windowStore("windows", hour, hour, false).get());
        SessionStore<Bytes, byte[]> sessions =
                task.open(LogKVStores.sessionStore("sessions", hour).get());
        windows.put(key("a"), value("1"), 100);
        windows.put(key("b"), value("2"), 200);
        sessions.put(new Windowed<>(key("a"), new SessionWindow(100, 200)), value("3"));

        Instant start = Instant.EPOCH;
        WindowKeyQuery<Bytes, byte[]> ofKey =
                WindowKeyQuery.withKeyAndWindowStartRange(key("a"), start, start.plusMillis(150));
        assertThat(entries(ask(windows, ofKey, ALL).getResult())).containsExactly("100=1");
        WindowRangeQuery<Bytes, byte[]> ofTime =
                WindowRangeQuery.withWindowStartRange(start.plusMillis(150), start.plusMillis(300));
        assertThat(entries(ask(windows, ofTime, ALL).getResult()))
                .singleElement()
                .asString()
                .endsWith("=2");
        WindowRangeQuery<Bytes, byte[]> ofSession = WindowRangeQuery.withKey(key("a"));
        assertThat(entries(ask(sessions, ofSession, ALL).getResult()))
                .singleElement()
                .asString()
                .endsWith("=3");
        windows.close();
        sessions.close();
        assertThat(SharedStore.find(instance)).isNull();
    }
}
