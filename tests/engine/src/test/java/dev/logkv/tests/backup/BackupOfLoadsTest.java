package dev.logkv.tests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Tests backup and point-in-time recovery around bulk loads, which bypass the log. */
class BackupOfLoadsTest {

    private final BackupFixture home = new BackupFixture(SimulatedFileSystem.inMemory());

    private void load(String key) {
        home.driver
                .db()
                .load(load -> load.put(key.getBytes(StandardCharsets.UTF_8), new byte[] {'1'}));
        home.clock.advance(60_000);
    }

    /** Undoing a bulk load requires the point in time just before it. */
    @Test
    void restore_toAMomentBeforeALoad_thatCameBetweenTwoBackups() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        home.write(1, 10);
        home.create();
        home.write(2, 10);
        long wanted = home.driver.db().stats().sequence();
        long time = home.clock.millis() - 1;
        load("a");
        home.write(3, 10);
        load("b");
        home.create();

        for (long sequence = 0; sequence <= wanted; sequence++) {
            if (home.history.pointOf(sequence) >= 0) {
                assertThat(home.check(new RestorePoint.AtSequence(sequence)).sequence())
                        .isEqualTo(sequence);
            }
        }
        assertThat(home.check(new RestorePoint.AtTime(time)).sequence()).isEqualTo(wanted);
        home.close();
    }

    /** Only points in time before the load are lost; the store itself is intact. */
    @Test
    void create_afterDamageToTheLogBeforeALoad_backsUpTheStoreAllTheSame() throws IOException {
        home.backups().keepLog(home.path, 1 << 30);
        home.write(1, 10);
        home.create();
        home.write(2, 20);
        load("a");
        try (Directory store = home.fs.openDirectory(home.path);
                StoreFile log = store.open(SegmentFiles.name(2))) {
            log.write(300, MemorySegment.ofArray(new byte[] {1, 2, 3, 4}));
        }

        long sequence = home.create().sequence();
        assertThat(sequence).isEqualTo(home.driver.db().stats().sequence());
        assertThat(home.backups().verify(ProgressListener.NONE).sound()).containsExactly(1L, 2L);
        home.close();
    }
}
