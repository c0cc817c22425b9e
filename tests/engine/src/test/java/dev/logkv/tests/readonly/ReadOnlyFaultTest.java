package dev.logkv.tests.readonly;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.build.Effort;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.TreeStore;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Injects I/O errors while a read-only store opens or refreshes. A failed refresh must leave a
 * consistent state, and the next one must succeed.
 */
class ReadOnlyFaultTest {

    private static final int KEYS = 100;
    private static final int ROUNDS = Effort.of(200, 500);

    private static final Options OPTIONS =
            Options.builder().segmentBytes(4 << 10).memoryBudget(1 << 20).build();

    private final SplittableRandom random = new SplittableRandom(3);
    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private int nth = 1;

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private void change(LogKV db) {
        for (int i = random.nextInt(40); i >= 0; i--) {
            byte[] value = new byte[random.nextInt(20) == 0 ? 1_500 : 40];
            Arrays.fill(value, (byte) random.nextInt());
            db.put(key(random.nextInt(KEYS)), value);
        }
        if (random.nextInt(10) == 0) {
            db.compact();
        }
    }

    /**
     * Runs a read whose nth call fails, and returns whether it threw. Each run advances n, which
     * wraps to 1 after the last call.
     */
    private boolean fails(Runnable reading) {
        long before = fs.faults().injected();
        fs.faults().failOnce(EnumSet.allOf(FileOperation.class), ".*", nth, Faults.Kind.IO_ERROR);
        try {
            reading.run();
            return false;
        } catch (LogKVException.Io e) {
            return true;
        } finally {
            fs.faults().clear();
            nth = fs.faults().injected() == before ? 1 : nth + 1;
        }
    }

    @Test
    void refresh_callsThatFail_leaveWhatItShowsAndSucceedLater() {
        SimulatedStore writer =
                SimulatedStore.open(
                        fs,
                        SimulatedStore.PATH,
                        OPTIONS,
                        TreeShape.of(OPTIONS.tableBytes()),
                        1,
                        clock,
                        Arena::allocate);
        change(writer.db());
        SimulatedLocation location = new SimulatedLocation(fs);
        LogKV reader = SimulatedStore.openReadOnly(location, OPTIONS, 2, clock).db();
        int failed = 0;
        for (int i = 0; i < ROUNDS; i++) {
            reader.refresh();
            Map<Integer, Integer> before = TreeStore.content(reader);
            assertThat(before).isEqualTo(TreeStore.content(writer.db()));
            change(writer.db());
            if (fails(reader::refresh)) {
                failed++;
                assertThat(TreeStore.content(reader)).isIn(before, TreeStore.content(writer.db()));
            } else {
                assertThat(TreeStore.content(reader)).isEqualTo(TreeStore.content(writer.db()));
            }
            fails(() -> SimulatedStore.openReadOnly(location, OPTIONS, 2, clock).db().close());
        }
        assertThat(failed).isGreaterThan(ROUNDS / 10);
        reader.close();
        writer.db().close();
        fs.assertNothingLeaked();
    }
}
