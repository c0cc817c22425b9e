package dev.logkv.engine.tree.compaction.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.DOUBLE;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.tree.compaction.ManualCompaction;
import dev.logkv.engine.tree.compaction.Plan;
import dev.logkv.engine.tree.compaction.Source;
import dev.logkv.engine.tree.compaction.TreeFixture;
import dev.logkv.engine.tree.compaction.Written;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which level the compaction picker chooses, and when, as flushes fill the levels. Also
 * covers compaction debt and the size of flushed tables.
 */
@Tag("slow")
final class PickerTest {

    private static final Garbage UNMEASURED =
            new Garbage(Map.of(), List.of(), 0, Garbage.NEVER, false);

    /** The number of runs that make a level full. */
    private static final int RUNS_PER_LEVEL = 2;

    private static final int VALUE_BYTES = 100;
    private static final int STEPS_MAX = 100;

    private TreeFixture tree = new TreeFixture(RUNS_PER_LEVEL, 2);
    private long sequence;

    @AfterEach
    void close() throws IOException {
        tree.close();
    }

    @Test
    void pick_fullLevelIsMuchSmallerThanTheBottom_goesToTheNextLevel() throws IOException {
        bottomOf(200);
        flush(0, 10);
        assertThat(pick()).isEqualTo(new Plan.Nothing());
        flush(0, 10);
        assertThat(targetLevel()).isEqualTo(1);
    }

    @Test
    void pick_fullLevelIsAsLargeAsTheBottom_goesThereAtOnce() throws IOException {
        bottomOf(200);
        flush(0, 120);
        assertThat(pick()).isEqualTo(new Plan.Nothing());
        flush(0, 120);
        assertThat(targetLevel()).isEqualTo(Version.BOTTOM);
    }

    @Test
    void pick_levelFillsDuringACompactionIntoTheBottom_doesNotWaitForIt() throws IOException {
        beginCompactionIntoTheBottom();
        flush(0, 10);
        assertThat(targetLevel()).isEqualTo(Version.BOTTOM);
        flush(0, 10);
        assertThat(targetLevel()).isEqualTo(1);
    }

    @Test
    void pick_quietStore_keepsHalfAsManyRuns() throws IOException {
        tree.close();
        tree = new TreeFixture(6, 2);
        bottomOf(2_000);
        flushEnds(2_000);
        flushEnds(2_000);
        assertThat(pickWhenQuiet()).isEqualTo(new Plan.Nothing());
        flushEnds(2_000);
        assertThat(pick()).isEqualTo(new Plan.Nothing());
        assertThat(levelOf(pickWhenQuiet())).isEqualTo(1);
    }

    /** A bulk load is one large run, and a rarely written store has few others. */
    @Test
    void pick_oneLargeRun_goesToTheBottomOnceTheStoreIsQuiet() throws IOException {
        bottomOf(200);
        flush(0, 100);
        assertThat(pick()).isEqualTo(new Plan.Nothing());
        assertThat(levelOf(pickWhenQuiet())).isEqualTo(Version.BOTTOM);
    }

    @Test
    void pick_fewScansOfASmallStore_compactIntoOneRun() throws IOException {
        bottomOf(20);
        assertThat(pickAfter(1_000_000)).isEqualTo(new Plan.Nothing());
        flushEnds(20);
        assertThat(pickAfter(2)).isEqualTo(new Plan.Nothing());
        assertThat(levelOf(pickAfter(20))).isEqualTo(Version.BOTTOM);
    }

    @Test
    void pick_scansOfALargeStore_compactOnlyOnceTheyOutweighIt() throws IOException {
        bottomOf(1_000);
        flushEnds(1_000);
        assertThat(pickAfter(2_000)).isEqualTo(new Plan.Nothing());
        assertThat(levelOf(pickAfter(20_000))).isEqualTo(Version.BOTTOM);
    }

    @Test
    void pick_scansOfALargeStoreWithLargeUpperRuns_compactAsSoonAsTheyPay() throws IOException {
        tree.close();
        tree = new TreeFixture(100, 2);
        bottomOf(1_000);
        flush(1_000, 400);
        flushEnds(1_400);
        assertThat(pickAfter(20)).isEqualTo(new Plan.Nothing());
        assertThat(levelOf(pickAfter(500))).isEqualTo(Version.BOTTOM);

        var shortDisk = new Pressure(tree.shape.tableBytes(), Pressure.FULL_SPEED, 0, true, 0, 0);
        var input =
                new PickerInput(
                        0,
                        UNMEASURED,
                        shortDisk,
                        TreeFixture.NO_LOG,
                        ManualCompaction.NONE,
                        Long.MAX_VALUE,
                        500,
                        0);
        assertThat(tree.picker.pick(tree.version, input)).isEqualTo(new Plan.Nothing());
    }

