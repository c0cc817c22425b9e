package dev.logkv.tests.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.QuietLog;
import dev.logkv.tests.support.Seeds;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link OperatorYear} for consecutive seeds; the odd ones turn compression on and off. */
@Tag("slow")
@Tag("portable")
class OperatorYearTest {

    private static final int DAYS = Effort.of(120, OperatorYear.DAYS);

    @Test
    void year_anyMixOfIncidents_givesTheModelsAnswerOrADocumentedError() {
        Map<String, Integer> outcomes = new TreeMap<>();
        try (QuietLog ignored = new QuietLog()) {
            Seeds.run(
                    3,
                    Budget.startShare(1, 2),
                    seed ->
                            OperatorYear.run(seed, DAYS, seed % 2 != 0, false)
                                    .forEach((outcome, count) ->
                                            outcomes.merge(outcome, count, Integer::sum)));
        }
        System.out.println("operator years: " + outcomes);
        if (!Seeds.areFixed()) {
            return;
        }
        assertThat(outcomes)
                .containsKeys(
                        "time restored",
                        "idle time restored",
                        "production restored",
                        "production repaired",
                        "corrupt read refused",
                        "READER caught up",
                        "NAME caught up",
                        "POSITION caught up");
        // The model accepts a refusal of any one time, but not of nearly all.
        assertThat(outcomes.getOrDefault("time refused", 0))
                .isLessThan(5 * outcomes.get("time restored"));
    }

    /** The even seeds encrypt their backups. */
    @Test
    @Tag("long")
    void year_inAFaultyObjectStore_hasIntactBackupsAtEveryRequest() {
        try (QuietLog ignored = new QuietLog()) {
            Seeds.run(1, Budget.startShare(1, 2), OperatorYearTest::runInAnObjectStore);
        }
    }

    private static void runInAnObjectStore(long seed) {
        Map<String, Integer> outcomes =
                OperatorYear.run(seed, Effort.of(90, OperatorYear.DAYS), false, true);
        System.out.println("operator year in an object store: " + outcomes);
        assertThat(outcomes).containsKey("kill checked");
        if (Seeds.areFixed()) {
            assertThat(outcomes).containsKeys("request failed", "time restored");
        }
    }
}
