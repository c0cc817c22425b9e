package dev.logkv.kafka.streams;

import static dev.logkv.build.Needs.Capability.REPLACING_OPEN_FILES;
import static dev.logkv.kafka.streams.TaskFixture.CHANGELOG;
import static dev.logkv.kafka.streams.TaskFixture.crash;
import static dev.logkv.kafka.streams.TaskFixture.entries;
import static dev.logkv.kafka.streams.TaskFixture.key;
import static dev.logkv.kafka.streams.TaskFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The contents of a state store after its task is reopened, removed or killed. */
@Tag("slow")
@Tag("portable")
class LifeCycleTest {

    private static final String[] EXACTLY_ONCE = {"processing.guarantee", "exactly_once_v2"};

    private static final String[] TRANSACTIONAL = {
        "processing.guarantee", "exactly_once_v2", "enable.transactional.statestores", "true"
    };

    private static final long HOUR = 3_600_000;

    /** Large enough to make the store flush when it closes. */
    private static final byte[] LARGE = new byte[2 << 20];

    @TempDir private Path directory;

    private Path instance;
    private Path crashed;

    @BeforeEach
    void makeInstance() throws IOException {
        instance = Files.createDirectory(directory.resolve("instance"));
        crashed = directory.resolve("crashed");
    }

    @AfterEach
    void nothingIsLeftOpen() {
        assertThat(SharedStore.find(instance)).isNull();
        assertThat(SharedStore.find(crashed)).isNull();
    }

    private static KeyValueStore<Bytes, byte[]> store(String name) {
        return LogKVStores.keyValueStore(name).get();
    }

    @Test
    void tasks_shareOneStore_untilTheLastIsClosed() {
        KeyValueStore<Bytes, byte[]> first = new TaskFixture(instance, "0_0").open(store("counts"));
        KeyValueStore<Bytes, byte[]> second =
                new TaskFixture(instance, "0_1").open(store("counts"));

        first.put(key("a"), value("first"));
        second.put(key("a"), value("second"));

        assertThat(shared().store().bucketNames()).hasSize(2);
        first.close();
        assertThatThrownBy(() -> first.get(key("a")))
                .isInstanceOf(InvalidStateStoreException.class);
        assertThat(second.get(key("a"))).isEqualTo(value("second"));
        second.close();
    }

    @Test
    void storeOfKilledInstance_isOpenedOnce_thoughKafkaStreamsLooksFirst() throws IOException {
        leaveLongLog();

        look();
        SharedStore looked = SharedStore.find(crashed);
        look();
        KeyValueStore<Bytes, byte[]> assigned =
                new TaskFixture(crashed, "0_0").open(store("counts"));

        assertThat(looked).isNotNull().isSameAs(SharedStore.find(crashed));
        assertThat(assigned.get(key("large"))).isEqualTo(LARGE);
        assigned.put(key("large"), LARGE); // so this was not a startup probe
        assigned.close();
    }

    @Test
    void storeThatNobodyOpensAfterTheLook_isClosed() throws IOException {
        leaveLongLog();

        look();
        SharedStore first = Objects.requireNonNull(SharedStore.find(crashed));
        look();
        first.closeUnused(1); // it was used since
        assertThat(SharedStore.find(crashed)).isSameAs(first);
        first.closeUnused(2);
        assertThat(SharedStore.find(crashed)).isNull();

        KeyValueStore<Bytes, byte[]> later = new TaskFixture(crashed, "0_0").open(store("counts"));
        assertThat(later.get(key("large"))).isEqualTo(LARGE);
        later.close();
    }

    @Test
    @Needs(REPLACING_OPEN_FILES)
    void directoryDeletedAfterTheLook_isNotUsedAgain() throws IOException {
        leaveLongLog();

        look();
        Utils.delete(crashed.toFile());
        KeyValueStore<Bytes, byte[]> again = new TaskFixture(crashed, "0_0").open(store("counts"));
        again.put(key("a"), value("1"));
        again.close();

        again = new TaskFixture(crashed, "0_0").open(store("counts"));
        assertThat(again.get(key("large"))).isNull();
        assertThat(again.get(key("a"))).isEqualTo(value("1"));
        again.close();
    }

