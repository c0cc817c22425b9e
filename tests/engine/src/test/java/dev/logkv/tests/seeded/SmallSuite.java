package dev.logkv.tests.seeded;

import dev.logkv.Compression;
import dev.logkv.engine.log.retention.HoldCrashTest;
import dev.logkv.engine.log.tailing.BatchReaderModelTest;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.crash.CrashRun;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.crash.CrashWorkloads;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FsyncReach;
import dev.logkv.testkit.model.DeleteHeavyOperations;
import dev.logkv.testkit.model.ModelOptions;
import dev.logkv.testkit.model.ModelRun;
import dev.logkv.testkit.model.RandomOperations;
import dev.logkv.testkit.model.SimulatedEnvironment;
import dev.logkv.tests.backup.BackupCrashTest;
import dev.logkv.tests.corruption.DamageTest;
import dev.logkv.tests.corruption.LocalCorruptionTest;
import dev.logkv.tests.corruption.TreeDamageTest;
import dev.logkv.tests.fault.FaultSweep;
import dev.logkv.tests.fault.HeapFaults;
import dev.logkv.tests.fault.ShortageRun;
import dev.logkv.tests.feed.FeedContinuityTest;
import dev.logkv.tests.model.CursorHistory;
import dev.logkv.tests.model.OperatorYear;
import dev.logkv.tests.space.RangeCompactionModelTest;
import dev.logkv.tests.space.SpaceScenario;
import dev.logkv.tests.transaction.DeleteHeavyTransactions;
import dev.logkv.tests.transaction.TransactionHistory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Returns the cases of a reduced test suite by name; a case throws if it fails. {@link
 * PatchedEngine} instantiates it reflectively in its own class loader. The names are:
 *
 * <ul>
 *   <li>{@code crash} or {@code faults}, followed by the name of a workload
 *   <li>{@code elsewhere} and a workload: crashes on a system where fsync does not cover writes to
 *       memory mappings
 *   <li>{@code damage}, followed by {@code of the log}, {@code of tables}, {@code of values} or
 *       {@code of the manifest}
 *   <li>{@code model} or {@code transactions}, optionally preceded by {@code delete-heavy}
 *   <li>{@code cursors}, their random moves
 *   <li>{@code compressed}, the model with compression
 *   <li>{@code holds}, {@code feeds}, or {@code readers} for readers of the log
 *   <li>{@code backups}, followed by {@code made}, {@code deleted} or {@code restored}
 *   <li>{@code year}, followed by a seed
 *   <li>{@code space}, the bounds on space and on rewritten bytes
 *   <li>{@code range compaction}, or {@code corruption} for the compaction of a corrupt table
 *   <li>{@code heap} and a seed, for an engine instrumented by {@link HeapFaults}
 * </ul>
 */
final class SmallSuite implements Function<String, List<Callable<?>>> {

    private static final long SEED = 1;

    /** A seed whose operations include large values. */
    private static final long MODEL_SEED = 3;

    private static final int MODEL_OPERATIONS = 2_000;
    private static final int CURSOR_STEPS = 400;
    private static final int TRANSACTIONS = 1_000;

