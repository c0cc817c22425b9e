package dev.logkv.tests.corruption;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.engine.backup.format.BackupFuzz;
import dev.logkv.engine.base.encoding.EnvelopeFuzz;
import dev.logkv.engine.base.encoding.NumberFuzz;
import dev.logkv.engine.base.entry.CatalogFuzz;
import dev.logkv.engine.log.RecordFuzz;
import dev.logkv.engine.log.SegmentFuzz;
import dev.logkv.engine.table.TableFuzz;
import dev.logkv.engine.tree.version.EditFuzz;
import dev.logkv.engine.tree.version.ManifestFuzz;
import dev.logkv.testkit.fuzz.FuzzRun;
import dev.logkv.testkit.fuzz.FuzzTarget;
import dev.logkv.testkit.fuzz.JazzerRun;
import dev.logkv.tests.support.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes every parser of the engine. Each input must be either parsed or rejected cleanly. */
@Tag("slow")
class EngineFuzzTest {

    static List<FuzzTarget> targets() {
        return List.of(
                NumberFuzz.TARGET,
                EnvelopeFuzz.TARGET,
                CatalogFuzz.TARGET,
                RecordFuzz.TARGET,
                SegmentFuzz.TARGET,
                EditFuzz.TARGET,
                ManifestFuzz.TARGET,
                BackupFuzz.TARGET,
                TableFuzz.TARGET,
                StoreFuzz.TARGET);
    }

    @ParameterizedTest
    @MethodSource("targets")
    void parse_savedInputsAndMutations_readsOrRefusesAll(FuzzTarget target) {
        if (Effort.selects(target.format())) {
            Seeds.run(1, Budget.startShare(1, targets().size()), seed -> FuzzRun.of(target, seed));
        }
    }

    @ParameterizedTest
    @MethodSource("targets")
    @InSuite("fuzz")
    void parse_whatJazzerFinds_readsOrRefusesAll(FuzzTarget target) throws Exception {
        if (Effort.selects(target.format())) {
            JazzerRun.of(target, Effort.seed(1), Budget.seconds());
        }
    }
}
