package dev.logkv.server.rdb;

import dev.logkv.build.InSuite;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.JazzerRun;
import org.junit.jupiter.api.Test;

/** Fuzzes the RDB parser. */
class RdbFuzzTest {
    @Test
    void read_mutationsOfRealRecords_givesValuesOrAFormatError() {
        FuzzRun.of(RdbFuzz.TARGET);
    }

    @Test
    @InSuite("fuzz")
    void read_whatJazzerFinds_givesValuesOrAFormatError() throws Exception {
        JazzerRun.of(RdbFuzz.TARGET);
    }
}
