package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.TaskFixture.CHANGELOG;
import static dev.logkv.kafka.streams.TaskFixture.entries;
import static dev.logkv.kafka.streams.TaskFixture.key;
import static dev.logkv.kafka.streams.TaskFixture.value;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.VersionedRecord;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * After a far-future record and a restart, stores accept current records and expire them normally.
 */
@ParameterizedClass
@CsvSource({"false, 2000000000000", "true, 2000000000000", "false, 9223372036854775807"})
class FarFutureTest {

    private static final Duration RETENTION = Duration.ofMinutes(10);
    private static final long MINUTE = 60_000;
    private static final long START = 6_000 * MINUTE;
    private static final long END = START + 200 * MINUTE;

    /** One entry a minute for the retention plus a five-minute slice, and the far-future entry. */
    private static final int ENTRIES_MAX = 16 + 1;

    @Parameter(0)
    boolean isTransactional;

    @Parameter(1)
    long future;

    @TempDir private Path instance;

    /** Writes once a minute. A far-future record and a restart follow the first write. */
    private <S extends StateStore> S run(Supplier<S> stores, ObjLongConsumer<S> write) {
        S before = open(stores.get());
        write.accept(before, START);
        write.accept(before, future);
        before.commit(Map.of(CHANGELOG, 1L));
        before.close();
        S after = open(stores.get());
        for (long time = START + MINUTE; time <= END; time += MINUTE) {
            write.accept(after, time);
        }
        after.commit(Map.of(CHANGELOG, 2L));
        return after;
    }

    private <S extends StateStore> S open(S store) {
        return new TaskFixture(
                        instance, "0_0", "enable.transactional.statestores", "" + isTransactional)
                .open(store);
    }

    private int storedEntries() {
        LogKV store = requireNonNull(SharedStore.find(instance)).store();
        int count = 0;
        try (Cursor cursor = store.bucket(store.bucketNames().getFirst()).scan(Range.all())) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    @Test
    void windows() {
        WindowStore<Bytes, byte[]> store =
                run(
                        LogKVStores.windowStore("store", RETENTION, RETENTION, false)::get,
                        (windows, time) -> windows.put(key("k"), value("v"), time));

        assertThat(entries(store.fetch(key("k"), 0, Long.MAX_VALUE)))
                .hasSize(11)
                .startsWith(END - 9 * MINUTE + "=v")
                .endsWith(future + "=v");
        assertThat(storedEntries()).isLessThanOrEqualTo(ENTRIES_MAX);
        store.close();
    }

    @Test
    void sessions_andTheirIndex() {
        SessionStore<Bytes, byte[]> store =
                run(
                        LogKVStores.sessionStore("store", RETENTION)::get,
                        (sessions, time) ->
                                sessions.put(
                                        new Windowed<>(key("k"), new SessionWindow(time, time)),
                                        value("v")));

        assertThat(entries(store.fetch(key("k")))).hasSize(11);
        assertThat(entries(store.findSessions(END, Long.MAX_VALUE))).hasSize(2);
        assertThat(storedEntries()).isLessThanOrEqualTo(2 * ENTRIES_MAX);
        store.close();
    }

    @Test
    void versions() {
        LogKVVersionedStore store =
                run(
                        () ->
                                new LogKVVersionedStore(
                                        "store", Retention.ofHistory(RETENTION.toMillis())),
                        (versions, time) -> versions.put(key("k"), value("" + time), time));

        assertThat(store.get(key("k")))
                .extracting(VersionedRecord::value)
                .isEqualTo(value("" + future));
        VersionedRecord<byte[]> present = requireNonNull(store.get(key("k"), END));
        assertThat(present.value()).isEqualTo(value("" + END));
        assertThat(present.validTo()).contains(future);
        assertThat(store.get(key("k"), END - 11 * MINUTE)).isNull();
        assertThat(storedEntries()).isLessThanOrEqualTo(ENTRIES_MAX + 1);
        store.close();
    }
}
