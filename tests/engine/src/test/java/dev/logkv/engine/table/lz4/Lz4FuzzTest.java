package dev.logkv.engine.table.lz4;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.JazzerRun;
import org.junit.jupiter.api.Test;

/** Fuzzes the decompressor with arbitrary blocks. */
class Lz4FuzzTest {

    @Test
    void decompress_savedInputsAndMutations_givesTheLengthOrAnException() {
        Budget.start(1)
                .rounds()
                .forEach(round -> FuzzRun.of(Lz4Fuzz.TARGET, Effort.seed(1) + round));
    }

    @Test
    @InSuite("fuzz")
    void decompress_whatJazzerFinds_givesTheLengthOrAnException() throws Exception {
        if (Effort.selects(Lz4Fuzz.TARGET.format())) {
            JazzerRun.of(Lz4Fuzz.TARGET, Effort.seed(1), Budget.seconds());
        }
    }
}
