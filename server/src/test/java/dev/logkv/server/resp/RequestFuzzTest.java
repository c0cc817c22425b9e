package dev.logkv.server.resp;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.JazzerRun;
import org.junit.jupiter.api.Test;

/** Fuzzes the request parser with arbitrary bytes. */
class RequestFuzzTest {

    @Test
    void next_savedInputsAndMutations_givesRequestsOrAProtocolError() {
        Budget.start(1)
                .rounds()
                .forEach(round -> FuzzRun.of(RequestFuzz.TARGET, Effort.seed(1) + round));
    }

    @Test
    @InSuite("fuzz")
    void next_whatJazzerFinds_givesRequestsOrAProtocolError() throws Exception {
        if (Effort.selects(RequestFuzz.TARGET.format())) {
            JazzerRun.of(RequestFuzz.TARGET, Effort.seed(1), Budget.seconds());
        }
    }
}
