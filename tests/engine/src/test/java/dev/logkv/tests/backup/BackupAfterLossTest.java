package dev.logkv.tests.backup;

import static dev.logkv.Durability.BUFFERED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.SmallTrees;
import java.lang.foreign.Arena;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backups taken after a power loss, before the store has been reopened and recovered. */
@Tag("slow")
@Tag("portable")
class BackupAfterLossTest {

    private static final int SEEDS = 20;

    private final VirtualClock clock = new VirtualClock();

    private SimulatedStore open(SimulatedFileSystem fs) {
        return SimulatedStore.open(
                fs,
                SimulatedStore.PATH,
                SmallTrees.OPTIONS,
                BackupFixture.SHAPE,
                1,
                clock,
                Arena::allocate);
    }

    private BackupRepository backups(SimulatedFileSystem fs) {
        return new BackupRepository(
                fs,
                new SimulatedScheduler(1, clock),
                clock,
                new RepositorySite.Local(BackupFixture.BACKUPS));
    }

    private void create(SimulatedFileSystem fs) {
        backups(fs).create(SimulatedStore.PATH, ProgressListener.NONE);
    }

    /** The log may have lost flushed records, and also the header of its last segment. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void create_beforeTheStoreIsOpened_hasAllThatTheStoreHasKept(boolean isKept) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SimulatedFileSystem fs = SimulatedFileSystem.crashable(CrashOptions.of(seed, 3));
            SimulatedStore store = open(fs);
            if (isKept) {
                backups(fs).keepLog(SimulatedStore.PATH, 1 << 30);
            }
            write(store, random);
            create(fs);
            for (int i = random.nextInt(1, 5); i > 0; i--) {
                write(store, random);
                store.db().flush();
            }
            SimulatedFileSystem left =
                    fs.boundary("loss").powerLoss().openCrashable(CrashOptions.of(seed, 3));
            store.db().close();
            fs.close();

            create(left);
            store = open(left);
            write(store, random);
            create(left);
            if (isKept) {
                assertThat(backups(left).list().spans()).as("seed %s", seed).hasSize(1);
            }
            store.db().close();
            left.close();
        }
    }

    private void write(SimulatedStore store, SplittableRandom random) {
        for (int i = random.nextInt(1, 20); i > 0; i--) {
            clock.advance(100);
            store.db()
                    .put(
                            new byte[] {(byte) random.nextInt(50)},
                            new byte[random.nextInt(700)],
                            BUFFERED);
        }
    }
}
