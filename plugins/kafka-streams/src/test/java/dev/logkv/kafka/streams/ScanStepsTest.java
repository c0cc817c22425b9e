package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.TaskFixture.entries;
import static dev.logkv.kafka.streams.TaskFixture.key;
import static dev.logkv.kafka.streams.TaskFixture.value;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.Effort;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read of a timed store visits about as many entries as it returns. */
class ScanStepsTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final long NOW = 1_700_000_000_000L;
    private static final int ENTRIES = Effort.of(16, 40);

    @TempDir private Path instance;

    private <S extends StateStore> S open(S store) {
        return new TaskFixture(instance, "0_0").open(store);
    }

    private WindowStore<Bytes, byte[]> windows() {
        return open(LogKVStores.windowStore("windows", DAY, Duration.ofSeconds(1), false).get());
    }

    private SessionStore<Bytes, byte[]> sessions() {
        return open(LogKVStores.sessionStore("sessions", DAY).get());
    }

    private LogKVVersionedStore versions() {
        return open(new LogKVVersionedStore("versions", Retention.ofHistory(DAY.toMillis())));
    }

    private static Windowed<Bytes> session(Bytes key, long time) {
        return new Windowed<>(key, new SessionWindow(time, time));
    }

    private void assertFewSteps(Runnable read) {
        LongAdder scanned = requireNonNull(SharedStore.find(instance)).scanned();
        long before = scanned.sum();
        read.run();
        assertThat(scanned.sum() - before).isBetween(1L, 5L);
    }

    @Test
    void versionLookup_afterARestart_skipsTheLatestVersionsOfLongerKeys() {
        LogKVVersionedStore before = versions();
        for (int i = 0; i < ENTRIES; i++) {
            before.put(key("user" + i), value("v"), NOW);
        }
        before.close();

        LogKVVersionedStore store = versions();

        assertFewSteps(() -> assertThat(store.get(key("user"), NOW)).isNull());
        assertFewSteps(() -> assertThat(store.put(key("user"), value("v"), NOW)).isEqualTo(-1));
        store.close();
    }

    /** The longer keys continue with a byte that is below the first byte of their time. */
    @Test
    void fetch_inASliceOfTheFarFuture_skipsLongerKeys() {
        long future = Long.MAX_VALUE - 1_000_000;
        WindowStore<Bytes, byte[]> windows = windows();
        SessionStore<Bytes, byte[]> sessions = sessions();
        for (int i = 0; i < ENTRIES; i++) {
            windows.put(key("user" + i), value("v"), future);
            sessions.put(session(key("user" + i), future), value("v"));
        }
        windows.close();
        sessions.close();

        WindowStore<Bytes, byte[]> reopenedWindows = windows();
        SessionStore<Bytes, byte[]> reopenedSessions = sessions();

        assertFewSteps(
                () -> assertThat(entries(reopenedWindows.fetch(key("user"), 0, future))).isEmpty());
        assertFewSteps(() -> assertThat(entries(reopenedSessions.fetch(key("user")))).isEmpty());
        reopenedWindows.close();
        reopenedSessions.close();
    }

    @Test
    void fetch_ofARangeOfNumbers_endsAtItsGreatestKey() {
        WindowStore<Bytes, byte[]> store = windows();
        for (int i = 0; i < ENTRIES; i++) {
            store.put(number(i), value("v"), NOW);
        }

        assertFewSteps(
                () -> assertThat(entries(store.fetch(number(3), number(5), 0, NOW))).hasSize(3));
        store.close();
    }

    private static Bytes number(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    /** With the shorter keys, the prefix of the stored key ends before, in or after the time. */
    @ParameterizedTest
    @ValueSource(ints = {-24, -20, -18, -15, -8, 5_000})
    @Tag("long")
    void read_ofOneLongKey_seeksItsTime(int beyondPrefix) {
        Bytes key = key("k".repeat(LongKeys.PREFIX_BYTES + beyondPrefix));
        WindowStore<Bytes, byte[]> windows = windows();
        SessionStore<Bytes, byte[]> sessions = sessions();
        LogKVVersionedStore versions = versions();
        for (int i = 0; i < ENTRIES; i++) {
            windows.put(key, value("" + i), NOW + i);
            sessions.put(session(key, NOW + i), value("" + i));
            versions.put(key, value("" + i), NOW + i);
        }

        assertFewSteps(() ->
                assertThat(entries(windows.backwardFetch(key, NOW + 7, NOW + 8)))
                        .containsExactly((NOW + 8) + "=8", (NOW + 7) + "=7"));
        assertFewSteps(() ->
                assertThat(entries(sessions.findSessions(key, NOW + ENTRIES - 2, Long.MAX_VALUE)))
                        .hasSize(2));
        assertFewSteps(() -> assertThat(versions.get(key, NOW + 7).value()).isEqualTo(value("7")));
        windows.close();
        sessions.close();
        versions.close();
    }

    @Test
    void suppliedSessionStore_writesOneEntryForASession() {
        SessionStore<Bytes, byte[]> store = sessions();
        store.put(session(key("a"), NOW + 1), value("2"));
        store.put(session(key("b"), NOW), value("1"));
        assertThat(entries(store.findSessions(0, NOW + 1)))
                .map(entry -> entry.substring(entry.indexOf('=') + 1))
                .containsExactly("1", "2");
        store.close();

        String bucket =
                requireNonNull(new TaskDirectory(instance.resolve("0_0")).bucketOf("sessions"));
        int count = 0;
        try (LogKV raw = LogKV.open(instance.resolve("logkv"));
                Cursor cursor = raw.bucket(bucket).scan(Range.all())) {
            while (cursor.next()) {
                count++;
            }
        }
        assertThat(count).isEqualTo(2);
    }
}
