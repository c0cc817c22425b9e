package dev.logkv.tests.space;

import dev.logkv.build.Budget;
import dev.logkv.tests.support.SeededCases;
import dev.logkv.tests.support.Seeds;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the bounds on space and on rewritten bytes, over the product of {@link SpaceScenario}. */
@Tag("slow")
class SpaceBoundTest {

    /** Shares no factor with the sizes of the product, so that every value of each occurs. */
    private static final int STRIDE = 13;

    @Test
    void garbage_ofAnyKind_isReclaimedAtABoundedCost() {
        Seeds.run(1, Budget.start(1), SpaceBoundTest::sweep);
    }

    private static void sweep(long seed) {
        List<SpaceScenario> all = SpaceScenario.all(seed);
        List<SpaceScenario> cases =
                IntStream.range(0, all.size())
                        .filter(i -> i % STRIDE == Math.floorMod(seed - 1, STRIDE))
                        .mapToObj(all::get)
                        .toList();
        SeededCases.of(ignored -> cases)
                .run(started -> started >= cases.size(), SpaceScenario::run);
    }
}
