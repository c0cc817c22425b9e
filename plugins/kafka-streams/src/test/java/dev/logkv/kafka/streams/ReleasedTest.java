package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.TaskFixture.CHANGELOG;
import static dev.logkv.kafka.streams.TaskFixture.entries;
import static dev.logkv.kafka.streams.TaskFixture.key;
import static dev.logkv.kafka.streams.TaskFixture.value;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.build.GoldenArchive;
import dev.logkv.build.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.VersionedBytesStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs and state directories of every release work with this build. {@link #main} wrote the
 * directories: never change what it writes.
 */
class ReleasedTest {

    private static final Duration RETENTION = Duration.ofHours(3);

    /** Two timestamps within the retention, in different time slices. */
    private static final long EARLY = 1_000_000;

    private static final long LATE = 9_000_000;

    private static final Bytes LONG_KEY = key("z".repeat(70_000));

    /**
     * Writes the archive named by the first argument. Run it with the classes of a release. A
     * second argument adds long keys, which format version 2 has.
     */
    public static void main(String[] args) throws IOException {
        Path instance = Files.createTempDirectory("golden");
        try (Task task = new Task(instance)) {
            task.fixture.process(41);
            task.keyValues.forEach(store -> store.put(key("a"), value(store.name())));
            for (WindowStore<Bytes, byte[]> store :
                    List.of(task.windows, task.windowsByTime, task.duplicates)) {
                store.put(key("a"), value("1"), EARLY);
                store.put(key("a"), value("2"), LATE);
                store.put(key("a"), value("3"), LATE);
            }
            for (SessionStore<Bytes, byte[]> store : task.sessions) {
                store.put(new Windowed<>(key("a"), new SessionWindow(5, EARLY)), value("1"));
                store.put(new Windowed<>(key("a"), new SessionWindow(LATE, LATE)), value("2"));
            }
            task.versions.put(key("a"), value("1"), EARLY);
            task.versions.put(key("a"), null, EARLY + 10);
            task.versions.put(key("a"), value("2"), LATE);
            task.all.forEach(store -> store.commit(Map.of(CHANGELOG, 7L)));
        }
        if (args.length > 1) {
            try (Task task = new Task(instance)) {
                task.fixture.process(41);
                task.keyValues.getFirst().put(LONG_KEY, value("long"));
                task.windowsByTime.put(LONG_KEY, value("long"), LATE);
                task.all.forEach(store -> store.commit(Map.of(CHANGELOG, 7L)));
            }
        }
        GoldenArchive.pack(instance, Path.of(args[0]));
    }

    @Test
    void version1_keepsEntriesOffsetsAndPositions(@TempDir Path instance) throws IOException {
        GoldenArchive.unpack("state-00719bb2.zip", instance);
        assertComplete(instance);
        assertComplete(instance); // migrated
    }

    static Stream<String> archivesOfVersion2() throws IOException {
        return Stream.concat(Stream.of("state-v2.zip"), Releases.goldenFiles("state").stream())
                .filter(archive -> !archive.equals("state-00719bb2.zip"));
    }

    @ParameterizedTest
    @MethodSource("archivesOfVersion2")
    void version2_keepsEntriesOffsetsAndPositions(String archive, @TempDir Path instance)
            throws IOException {
        GoldenArchive.unpack(archive, instance);
        try (Task task = new Task(instance)) {
            task.fixture.process(41);
            assertThat(task.keyValues.getFirst().delete(LONG_KEY)).isEqualTo(value("long"));
            assertThat(entries(task.windowsByTime.fetchAll(LATE, LATE)))
                    .hasSize(2)
                    .last()
                    .asString()
                    .endsWith("=long");
            task.windowsByTime.put(LONG_KEY, null, LATE);
        }
        assertComplete(instance);
    }

    /** Version 1 stored them as they are; version 2 would take them for encoded long keys. */
    @Test
    void version1_keepsKeysUpToTheLimitOfTheEngine(@TempDir Path instance) throws IOException {
        GoldenArchive.unpack("state-00719bb2.zip", instance);
        List<Bytes> keys =
                List.of(key("z".repeat(65_487)), key("z".repeat(65_488)), key("z".repeat(65_535)));
        String bucket =
                requireNonNull(new TaskDirectory(instance.resolve("0_0")).bucketOf("PLAIN"));
        try (LogKV raw = LogKV.open(instance.resolve("logkv"))) {
            keys.forEach(key -> raw.bucket(bucket).put(key.get(), value("" + key.get().length)));
        }

        try (Task task = new Task(instance)) {
            for (Bytes key : keys) {
                assertThat(task.keyValues.getFirst().delete(key))
                        .isEqualTo(value("" + key.get().length));
            }
        }
        assertComplete(instance);
    }

    @Test
    void migration_thatStopsBeforeTheSwitch_isRepeated(@TempDir Path directory) throws IOException {
        Path instance = Files.createDirectory(directory.resolve("instance"));
        GoldenArchive.unpack("state-00719bb2.zip", instance);
        TaskFixture task = new TaskFixture(instance, "0_0");
        StateStore keepsItOpen = task.open(LogKVKeyValueStore.of("PLAIN", ValueFormat.PLAIN));
        Files.createDirectory(task.directory.resolve("logkv-stores/sessions-true~new"));

        assertThatThrownBy(
                        () -> task.open(LogKVStores.sessionStore("sessions-true", RETENTION).get()))
                .isInstanceOf(ProcessorStateException.class);
        Path crashed = TaskFixture.crash(instance, directory.resolve("crashed"));
        keepsItOpen.close();

        assertThat(bucketCount(crashed)).as("nine stores and the copy").isEqualTo(10);
        assertComplete(crashed);
        assertComplete(crashed);
        assertThat(bucketCount(crashed)).isEqualTo(9);
    }

    private static int bucketCount(Path instance) {
        try (LogKV raw = LogKV.open(instance.resolve("logkv"))) {
            return raw.bucketNames().size();
        }
    }

    private static void assertComplete(Path instance) {
        try (Task task = new Task(instance)) {
            for (StateStore store : task.all) {
                assertThat(store.committedOffset(CHANGELOG)).as(store.name()).isEqualTo(7);
                assertThat(store.getPosition())
                        .as(store.name())
                        .isEqualTo(Position.emptyPosition().withComponent("input", 0, 41));
            }
            for (KeyValueStore<Bytes, byte[]> store : task.keyValues) {
                assertThat(entries(store.all())).containsExactly("a=" + store.name());
                assertThat(store.get(key("a"))).isEqualTo(value(store.name()));
            }
            for (WindowStore<Bytes, byte[]> store : List.of(task.windows, task.windowsByTime)) {
                assertThat(entries(store.fetch(key("a"), 0, LATE)))
                        .containsExactly("1000000=1", "9000000=3");
                assertThat(entries(store.fetchAll(0, LATE)))
                        .containsExactly("[a@1000000/1001000]=1", "[a@9000000/9001000]=3");
            }
            assertThat(entries(task.duplicates.fetch(key("a"), 0, LATE)))
                    .containsExactly("1000000=1", "9000000=2", "9000000=3");
            for (SessionStore<Bytes, byte[]> store : task.sessions) {
                assertThat(entries(store.fetch(key("a"))))
                        .containsExactly("[a@5/1000000]=1", "[a@9000000/9000000]=2");
                assertThat(entries(store.findSessions(0, LATE)))
                        .isEqualTo(entries(store.fetch(key("a"))));
            }
            assertThat(task.versions.get(key("a"), EARLY + 9)).endsWith(value("1"));
            assertThat(task.versions.get(key("a"), EARLY + 10)).isNull();
            assertThat(task.versions.get(key("a"))).endsWith(value("2"));
        }
    }

    /** One open store of every layout. */
    private static final class Task implements AutoCloseable {
        final TaskFixture fixture;
        final List<StateStore> all = new ArrayList<>();
        final List<KeyValueStore<Bytes, byte[]>> keyValues = new ArrayList<>();
        final List<SessionStore<Bytes, byte[]>> sessions = new ArrayList<>();
        final WindowStore<Bytes, byte[]> windows;
        final WindowStore<Bytes, byte[]> windowsByTime;
        final WindowStore<Bytes, byte[]> duplicates;
        final VersionedBytesStore versions;

        Task(Path instance) {
            fixture = new TaskFixture(instance, "0_0");
            for (String format : List.of("PLAIN", "TIMESTAMPED", "HEADERS")) {
                keyValues.add(open(LogKVKeyValueStore.of(format, ValueFormat.valueOf(format))));
            }
            for (boolean byTime : List.of(false, true)) {
                sessions.add(
                        open(
                                SessionSupplier.of(
                                                "sessions-" + byTime,
                                                RETENTION,
                                                byTime,
                                                ValueFormat.PLAIN)
                                        .get()));
            }
            windows = windows("windows", false, false);
            windowsByTime = windows("windows-by-time", false, true);
            duplicates = windows("duplicates", true, false);
            versions =
                    (VersionedBytesStore)
                            open(LogKVStores.versionedKeyValueStore("versions", RETENTION).get());
        }

        private WindowStore<Bytes, byte[]> windows(
                String name, boolean retainDuplicates, boolean byTime) {
            return open(
                    WindowSupplier.of(
                                    name,
                                    RETENTION,
                                    Duration.ofSeconds(1),
                                    retainDuplicates,
                                    byTime ? WindowOrder.TIME : WindowOrder.KEY,
                                    ValueFormat.PLAIN)
                            .get());
        }

        private <S extends StateStore> S open(S store) {
            all.add(fixture.open(store));
            return store;
        }

        @Override
        public void close() {
            all.forEach(StateStore::close);
        }
    }
}
