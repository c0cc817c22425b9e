package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.nio.ByteBuffer;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a full disk while the preallocated next segment is being replaced by a larger one for an
 * oversized record. The preallocated file is already gone by then, and the log must not continue in
 * it.
 */
class LargeRecordRefusedTest {

    private static final int BEFORE = 100;
    private static final int ALL = 1_000;

    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    @ParameterizedTest
    @CsvSource({"BUFFERED, ALLOCATE", "SYNC, SYNC", "BUFFERED, RENAME"})
    void put_longerSegmentIsRefused_nothingIsLost(Durability durability, FileOperation refused) {
        SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
        VirtualClock clock = new VirtualClock();
        Options options = Options.builder().freeSpaceFloor(0).durability(durability).build();
        SimulatedStore store = SimulatedStore.open(fs, options, 1, clock);
        put(store, 0, BEFORE);
        store.scheduler().advance(100);
        fs.faults().failOnce(Set.of(refused), ".*", 1, Faults.Kind.NO_SPACE);
        assertThatThrownBy(() -> store.db().put(new byte[1], new byte[5 << 20]))
                .isInstanceOf(LogKVException.OutOfSpace.class);
        fs.faults().clear();
        put(store, BEFORE, ALL);
        store.db().close();

        SimulatedStore again = SimulatedStore.open(fs, options, 1, clock);
        for (int i = 0; i < ALL; i++) {
            assertThat(again.db().get(key(i))).as("key %d", i).isNotNull();
        }
        again.db().close();
        fs.assertNothingLeaked();
    }

    private static void put(SimulatedStore store, int from, int to) {
        for (int i = from; i < to; i++) {
            store.db().put(key(i), new byte[1_000]);
        }
    }

    private static byte[] key(int i) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
    }
}
