package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import org.junit.jupiter.api.Test;

/** Tests the limit on the memory of the checksums. */
class SumArrayTest {
    /** Two thirds of the limit. */
    private static final long LENGTH = Runtime.getRuntime().maxMemory() / 24 / Integer.BYTES;

    @Test
    void allocate_beyondTheLimit_isRefusedUntilAnArrayIsCollected() {
        assertThat(admitsTwo()).isFalse();

        assertThat(allocateAfterCollections().length).isEqualTo(LENGTH);
        System.gc(); // frees the limit for other tests
    }

    private static boolean admitsTwo() {
        int[] first = allocateAfterCollections();
        System.gc();
        boolean isAdmitted = SumArray.allocate(LENGTH) != null;
        Reference.reachabilityFence(first);
        return isAdmitted;
    }

    private static int[] allocateAfterCollections() {
        for (int attempt = 0; attempt < 100; attempt++) {
            int[] sums = SumArray.allocate(LENGTH);
            if (sums != null) {
                return sums;
            }
            System.gc();
        }
        throw new AssertionError("collected arrays still count");
    }
}
