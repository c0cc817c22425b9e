package dev.logkv.tests.fault;

import dev.logkv.build.Budget;
import dev.logkv.tests.seeded.PatchedEngine;
import dev.logkv.tests.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link ShortageRun} on an engine whose allocations and thread starts can fail. */
@Tag("slow")
@Tag("portable")
class HeapFaultTest {

    @Test
    void shortage_inAnyTaskOrWrite_losesNothingAndEnds() {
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
