package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.seeded.PatchedEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects {@code OutOfMemoryError} at the heap allocations of the write path, on calling and
 * background threads. A failure before the log append fails only that write. A later failure leaves
 * the store correct or read-only, and correct after reopening. No caller may hang.
 */
@Tag("slow")
class HeapFaultTest {

    @Test
    @Tag("long")
    void heapRunsOut_anywhereInAWrite_nothingIsLostAndNobodyWaits() {
        Throwable found = PatchedEngine.withHeapFaults().run("heap");
        if (found != null) {
            throw new AssertionError(found.getMessage(), found);
        }
        assertThat(found).isNull();
    }
}
