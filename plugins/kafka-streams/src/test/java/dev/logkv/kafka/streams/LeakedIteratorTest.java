package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.TaskFixture.entries;
import static dev.logkv.kafka.streams.TaskFixture.key;
import static dev.logkv.kafka.streams.TaskFixture.value;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.state.KeyValueStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An iterator that is left open stops pinning files, and never returns a wrong result. */
class LeakedIteratorTest {

    private static final int TOLERATED = 100;

    @TempDir private Path instance;

    private final Warnings warnings = new Warnings();
    private TaskFixture task;
    private KeyValueStore<Bytes, byte[]> store;
    private SharedStore shared;

    @BeforeEach
    void open() {
        task = new TaskFixture(instance, "0_0");
        store = task.open(LogKVStores.keyValueStore("settings").get());
        shared = requireNonNull(SharedStore.find(instance));
    }

    @AfterEach
    void close() {
        store.close();
        warnings.close();
    }

    private void sweep(int times, long writtenBytes) {
        for (int i = 0; i < times; i++) {
            shared.cursors().sweep(() -> new OpenCursors.Load(writtenBytes, TOLERATED));
        }
    }

    private int pins() {
        return shared.store().stats().cursors();
    }

    /** Writes twice as much as is copied for one iterator. */
    private List<String> fill() {
        String text = "v".repeat((int) OpenCursors.COPY_BYTES_MAX / 8);
        for (char name = 'a'; name < 'a' + 16; name++) {
            store.put(key("" + name), value(name + text));
        }
        return entries(store.all());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shortRemainder_isCopied_andStillAsOfItsStart(int read) {
        List.of("a", "b", "c").forEach(name -> store.put(key(name), value(name)));
        var iterator = store.all();
        for (int i = 0; i < read; i++) {
            iterator.next();
        }
        store.put(key("c"), value("later"));

        for (int i = 0; i <= OpenCursors.SWEEPS_TO_COPY; i++) {
            shared.sweep();
        }

        assertThat(pins()).isZero();
        sweep(OpenCursors.SWEEPS_TO_REVOKE, Long.MAX_VALUE);
        assertThat(entries(iterator)).isEqualTo(List.of("a=a", "b=b", "c=c").subList(read, 3));
        assertThat(warnings.messages()).singleElement().asString().contains("store settings in");
    }

    @Test
    void longRemainder_littleWasWritten_staysComplete() {
        List<String> all = fill();
        var iterator = store.all();
        sweep(1, 0);

        sweep(2 * OpenCursors.SWEEPS_TO_REVOKE, TOLERATED);

        assertThat(entries(iterator)).isEqualTo(all);
        assertThat(pins()).isZero();
    }

    @Test
    void longRemainder_muchWasWritten_throwsFromThenOn() {
        fill();
        try (var iterator = store.all()) {
            iterator.next();
            sweep(1, 0);

            sweep(OpenCursors.SWEEPS_TO_REVOKE, TOLERATED + 1);

            assertThat(pins()).isZero();
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(iterator::hasNext)
                        .isInstanceOf(InvalidStateStoreException.class)
                        .hasMessageContaining("store settings in");
            }
            assertThat(warnings.messages()).hasSize(2);
        }
    }

    @Test
    void slowReader_isNeitherReportedNorRevoked() {
        int count = fill().size();
        try (var iterator = store.all()) {
            for (int i = 0; i < count; i++) {
                iterator.next();
                sweep(2, i * 2L * TOLERATED);
            }
            assertThat(iterator.hasNext()).isFalse();
        }
        assertThat(warnings.messages()).isEmpty();
    }

    @Test
    void windowIterators_areReleasedToo_alsoWhenTheirStoreCloses() {
        Duration day = Duration.ofDays(1);
        var windows = task.open(LogKVStores.windowStore("windows", day, day, false).get());
        windows.put(key("a"), value("1"), 1);
        windows.put(key("a"), value("2"), 2);
        var idle = windows.fetch(key("a"), 0, 9);
        idle.next();
        sweep(1 + OpenCursors.SWEEPS_TO_COPY, 0);
        assertThat(pins()).isZero();
        assertThat(entries(idle)).containsExactly("2=2");

        windows.all().next();
        windows.close();
        sweep(1, 0);

        assertThat(pins()).isZero();
    }
}