    /** One seed for each configuration, and one that finds a rarely visible bug in skipping. */
    private static final List<Integer> DELETE_HEAVY_SEEDS = List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 31);

    /** The number of runs for each seed, each with another failing allocation. */
    private static final int SHORTAGES = 70;

    /** Shares no factor with the number of scenarios. */
    private static final int SPACE_STEP = 13;

    /** The number of cases among which a workload's crash images are divided. */
    private static final int IMAGE_PARTS = 23;

    /** The number of a workload's first file system calls, each of which fails in one case. */
    private static final int FAILING_CALLS = 400;

    private interface Check {
        void run() throws IOException;
    }

    @Override
    public List<Callable<?>> apply(String suite) {
        String[] words = suite.split(" ", 2);
        String rest = words[words.length - 1];
        return switch (words[0]) {
            case "crash" -> crashes(workload(rest));
            case "elsewhere" -> crashes(workload(rest).on(FsyncReach.WRITTEN));
            case "faults" -> faults(workload(rest));
            case "damage" -> one(() -> damage(rest));
            case "corruption" ->
                    one(() ->
                            new LocalCorruptionTest()
                                    .compact_corruptBlock_reportsItOnceAndKeepsItAcrossRestarts());
            case "model" -> each(ModelOptions.sets(Compression.NONE), SmallSuite::model);
            case "compressed" -> each(ModelOptions.sets(Compression.LZ4), SmallSuite::model);
            case "cursors" ->
                    each(
                            numbers(4),
                            seed -> CursorHistory.run(seed, Compression.NONE, CURSOR_STEPS));
            case "transactions" -> one(() -> new TransactionHistory(SEED).run(TRANSACTIONS));
            case "delete-heavy" -> each(DELETE_HEAVY_SEEDS, seed -> deleteHeavy(rest, seed));
            case "holds" ->
                    one(() ->
                            new HoldCrashTest()
                                    .crash_anywhere_keepsTheHoldAndItsLog(FsyncReach.STORED));
            case "readers" ->
                    one(() ->
                            new BatchReaderModelTest()
                                    .next_whileOthersWrite_givesEveryDurableBatchOnce(SEED));
            case "feeds" ->
                    SmallSuite.<Consumer<FeedContinuityTest>>each(
                            List.of(
                                    test ->
                                            test.hardLinkedCopy_isNeverFollowedInPlaceOfTheOriginal(
                                                    false),
                                    FeedContinuityTest
                                            ::positionAtTheEnd_survivesTheDeletionOfLaterEmptySegments),
                            check -> check.accept(new FeedContinuityTest()));
            case "backups" -> one(() -> backups(rest));
            case "year" -> one(() -> OperatorYear.run(Long.parseLong(rest)));
            case "space" -> each(spaceScenarios(), SpaceScenario::run);
            case "range" ->
                    one(() ->
                            new RangeCompactionModelTest()
                                    .compactRange_amidSkippedTombstones_bringsNoKeyBack());
            case "heap" -> one(() -> ShortageRun.sweep(Long.parseLong(rest), SHORTAGES));
            default -> throw new IllegalArgumentException("there is no suite " + suite);
        };
    }

    private static List<Callable<?>> one(Check check) {
        return List.of(() -> {
            check.run();
            return check;
        });
    }

    private static <T> List<Callable<?>> each(List<T> cases, Consumer<T> check) {
        return cases.stream().flatMap(input -> one(() -> check.accept(input)).stream()).toList();
    }

    private static List<Callable<?>> crashes(CrashWorkload workload) {
        return each(
                numbers(IMAGE_PARTS),
                part -> CrashRun.of(workload, StoreAccess::submit, IMAGE_PARTS, part));
    }

    private static List<Callable<?>> faults(CrashWorkload workload) {
        FaultSweep sweep = new FaultSweep(workload, Faults.Kind.IO_ERROR, false);
        return each(numbers(FAILING_CALLS), call -> sweep.happens(call + 1));
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    /** Returns all scenarios, in steps that vary every dimension early. */
    private static List<SpaceScenario> spaceScenarios() {
        List<SpaceScenario> all = SpaceScenario.all(SEED);
        return IntStream.range(0, all.size())
                .mapToObj(i -> all.get(i * SPACE_STEP % all.size()))
                .toList();
    }

    private static CrashWorkload workload(String name) {
        return CrashWorkloads.named(name, SEED).on(FsyncReach.STORED);
    }

    private static void damage(String of) throws IOException {
        switch (of) {
            case "of the log" -> {
                new DamageTest().open_anySectorZeroed_isRefusedOrCutAsTheWitnessesSay();
                new DamageTest().open_anyRecordZeroed_isRefusedOrCutAsTheWitnessesSay();
            }
            case "of tables" ->
                    // Not zeroed sectors: they break parsing even without checksums.
                    TreeDamageTest.flipTables(0);
            case "of values" -> TreeDamageTest.flipValues(0);
            case "of the manifest" -> TreeDamageTest.flipManifests(0);
            default -> throw new IllegalArgumentException("there is no damage " + of);
        }
    }

    private static void backups(String were) {
        switch (were) {
            case "made" ->
                    new BackupCrashTest()
                            .create_crashesAnywhere_leavesWholeBackups_andCanBeDoneAgain();
            case "deleted" -> new BackupCrashTest().prune_crashesAnywhere_leavesWholeBackups();
            case "restored" ->
                    new BackupCrashTest()
                            .restore_crashesAnywhere_leavesAWholeStoreOrNone_andCanBeDoneAgain();
            default -> throw new IllegalArgumentException("backups are not " + were);
        }
    }

    private static void model(ModelOptions options) {
        ModelRun.of(
                new SimulatedEnvironment(MODEL_SEED, options.options(), options.shape()),
                new RandomOperations(MODEL_SEED, false),
                numbers(MODEL_OPERATIONS));
    }

    private static void deleteHeavy(String suite, int seed) {
        List<ModelOptions> sets = ModelOptions.sets(Compression.NONE);

        ModelOptions options = sets.get(seed % sets.size());
        switch (suite) {
            case "model" ->
                    ModelRun.of(
                            new SimulatedEnvironment(seed, options.options(), options.shape()),
                            new DeleteHeavyOperations(seed, true),
                            numbers(DeleteHeavyOperations.STREAM));
            case "transactions" -> DeleteHeavyTransactions.history(seed).run(TRANSACTIONS / 5);
            default -> throw new IllegalArgumentException("no delete-heavy suite " + suite);
        }
    }
}
