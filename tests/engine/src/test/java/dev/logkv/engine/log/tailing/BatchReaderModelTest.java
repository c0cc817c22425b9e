package dev.logkv.engine.log.tailing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.Options;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Model test of log tailing during random writes, flushes, segment recycling, power loss and
 * reopens. The reader must return every batch once, in order, and only after it is durable.
 */
@Tag("slow")
@Tag("portable")
public class BatchReaderModelTest {

    private static final int STEPS = 600;
    private static final String HOLD = "Reader 1";

    private final VirtualClock clock = new VirtualClock();
    private final List<ReadBatch> written = new ArrayList<>();
    private final List<ReadBatch> read = new ArrayList<>();

    /** Counts of the scenarios exercised, so that lost coverage fails the test. */
    private int powerLosses;

    private int reopenings;

    private SimulatedFileSystem fs = SimulatedFileSystem.crashable(CrashOptions.of(1, 3));
    private SimulatedStore store = open(0);

    private SimulatedStore open(long seed) {
        return SimulatedStore.open(
                fs,
                Options.builder()
                        .segmentBytes(4 << 10)
                        .syncInterval(seed % 2 == 0 ? Duration.ZERO : Duration.ofMinutes(1))
                        .freeSpaceFloor(0)
                        .build(),
                seed,
                clock);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("long")
    public void next_whileOthersWrite_givesEveryDurableBatchOnce(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            new Holds(directory).put(StoreAccess.holdOnLog(store.db(), HOLD));
        }
        for (int i = 0; i < STEPS; ) {
            i = readFor(random, i);
        }
        store.db().sync();
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH);
                BatchReader reader = reader(directory)) {
            read.addAll(ReadBatch.all(reader));
        }
        assertThat(read).isEqualTo(written);
        store.db().close();
        assertThat(powerLosses).isPositive();
        assertThat(reopenings).isPositive();
    }

    private static BatchReader reader(Directory directory) throws IOException {
        Hold hold = Objects.requireNonNull(new Holds(directory).read(HOLD));
        return BatchReader.open(LogFiles.of(directory), hold.storeId(), hold.from());
    }

    /**
     * Runs random steps with one reader until the last step or a power loss; returns the next step.
     */
    private int readFor(SplittableRandom random, int from) throws IOException {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH);
                BatchReader reader = reader(directory)) {
            for (int i = from; i < STEPS; i++) {
                switch (random.nextInt(40)) {
                    case 0 -> store.db().flush();
                    case 1 -> store.scheduler().advance(random.nextInt(3_000));
                    case 2 -> store.db().sync();
                    case 3 -> {
                        store.db().close();
                        store = open(i);
                        reopenings++;
                    }
                    case 4 -> {
                        if (random.nextInt(4) == 0) {
                            read.addAll(ReadBatch.all(reader));
                            losePower(i);
                            return i + 1;
                        }
                    }
                    case 5, 6, 7, 8, 9, 10, 11 -> {
                        for (int n = random.nextInt(30); n > 0 && reader.next(); n--) {
                            read.add(ReadBatch.of(reader));
                        }
                        checkRead();
                    }
                    case 12 -> moveHold(directory, reader);
                    default -> write(random);
                }
            }
            moveHold(directory, reader);
            return STEPS;
        }
    }

    private void moveHold(Directory directory, BatchReader reader) throws IOException {
        var holds = new Holds(directory);
        holds.put(
                Objects.requireNonNull(holds.read(HOLD))
                        .movedTo(reader.position(), clock.millis()));
    }

    private void write(SplittableRandom random) {
        List<String> operations = new ArrayList<>();
        long sequence = store.db().stats().sequence() + 1;
        store.db()
                .write(
                        batch -> {
                            for (int i = random.nextInt(1, 5); i > 0; i--) {
                                byte[] key = {(byte) random.nextInt(50)};
                                byte[] value = new byte[random.nextInt(300)];
                                random.nextBytes(value);
                                if (random.nextInt(5) == 0) {
                                    batch.delete(key);
                                    operations.add(
                                            ReadBatch.words(
                                                    OperationKind.DELETE, key, new byte[0]));
                                } else {
                                    batch.put(key, value);
                                    operations.add(ReadBatch.words(OperationKind.PUT, key, value));
                                }
                            }
                        },
                        random.nextInt(4) == 0 ? Durability.SYNC : Durability.BUFFERED);
        written.add(new ReadBatch(sequence, operations));
    }

    /**
     * Every batch that was read must survive, and every surviving batch must be read eventually.
     */
    private void losePower(int seed) throws IOException {
        SimulatedFileSystem left =
                fs.boundary("power").powerLoss().openCrashable(CrashOptions.of(seed, 3));
        store.db().close();
        fs = left;
        store = open(seed);
        powerLosses++;
        long last = store.db().stats().sequence();
        while (!written.isEmpty() && written.getLast().firstSequence() > last) {
            written.removeLast();
        }
        checkRead();
        forgetUnheld();
    }

    private void checkRead() {
        assertThat(read).hasSizeLessThanOrEqualTo(written.size());
        assertThat(read).isEqualTo(written.subList(0, read.size()));
    }

    /** Forgets the batches from the hold's position on, since they will be read again. */
    private void forgetUnheld() throws IOException {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            Hold hold = Objects.requireNonNull(new Holds(directory).read(HOLD));
            read.removeIf(batch -> batch.firstSequence() >= hold.from().nextSequence());
        }
    }
}
