package dev.logkv.tests.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.Verification;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests verify, checkpoint and repair on a store whose log segments are pinned by a hold. */
class HeldStoreTest {

    private static final Path COPY = Path.of("/copy");

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final Directory directory = fs.openDirectory(SimulatedStore.PATH);

    private LogKV open() {
        Options options = Options.builder().segmentBytes(4 << 10).freeSpaceFloor(0).build();
        return SimulatedStore.open(fs, options, 1, new VirtualClock()).db();
    }

    @BeforeEach
    void writeAndHold() throws IOException {
        try (LogKV db = open()) {
            new Holds(directory).put(StoreAccess.holdOnLog(db, "reader"));
            for (int i = 0; i < 100; i++) {
                db.put(new byte[] {(byte) i}, new byte[100]);
            }
            db.flush();
        }
        assertThat(directory.list()).contains("reader.hold", "000000000001.log");
    }

    @Test
    void verify_findsNoProblem_andSaysWhatIsHeld() {
        Verification found =
                SimulatedAdmin.of(fs).verify(SimulatedStore.PATH, ProgressListener.NONE);
        assertThat(found.problems()).isEmpty();
        assertThat(found.notes())
                .anyMatch(note -> note.toString().contains("retained for a feed or a backup"));
        assertThat(found.notes()).noneMatch(note -> note.toString().contains("reader.hold"));
    }

    @Test
    void checkpoint_hasNoHolds() throws IOException {
        try (LogKV db = open();
                Directory copy = fs.openDirectory(COPY)) {
            db.checkpoint(COPY);
            assertThat(new Holds(copy).names()).isEmpty();
            assertThat(copy.list()).doesNotContain("000000000001.log");
        }
    }

    @Test
    void repair_takesWhatIsInTheStore_andNoHolds() throws IOException {
        SimulatedAdmin.of(fs).repair(SimulatedStore.PATH, COPY, ProgressListener.NONE);
        try (Directory copy = fs.openDirectory(COPY)) {
            assertThat(new Holds(copy).names()).isEmpty();
        }
        SimulatedAdmin.assertSound(fs, COPY);
    }
}
