package dev.logkv.engine.log.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Model test of log retention. It creates, moves and drops holds at random, between writes and
 * reopens. The remaining segment files must match the model, and each hold must report the part of
 * the log that it lost.
 */
@Tag("slow")
@Tag("portable")
class HoldModelTest {

    private static final int STEPS = 80;
    private static final long SEGMENT_BYTES = 4 << 10;
    private static final long HOUR_MILLIS = 3_600_000;

    /** Time after which every unheld file is gone. Over all steps it adds up to half an hour. */
    private static final long SETTLED_MILLIS = 21_000;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private final Directory directory = fs.openDirectory(SimulatedStore.PATH);
    private final Holds holds = new Holds(directory);
    private SimulatedStore store = open(0);

    // The model's holds, by name.
    private final Map<String, Hold> made = new HashMap<>();

    /** The flush time of each flushed segment whose file still exists, by segment number. */
    private final TreeMap<Long, Long> finished = new TreeMap<>();

    private long logBegin = 1;

    private SimulatedStore open(long seed) {
        return SimulatedStore.open(
                fs,
                Options.builder()
                        .segmentBytes(SEGMENT_BYTES)
                        .syncInterval(Duration.ZERO)
                        .freeSpaceFloor(0)
                        .build(),
                seed,
                clock);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    @Tag("long")
    void files_afterRandomChanges_areThoseThatAreHeld(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        int lost = 0;
        int kept = 0;
        for (int i = 0; i < STEPS; i++) {
            String name = "hold " + random.nextInt(3);
            switch (random.nextInt(10)) {
                case 0, 1 -> put(make(name, random));
                case 2 -> move(name, random);
                case 3 -> {
                    holds.drop(name);
                    made.remove(name);
                }
                case 4 -> {
                    store.db().close();
                    store = open(i);
                }
                case 5 -> store.scheduler().advance(random.nextInt(1, 5) * HOUR_MILLIS);
                default -> write(random);
            }
            store.scheduler().advance(SETTLED_MILLIS);
            letGo();
            TreeSet<Long> present = new TreeSet<>(LogFiles.of(directory).numbers());
            assertThat(present.headSet(logBegin)).isEqualTo(finished.keySet());
            lost += checkGaps(present);
            kept += finished.size();
        }
        assertThat(lost).isPositive();
        assertThat(kept).isPositive();
        store.db().close();
        directory.close();
        fs.assertNothingLeaked();
    }

    private Hold make(String name, SplittableRandom random) {
        return StoreAccess.holdOnLog(store.db(), name)
                .withLimits(
                        random.nextInt(10) * SEGMENT_BYTES,
                        random.nextInt(12) * HOUR_MILLIS + HOUR_MILLIS / 2);
    }

    private void put(Hold hold) throws IOException {
        holds.put(hold);
        made.put(hold.name(), hold);
    }

    private void move(String name, SplittableRandom random) throws IOException {
        Hold hold = made.get(name);
        if (hold != null) {
            long to = Math.min(hold.from().segment() + random.nextInt(4), logBegin);
            SegmentHeader header = LogFiles.of(directory).header(to);
            if (header != null) {
                Hold moved = hold.movedTo(LogPosition.at(header), clock.millis());
                holds.put(moved);
                made.put(name, moved);
            }
        }
    }

    private void write(SplittableRandom random) {
        for (int i = random.nextInt(60); i >= 0; i--) {
            store.db().put(new byte[] {(byte) i}, new byte[100]);
        }
        store.db().flush();
        long begin = StoreAccess.holdOnLog(store.db(), "any").from().segment();
        for (; logBegin < begin; logBegin++) {
            finished.put(logBegin, clock.millis());
        }
    }

    private void letGo() {
        TreeSet<Long> wanted = new TreeSet<>();
        for (Hold hold : made.values()) {
            long bytes = 0;
            for (Map.Entry<Long, Long> file : finished.descendingMap().entrySet()) {
                bytes += SEGMENT_BYTES;
                long age = clock.millis() - file.getValue();
                if (file.getKey() < hold.from().segment()
                        || bytes > hold.bytesMax()
                        || age >= hold.ageMillisMax()) {
                    break;
                }
                wanted.add(file.getKey());
            }
        }
        finished.keySet().retainAll(wanted);
    }

    /** Checks the gap that each hold reports; returns how many holds have one. */
    private int checkGaps(NavigableSet<Long> present) throws IOException {
        int lost = 0;
        for (Hold hold : made.values()) {
            long first = present.last();
            while (present.contains(first - 1)) {
                first--;
            }
            Hold stored = Objects.requireNonNull(holds.read(hold.name()));
            LogGap gap = LogGap.after(LogFiles.of(directory), stored.from());
            if (first <= hold.from().segment()) {
                assertThat(gap).isNull();
            } else {
                assertThat(Objects.requireNonNull(gap).first()).isNotNull();
                assertThat(Objects.requireNonNull(gap.first()).segment()).isEqualTo(first);
                lost++;
            }
        }
        return lost;
    }
}
