package dev.logkv.tests.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.Shrinker;
import dev.logkv.testkit.crash.CrashFailure;
import dev.logkv.testkit.crash.CrashRun;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.tests.support.SeededCases;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests crash recovery on the simulated file system. Runs many workloads, takes crash images (the
 * possible disk states after a crash) at each file operation, recovers from a sample of them, and
 * checks the durability guarantees.
 */
@Tag("slow")
@Tag("portable")
class CrashTest {

    private static final long FIRST_SEED = Effort.seed(1);

    /** The minimum number of images to check. Every workload runs with at least one seed. */
    private static final long IMAGES_MIN = 750;

    /** The minimum number of those images that come from crashes during recovery. */
    private static final long RECOVERIES_MIN = 350;

    /** One in this many of a workload's images is checked; all, if it was selected by name. */
    private static final int ONE_IN = Effort.only() == null ? Effort.of(47, 11) : 1;

    private static final int SHRINK_ATTEMPTS_MAX = 60;

    private final LongAdder images = new LongAdder();
    private final LongAdder contents = new LongAdder();
    private final LongAdder recoveries = new LongAdder();

    @Test
    void recovery_fromEveryCrashImage_keepsThePromises() {
        Budget budget = Budget.start(SelectedWorkloads.allOf(FIRST_SEED).size());
        SeededCases.of(round -> SelectedWorkloads.allOf(FIRST_SEED + round))
                .run(done -> !budget.allows(done) && isEnough(), this::look);
        System.out.printf(
                Locale.ROOT,
                "crash images: %d, of %d asked for (%d contents); %d of recoveries, of %d\n",
                images.sum(),
                IMAGES_MIN,
                contents.sum(),
                recoveries.sum(),
                RECOVERIES_MIN);
        assertThat(isEnough()).isTrue();
    }

    private boolean isEnough() {
        return Effort.only() != null
                || (images.sum() >= IMAGES_MIN && recoveries.sum() >= RECOVERIES_MIN);
    }

    private void look(CrashWorkload workload) {
        long began = System.nanoTime();
        CrashRun.Counts counts = run(workload);
        System.out.printf(
                Locale.ROOT,
                "crash images, seed %d, %-32s %6d (%6d contents, %6d of recoveries) %d ms\n",
                workload.seed(),
                workload.name(),
                counts.images(),
                counts.contents(),
                counts.nested(),
                (System.nanoTime() - began) / 1_000_000);
        images.add(counts.images());
        contents.add(counts.contents());
        recoveries.add(counts.nested());
    }

    private static CrashRun.Counts run(CrashWorkload workload) {
        try {
            return CrashRun.of(workload, StoreAccess::submit, ONE_IN, 0);
        } catch (CrashFailure e) {
            throw shrunk(workload, e);
        }
    }

    private static CrashFailure shrunk(CrashWorkload workload, CrashFailure found) {

        AtomicReference<CrashFailure> last = new AtomicReference<>(found);
        new Shrinker(SHRINK_ATTEMPTS_MAX)
                .shrink(
                        workload.actions(),
                        fewer -> {
                            try {
                                CrashRun.of(workload.with(fewer), StoreAccess::submit);
                                return false;
                            } catch (CrashFailure e) {
                                last.set(e);
                                return true;
                            }
                        });
        CrashFailure shortest = last.get();
        if (shortest != found) {
            shortest.addSuppressed(found);
        }
        return shortest;
    }
}
