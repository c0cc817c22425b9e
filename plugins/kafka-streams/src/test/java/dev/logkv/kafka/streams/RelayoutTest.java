package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.TaskFixture.CHANGELOG;
import static dev.logkv.kafka.streams.TaskFixture.entries;
import static dev.logkv.kafka.streams.TaskFixture.key;
import static dev.logkv.kafka.streams.TaskFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migration of a state store when a new version of the application changes its layout. */
class RelayoutTest {

    private static final int MANY = 2_500;

    @TempDir private Path instance;

    private KeyValueStore<Bytes, byte[]> open(ValueFormat values) {
        return new TaskFixture(instance, "0_0").open(LogKVKeyValueStore.of("store", values));
    }

    private WindowStore<Bytes, byte[]> open(Duration retention) {
        return new TaskFixture(instance, "0_0")
                .open(
                        LogKVStores.windowStore("store", retention, Duration.ofSeconds(1), false)
                                .get());
    }

    @Test
    void values_getTimestampsAndHeaders() {
        KeyValueStore<Bytes, byte[]> plain = open(ValueFormat.PLAIN);
        for (int i = 0; i < MANY; i++) {
            plain.put(key("key " + i), value("value " + i));
        }
        plain.commit(Map.of(CHANGELOG, 7L));
        plain.close();

        KeyValueStore<Bytes, byte[]> timestamped = open(ValueFormat.TIMESTAMPED);
        byte[] expected = TimestampedBytesStore.convertToTimestampedFormat(value("value 2499"));
        assertThat(timestamped.get(key("key 2499"))).isEqualTo(expected);
        assertThat(timestamped.approximateNumEntries()).isEqualTo(MANY);
        assertThat(timestamped.committedOffset(CHANGELOG)).isEqualTo(7);
        timestamped.close();

        KeyValueStore<Bytes, byte[]> headers = open(ValueFormat.HEADERS);
        assertThat(headers.get(key("key 2499")))
                .isEqualTo(HeadersBytesStore.convertToHeaderFormat(expected));
        headers.close();
    }

    @Test
    void values_doNotLoseWhatTheyHave() {
        KeyValueStore<Bytes, byte[]> headers = open(ValueFormat.HEADERS);
        headers.put(key("a"), value("1"));
        headers.close();

        assertThatThrownBy(() -> open(ValueFormat.PLAIN))
                .isInstanceOf(ProcessorStateException.class)
                .hasMessageContaining("Delete the directory of the task");

        KeyValueStore<Bytes, byte[]> again = open(ValueFormat.HEADERS);
        assertThat(again.get(key("a"))).isEqualTo(value("1"));
        again.close();
    }

    @Test
    void windows_areFoundAfterAChangeOfTheirRetention() {
        WindowStore<Bytes, byte[]> hours = open(Duration.ofHours(3));
        hours.put(key("a"), value("1"), 1_000_000);
        hours.put(key("a"), value("2"), 9_000_000);
        hours.close();

        WindowStore<Bytes, byte[]> days = open(Duration.ofDays(3));

        assertThat(days.fetch(key("a"), 1_000_000)).isEqualTo(value("1"));
        assertThat(entries(days.fetch(key("a"), 0, Long.MAX_VALUE)))
                .containsExactly("1000000=1", "9000000=2");
        days.close();
        assertThat(SharedStore.find(instance)).isNull();
    }
}
