package dev.logkv.tests.fault;

import dev.logkv.build.Budget;
import dev.logkv.tests.seeded.PatchedEngine;
import dev.logkv.tests.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects {@code OutOfMemoryError} at the heap allocations of the write path, on calling and
 * background threads. A failure before the log append fails only that write. A later failure leaves
 * the store correct or read-only, and correct after reopening. No caller may hang.
 */
@Tag("slow")
@Tag("core")
class HeapFaultTest {

    @Test
    void heapRunsOut_anywhereInAWrite_nothingIsLostAndNobodyWaits() {
        PatchedEngine engine = PatchedEngine.withHeapFaults();
        Seeds.run(
                0,
                Budget.start(1),
                seed -> {
                    Throwable found = engine.run("heap " + seed, 0);
                    if (found != null) {
                        throw new AssertionError(found.getMessage(), found);
                    }
                });
    }
}
