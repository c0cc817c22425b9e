package dev.logkv.tests.backup;

import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.Durability;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.DamagedStore;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests backup and restore with diverged copies, multiple timelines, corrupt files, I/O errors and
 * gaps in the log.
 */
@Tag("slow")
@Tag("portable")
class BackupTest {

    private static final Path COPY = Path.of("/copy");

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final BackupFixture home = new BackupFixture(fs);
    private int seed;

    private void write(BackupFixture store, int count) {
        store.write(++seed, count);
    }

    private void flush(BackupFixture store) {
        store.driver.perform(new StoreAction.Flush());
    }

    /** As after an accidental deletion: restore an earlier point in time and continue writing. */
    @Test
    void create_ofARestoredStore_goesOnInAnotherLine_whichIsTheOneThatCounts() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        home.create();
        write(home, 20);
        flush(home);
        write(home, 5);
        home.create();
        write(home, 15);
        long regretted = home.create().sequence();
        long wanted = home.history.sequence(27);
        home.driver.close();
        home.backups().restore(COPY, new RestorePoint.AtSequence(wanted), ProgressListener.NONE);

        BackupFixture again = new BackupFixture(fs, COPY, home.history.upTo(27), home.clock, 9);
        long back = home.clock.millis();
        home.clock.advance(1_000);
        write(again, 3);
        again.create(); // the store keeps its log from here on
        write(again, 27);
        flush(again);
        long last = again.create().sequence();

