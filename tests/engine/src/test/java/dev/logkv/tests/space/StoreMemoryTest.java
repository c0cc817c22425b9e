package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.testkit.SimulatedFileSystem;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how many explicit page cache loads the reads of a store issue, when its tables fit into
 * memory and when they do not.
 */
class StoreMemoryTest {

    private static final int KEYS = 1_000;
    private static final int VALUE_BYTES = 100;

    /** The maximum number of blocks, at 16 KiB each. */
    private static final int BLOCKS_MAX = 10;

    /** Bounds on the number of 4 KiB blocks, the size used if tables do not fit into memory. */
    private static final int COLD_BLOCKS_MIN = 25;

    private static final int COLD_BLOCKS_MAX = 35;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void get_loadsBeforeItTouches_onlyIfTablesDoNotFit(boolean scarce) throws IOException {
        fs.memory(scarce ? 0 : Long.MAX_VALUE);
        SimulatedStore store = SimulatedStore.open(fs, Options.defaults(), 1, new VirtualClock());
        fill(store.db());
        store.db().compact();
        store.db().get(key(0)); // always loads the index
        long before = fs.loads();
        for (int n = 0; n < KEYS; n++) {
            assertThat(store.db().get(key(n))).isEqualTo(value(n));
        }
        if (scarce) {
            // Each get loads the block's index entry and the block. A block's first key also needs
            // one or two locator pages, and some gets load the fences.
            assertThat(fs.loads() - before - 2L * KEYS)
                    .isBetween((long) COLD_BLOCKS_MIN, 2L * COLD_BLOCKS_MAX + KEYS / 64 + 1);
        } else {
            assertThat(fs.loads()).isEqualTo(before);
        }
        store.db().close();
        fs.assertNothingLeaked();
    }

    @Test
    void get_mostKeysAbsent_readsTheLocatorAndNoBlock() {
        fs.memory(0);
        SimulatedStore store = SimulatedStore.open(fs, Options.defaults(), 1, new VirtualClock());
        fill(store.db());
        store.db().compact();
        for (int n = 0; n < KEYS; n++) {
            assertThat(store.db().get(absent(n))).isNull();
        }
        long before = fs.loads();
        for (int n = 0; n < KEYS; n++) {
            assertThat(store.db().get(absent(n))).isNull();
        }
        // One locator page per get, or two if the hash bucket is full.
        assertThat(fs.loads() - before).isBetween((long) KEYS, KEYS + KEYS / 2L);

        for (int n = 0; n < KEYS; n++) {
            assertThat(store.db().get(key(n))).isEqualTo(value(n));
        }
        before = fs.loads();
        store.db().get(key(1));
        assertThat(fs.loads() - before).isBetween(2L, 3L);
        store.db().close();
    }

    @Test
    void get_tablesThatBecomeTooLarge_areLoadedFromThenOn() {
        SimulatedStore store = SimulatedStore.open(fs, Options.defaults(), 1, new VirtualClock());
        fill(store.db());
        store.db().compact();
        store.db().get(key(0)); // always loads the index
        long before = fs.loads();
        store.db().get(key(1));
        assertThat(fs.loads()).isEqualTo(before);
        fs.memory(0);
        store.db().put(key(KEYS), key(KEYS));
        store.db().compact();
        before = fs.loads();
        store.db().get(key(1));
        assertThat(fs.loads()).isGreaterThan(before);
        store.db().close();
    }

    /** After an open, the page cache may be cold even if memory is plentiful. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void read_afterOpening_loadsWhatItTouchesFirst(boolean scans) {
        VirtualClock clock = new VirtualClock();
        SimulatedStore store = SimulatedStore.open(fs, Options.defaults(), 1, clock);
        fill(store.db());
        store.db().close();
        store = SimulatedStore.open(fs, Options.defaults(), 2, clock);
        long before = fs.loads();
        readAll(store.db(), scans);
        // The index, then the blocks and locator pages in large chunks.
        assertThat(fs.loads() - before).isBetween(2L, 2L + BLOCKS_MAX);

        before = fs.loads();
        readAll(store.db(), scans);
        assertThat(fs.loads()).isEqualTo(before);
        store.db().close();
    }

    private static void readAll(LogKV store, boolean scans) {
        if (scans) {
            try (Cursor cursor = store.scan(Range.all())) {
                for (int n = 0; n < KEYS; n++) {
                    assertThat(cursor.next()).isTrue();
                    assertThat(cursor.value()).isEqualTo(value(n));
                }
            }
        } else {
            for (int n = 0; n < KEYS; n++) {
                assertThat(store.get(key(n))).isEqualTo(value(n));
            }
        }
    }

    private static void fill(LogKV store) {
        for (int n = 0; n < KEYS; n++) {
            store.put(key(n), value(n));
        }
        store.flush();
    }

    /** Returns an absent key that sorts between two existing keys. */
    private static byte[] absent(int n) {
        return ByteBuffer.allocate(5).putInt(n).array();
    }

    private static byte[] value(int n) {
        return ByteBuffer.allocate(VALUE_BYTES).putInt(n).array();
    }

    private static byte[] key(int n) {
        return ByteBuffer.allocate(4).putInt(n).array();
    }
}
