package dev.logkv.tests.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.build.Costs;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.backup.BackupFixture;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts what repeated checkpoints copy, and how many flushes they add. */
@Tag("slow")
@Tag("portable")
class CheckpointCostTest {

    private static final int SEGMENT_BYTES = 1 << 20;
    private static final Options OPTIONS = Compressed.never().segmentBytes(SEGMENT_BYTES).build();
    private static final Path COPY = Path.of("/copy");

    /** The bytes of a key and its value. */
    private static final int ENTRY_BYTES = 500;

    /** These entries leave the active segment about half full. */
    private static final int FIRST_ENTRIES = 3_500;

    @Test
    void checkpoint_everySecond_costsAsRecorded() throws IOException {
        Costs costs = new Costs("library: checkpoints", "bytes put", "bytes copied", "flushes");
        addRow(costs, 1, 0);
        addRow(costs, 20, 0);
        addRow(costs, 20, 4);
        addRow(costs, 80, 4);
        addRow(costs, 20, 200);
        addRow(costs, 20, 600);
        addRow(costs, 4, 2_500);
        costs.check();
    }

    @Test
    void checkpoint_onANearlyFullDisk_leavesTheWritersTheirSpace() throws IOException {
        assertThat(putsUntilFull(3)).isEqualTo(putsUntilFull(0)).isGreaterThan(500);
    }

    /** A feed retains whole segments, so an early flush would use up its limit. */
    @Test
    void checkpoint_withAPausedFeed_doesNotFlush() throws IOException {
        try (Processor processor = new Processor()) {
            processor.db().changes("paused", FeedStart.now()).close();
            long flushes = processor.flushes();

            for (int i = 0; i < 4; i++) {
                processor.checkpoint();
            }

            assertThat(processor.flushes()).isEqualTo(flushes);
        }
    }

    private static void addRow(Costs costs, int checkpoints, int puts) throws IOException {
        try (Processor processor = new Processor()) {
            long flushes = processor.flushes();
            long copiedBytes = 0;
            for (int i = 0; i < checkpoints; i++) {
                processor.put(puts);
                processor.store.scheduler().advance(1_000);
                copiedBytes += processor.checkpoint();
            }
            costs.add(
                    String.format(Locale.ROOT, "%d, each after %,d puts", checkpoints, puts),
                    (long) checkpoints * puts * ENTRY_BYTES,
                    copiedBytes,
                    processor.flushes() - flushes);
            processor.checkCopy();
        }
    }

    /** Returns how many entries fit on a disk that has no space for another segment. */
    private static int putsUntilFull(int checkpoints) throws IOException {
        try (Processor processor = new Processor()) {
            processor.fs.limit(processor.db().stats().diskBytes() + 4 * SEGMENT_BYTES);
            for (int i = 0; i < checkpoints; i++) {
                processor.checkpoint();
            }
            try {
                processor.put(100_000);
            } catch (LogKVException.OutOfSpace expected) {
                return processor.entries - FIRST_ENTRIES;
            }
            throw new AssertionError("the disk never became full");
        }
    }

    /** A stream processor, which keeps only its latest checkpoint. */
    private static final class Processor implements AutoCloseable {

        private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
        private final SimulatedStore store = open(SimulatedStore.PATH);
        private final SplittableRandom random = new SplittableRandom(1);
        private int entries;

        Processor() {
            put(FIRST_ENTRIES);
        }

        LogKV db() {
            return store.db();
        }

        long flushes() {
            return db().stats().tree().flushes();
        }

        void put(int count) {
            byte[] value = new byte[ENTRY_BYTES - Long.BYTES];
            for (int i = 0; i < count; i++) {
                db().put(ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong()).array(), value);
                entries++;
                store.scheduler().runUntilIdle();
            }
        }

        /** Replaces the checkpoint, and returns the copied bytes. */
        long checkpoint() throws IOException {
            BackupFixture.delete(fs, COPY);
            return db().checkpoint(COPY).copiedBytes();
        }

        void checkCopy() {
            int found = 0;
            try (LogKV copy = open(COPY).db();
                    Cursor cursor = copy.scan(Range.all())) {
                while (cursor.next()) {
                    found++;
                }
            }
            assertThat(found).isEqualTo(entries);
        }

        private SimulatedStore open(Path path) {
            TreeShape shape = TreeShape.of(OPTIONS.tableBytes());
            return SimulatedStore.open(
                    fs, path, OPTIONS, shape, 1, new VirtualClock(), Arena::allocate);
        }

        @Override
        public void close() {
            db().close();
            fs.assertNothingLeaked();
            fs.close();
        }
    }
}