    @Test
    void pick_getsOfFiveSmallUpperRuns_compactThemIntoTheOldest() throws IOException {
        tree.close();
        tree = new TreeFixture(100, 2);
        bottomOf(2_000);
        flushEnds(2_000);
        long oldest = tree.version.runs().getFirst().id();
        flushEnds(2_000);
        flushEnds(2_000);
        flushEnds(2_000);
        assertThat(pickAfter(20)).isEqualTo(new Plan.Nothing());
        flushEnds(2_000);
        assertThat(pickAfter(0)).isEqualTo(new Plan.Nothing());

        long[] snapshots = {sequence};
        PickerInput read =
                tree.input(snapshots, 0, false, ManualCompaction.NONE, Long.MAX_VALUE, 20);
        assertThat(((Plan.Merge) tree.step(read, snapshots)).target().run()).isEqualTo(oldest);
        assertThat(tree.version.runs()).hasSize(2);
        assertThat(pickAfter(20)).isEqualTo(new Plan.Nothing());
    }

    @Test
    void canWait_compactionIntoTheBottom_onlyUntilALevelIsFull() throws IOException {
        beginCompactionIntoTheBottom();
        assertThat(canWait(input(ManualCompaction.NONE, true))).isTrue();
        flush(0, 10);
        flush(0, 10);
        assertThat(canWait(input(ManualCompaction.NONE, true))).isFalse();
    }

    @Test
    void canWait_tooMuchGarbageOrTooLittleSpace_isFalse() throws IOException {
        bottomOf(1_000);
        flush(1_000, 500);
        long[] newest = {Long.MAX_VALUE};
        PickerInput clean = tree.input(newest, 0, true, ManualCompaction.NONE, Long.MAX_VALUE, 0);
        assertThat(canWait(clean)).isTrue();
        for (Pressure pressure :
                List.of(
                        new Pressure(1, 0, 0, true, 0, 0),
                        new Pressure(1, 0, 0, false, 1 << 20, 0),
                        new Pressure(1, 0, 0, false, 0, 1 << 20))) {
            var input =
                    new PickerInput(
                            0,
                            UNMEASURED,
                            pressure,
                            TreeFixture.NO_LOG,
                            ManualCompaction.NONE,
                            0,
                            0,
                            0);
            assertThat(canWait(input)).isFalse();
        }

        bottomOf(1_500);
        flush(0, 600);
        assertThat(canWait(tree.input(newest, 0, true, ManualCompaction.NONE, Long.MAX_VALUE, 0)))
                .isFalse();
    }

    @Test
    void pick_scansOfAQuietStore_countItsUpperRunsOnce() throws IOException {
        tree.close();
        tree = new TreeFixture(100, 2);
        bottomOf(1_000);
        flush(1_000, 150);
        flushEnds(1_150);
        PickerInput quiet =
                tree.input(
                        new long[] {sequence}, 0, true, ManualCompaction.NONE, Long.MAX_VALUE, 500);
        assertThat(tree.picker.pick(tree.version, quiet)).isEqualTo(new Plan.Nothing());
    }

    @Test
    void runDebt_levelHasMoreThanTwiceItsRuns_growsWithThem() throws IOException {
        bottomOf(20);
        List<Double> debts = new ArrayList<>();
        for (int run = 0; run < 3 * RUNS_PER_LEVEL; run++) {
            flush(0, 200);
            debts.add(tree.picker.runDebt(tree.version));
        }
        assertThat(debts.subList(0, 2 * RUNS_PER_LEVEL)).containsOnly(0.0);
        assertThat(debts).isSorted().last(DOUBLE).isGreaterThan(1);
    }

    @Test
    void garbageDebt_overwritesPileUp_beginsAfterACompactionIsDue() throws IOException {
        tree.close();
        tree = new TreeFixture(100, 2);
        bottomOf(300);
        List<Double> debts = new ArrayList<>();
        List<Boolean> due = new ArrayList<>();
        for (int run = 0; run < 12; run++) {
            flush(run % 5 * 60, 60);
            debts.add(garbageDebt());
            due.add(tree.picker.pick(tree.version, measured()) instanceof Plan.Merge);
        }
        assertThat(due.indexOf(true)).isBetween(3, 5);
        assertThat(debts.subList(0, due.indexOf(true) + 1)).containsOnly(0.0);
        assertThat(debts).isSorted().last(DOUBLE).isGreaterThan(1);
    }

    @Test
    void garbageDebt_onlyNewKeys_isNone() throws IOException {
        bottomOf(100);
        flush(100, 2_000);
        assertThat(garbageDebt()).isZero();
    }