    /** Creates the state that a killed instance leaves: a log that is slow to replay. */
    private void leaveLongLog() throws IOException {
        KeyValueStore<Bytes, byte[]> killed =
                new TaskFixture(instance, "0_0").open(store("counts"));
        killed.put(key("large"), LARGE);
        crash(instance, crashed);
        killed.close();
    }

    /** Opens and closes a state store, as Kafka Streams does when it starts. */
    private void look() {
        new TaskFixture(crashed, "0_0").open(store("counts")).close();
    }

    /** After a restart the operators have reset stream time, and treat the window as open. */
    @Test
    void windowThatHadExpired_isThereAfterARestart_untilTheTimeGoesOn() {
        WindowStore<Bytes, byte[]> before = new TaskFixture(instance, "0_0").open(windows());
        before.put(key("k"), value("3"), HOUR);
        before.put(key("x"), value("1"), 2 * HOUR + 2);
        assertThat(before.fetch(key("k"), HOUR)).isNull();
        before.close();

        WindowStore<Bytes, byte[]> after = new TaskFixture(instance, "0_0").open(windows());
        assertThat(after.fetch(key("k"), HOUR)).isEqualTo(value("3"));
        after.put(key("x"), value("2"), 2 * HOUR + 2);
        assertThat(after.fetch(key("k"), HOUR)).isNull();
        after.close();
    }

    /** As in Kafka's stores. Otherwise each late record would restart the window. */
    @Test
    void windowThatWasRemoved_takesLateRecordsAfterARestart_untilTheTimeGoesOn() {
        WindowStore<Bytes, byte[]> before = new TaskFixture(instance, "0_0").open(windows());
        before.put(key("x"), value("1"), 9 * HOUR);
        before.put(key("k"), value("1"), HOUR);
        assertThat(before.fetch(key("k"), HOUR)).isNull();
        before.commit(Map.of());
        before.close();

        WindowStore<Bytes, byte[]> after = new TaskFixture(instance, "0_0").open(windows());
        after.put(key("k"), value("1"), HOUR);
        assertThat(after.fetch(key("k"), HOUR)).isEqualTo(value("1"));
        after.put(key("x"), value("2"), 9 * HOUR);
        assertThat(after.fetch(key("k"), HOUR)).isNull();
        after.put(key("x"), value("2"), 9 * HOUR + 1);
        assertThat(shared().store().bucket(shared().store().bucketNames().getFirst()).first())
                .satisfies(entry -> assertThat(TimedKeys.sliceOf(entry.key())).isPositive());
        after.close();
    }

    @Test
    @Timeout(60)
    void allWindowsOfAKey_areFoundAfterARestart_withoutLookingIntoEachHourSince1970() {
        long time = 1L << 50;
        WindowStore<Bytes, byte[]> before = new TaskFixture(instance, "0_0").open(windows());
        before.put(key("k"), value("1"), time);
        before.put(key("k"), value("2"), time + HOUR);
        before.commit(Map.of());
        before.close();

        WindowStore<Bytes, byte[]> after = new TaskFixture(instance, "0_0").open(windows());
        assertThat(entries(after.fetch(key("k"), 0, Long.MAX_VALUE)))
                .containsExactly(time + "=1", time + HOUR + "=2");
        assertThat(entries(after.backwardFetch(key("k"), 0, Long.MAX_VALUE)))
                .containsExactly(time + HOUR + "=2", time + "=1");
        after.close();
    }

    private static WindowStore<Bytes, byte[]> windows() {
        Duration hour = Duration.ofMillis(HOUR);
        return LogKVStores.windowStore("windows", hour, hour, false).get();
    }

    @Test
    void iterator_doesNotMeetWhatIsWrittenMeanwhile() {
        for (String[] configuration : new String[][] {{}, TRANSACTIONAL}) {
            KeyValueStore<Bytes, byte[]> store =
                    new TaskFixture(instance, "0_0", configuration).open(store("retries"));
            store.put(key("a"), value("1"));
            store.put(key("b"), value("1"));
            int met = 0;
            try (KeyValueIterator<Bytes, byte[]> all = store.all()) {
                store.put(key("b1"), value("1"));
                while (met < 10 && all.hasNext()) {
                    all.next();
                    store.put(key("c" + ++met), value("1"));
                }
            }
            assertThat(met).isEqualTo(2);
            for (String written : List.of("a", "b", "b1", "c1", "c2")) {
                store.delete(key(written));
            }
            store.close();
        }
    }

