package dev.logkv.tests.readonly;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Interception;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests read-only access while the writer flushes and deletes log segments. The flush is injected
 * before each of the reader's directory calls in turn, and the reader must still see all writes.
 */
@Tag("slow")
class OvertakenReaderTest {

    private static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(4 << 10)
                    .syncInterval(Duration.ZERO)
                    .freeSpaceFloor(0)
                    .build();

    /** More calls than any reader here makes. */
    private static final int CALLS_MAX = 1_000;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private final LogKV db = SimulatedStore.open(fs, OPTIONS, 1, clock).db();

    /** Counts down the reader's calls; the writer flushes at zero. */
    private int left = Integer.MAX_VALUE;

    private int puts;

    private void put(int count) {
        for (int i = 0; i < count; i++) {
            puts++;
            db.put(ByteBuffer.allocate(Integer.BYTES).putInt(puts).array(), new byte[100]);
        }
    }

    private FileSystem watched() {
        return Interception.of(
                FileSystem.class,
                (ignored, method, arguments) -> {
                    Object result = Interception.call(fs, method, arguments);
                    return result instanceof Directory directory ? watched(directory) : result;
                });
    }

    private Directory watched(Directory directory) {
        return Interception.of(
                Directory.class,
                (ignored, method, arguments) -> {
                    left--;
                    if (left == 0) {
                        db.flush();
                    }
                    return Interception.call(directory, method, arguments);
                });
    }

    private Environment environment() {
        return new Environment(
                watched(),
                new SimulatedScheduler(2, clock),
                clock,
                new SplittableRandom(2),
                Arena::allocate);
    }

    /** Repeats a read, with the writer flushing at its first call, then its second, and so on. */
    private void overtakeEverywhere(Consumer<Long> reading) {
        for (int calls = 1; calls < CALLS_MAX; calls++) {
            put(60);
            left = calls;
            reading.accept(db.stats().sequence());
            if (left > 0) {
                return;
            }
        }
        throw new AssertionError("a reader does not come to an end");
    }

    @Test
    void refresh_whileTheLogIsFlushed_showsAllThatWasThere() {
        try (LogKV reader = StoreOpener.openReadOnly(environment(), SimulatedStore.PATH, OPTIONS)) {
            overtakeEverywhere(written -> {
                reader.refresh();
                assertThat(reader.stats().sequence()).as("%s", left).isEqualTo(written);
            });
        }
    }

    @Test
    void openReadOnly_whileTheLogIsFlushed_showsAllThatWasThere() {
        overtakeEverywhere(written -> {
            try (LogKV reader =
                    StoreOpener.openReadOnly(environment(), SimulatedStore.PATH, OPTIONS)) {
                assertThat(reader.stats().sequence()).isEqualTo(written);
            }
        });
    }

    @Test
    void storedState_whileTheLogIsFlushed_hasAllThatWasThere() {
        overtakeEverywhere(written -> {
            try (StoredState state = StoredState.open(watched(), SimulatedStore.PATH, 1)) {
                assertThat(state.nextSequence()).isEqualTo(written + 1);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }
}
