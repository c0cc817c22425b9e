package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.workload.Plan;
import java.nio.file.Path;
import java.util.List;

/**
 * A fully specified run.
 *
 * @param engines the engines, in the order in which they run
 * @param plan what each engine does
 * @param rounds the number of repetitions
 * @param heap the {@code -Xmx} value of every measured JVM
 * @param directory where the temporary stores are created
 * @param output where the report is written
 */
public record Request(
        List<EngineKind> engines,
        Plan plan,
        int rounds,
        String heap,
        Path directory,
        Path output) {}