    @Test
    void storeNamedLikeTheDraftOfAnother_isKept() {
        TaskFixture task = new TaskFixture(instance, "0_0");
        KeyValueStore<Bytes, byte[]> odd = task.open(store("counts.new"));
        odd.put(key("a"), value("1"));
        KeyValueStore<Bytes, byte[]> other = task.open(store("counts"));
        odd.close();
        other.close();

        odd = new TaskFixture(instance, "0_0").open(store("counts.new"));
        assertThat(odd.get(key("a"))).isEqualTo(value("1"));
        odd.close();
    }

    @Test
    void closedStore_comesBackWithEntriesOffsetsAndPosition() {
        TaskFixture task = new TaskFixture(instance, "0_0", EXACTLY_ONCE);
        KeyValueStore<Bytes, byte[]> store = task.open(store("counts"));
        task.process(41);
        store.put(key("a"), value("1"));
        store.commit(Map.of(CHANGELOG, 7L));
        store.close();

        KeyValueStore<Bytes, byte[]> again =
                new TaskFixture(instance, "0_0", EXACTLY_ONCE).open(store("counts"));

        assertThat(again.get(key("a"))).isEqualTo(value("1"));
        assertThat(again.committedOffset(CHANGELOG)).isEqualTo(7);
        assertThat(again.getPosition())
                .isEqualTo(Position.emptyPosition().withComponent("input", 0, 41));
        again.commit(Map.of());
        assertThat(again.committedOffset(CHANGELOG)).isNull();
        again.close();
    }

    @Test
    void offsetsOfAnotherStore_areNotBelieved() {
        KeyValueStore<Bytes, byte[]> store = new TaskFixture(instance, "0_0").open(store("counts"));

        store.commit(Map.of(CHANGELOG, 100L)); // from a preexisting file
        assertThat(store.committedOffset(CHANGELOG)).isEqualTo(CommitRecord.OFFSET_UNKNOWN);

        store.put(key("a"), value("1"));
        store.delete(key("a"));
        store.commit(Map.of(CHANGELOG, 101L));
        store.close();
        store = new TaskFixture(instance, "0_0").open(store("counts"));
        store.commit(Map.of(CHANGELOG, 101L));
        assertThat(store.committedOffset(CHANGELOG)).isEqualTo(101);
        store.close();
    }

    @Test
    void deletedTaskDirectory_takesTheEntriesWithIt() throws IOException {
        TaskFixture task = new TaskFixture(instance, "0_0");
        KeyValueStore<Bytes, byte[]> store = task.open(store("counts"));
        store.put(key("a"), value("1"));
        store.commit(Map.of(CHANGELOG, 7L));
        store.close();

        Utils.delete(task.directory.toFile());
        KeyValueStore<Bytes, byte[]> again = new TaskFixture(instance, "0_0").open(store("counts"));

        assertThat(again.get(key("a"))).isNull();
        assertThat(again.committedOffset(CHANGELOG)).isNull();
        assertThat(shared().store().bucketNames()).hasSize(1);
        again.close();
    }

    @Test
    @Needs(REPLACING_OPEN_FILES)
    void directoryDeletedUnderAnOpenStore_isNotUsedAgain() throws IOException {
        KeyValueStore<Bytes, byte[]> store = new TaskFixture(instance, "0_0").open(store("counts"));
        store.put(key("a"), value("1"));
        Utils.delete(instance.toFile());

        store.close();
        assertThat(SharedStore.find(instance)).isNull();
        store = new TaskFixture(instance, "0_0").open(store("counts"));
        assertThat(store.get(key("a"))).isNull();
        store.close();
    }

