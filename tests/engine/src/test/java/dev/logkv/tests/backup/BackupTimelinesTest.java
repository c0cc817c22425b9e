package dev.logkv.tests.backup;

import static dev.logkv.Durability.BUFFERED;
import static dev.logkv.Durability.SYNC;
import static dev.logkv.build.Utf8.bytes;
import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.StoreReader;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.DamagedStore;
import dev.logkv.tests.corruption.SmallTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests backups across timelines: stores that were repaired, replaced, or restored from a pruned
 * backup. Also covers pruning with corrupt metadata or a full disk.
 */
class BackupTimelinesTest {

    private static final Path COPY = Path.of("/copy");

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final BackupFixture home = new BackupFixture(fs);
    private int seed;

    private void write(BackupFixture store, int count) {
        store.write(++seed, count);
    }

    /** A repaired store's log starts like that of a new store, but it already has tables. */
    @Test
    void restore_ofARepairedStore_hasWhatWasRepaired() throws IOException {
        write(home, 20);
        home.driver.close();
        SimulatedAdmin.of(fs).repair(home.path, COPY, ProgressListener.NONE);
        home.backups().keepLog(COPY, 1 << 30);
        home.backups().create(COPY, ProgressListener.NONE);
        SimulatedStore store = open(COPY);
        put(store, "new");
        var expected = StoreReader.read(store.db(), home.history.keys());
        assertThat(expected.get("")).hasSizeGreaterThan(1);
        RestorePoint wanted = new RestorePoint.AtSequence(store.db().stats().sequence());
        put(store, "newer");
        store.db().flush();
        put(store, "newest");
        home.backups().create(COPY, ProgressListener.NONE);
        store.db().close();

        home.backups().restore(RESTORED, wanted, ProgressListener.NONE);
        SimulatedStore restored = open(RESTORED);
        assertThat(StoreReader.read(restored.db(), home.history.keys())).isEqualTo(expected);
        restored.db().close();
        BackupFixture.delete(fs, RESTORED);
        home.backups().prune(1); // drops the first backup, the base for that point
        assertThatThrownBy(() -> home.backups().restore(RESTORED, wanted, ProgressListener.NONE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the nearest later point is");
        fs.assertNothingLeaked();
    }

    private SimulatedStore open(Path path) {
        return SimulatedStore.open(
                fs,
                path,
                SmallTrees.OPTIONS,
                BackupFixture.SHAPE,
                BackupFixture.SEED,
                home.clock,
                Arena::allocate);
    }

    private static void put(SimulatedStore store, String key) {
        store.db().put(key.getBytes(StandardCharsets.UTF_8), new byte[] {'1'});
        store.clock().advance(1_000);
    }

    @Test
    void prune_withADamagedNewestBackup_keepsTheNewestThatCanBeRead() throws IOException {
        for (int i = 0; i < 3; i++) {
            write(home, 10);
            home.create();
        }
        SortedMap<String, byte[]> files = DamagedStore.filesOf(fs, BACKUPS);
        requireNonNull(files.get(chunkOf(3, files)))[100] ^= 1;
        BackupFixture.delete(fs, BACKUPS);
        DamagedStore.write(fs, BACKUPS, files);

        assertThat(home.backups().prune(1).backups()).isOne();
        home.check(new RestorePoint.OfBackup(2));
        write(home, 10);
        home.create();
        assertThat(home.backups().prune(1).backups()).isEqualTo(2);
        home.check(new RestorePoint.Newest());
        assertThat(home.backups().verify(ProgressListener.NONE).isSound()).isTrue();
        home.close();
    }

    /** The corrupt metadata file may later be recovered from another copy of the repository. */
    @Test
    void create_whileABackupCannotBeRead_leavesWhatThatOneNeeds() throws IOException {
        write(home, 3);
        long first = home.create().sequence();
        home.backups().restore(COPY, new RestorePoint.Newest(), ProgressListener.NONE);
        write(home, 3);
        home.create();
        SortedMap<String, byte[]> files = DamagedStore.filesOf(fs, BACKUPS);
        String name = chunkOf(2, files);
        byte[] whole = requireNonNull(files.get(name));
        byte[] damaged = whole.clone();
        damaged[100] ^= 1;
        replace(name, damaged);
        History history = home.history.upTo(home.history.pointOf(first));
        BackupFixture copy = new BackupFixture(fs, COPY, history, home.clock, 9);
        write(copy, 3);
        copy.adopt();
        copy.check(new RestorePoint.Newest());

        replace(name, whole);
        home.check(new RestorePoint.OfBackup(2));
        copy.driver.close();
        home.close();
    }

    private static String chunkOf(int backup, SortedMap<String, byte[]> files) {
        return files.keySet().stream()
                .filter(name -> name.matches("0+" + backup + "-.*\\.backup"))
                .findFirst()
                .orElseThrow();
    }

    private void replace(String name, byte[] content) throws IOException {
        SortedMap<String, byte[]> files = DamagedStore.filesOf(fs, BACKUPS);
        files.put(name, content);
        BackupFixture.delete(fs, BACKUPS);
        DamagedStore.write(fs, BACKUPS, files);
    }

    /** Pruning must work without free space, since it is how users reclaim space. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void prune_onAFullDevice_makesRoom(boolean hasFilePerBackup) throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        for (int i = 0; i < 4; i++) {
            write(home, 20);
            home.driver.perform(new StoreAction.Flush());
            write(home, 2);
            home.create();
        }
        if (hasFilePerBackup) { // as releases up to 0.3.0 wrote them
            SortedMap<String, byte[]> files = DamagedStore.filesOf(fs, BACKUPS);
            files.keySet().removeIf(name -> name.startsWith("head-"));
            for (int backup = 1; backup <= 4; backup++) {
                String chunk = chunkOf(backup, files);
                files.put(chunk.replaceFirst("-.*", ".backup"), files.remove(chunk));
            }
            BackupFixture.delete(fs, BACKUPS);
            DamagedStore.write(fs, BACKUPS, files);
        }
        try (Directory directory = fs.openDirectory(BACKUPS)) {
            fs.limit(directory.deviceBytes() - directory.freeBytes());
            assertThat(directory.freeBytes()).isZero();
        }
        for (int keep = 3; keep > 0; keep--) {
            assertThat(home.backups().prune(keep).bytes()).isPositive();
        }
        fs.limit(Long.MAX_VALUE);
        Backup.Verified verified = home.backups().verify(ProgressListener.NONE);
        assertThat(verified.problems()).isEmpty();
        assertThat(verified.sound()).containsExactly(4L);
        assertThat(home.backups().prune(1).bytes()).as("left for a later prune").isZero();
        home.check(new RestorePoint.Newest());
        assertThat(home.create().number()).isEqualTo(5);
        home.close();
    }

    @Test
    void restore_afterTheClockWasSetBack_hasEverySequenceNumber() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        home.create();
        for (int i = 0; i < 30; i++) {
            home.driver.perform(new StoreAction.Create("b" + i % 3));
            write(home, 1);
            if (i % 7 == 3) {
                home.clock.set(home.clock.millis() - 400_000);
                home.driver.perform(new StoreAction.Flush());
                home.driver.perform(new StoreAction.Reopen());
                home.create();
            }
            home.driver.perform(new StoreAction.Drop("b" + i % 3));
        }
        home.create();
        Backup.Span span = home.backups().list().spans().getFirst();
        assertThat(span.firstSequence()).isZero();
        for (long sequence = 0; sequence <= span.lastSequence(); sequence++) {
            if (home.history.pointOf(sequence) >= 0) {
                assertThat(home.check(new RestorePoint.AtSequence(sequence)).sequence())
                        .isEqualTo(sequence);
            }
        }
        home.close();
    }

    /** The names of deleted files may be reused for different content. */
    @Test
    void create_ofAStoreFromADeletedBackup_bringsNothingBackThatIsGone() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        write(home, 20);
        home.driver.perform(new StoreAction.Flush());
        write(home, 3);
        long first = home.create().sequence();
        home.backups().restore(COPY, new RestorePoint.Newest(), ProgressListener.NONE);
        write(home, 30);
        home.driver.perform(new StoreAction.Flush());
        write(home, 3);
        home.create();
        home.backups().prune(1);
        BackupFixture copy =
                new BackupFixture(
                        fs, COPY, home.history.upTo(home.history.pointOf(first)), home.clock, 9);
        write(copy, 2);
        copy.adopt();
        write(home, 3);
        home.adopt();

        assertThat(home.backups().verify(ProgressListener.NONE).problems()).isEmpty();
        home.check(new RestorePoint.OfBackup(2));
        copy.check(new RestorePoint.OfBackup(3));
        home.check(new RestorePoint.OfBackup(4));
        copy.driver.close();
        home.close();
    }

    @Test
    void follow_aStoreThatIsReplacedByAnother_isRefused_andKeepsTheBackups() throws IOException {
        write(home, 20);
        assertThatThrownBy(() ->
                        home.backups()
                                .follow(
                                        home.path,
                                        Duration.ofMinutes(1),
                                        1,
                                        ignored -> replaceByAnother(),
                                        ProgressListener.NONE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("has backups of another store");
        assertThat(DamagedStore.filesOf(fs, home.path).keySet())
                .as("it keeps its log for nobody")
                .isNotEmpty()
                .noneMatch(name -> name.endsWith(".hold"));
        home.check(new RestorePoint.Newest());
        fs.assertNothingLeaked();
    }

    private boolean replaceByAnother() {
        home.driver.close();
        deleteFiles();
        BackupFixture other = new BackupFixture(fs, home.path, new History(), home.clock, 9);
        write(other, 3);
        other.driver.close();
        return true;
    }

    private void deleteFiles() {
        try (Directory directory = fs.openDirectory(home.path)) {
            for (String name : directory.list()) {
                directory.delete(name);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In the log, the two bulk loads differ only in their timestamps. */
    @Test
    void restore_afterABulkLoad_hasThisOne_andNotThatOfAnotherCopy() throws IOException {
        home.driver.db().load(load -> load.put(bytes("a"), bytes("0")));
        home.clock.advance(1_000);
        long begin = home.create().number();
        home.driver.close();
        long wanted = loadIntoCopy(begin, "first");
        loadIntoCopy(begin, "second");

        home.backups()
                .restore(RESTORED, new RestorePoint.AtSequence(wanted), 2, ProgressListener.NONE);
        SimulatedStore restored = open(RESTORED);
        assertThat(restored.db().get(bytes("b"))).isEqualTo(bytes("first"));
        assertThat(restored.db().get(bytes("after"))).isEqualTo(bytes("1"));
        restored.db().close();
        fs.assertNothingLeaked();
    }

    /**
     * Restores a backup, bulk-loads a value and backs up again; returns the last sequence number.
     */
    private long loadIntoCopy(long backup, String value) throws IOException {
        home.backups().restore(COPY, new RestorePoint.OfBackup(backup), ProgressListener.NONE);
        SimulatedStore copy = open(COPY);
        copy.db().load(load -> load.put(bytes("b"), bytes(value)));
        copy.clock().advance(1_000);
        put(copy, "after");
        long last = home.backups().create(COPY, ProgressListener.NONE).sequence();
        copy.db().close();
        BackupFixture.delete(fs, COPY);
        return last;
    }

    @Test
    void follow_whileAWriteIsNotDurable_doesNotClaimItsMoment() throws IOException {
        write(home, 5);
        long[] written = new long[1];
        home.backups()
                .follow(
                        home.path,
                        Duration.ofHours(1),
                        9,
                        ignored -> {
                            if (written[0] > 0) {
                                return false;
                            }
                            putAll(home, "a", 3);
                            home.clock.advance(1_000);
                            written[0] = home.clock.millis();
                            home.driver.perform(StoreAction.write(Change.put("k", "b"), BUFFERED));
                            home.clock.advance(1_000);
                            return true;
                        },
                        ProgressListener.NONE);

        home.check(new RestorePoint.AtTime(written[0] - 1));
        assertThatThrownBy(() -> home.check(new RestorePoint.AtTime(written[0])))
                .isInstanceOf(IllegalArgumentException.class);
        home.close();
    }

    /** All values have the same length, so both stores have their records at the same offsets. */
    @Test
    void follow_aStoreThatIsRestoredInItsPlace_goesOnWithThatOne() throws IOException {
        putAll(home, "a", 10);
        long wanted = home.create().sequence();
        List<BackupFixture> stores = new ArrayList<>(List.of(home));
        int[] cycles = {0};
        home.backups()
                .follow(
                        home.path,
                        Duration.ofHours(1),
                        9,
                        ignored -> {
                            putAll(stores.getLast(), "b", 3);
                            if (++cycles[0] == 3) {
                                stores.add(restoreInPlace(wanted));
                                putAll(stores.getLast(), "c", 15);
                            }
                            home.clock.advance(20_000);
                            return cycles[0] < 9;
                        },
                        ProgressListener.NONE);
        assertThat(home.backups().verify(ProgressListener.NONE).problems()).isEmpty();
        BackupFixture restored = stores.getLast();
        assertThat(home.backups().list().backups())
                .extracting(Backup.Entry::line)
                .containsExactly(1, 1, 2);
        assertThat(restored.check(new RestorePoint.Newest()).sequence()).isGreaterThan(wanted + 15);
        home.check(new RestorePoint.OfBackup(2));
        restored.driver.close();
        fs.assertNothingLeaked();
    }

    /** A copy has none of the holds of the original. */
    @Test
    void follow_aStoreThatIsReplacedByItsCopy_hasThatKeepItsLog() throws IOException {
        write(home, 5);
        List<BackupFixture> stores = new ArrayList<>(List.of(home));
        int[] cycles = {0};
        home.backups()
                .follow(
                        home.path,
                        Duration.ofHours(1),
                        99,
                        ignored -> {
                            if (++cycles[0] == 2) {
                                stores.add(replaceByCopy());
                            }
                            for (int i = 0; i < 3; i++) {
                                write(stores.getLast(), 3);
                                stores.getLast().driver.perform(new StoreAction.Flush());
                            }
                            return cycles[0] < 6;
                        },
                        ProgressListener.NONE);

        assertThat(home.backups().list().spans()).extracting(Backup.Span::line).hasSize(2);
        stores.getLast().driver.close();
        fs.assertNothingLeaked();
    }

    private BackupFixture replaceByCopy() {
        home.driver.db().checkpoint(COPY);
        home.driver.close();
        deleteFiles();
        try {
            DamagedStore.write(fs, home.path, DamagedStore.filesOf(fs, COPY));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        History history = home.history.upTo(home.history.acknowledged());
        return new BackupFixture(fs, home.path, history, home.clock, 9);
    }

    private static void putAll(BackupFixture store, String value, int count) {
        for (int i = 0; i < count; i++) {
            store.driver.perform(StoreAction.write(Change.put("k" + i % 10, value + i % 10), SYNC));
        }
    }

    private BackupFixture restoreInPlace(long sequence) {
        home.driver.close();
        deleteFiles();
        home.backups()
                .restore(home.path, new RestorePoint.AtSequence(sequence), ProgressListener.NONE);
        History history = home.history.upTo(home.history.pointOf(sequence));
        return new BackupFixture(fs, home.path, history, home.clock, 9);
    }
}