    @Test
    void garbageDebt_mostOfTheStoreIsDeleted_isNone() throws IOException {
        bottomOf(2_000);
        Source source = source(0, 1);
        source.add(new RangeDeletion(BucketKey.startOf(0), BucketKey.endOf(0), ++sequence));
        tree.flush(source, new long[] {sequence}, 0);
        assertThat(garbageDebt()).isZero();
    }

    private double garbageDebt() {
        return Picker.garbageDebt(tree.version, measured());
    }

    private PickerInput measured() {
        return tree.input(
                new long[] {sequence}, 0, false, ManualCompaction.NONE, Long.MAX_VALUE, 0);
    }

    /** Tables that will be compacted are small, so that their space is reclaimed incrementally. */
    @Test
    void flush_onKeysOfOthers_makesSmallerTables() throws IOException {
        try (TreeFixture large = new TreeFixture(RUNS_PER_LEVEL, 2, 64 << 10)) {
            int entries = 2_000;
            large.flush(source(0, entries), new long[] {sequence}, 0);
            int full = large.version.runs().getFirst().tables().size();
            large.flush(source(0, entries), new long[] {sequence}, 0);
            assertThat(large.version.runs().getFirst().tables())
                    .as("the same keys")
                    .hasSizeGreaterThan(3 * full);
            large.flush(source(entries, entries), new long[] {sequence}, 0);
            assertThat(large.version.runs().getFirst().tables())
                    .as("keys after all others")
                    .hasSize(full);

            long deleted = ++sequence;
            Source later = source(0, entries);
            later.add(new RangeDeletion(BucketKey.startOf(0), BucketKey.endOf(0), deleted));
            large.flush(later, new long[] {sequence}, 0);
            assertThat(large.version.runs().getFirst().tables())
                    .as("a range deletion that hides whole tables as long as it is whole")
                    .hasSize(full);
        }
    }

    private boolean canWait(PickerInput input) {
        return tree.picker.canWait(tree.version, input);
    }

    /** Compacts part of level 0 into the bottom level. */
    private void beginCompactionIntoTheBottom() throws IOException {
        bottomOf(200);
        flush(0, 200);
        flush(0, 200);
        assertThat(step(ManualCompaction.NONE)).isInstanceOf(Plan.Merge.class);
        assertThat(tree.version.runs()).anyMatch(run -> run.into() != 0);
    }

    /** Returns the output level of the next compaction step. */
    private int targetLevel() {
        return levelOf(pick());
    }

    private static int levelOf(Plan plan) {
        return ((Plan.Merge) plan).target().level();
    }

    /** Builds a fully compacted tree: one bottom run with this many entries. */
    private void bottomOf(int entries) throws IOException {
        flush(0, entries);
        ManualCompaction backlog = ManualCompaction.of(tree.version);
        for (int i = 0; !(step(backlog) instanceof Plan.Nothing); i++) {
            assertThat(i).isLessThan(STEPS_MAX);
        }
        assertThat(tree.version.runs())
                .singleElement()
                .satisfies(run -> assertThat(run.level()).isEqualTo(Version.BOTTOM));
    }

    private void flush(int from, int count) throws IOException {
        tree.flush(source(from, count), new long[] {sequence}, 0);
    }

    /** Flushes a small run that overlaps a bottom level of this many entries entirely. */
    private void flushEnds(int entries) throws IOException {
        Source source = source(0, 1);
        source(entries - 1, 1).inOrder().forEach(source::add);
        tree.flush(source, new long[] {sequence}, 0);
    }

    private Source source(int from, int count) {
        Source source = new Source();
        for (int i = from; i < from + count; i++) {
            byte[] key = String.format(Locale.ROOT, "%05d", i).getBytes(UTF_8);
            source.add(Written.put(new BucketKey(0, key), ++sequence, new byte[VALUE_BYTES]));
        }
        return source;
    }

    private Plan pick() {
        return tree.picker.pick(tree.version, input(ManualCompaction.NONE, false));
    }

    private Plan pickWhenQuiet() {
        return tree.picker.pick(tree.version, input(ManualCompaction.NONE, true));
    }

    private Plan step(ManualCompaction backlog) throws IOException {
        return tree.step(input(backlog, false), new long[] {sequence});
    }

    /** Returns an input without garbage, so that only the levels decide. */
    private PickerInput input(ManualCompaction backlog, boolean idle) {
        Pressure pressure = new Pressure(1, idle ? 0 : Pressure.FULL_SPEED, 0, false, 0, 0);
        return new PickerInput(
                0, UNMEASURED, pressure, TreeFixture.NO_LOG, backlog, Long.MAX_VALUE, 0, 0);
    }

    private Plan pickAfter(long scans) {
        return tree.picker.pick(
                tree.version,
                tree.input(
                        new long[] {sequence},
                        0,
                        false,
                        ManualCompaction.NONE,
                        Long.MAX_VALUE,
                        scans));
    }
}