    @Test
    void cleaning_dropsOnlyBucketsOfDeletedTasks() throws IOException {
        TaskFixture moved = new TaskFixture(instance, "0_0");
        KeyValueStore<Bytes, byte[]> open = new TaskFixture(instance, "0_1").open(store("counts"));
        KeyValueStore<Bytes, byte[]> idle = new TaskFixture(instance, "0_2").open(store("counts"));
        idle.put(key("a"), value("idle"));
        idle.close();
        KeyValueStore<Bytes, byte[]> gone = moved.open(store("counts"));
        gone.put(key("a"), value("gone"));
        gone.close();

        shared().clean();
        assertThat(shared().store().bucketNames()).hasSize(3);
        Utils.delete(moved.directory.toFile());
        shared().clean();

        assertThat(shared().store().bucketNames())
                .hasSize(2)
                .noneMatch(bucket -> bucket.startsWith("0_0/"));
        open.close();
        idle = new TaskFixture(instance, "0_2").open(store("counts"));
        assertThat(idle.get(key("a"))).isEqualTo(value("idle"));
        idle.close();
    }

    @Test
    void crash_withoutExactlyOnce_losesNothing() {
        KeyValueStore<Bytes, byte[]> store = new TaskFixture(instance, "0_0").open(store("counts"));
        store.put(key("a"), value("1"));
        store.commit(Map.of(CHANGELOG, 7L));
        store.put(key("a"), value("2"));
        crash(instance, crashed);
        store.close();

        KeyValueStore<Bytes, byte[]> again = new TaskFixture(crashed, "0_0").open(store("counts"));

        assertThat(again.get(key("a"))).isEqualTo(value("2"));
        assertThat(again.committedOffset(CHANGELOG)).isEqualTo(7);
        again.close();
    }

    @Test
    void crash_withExactlyOnce_leavesAnEmptyStoreToRestore() {
        KeyValueStore<Bytes, byte[]> store =
                new TaskFixture(instance, "0_0", EXACTLY_ONCE).open(store("counts"));
        store.put(key("a"), value("1"));
        store.commit(Map.of(CHANGELOG, 7L));
        store.put(key("b"), value("aborted"));
        crash(instance, crashed);
        store.close();

        KeyValueStore<Bytes, byte[]> again =
                new TaskFixture(crashed, "0_0", EXACTLY_ONCE).open(store("counts"));

        assertThat(entries(again.all())).isEmpty();
        assertThat(again.committedOffset(CHANGELOG)).isNull();
        again.close();
    }

    @Test
    void crash_withExactlyOnceAfterTheLastCommit_losesNothing() {
        TaskFixture task = new TaskFixture(instance, "0_0", EXACTLY_ONCE);
        KeyValueStore<Bytes, byte[]> store = task.open(store("counts"));
        store.put(key("a"), value("1"));
        store.commit(Map.of(CHANGELOG, 7L));
        task.restore("counts", "b", "of a standby");
        crash(instance, crashed);
        store.close();

        KeyValueStore<Bytes, byte[]> again =
                new TaskFixture(crashed, "0_0", EXACTLY_ONCE).open(store("counts"));

        assertThat(entries(again.all())).containsExactly("a=1", "b=of a standby");
        assertThat(again.committedOffset(CHANGELOG)).isEqualTo(7);
        again.close();
    }

    @Test
    void crash_ofTransactionalStore_leavesTheLastCommit() {
        KeyValueStore<Bytes, byte[]> store =
                new TaskFixture(instance, "0_0", TRANSACTIONAL).open(store("counts"));
        store.put(key("a"), value("1"));
        store.put(key("b"), value("1"));
        store.commit(Map.of(CHANGELOG, 7L));
        store.put(key("a"), value("aborted"));
        store.delete(key("b"));
        store.put(key("c"), value("aborted"));
        assertThat(entries(store.all())).containsExactly("a=aborted", "c=aborted");
        crash(instance, crashed);
        store.close();

        KeyValueStore<Bytes, byte[]> again =
                new TaskFixture(crashed, "0_0", TRANSACTIONAL).open(store("counts"));

        assertThat(entries(again.all())).containsExactly("a=1", "b=1");
        assertThat(again.committedOffset(CHANGELOG)).isEqualTo(7);
        again.close();
    }

    private SharedStore shared() {
        return Objects.requireNonNull(SharedStore.find(instance));
    }
}
