package dev.logkv.cli.record;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.cli.export.CsvFuzz;
import dev.logkv.cli.export.JsonlFuzz;
import dev.logkv.cli.feed.BatchFuzz;
import dev.logkv.cli.rows.ElixirLogFuzz;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.FuzzTarget;
import dev.logkv.testkit.fuzz.JazzerRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the fuzz targets of all record formats. */
@Tag("slow")
@Tag("portable")
class RecordFuzzTest {

    static List<FuzzTarget> targets() {
        return List.of(CsvFuzz.TARGET, JsonlFuzz.TARGET, ElixirLogFuzz.TARGET, BatchFuzz.TARGET);
    }

    @ParameterizedTest
    @MethodSource("targets")
    void read_savedInputsAndMutations_readsOrRefusesAll(FuzzTarget target) {
        Budget.startShare(1, targets().size())
                .rounds()
                .forEach(round -> FuzzRun.of(target, Effort.seed(1) + round));
    }

    @ParameterizedTest
    @MethodSource("targets")
    @InSuite("fuzz")
    void read_whatJazzerFinds_readsOrRefusesAll(FuzzTarget target) throws Exception {
        if (Effort.selects(target.format())) {
            JazzerRun.of(target, Effort.seed(1), Budget.seconds());
        }
    }
}
