package dev.logkv.server.resp;

import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.JazzerRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Fuzzes the request parser with arbitrary bytes. */
class RequestFuzzTest {

    @Test
    void next_savedInputsAndMutations_givesRequestsOrAProtocolError() {
        FuzzRun.of(RequestFuzz.TARGET);
    }

    @Test
    @EnabledIfSystemProperty(named = "logkv.fuzz.jazzer", matches = "true")
    void next_whatJazzerFinds_givesRequestsOrAProtocolError() throws Exception {
        JazzerRun.of(RequestFuzz.TARGET);
    }
}
