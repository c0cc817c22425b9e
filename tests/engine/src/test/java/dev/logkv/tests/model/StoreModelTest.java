package dev.logkv.tests.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.testkit.DeleteHeavyOperations;
import dev.logkv.testkit.DiskEnvironment;
import dev.logkv.testkit.ModelEnvironment;
import dev.logkv.testkit.ModelOptions;
import dev.logkv.testkit.ModelRun;
import dev.logkv.testkit.OperationStream;
import dev.logkv.testkit.RandomOperations;
import dev.logkv.testkit.Shrinker;
import dev.logkv.testkit.SimulatedEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the whole API with {@code ModelStore}, an in-memory model, under random operations. Each
 * stream of operations runs under every option set on the simulated file system, and one stream
 * also runs on the real disk.
 *
 * <p>System properties: {@code logkv.model.operations} is the total number of operations, {@code
 * logkv.model.deleteHeavy} the number of delete-heavy streams, and {@code logkv.model.seed} the
 * first seed. A failure prints the two properties that reproduce it: {@code logkv.model.seed} and
 * {@code logkv.model.numbers}, the numbers of the operations to run.
 */
@Tag("slow")
class StoreModelTest {

    private static final long SEED = Long.getLong("logkv.model.seed", 20_260_101L);
    private static final int OPERATIONS =
            Integer.getInteger("logkv.model.operations", Effort.of(6_000, 20_000));

    /** Long enough for hundreds of small segments, short enough that a store stays small. */
    private static final int STREAM = Effort.of(1_200, 3_000);

    private static final int DELETE_HEAVY_STREAMS =
            Integer.getInteger("logkv.model.deleteHeavy", Effort.of(1, 2));

    private static final int DISK_OPERATIONS = Effort.of(600, 4_000);

    /** The maximum number of runs to shrink a failure. */
    private static final int ATTEMPTS_MAX = 400;

    private static final List<ModelOptions> SETS = ModelOptions.sets();

    @Test
    void randomOperations_underEveryOptionSet_equalTheModelAndEachOther() throws Exception {
        int streams = Math.ceilDiv(OPERATIONS, STREAM * SETS.size());
        runStreams(streams, STREAM, StoreModelTest::runAll);
        assertThat((long) streams * STREAM * SETS.size()).isGreaterThanOrEqualTo(OPERATIONS);
    }

    /** Each stream runs under one set of options, which its seed selects. */
    @Test
    @Tag("long")
    void deleteHeavyOperations_equalTheModel() throws Exception {
        runStreams(
                DELETE_HEAVY_STREAMS,
                Effort.of(240, DeleteHeavyOperations.STREAM),
                (seed, numbers) ->
                        run(
                                new DeleteHeavyOperations(seed, true),
                                SETS.get(Math.floorMod(seed, SETS.size())),
                                numbers));
    }

    private static void runStreams(int streams, int length, BiConsumer<Long, List<Integer>> runOne)
            throws Exception {
        String numbers = System.getProperty("logkv.model.numbers");
        if (numbers != null) {
            runOne.accept(SEED, Arrays.stream(numbers.split(",")).map(Integer::valueOf).toList());
            return;
        }
        List<Integer> stream = IntStream.range(0, length).boxed().toList();
        List<Future<?>> running = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            for (int i = 0; i < streams; i++) {
                long seed = SEED + i;
                running.add(threads.submit(() -> runOne.accept(seed, stream)));
            }
            for (Future<?> run : running) {
                run.get();
            }
        }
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
        long seed = operations.seed();
        List<Integer> few =
                new Shrinker(ATTEMPTS_MAX)
                        .shrink(numbers, some -> fails(operations, options, some));
        StringBuilder message = new StringBuilder("under ").append(options);
        message.append("; run it alone with -Dlogkv.model.seed=").append(seed);
        message.append(" -Dlogkv.model.numbers=");
        message.append(String.join(",", few.stream().map(String::valueOf).toList()));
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
        RandomOperations operations = new RandomOperations(SEED, false);
        List<Integer> numbers = IntStream.range(0, DISK_OPERATIONS).boxed().toList();
        Long first = null;
        for (ModelOptions options : SETS) {
            Path store = Files.createDirectory(directory.resolve("store-" + SETS.indexOf(options)));
            DiskEnvironment home = new DiskEnvironment(store, options.options(), options.shape());
            long output = ModelRun.of(home, operations, numbers);
            if (first == null) {
                first = output;
            }
            assertThat(output).as("under %s", options).isEqualTo(first);
        }
    }
}
