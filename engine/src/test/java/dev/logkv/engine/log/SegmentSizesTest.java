package dev.logkv.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how log segments grow, and how options and small disks limit their size. */
class SegmentSizesTest {

    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    private static final long LARGE_DEVICE = 1L << 40;

    @Test
    void after_segmentsAreFilled_growsUpToTheLongest() {
        List<Long> sizes = new ArrayList<>();
        sizes.add(SegmentSizes.first(64 * MIB, LARGE_DEVICE));
        for (int i = 0; i < 8; i++) {
            sizes.add(SegmentSizes.after(sizes.getLast(), 64 * MIB, LARGE_DEVICE));
        }

        assertThat(sizes)
                .containsExactly(
                        256 * KIB, MIB, 2 * MIB, 4 * MIB, 8 * MIB, 16 * MIB, 32 * MIB, 64 * MIB,
                        64 * MIB);
    }

    @Test
    void first_optionsWantLess_isWhatTheyWant() {
        assertThat(SegmentSizes.first(4 * KIB, LARGE_DEVICE)).isEqualTo(4 * KIB);
        assertThat(SegmentSizes.after(4 * KIB, 4 * KIB, LARGE_DEVICE)).isEqualTo(4 * KIB);
        assertThat(SegmentSizes.least(4 * KIB)).isEqualTo(4 * KIB);
    }

    /** Segments shrink with the available space, so that a small disk holds many of them. */
    @ParameterizedTest
    @CsvSource({"1, 16", "20, 256", "50, 512", "200, 2048", "900, 8192", "5000, 65536"})
    void fitting_smallDevice_isASmallPartOfIt(long roomMib, long kib) {
        long longest = SegmentSizes.fitting(64 * MIB, 64 * MIB, roomMib * MIB);

        assertThat(longest).isEqualTo(kib * KIB);
    }
}
