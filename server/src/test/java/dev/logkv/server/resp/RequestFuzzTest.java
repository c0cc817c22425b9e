package dev.logkv.server.resp;

import dev.logkv.build.InSuite;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.JazzerRun;
import org.junit.jupiter.api.Test;

/** Fuzzes the request parser with arbitrary bytes. */
class RequestFuzzTest {

    @Test
    void next_savedInputsAndMutations_givesRequestsOrAProtocolError() {
        FuzzRun.of(RequestFuzz.TARGET);
    }

    @Test
    @InSuite("fuzz")
    void next_whatJazzerFinds_givesRequestsOrAProtocolError() throws Exception {
        JazzerRun.of(RequestFuzz.TARGET);
    }
}
