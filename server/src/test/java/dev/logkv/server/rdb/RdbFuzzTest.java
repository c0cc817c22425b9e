package dev.logkv.server.rdb;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.JazzerRun;
import org.junit.jupiter.api.Test;

/** Fuzzes the RDB parser. */
class RdbFuzzTest {
    @Test
    void read_mutationsOfRealRecords_givesValuesOrAFormatError() {
        Budget.start(1)
                .rounds()
                .forEach(round -> FuzzRun.of(RdbFuzz.TARGET, Effort.seed(1) + round));
    }

    @Test
    @InSuite("fuzz")
    void read_whatJazzerFinds_givesValuesOrAFormatError() throws Exception {
        if (Effort.selects(RdbFuzz.TARGET.format())) {
            JazzerRun.of(RdbFuzz.TARGET, Effort.seed(1), Budget.seconds());
        }
    }
}
