package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import dev.logkv.tests.support.Seeds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A randomized model test of stores with default options on small simulated disks. While live data
 * takes at most half of the disk, all overwrites and deletions must succeed. A completely full
 * store must still accept deletions, and be usable again after them.
 */
@Tag("slow")
@Tag("portable")
class SmallDeviceModelTest {

    private static final long DEVICE_BYTES_MIN = 4 << 20;

    /** The maximum number of writes per key, on average. The full count fills all levels. */
    private static final int ROUNDS_MAX = Effort.of(8, 25);

    private static final int[] VALUE_BYTES = {20, 100, 500, 2_000, 6_000};

    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    @Test
    void anyOperations_dataTakesPartOfASmallDevice_allArePossible() {
        Seeds.run(1, Budget.start(1), seed -> new Device(seed).run());
    }

    /** One run: a simulated disk, its store and the model. */
    private static final class Device {

        private final long seed;
        private final SplittableRandom random;
        private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
        private final VirtualClock clock = new VirtualClock();
        private final TreeMap<Integer, byte[]> model = new TreeMap<>();
        private final long deviceBytes;
        private final int valueBytes;
        private final int keys;
        private SimulatedStore store;

        Device(long seed) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.deviceBytes = DEVICE_BYTES_MIN << random.nextInt(4);
            this.valueBytes = VALUE_BYTES[random.nextInt(VALUE_BYTES.length)];
            double part = random.nextDouble(1.0 / 6, 1.0 / 2);
            this.keys = (int) (part * deviceBytes / (valueBytes + Integer.BYTES));
            fs.limit(deviceBytes);
            this.store = open();
        }

        private SimulatedStore open() {
            return SimulatedStore.open(fs, Options.builder().build(), seed, clock);
        }

        void run() {
            try {
                change(random.nextInt(2, ROUNDS_MAX) * keys);
                fillToTheBrim();
                deleteHalf();
                change(2 * keys);
                store.db().compact();
                check();
                reopen();
                change(keys);
                check();
                store.db().close();
                fs.assertNothingLeaked();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(this + ": " + e.getMessage(), e);
            }
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "seed %d, %,d bytes, %d values of %d",
                    seed,
                    deviceBytes,
                    keys,
                    valueBytes);
        }

        /** Runs random puts and deletions, all of which must succeed. */
        private void change(int operations) {
            LogKV db = store.db();
            for (int i = 0; i < operations; i++) {
                int key = random.nextInt(keys);
                int kind = random.nextInt(1_000);
                if (kind < 2) {
                    int to = key + random.nextInt(1 + keys / 8);
                    db.deleteRange(Range.of(bytes(key), bytes(to)));
                    model.subMap(key, to).clear();
                } else if (kind < 100) {
                    db.delete(bytes(key), durability());
                    model.remove(key);
                } else {
                    put(key);
                }
                if (random.nextInt(2_000) == 0) {
                    store.scheduler().advance(random.nextInt(3_000));
                }
            }
        }

        private void put(int key) {
            byte[] value = new byte[valueBytes / 2 + random.nextInt(valueBytes)];
            random.nextBytes(value);
            store.db().put(bytes(key), value, durability());
            model.put(key, value);
        }

        private Durability durability() {
            return random.nextInt(50) == 0 ? Durability.SYNC : Durability.BUFFERED;
        }

        private void fillToTheBrim() {
            int key = keys;
            for (int refused = 0; refused < 20; key++) {
                assertThat(key).as("the device is full some time").isLessThan(100 * keys);
                try {
                    put(key);
                } catch (LogKVException.OutOfSpace e) {
                    refused++;
                }
            }
            assertThat(store.db().stats().readOnlyReason()).isEmpty();
            check();
        }

        /** Deletes random keys one by one, then all keys that were added to fill the disk. */
        private void deleteHalf() {
            int last = model.lastKey();
            for (int i = 0; i < keys; i++) {
                int key = random.nextInt(last + 1);
                store.db().delete(bytes(key), durability());
                model.remove(key);
            }
            store.db().deleteRange(Range.from(bytes(keys)));
            model.tailMap(keys, true).clear();
            check();
        }

        private void reopen() {
            store.db().close();
            store = open();
            check();
        }

        private void check() {
            try (Cursor cursor = store.db().scan(Range.all())) {
                for (Map.Entry<Integer, byte[]> entry : model.entrySet()) {
                    assertThat(cursor.next()).as("an entry for %s", entry.getKey()).isTrue();
                    assertThat(cursor.key()).isEqualTo(bytes(entry.getKey()));
                    assertThat(Arrays.equals(cursor.value(), entry.getValue())).isTrue();
                }
                assertThat(cursor.next()).as("more than there should be").isFalse();
            }
        }

        private static byte[] bytes(int key) {
            return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
        }
    }
}
