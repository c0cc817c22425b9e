package dev.logkv.tests.backup;

import static dev.logkv.Durability.SYNC;
import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.WorkloadScript;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.DamagedStore;
import dev.logkv.tests.support.OtherProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests two processes that share a backup repository. One does all of its work between two file
 * system calls of the other, at each such point in turn.
 */
@Tag("slow")
class BackupsAtOnceTest {

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final BackupFixture home = new BackupFixture(fs);
    private final WorkloadScript script = new WorkloadScript(5, 20);

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            home.driver.perform(StoreAction.write(script.change("", 20, 900), SYNC));
        }
        home.clock.advance(60_000);
    }

    private BackupRepository interrupted(OtherProcess other) {
        return home.backups(other.on(fs));
    }

    /** The newest backup must contain every write that preceded the start of any backup. */
    @Test
    void create_whileAnotherProcessMakesABackup_neverLeavesAnOlderStateAsTheNewest()
            throws IOException {
        boolean isMet = true;
        for (int nth = 1; isMet; nth++) {
            write(1);
            OtherProcess other =
                    new OtherProcess(
                            nth,
                            () -> {
                                write(2);
                                try {
                                    home.create();
                                } catch (LogKVException.Locked e) {
                                    // the interrupted process holds the lock
                                }
                            });
            try {
                interrupted(other).create(home.path, ProgressListener.NONE);
            } catch (LogKVException.Locked e) {
                assertThat(other.hasRun()).isTrue();
            }
            isMet = other.hasRun();
            Backup.Listing listing = home.backups().list();
            assertThat(listing.backups())
                    .as("call %s", nth)
                    .extracting(Backup.Entry::sequence)
                    .isSorted();
            home.backups().prune(2);
        }
        home.check(new RestorePoint.Newest());
        home.close();
    }

    /** Verification takes no lock. */
    @Test
    void verify_whileAnotherProcessMakesBackupsAndDeletesThem_findsNoDamage() throws IOException {
        boolean isMet = true;
        write(20);
        home.create();
        for (int nth = 1; isMet; nth++) {
            write(3);
            home.driver.perform(new StoreAction.Flush());
            home.create();
            OtherProcess other =
                    new OtherProcess(
                            nth,
                            () -> {
                                write(20);
                                home.driver.perform(new StoreAction.Compact());
                                home.create();
                                home.backups().prune(2);
                            });
            Backup.Verified verified = interrupted(other).verify(ProgressListener.NONE);
            isMet = other.hasRun();
            assertThat(verified.problems()).as("call %s", nth).isEmpty();
            assertThat(verified.sound()).as("call %s", nth).isNotEmpty();
        }
        home.close();
    }

    /** A deleted file may reappear under the same name, from another timeline. */
    @Test
    void restore_whileAnotherProcessReplacesFiles_succeedsOnceItHasBegun() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        write(10);
        home.driver.perform(new StoreAction.Flush());
        write(3);
        long first = home.create().sequence();
        Path copied = Path.of("/copy");
        RestorePoint earlier = new RestorePoint.AtSequence(first - 2);
        home.backups().restore(copied, earlier, ProgressListener.NONE);
        History history = home.history.upTo(home.history.pointOf(first - 2));
        BackupFixture copy = new BackupFixture(fs, copied, history, home.clock, 9);
        for (int i = 0; i < 5; i++) {
            copy.driver.perform(StoreAction.write(script.change("", 300, 400), SYNC));
        }
        copy.driver.close();
        SortedMap<String, byte[]> before = DamagedStore.filesOf(fs, BACKUPS);
        boolean isMet = true;
        int failed = 0;
        for (int nth = 1; isMet; nth++) {
            OtherProcess other =
                    new OtherProcess(
                            nth,
                            () -> {
                                write(10);
                                home.driver.perform(new StoreAction.Compact());
                                home.create();
                                home.backups().prune(1);
                                copy.adopt();
                            });
            try {
                Backup.Restored restored =
                        interrupted(other)
                                .restore(
                                        RESTORED,
                                        new RestorePoint.OfBackup(1),
                                        ProgressListener.NONE);
                assertThat(restored.sequence()).isEqualTo(first);
                home.checkRestored(fs, first);
                BackupFixture.delete(fs, RESTORED);
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessage("there is no backup 1");
                failed++;
                assertThat(fs.isDirectory(RESTORED)).isFalse();
            }
            isMet = other.hasRun();
            BackupFixture.delete(fs, BACKUPS);
            DamagedStore.write(fs, BACKUPS, before);
        }
        assertThat(failed).isPositive();
        home.close();
    }
}
