package dev.logkv.tests.space;

import static dev.logkv.tests.support.BusyWriter.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an in-memory store reclaims overwritten values promptly, since its files occupy
 * memory.
 */
@Tag("slow")
class InMemoryGarbageTest {

    private static final int BUDGET_BYTES = 32 << 20;
    private static final int LIVE_BYTES = 4 << 20;

    @ParameterizedTest
    @ValueSource(ints = {1_000, 4_000}) // in tables, and in the value log
    @Tag("long")
    void put_overwritesForLong_keepsGarbageBounded(int valueBytes) {
        int keys = LIVE_BYTES / valueBytes;
        byte[] value = new byte[valueBytes];
        Random random = new Random(1);
        try (LogKV db = LogKV.inMemory(Options.builder().memoryBudget(BUDGET_BYTES).build())) {
            for (int round = 0; round < 30; round++) {
                for (int i = 0; i < keys; i++) {
                    db.put(key(random.nextInt(keys)), value);
                }
                // Twice the budget, because writers are only throttled when compaction lags.
                assertThat(db.stats().diskBytes()).isLessThan(2L * BUDGET_BYTES + 4L * LIVE_BYTES);
            }
        }
    }
}
