package dev.logkv.tests.load;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests bulk loads that fail with an I/O error or a full disk. The store must stay recoverable and
 * leak no files.
 */
class LoadFaultTest {

    private static final Options OPTIONS =
            Options.builder()
                    .durability(Durability.SYNC)
                    .segmentBytes(Options.SEGMENT_BYTES_MIN)
                    .freeSpaceFloor(0)
                    .build();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    private LogKV open() {
        return SimulatedStore.open(fs, OPTIONS, 1, new VirtualClock()).db();
    }

    /** If the version edit reached the manifest, the log already starts in a new segment. */
    @Test
    void storeThatWasPoisonedByALoad_opensAgain() {
        for (int nth = 1; nth <= 6; nth++) {
            LogKV db = open();
            db.put(bytes("a"), bytes("1"));
            db.compact();
            fs.faults().failFrom(Set.of(FileOperation.FSYNC), ".*", nth, Faults.Kind.IO_ERROR);
            boolean isStored = load(db, "b" + nth);
            try {
                db.close();
            } catch (LogKVException.Io e) {
                assertThat(e).hasMessageContaining("is closed, but an error occurred");
            }
            fs.faults().clear();

            try (LogKV again = open()) {
                assertThat(again.get(bytes("a"))).isEqualTo(bytes("1"));
                if (isStored) {
                    assertThat(again.get(bytes("b" + nth))).isEqualTo(bytes("2"));
                }
            }
            fs.assertNothingLeaked();
        }
    }

    private static boolean load(LogKV db, String key) {
        try {
            db.load(load -> load.put(bytes(key), bytes("2")));
            return true;
        } catch (LogKVException e) {
            return false;
        }
    }

    @Test
    void loadWithoutSpaceForItsNames_leavesNoFiles() throws IOException {
        try (LogKV db = open()) {
            db.put(bytes("a"), bytes("1"));
            db.flush();
            List<String> before = tables();
            fs.faults().failFrom(Set.of(FileOperation.SYNC), "\\.", 1, Faults.Kind.NO_SPACE);

            assertThatThrownBy(() -> db.load(load -> load.put(bytes("b"), bytes("2"))))
                    .isInstanceOf(LogKVException.class);

            fs.faults().clear();
            assertThat(tables()).isEqualTo(before);
        }
        fs.assertNothingLeaked();
    }

    @Test
    void load_sourceCatchesAFailedPut_storesNothing() {
        List<LogKVException> caught = new ArrayList<>();
        Load.Source<RuntimeException> careless =
                load -> {
                    fs.faults()
                            .failFrom(
                                    Set.of(FileOperation.values()),
                                    ".*table",
                                    1,
                                    Faults.Kind.NO_SPACE);
                    for (int i = 0; i < 9; i++) {
                        try {
                            load.put(bytes("k" + i), new byte[1 << 20]);
                        } catch (LogKVException e) {
                            caught.add(e);
                            fs.faults().clear();
                        }
                    }
                };
        try (LogKV db = open()) {
            assertThatThrownBy(() -> db.load(careless)).isIn(caught);
            assertThat(db.first()).isNull();
        }
        fs.assertNothingLeaked();
    }

    private List<String> tables() throws IOException {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            return directory.list().stream().filter(name -> name.endsWith(".table")).toList();
        }
    }
}
