package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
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
            // Without any memory, each get reads its block, and checks the pages of the index.
            assertThat(fs.loads() - before).isBetween((long) KEYS, 3L * KEYS);
        } else {
            assertThat(fs.loads()).isEqualTo(before);
        }
        store.db().close();
        fs.assertNothingLeaked();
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

    private static byte[] value(int n) {
        return ByteBuffer.allocate(VALUE_BYTES).putInt(n).array();
    }

    private static byte[] key(int n) {
        return ByteBuffer.allocate(4).putInt(n).array();
    }
}
