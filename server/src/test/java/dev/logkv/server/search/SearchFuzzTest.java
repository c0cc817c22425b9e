package dev.logkv.server.search;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.JazzerRun;
import org.junit.jupiter.api.Test;

/** Fuzzes the parsers of queries and filters with arbitrary bytes. */
class SearchFuzzTest {

    @Test
    void parse_savedInputsAndMutations_givesAResultOrAnErrorReply() {
        Budget.start(1)
                .rounds()
                .forEach(round -> FuzzRun.of(SearchFuzz.TARGET, Effort.seed(1) + round));
    }

    @Test
    @InSuite("fuzz")
    void parse_whatJazzerFinds_givesAResultOrAnErrorReply() throws Exception {
        if (Effort.selects(SearchFuzz.TARGET.format())) {
            JazzerRun.of(SearchFuzz.TARGET, Effort.seed(1), Budget.seconds());
        }
    }
}
