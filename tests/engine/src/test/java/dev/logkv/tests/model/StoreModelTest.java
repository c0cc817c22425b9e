package dev.logkv.tests.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.testkit.Shrinker;
import dev.logkv.testkit.model.DeleteHeavyOperations;
import dev.logkv.testkit.model.DiskEnvironment;
import dev.logkv.testkit.model.ModelEnvironment;
import dev.logkv.testkit.model.ModelOptions;
import dev.logkv.testkit.model.ModelRun;
import dev.logkv.testkit.model.OperationStream;
import dev.logkv.testkit.model.RandomOperations;
import dev.logkv.testkit.model.SimulatedEnvironment;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the whole API with {@code ModelStore}, an in-memory model, under random operations. Each
 * stream of operations runs under every option set on the simulated file system, and one stream
 * also runs on the real disk.
 */
@Tag("slow")
@Tag("portable")
class StoreModelTest {

    private static final long SEED = 20_260_101L;

    /** Long enough for hundreds of small segments, short enough that a store stays small. */
    private static final int STREAM = Effort.of(1_200, 3_000);

    private static final int DISK_OPERATIONS = Effort.of(600, 4_000);

    /** The maximum number of runs to shrink a failure. */
    private static final int ATTEMPTS_MAX = 400;

    private static final List<ModelOptions> SETS = ModelOptions.sets();

    @Test
    void randomOperations_underEveryOptionSet_equalTheModelAndEachOther() {
        runStreams(STREAM, StoreModelTest::runAll);
    }

    /** Each stream runs under one set of options, which its seed selects. */
    @Test
    @Tag("long")
    void deleteHeavyOperations_equalTheModel() {
        runStreams(
                Effort.of(240, DeleteHeavyOperations.STREAM),
                (seed, numbers) ->
                        run(
                                new DeleteHeavyOperations(seed, true),
                                SETS.get(Math.floorMod(seed, SETS.size())),
                                numbers));
    }

    private static void runStreams(int length, BiConsumer<Long, List<Integer>> runOne) {
        List<Integer> stream = IntStream.range(0, length).boxed().toList();
        Seeds.run(SEED, Budget.startShare(1, 2), seed -> runOne.accept(seed, stream));
    }

    /**
     * Runs one stream under all option sets. Only even seeds include power losses; for odd seeds,
     * the output must be the same under every set.
     */
    private static void runAll(long seed, List<Integer> numbers) {
        boolean powerLosses = seed % 2 == 0;
        RandomOperations operations = new RandomOperations(seed, powerLosses);
        Long first = null;
        for (ModelOptions options : SETS) {
            long output = run(operations, options, numbers);
            if (first == null) {
                first = output;
            } else if (!powerLosses) {
                assertThat(output).as("seed %d under %s", seed, options).isEqualTo(first);
            }
        }
    }

    private static long run(
            OperationStream operations, ModelOptions options, List<Integer> numbers) {
        try {
            return ModelRun.of(newHome(operations.seed(), options), operations, numbers);
        } catch (AssertionError failure) {
            throw shrunk(operations, options, numbers, failure);
        }
    }

    private static ModelEnvironment newHome(long seed, ModelOptions options) {
        return new SimulatedEnvironment(seed, options.options(), options.shape());
    }

    private static AssertionError shrunk(
            OperationStream operations,
            ModelOptions options,
            List<Integer> numbers,
            AssertionError failure) {

        List<Integer> few =
                new Shrinker(ATTEMPTS_MAX)
                        .shrink(numbers, some -> fails(operations, options, some));
        StringBuilder message = new StringBuilder("under ").append(options);
        message.append(", these operations suffice:");
        for (int number : few) {
            message.append("\n  ").append(number).append(' ').append(operations.at(number));
        }
        return new AssertionError(
                message.append("\nIt failed at ").append(failure.getMessage()).toString(), failure);
    }

    private static boolean fails(
            OperationStream operations, ModelOptions options, List<Integer> numbers) {
        try {
            ModelRun.of(newHome(operations.seed(), options), operations, numbers);
            return false;
        } catch (AssertionError e) {
            return true;
        }
    }

    @Test
    @Tag("long")
    void randomOperations_onTheRealDisk_equalTheModel(@TempDir Path directory) throws IOException {
        RandomOperations operations = new RandomOperations(Effort.seed(SEED), false);
        List<Integer> numbers = IntStream.range(0, DISK_OPERATIONS).boxed().toList();
        Long first = null;
        for (ModelOptions options : SETS) {
            Path store = Files.createDirectory(directory.resolve("store-" + SETS.indexOf(options)));
            DiskEnvironment home = new DiskEnvironment(store, options.options(), options.shape());
            long output = ModelRun.of(home, operations, numbers);
            if (first == null) {
                first = output;
            }
            assertThat(output).as("seed %d under %s", operations.seed(), options).isEqualTo(first);
        }
    }
}
