package dev.logkv.engine.tree.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.tree.compaction.policy.PickerInput;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests incremental compaction step by step: termination, trivial moves, step boundaries, and
 * picking when disk space is low.
 */
final class StepTest {

    private static final int STEPS_MAX = 50;
    private static final int RUNS_PER_LEVEL = 2;

    private final TreeFixture tree = new TreeFixture(RUNS_PER_LEVEL, 1);
    private long sequence;

    @AfterEach
    void close() throws IOException {
        tree.close();
    }

    /** The target run may contain a full step's worth of data before the first input key. */
    @Test
    void merge_targetAsLargeAsAStepBeforeTheSources_comesToAnEnd() throws IOException {
        flush(put("a", 1), put("c", 1));
        settle();
        flush(put("a", 2 * TreeFixture.STEP_BYTES));
        settle();
        assertThat(tree.allTables()).as("a table with both").hasSize(1);
        flush(put("b", 1));
        assertThat(settle()).anyMatch(Plan.Merge.class::isInstance);
        assertThat(entries()).isEqualTo(3);
    }

    @Test
    void merge_keysInTheirOrder_movesTablesAndWritesNothing() throws IOException {
        List<Long> flushed = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            flush(
                    put(String.format(Locale.ROOT, "k%02d", 2 * round), 3_000),
                    put(String.format(Locale.ROOT, "k%02d", 2 * round + 1), 1));
            flushed.add(tree.version.runs().getFirst().tables().getFirst().number());
        }
        assertThat(settle()).isNotEmpty().allMatch(Plan.Move.class::isInstance);
        assertThat(tree.version.runs()).hasSize(1);
        assertThat(tree.allTables().map(TableMeta::number)).containsExactlyElementsOf(flushed);
    }

    /** The oldest run alone needs no space, because its tables are moved without a rewrite. */
    @Test
    void pick_tooLittleSpaceForAStep_beginsWithWhatIsOlder() throws IOException {
        for (int round = 0; round < RUNS_PER_LEVEL; round++) {
            flush(put("a", 1_000), put("z", 1_000));
        }
        long needed = 2 * tree.allTables().mapToLong(TableMeta::liveBytes).sum();
        assertThat(pick(needed - 1)).isInstanceOf(Plan.Move.class);
        assertThat(pick(needed)).isInstanceOf(Plan.Merge.class);
        tree.step(input(ManualCompaction.of(tree.version), needed - 1), new long[] {sequence});
        assertThat(pick(needed - 1)).isEqualTo(new Plan.AwaitSpace());
        assertThat(pick(needed)).isInstanceOf(Plan.Merge.class);
    }

    /**
     * There is no space to compact a full level. There is enough for the next step of the running
     * compaction below it, which reclaims space when it completes.
     */
    @Test
    void pick_tooLittleSpaceForAFullLevel_continuesTheCompactionUnderWay() throws IOException {
        try (TreeFixture levels = new TreeFixture(RUNS_PER_LEVEL, 2)) {
            for (int round = 0; round < 2; round++) {
                flush(levels, puts("k", 60, 1_000).toArray(Written[]::new));
                levels.step(input(ManualCompaction.of(levels.version), Long.MAX_VALUE), now());
            }
            Run below = levels.version.runs().getFirst();
            assertThat(below.into()).as("some of it is merged").isNotZero();
            flush(levels, puts("k", 60, 1_000).toArray(Written[]::new));
            flush(levels, puts("k", 60, 1_000).toArray(Written[]::new));

            Plan first = new Plan.AwaitSpace();
            for (long free = 1_000; !(first instanceof Plan.Merge); free += 1_000) {
                first =
                        levels.picker.pick(
                                levels.version,
                                levels.input(now(), 0, false, ManualCompaction.NONE, free, 0));
            }

            assertThat(first)
                    .isInstanceOfSatisfying(
                            Plan.Merge.class,
                            merge -> assertThat(merge.sources()).containsExactly(below.id()));
        }
    }

    /** A step writes at least one whole value. */
    @Test
    void pick_valueLargerThanAStep_awaitsSpaceForIt() throws IOException {
        int large = 20 * TreeFixture.STEP_BYTES;
        flush(put("a", large), put("z", 1));
        flush(put("a", 1), put("z", large));
        tree.step(input(ManualCompaction.of(tree.version), large), new long[] {sequence});
        assertThat(pick(large)).isEqualTo(new Plan.AwaitSpace());
        assertThat(pick(5L * large)).isInstanceOf(Plan.Merge.class);
    }

    @Test
    void pick_tooLittleSpaceToRewriteATable_awaitsSpace() throws IOException {
        flush(put("a", 1_000), put("b", 1_000));
        flush(put("a", 1_000), put("b", 1_000));
        long snapshot = sequence - 2;
        settle(new long[] {snapshot, sequence});
        TableMeta only = tree.allTables().toList().getFirst();
        assertThat(only.entries()).as("what the snapshot sees is kept").isEqualTo(4);
        assertThat(pick(only.liveBytes() - 1)).isEqualTo(new Plan.AwaitSpace());
        assertThat(pick(2 * only.liveBytes())).isInstanceOf(Plan.Rewrite.class);
        settle();
        assertThat(entries()).isEqualTo(2);
        assertThat(pick(1)).isEqualTo(new Plan.Nothing());
    }

    /**
     * A step may end inside a target table that it need not read, because a range deletion covers
     * the whole table. Here the step ends before {@code k09}, and the range deletion stored in that
     * table ends at {@code k30}.
     */
    @Test
    void merge_endsWithinATableThatIsHidden_removesIt() throws IOException {
        flush(
                Stream.concat(puts("a", 20, 230), puts("k", 20, 150))
                        .sorted()
                        .toArray(Written[]::new));
        long snapshot = sequence;
        flush(List.of(deletion("k10", "k30")), put("a00", 1), put("k30x", 10));
        settle(new long[] {snapshot, sequence});
        assertThat(tree.allTables())
                .as("the snapshot has kept the range deletion")
                .anyMatch(table -> table.properties().rangeDeletions() > 0);

        flush(puts("a", 20, 560).toArray(Written[]::new));
        flush(List.of(deletion("k08", "k40")), put("a19x", 10), put("k08", 2_700), put("k09", 500));
        settle();
        assertThat(tree.allTables())
                .allSatisfy(table -> assertThat(table.properties().rangeDeletions()).isZero());
        assertThat(entries()).as("20 of a, a19x, 8 of k, and 2 that are newer").isEqualTo(31);
    }

    /** A new run is flushed before each step. Some new runs are compacted with older ones. */
    @Test
    void settle_whileRunsKeepComing_comesToAnEnd() throws IOException {
        for (int i = 0; i < 20; i++) {
            flush(
                    put(String.format(Locale.ROOT, "a%02d", i), 3_000),
                    put("b", 1),
                    put(String.format(Locale.ROOT, "x%02d", i), 3_000));
        }
        long asked = sequence;
        ManualCompaction backlog = ManualCompaction.of(tree.version);
        int steps = 0;
        while (!backlog.isSettled(tree.version, 0)) {
            assertThat(++steps).isLessThan(2 * STEPS_MAX);
            flush(
                    put(String.format(Locale.ROOT, "a%02d", steps % 20), 100),
                    put("b", 1),
                    put("x", 100));
            long[] snapshots = {sequence};
            Plan plan = tree.picker.pick(tree.version, input(backlog, snapshots));
            Outcome outcome =
                    requireNonNull(tree.execute(plan, snapshots, 0, WorkControl.neverCancelled()));
            backlog = backlog.after(plan, tree.version, outcome);
            tree.install(outcome);
        }
        assertThat(tree.version.runs()).as("those that came later").hasSizeGreaterThan(1);
        assertThat(tree.version.runs())
                .filteredOn(run -> run.level() < Version.BOTTOM)
                .flatExtracting(Run::tables)
                .allSatisfy(
                        table -> assertThat(table.properties().sequenceMin()).isGreaterThan(asked));
    }

    private Stream<Written> puts(String prefix, int count, int valueBytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> put(prefix + String.format(Locale.ROOT, "%02d", i), valueBytes));
    }

    private RangeDeletion deletion(String from, String to) {
        return new RangeDeletion(
                new BucketKey(0, from.getBytes(UTF_8)),
                new BucketKey(0, to.getBytes(UTF_8)),
                ++sequence);
    }

    private Written put(String key, int valueBytes) {
        return Written.put(new BucketKey(0, key.getBytes(UTF_8)), ++sequence, new byte[valueBytes]);
    }

    private void flush(Written... operations) throws IOException {
        flush(List.of(), operations);
    }

    private void flush(TreeFixture other, Written... operations) throws IOException {
        Source source = new Source();
        Stream.of(operations).forEach(source::add);
        other.flush(source, now(), 0);
    }

    private long[] now() {
        return new long[] {sequence};
    }

    private void flush(List<RangeDeletion> deletions, Written... operations) throws IOException {
        Source source = new Source();
        deletions.forEach(source::add);
        for (Written operation : operations) {
            source.add(operation);
        }
        tree.flush(source, new long[] {sequence}, 0);
    }

    private Plan pick(long freeBytes) {
        return tree.picker.pick(tree.version, input(ManualCompaction.of(tree.version), freeBytes));
    }

    private List<Plan> settle() throws IOException {
        return settle(new long[] {sequence});
    }

    /** Runs compaction steps until there is nothing left to do; returns their plans. */
    private List<Plan> settle(long[] snapshots) throws IOException {
        List<Plan> done = tree.compact(ManualCompaction.of(tree.version), snapshots, 0, () -> {});
        assertThat(done).hasSizeLessThan(STEPS_MAX);
        return done;
    }

    private PickerInput input(ManualCompaction backlog, long freeBytes) {
        return tree.input(now(), 0, false, backlog, freeBytes, 0);
    }

    private PickerInput input(ManualCompaction backlog, long[] snapshots) {
        return tree.input(snapshots, 0, false, backlog, Long.MAX_VALUE, 0);
    }

    private long entries() {
        return tree.allTables().mapToLong(TableMeta::entries).sum();
    }
}