        Backup.Listing listing = again.backups().list();
        assertThat(listing.backups()).extracting(Backup.Entry::line).containsExactly(1, 1, 1, 2, 2);
        assertThat(listing.spans()).extracting(Backup.Span::line).containsExactly(2, 1);
        assertThat(again.check(new RestorePoint.Newest()).sequence()).isEqualTo(last);
        assertThat(again.check(new RestorePoint.AtTime(back)).sequence()).isEqualTo(wanted);
        for (long sequence = 1; sequence <= last; sequence++) {
            assertThat(again.check(new RestorePoint.AtSequence(sequence)).sequence())
                    .isEqualTo(sequence);
        }
        assertThat(home.check(new RestorePoint.OfBackup(3)).sequence()).isEqualTo(regretted);
        home.driver.open();
        again.driver.close();
        home.close();
    }

    /** Both have the same store id, sequence numbers and file names. */
    @Test
    void create_ofAStoreAndItsDivergedCopy_keepsThemApart() throws IOException {
        write(home, 20);
        flush(home);
        write(home, 5);
        home.create();
        home.driver.close();
        DamagedStore.write(fs, COPY, DamagedStore.filesOf(fs, home.path));
        home.driver.open();
        BackupFixture copy =
                new BackupFixture(
                        fs, COPY, home.history.upTo(home.history.acknowledged()), home.clock, 9);
        for (int i = 0; i < 3; i++) {
            write(home, 7);
            write(copy, 7);
            home.adopt();
            copy.adopt();
            flush(home);
            flush(copy);
            home.adopt();
            copy.adopt();
        }
        for (int number = 1; number < 14; number++) {
            (number % 2 == 0 ? home : copy).check(new RestorePoint.OfBackup(number));
        }
        assertThat(home.backups().verify(ProgressListener.NONE).isSound()).isTrue();
        copy.driver.close();
        home.close();
    }

    /** A backup contains only the header of a segment without records. */
    @Test
    void create_ofACopy_leavesTheSegmentThatTheOriginalHasJustBegun() throws IOException {
        write(home, 3);
        long first = home.create().sequence();
        home.backups().restore(COPY, new RestorePoint.Newest(), ProgressListener.NONE);
        BackupFixture copy =
                new BackupFixture(
                        fs, COPY, home.history.upTo(home.history.pointOf(first)), home.clock, 9);
        write(home, 5);
        flush(home);
        long last = home.create().sequence();
        write(copy, 2);
        flush(copy);
        write(copy, 1);
        copy.adopt();

        assertThat(home.check(new RestorePoint.OfBackup(2)).sequence()).isEqualTo(last);
        copy.check(new RestorePoint.OfBackup(3));
        copy.driver.close();
        home.close();
    }

    /** Each file of the repository in turn gets a flipped bit, is truncated, and is deleted. */
    @Test
    void damage_inAnyFile_isNamed_andIsNeverRestored() throws IOException {
        write(home, 30);
        flush(home);
        write(home, 5);
        home.create();
        write(home, 30);
        home.driver.perform(new StoreAction.Compact());
        write(home, 5);
        long last = home.create().sequence();
        home.driver.close();
        SortedMap<String, byte[]> files = DamagedStore.filesOf(fs, BACKUPS);
        Set<String> kinds = new HashSet<>();
        for (String name : files.headMap("SEAL").keySet()) { // RepositoryLossTest has the head
            kinds.add(name.substring(name.indexOf('.')));
            byte[] content = requireNonNull(files.get(name));
            byte[] flipped = content.clone();
            flipped[content.length / 3] ^= 4;
            check(changed(files, name, flipped), name, last);
            check(changed(files, name, Arrays.copyOf(content, 50)), name, last);
            check(changed(files, name, null), name, last);
        }
        assertThat(kinds).containsExactlyInAnyOrder(".backup", ".log", ".table", ".values");
        home.close();
    }

    private static SortedMap<String, byte[]> changed(
            SortedMap<String, byte[]> files, String name, byte @Nullable [] content) {
        SortedMap<String, byte[]> changed = new TreeMap<>(files);
        if (content == null) {
            changed.remove(name);
        } else {
            changed.put(name, content);
        }
        return changed;
    }

    private void check(SortedMap<String, byte[]> files, String damaged, long last)
            throws IOException {

        try (SimulatedFileSystem other = fs.another()) {
            DamagedStore.write(other, BACKUPS, files);
            Backup.Verified verified = home.backups(other).verify(ProgressListener.NONE);
            assertThat(verified.problems()).extracting(Backup.Problem::file).contains(damaged);
            for (long number = 1; number <= 2; number++) {
                if (verified.sound().contains(number)) {
                    home.check(other, new RestorePoint.OfBackup(number));
                } else {
                    assertRefused(other, new RestorePoint.OfBackup(number), damaged);
                }
            }
            if (verified.isSound()) {
                assertThat(home.check(other, new RestorePoint.Newest()).sequence()).isEqualTo(last);
            }
            DamagedStore.assertSame(files, DamagedStore.filesOf(other, BACKUPS));
            other.assertNothingLeaked();
        }
    }

    private void assertRefused(SimulatedFileSystem other, RestorePoint moment, String damaged) {
        assertThatThrownBy(
                        () -> home.backups(other).restore(RESTORED, moment, ProgressListener.NONE))
                .isInstanceOf(LogKVException.Corruption.class)
                .hasMessageContaining(damaged);
        assertThat(other.isDirectory(RESTORED)).isFalse();
    }

    @Test
    void create_ofADamagedStore_isRefused_andLeavesTheEarlierBackups() throws IOException {
        write(home, 20);
        flush(home);
        home.create();
        write(home, 20);
        flush(home);
        home.driver.close();
        SortedMap<String, byte[]> before = DamagedStore.filesOf(fs, BACKUPS);
        SortedMap<String, byte[]> store = DamagedStore.filesOf(fs, home.path);
        String table =
                store.keySet().stream()
                        .filter(name -> TableFiles.number(name).isPresent())
                        .toList()
                        .getLast();
        requireNonNull(store.get(table))[100] ^= 1;
        BackupFixture.delete(fs, home.path);
        DamagedStore.write(fs, home.path, store);

        assertThatThrownBy(home::create)
                .isInstanceOf(LogKVException.Corruption.class)
                .hasMessageContaining(table);
        SortedMap<String, byte[]> after = DamagedStore.filesOf(fs, BACKUPS);
        assertThat(after).containsAllEntriesOf(before);
        assertThat(after.keySet()).noneMatch(name -> name.endsWith(".tmp"));
        home.check(new RestorePoint.Newest());
        fs.assertNothingLeaked();
    }

    @Test
    void create_afterAnInterruptedOne_copiesNoTableAgain() {
        write(home, 60);
        home.driver.perform(new StoreAction.Compact());
        fs.faults()
                .failOnce(
                        EnumSet.of(FileOperation.RENAME), ".*backup.tmp", 1, Faults.Kind.IO_ERROR);
        assertThatThrownBy(home::create).isInstanceOf(LogKVException.Io.class);
        long writes = fs.count(FileOperation.WRITE);
        Backup.Created made = home.create();
        assertThat(fs.count(FileOperation.WRITE) - writes)
                .as("the backup's own file, the head and the seal")
                .isEqualTo(3);
        assertThat(made.sharedBytes()).isGreaterThan(made.newBytes());
        home.close();
    }

    @Test
    void create_fillsTheDevice_leavesOnlyTheEarlierBackups() throws IOException {
        write(home, 20);
        long first = home.create().sequence();
        SortedMap<String, byte[]> before = DamagedStore.filesOf(fs, BACKUPS);
        write(home, 60);
        home.driver.perform(new StoreAction.Compact());
        try (Directory directory = fs.openDirectoryForReading(BACKUPS)) {
            fs.limit(directory.deviceBytes() - directory.freeBytes() + 3_000);
        }

        assertThatThrownBy(home::create)
                .isInstanceOf(LogKVException.Io.class)
                .hasMessageContaining("only a larger quota or disk helps");

        fs.limit(Long.MAX_VALUE);
        assertThat(DamagedStore.filesOf(fs, BACKUPS).keySet()).isEqualTo(before.keySet());
        assertThat(home.check(new RestorePoint.OfBackup(1)).sequence()).isEqualTo(first);
        home.close();
    }

    /** Simulates a user with read-only access, or a store on a read-only medium. */
    @Test
    void create_ofAStoreThatCannotBeWrittenTo_isDone_andTheStoreKeepsItsLog() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        write(home, 5);
        fs.faults()
                .failOnce(EnumSet.of(FileOperation.CREATE), ".*hold.tmp", 1, Faults.Kind.IO_ERROR);
        long first = home.create().sequence();
        write(home, 5);
        flush(home);
        write(home, 5);
        home.create();

        assertThat(home.backups().list().spans()).hasSize(1);
        assertThat(home.check(new RestorePoint.OfBackup(1)).sequence()).isEqualTo(first);
        home.close();
    }

    /** Without {@code keepLog}, the store does not retain the log between backups. */
    @Test
    void restore_ofAMomentBetweenTwoBackups_isRefusedWithTheNearestOnes() throws IOException {
        write(home, 10);
        long before = home.create().sequence();
        write(home, 20);
        flush(home);
        write(home, 20);
        flush(home);
        write(home, 3);
        home.create();
        List<Backup.Span> spans = home.backups().list().spans();
        assertThat(spans).hasSize(2);
        long after = spans.getFirst().firstSequence();
        assertThatThrownBy(() -> home.check(new RestorePoint.AtSequence(before + 5)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(
                        "earlier point is %s, sequence number %s", spans.get(1).last(), before)
                .hasMessageContaining(
                        "later point is %s, sequence number %s", spans.get(0).first(), after);
        home.check(new RestorePoint.AtSequence(before));
        home.check(new RestorePoint.AtSequence(after));
        home.close();
    }

    @Test
    void backups_ofAnotherStore_areRefused() {
        write(home, 3);
        home.create();
        BackupFixture other = new BackupFixture(fs, COPY, new History(), home.clock, 9);
        assertThatThrownBy(other::create)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("has backups of another store");
        other.driver.close();
        home.close();
    }

    /** Corrupts the log file that later backups append to. */
    @Test
    void create_afterDamageToTheLogOfTheBackups_mendsIt() throws IOException {
        write(home, 30);
        home.create();
        try (Directory backups = fs.openDirectory(BackupFixture.BACKUPS)) {
            String log =
                    backups.list().stream()
                            .filter(name -> name.endsWith(".log"))
                            .toList()
                            .getLast();
            try (StoreFile file = backups.open(log)) {
                file.write(file.size() / 2, MemorySegment.ofArray(new byte[] {1, 2, 3, 4}));
            }
        }
        assertThat(home.backups().verify(ProgressListener.NONE).sound()).isEmpty();
        home.create();
        assertThat(home.backups().verify(ProgressListener.NONE).sound()).containsExactly(1L, 2L);
        write(home, 5);
        long last = home.create().sequence();
        assertThat(home.check(new RestorePoint.Newest()).sequence()).isEqualTo(last);
        home.close();
    }

    @Test
    void restore_ofAMomentInAnotherLine_needsItsNumber() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        write(home, 10);
        home.create();
        write(home, 10);
        long later = home.create().sequence();
        long early = home.history.sequence(12);
        home.driver.close();
        home.backups().restore(COPY, new RestorePoint.AtSequence(early), ProgressListener.NONE);
        BackupFixture again = new BackupFixture(fs, COPY, home.history.upTo(12), home.clock, 9);
        write(again, 2);
        again.create();
        home.driver.open();

        RestorePoint wanted = new RestorePoint.AtSequence(later);
        Path path = BackupFixture.RESTORED;
        assertThatThrownBy(() -> home.backups().restore(path, wanted, 2, ProgressListener.NONE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("do not cover sequence number " + later);
        assertThatThrownBy(() -> home.backups().restore(path, wanted, 3, ProgressListener.NONE))
                .hasMessageContaining("there is no timeline 3");
        home.backups().restore(path, wanted, 1, ProgressListener.NONE);
        home.checkRestored(fs, later);
        BackupFixture.delete(fs, path);
        again.driver.close();
        home.close();
    }

    /** The copy's backups also have the original timeline in their history. */
    @Test
    void restore_ofAMomentInALineThatACopyHasContinued_findsIt() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        write(home, 10);
        home.create();
        write(home, 10);
        home.driver.perform(StoreAction.write(Change.put("k", "v"), Durability.BUFFERED));
        long last = home.create().sequence();
        home.driver.close();
        home.backups().restore(COPY, new RestorePoint.Newest(), ProgressListener.NONE);
        BackupFixture again =
                new BackupFixture(
                        fs, COPY, home.history.upTo(home.history.pointOf(last)), home.clock, 9);
        write(again, 2);
        again.create();
        home.driver.open();

        long wanted = home.history.sequence(12);
        Path path = BackupFixture.RESTORED;
        home.backups().restore(path, new RestorePoint.AtSequence(wanted), 1, ProgressListener.NONE);
        home.checkRestored(fs, wanted);
        BackupFixture.delete(fs, path);
        again.driver.close();
        home.close();
    }
}
