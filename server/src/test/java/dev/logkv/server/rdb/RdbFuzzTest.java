package dev.logkv.server.rdb;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.FuzzTarget;
import dev.logkv.testkit.fuzz.JazzerRun;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes the RDB parser, and the decoder of its JSON documents. */
class RdbFuzzTest {
    private static final List<FuzzTarget> TARGETS = List.of(RdbFuzz.TARGET, CborFuzz.TARGET);

    @Test
    void read_mutationsOfRealRecords_givesValuesOrAFormatError() {
        Budget.start(1)
                .rounds()
                .forEach(round ->
                        TARGETS.forEach(target -> FuzzRun.of(target, Effort.seed(1) + round)));
    }

    @Test
    @InSuite("fuzz")
    void read_whatJazzerFinds_givesValuesOrAFormatError() throws Exception {
        for (FuzzTarget target : TARGETS) {
            if (Effort.selects(target.format())) {
                JazzerRun.of(target, Effort.seed(1), Budget.seconds());
            }
        }
    }
}
