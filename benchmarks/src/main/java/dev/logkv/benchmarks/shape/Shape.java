package dev.logkv.benchmarks.shape;

import dev.logkv.benchmarks.engine.Capability;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * One application's access pattern, as a step that is repeated.
 *
 * @param name its name as a workload
 * @param needs what an engine must support to run it
 * @param stepsMin the shortest run that is not dominated by its start, when the data structure is
 *     still filling and steps return less than later ones
 * @param setup prepares an empty store, which is not measured, and returns the step. The step is
 *     called with 0, 1, 2 and so on, and throws {@link IllegalStateException} on a wrong answer.
 */
public record Shape(
        String name, Capability needs, int stepsMin, Function<Fixture, IntConsumer> setup) {

    Shape(String name, Capability needs, Function<Fixture, IntConsumer> setup) {
        this(name, needs, 1, setup);
    }
}
