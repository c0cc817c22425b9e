package dev.logkv.tests.space;

import dev.logkv.build.Effort;
import dev.logkv.tests.support.SeededCases;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the bounds on space and on rewritten bytes, over the product of {@link SpaceScenario}. */
@Tag("slow")
public class SpaceBoundTest {

    private static final long SEED = Long.getLong("logkv.bound.seed", 1);

    /** Shares no factor with the sizes of the product, so that every value of each occurs. */
    private static final int STRIDE = Integer.getInteger("logkv.bound.stride", Effort.of(13, 1));

    @Test
    public void garbage_ofAnyKind_isReclaimedAtABoundedCost() {
        List<SpaceScenario> all = SpaceScenario.all(SEED);
        List<SpaceScenario> cases =
                IntStream.range(0, all.size())
                        .filter(i -> i % STRIDE == 0)
                        .mapToObj(all::get)
                        .toList();
        SeededCases.of(_ -> cases).run(started -> started >= cases.size(), SpaceScenario::run);
    }
}
