package dev.logkv.engine.tree.compaction;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.logkv.build.Budget;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.tree.compaction.policy.PickerInput;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Model test of flush and compaction. After every step, reads at each snapshot must match a plain
 * list of all operations.
 */
@Tag("slow")
@Tag("portable")
final class CompactionModelTest {

    private static final int STEPS_MAX = 500;

    @Test
    void steps_randomHistories_everySnapshotReadsTheSame() {
        Seeds.run(
                0,
                Budget.start(4),
                seed -> {
                    try (RandomTree tree = new RandomTree(seed)) {
                        tree.run();
                    }
                });
    }

    /** One random history. */
    private static final class RandomTree implements AutoCloseable {

        private final long seed;
        private final SplittableRandom random;
        private final RandomWrites writes;
        private final TreeFixture tree;
        private final Source model = new Source();
        private final TreeSet<Long> snapshots = new TreeSet<>();
        private long sequence;
        private long nowMillis;

        RandomTree(long seed) {
            this.seed = seed;
            random = new SplittableRandom(seed);
            writes = new RandomWrites(random, 20 + random.nextInt(200), random.nextInt(300));
            tree = new TreeFixture(2 + random.nextInt(3), 1 + random.nextInt(4));
        }

        void run() throws IOException {
            for (int round = 0; round < 25; round++) {
                flush();
                changeMoment();
                int steps = random.nextInt(8);
                for (int i = 0; i < steps && step(); i++) {
                    check();
                }
                if (random.nextInt(10) == 0) {
                    settle(random.nextBoolean());
                }
                if (random.nextInt(4) == 0) {
                    compactRange();
                }
                if (random.nextInt(3) == 0) {
                    deleteTwice();
                }
            }
            settle(true);
            snapshots.clear();
            settle(true);
            checkSettled();
        }

        private void flush() throws IOException {
            flush(List.of());
        }

        private void flush(List<RangeDeletion> deletions) throws IOException {
            Source source = new Source();
            deletions.forEach(source::add);
            deletions.forEach(model::add);
            int operations = 1 + random.nextInt(120);
            boolean narrow = random.nextInt(4) == 0;
            BucketKey from = writes.place();
            for (int i = 0; i < operations; i++) {
                if (random.nextInt(40) == 0) {
                    var deletion = writes.deletion(++sequence);
                    source.add(deletion);
                    model.add(deletion);
                } else {
                    Written operation = writes.operation(sequence + 1, nowMillis);
                    if (narrow && operation.place().compareTo(from) < 0) {
                        continue;
                    }
                    sequence++;
                    source.add(operation);
                    model.add(operation);
                }
                if (random.nextInt(100) == 0) {
                    snapshots.add(sequence);
                }
            }
            tree.flush(source, snapshots(), nowMillis);
            check();
        }

        /**
         * Deletes a range whose keys a snapshot still needs, so that the range deletion reaches the
         * bottom level. Then closes the snapshot, deletes a larger range and writes more keys into
         * it.
         */
        private void deleteTwice() throws IOException {
            snapshots.clear();
            snapshots.add(sequence);
            RangeDeletion narrow = writes.deletion(++sequence);
            flush(List.of(narrow));
            settle(true);
            snapshots.clear();
            flush();
            flush(List.of(writes.widened(narrow, ++sequence)));
        }

        /** Compacts a key range. Without snapshots, only its live entries may remain. */
        private void compactRange() throws IOException {
            RangeDeletion range = writes.deletion(1);
            KeySpan span = new KeySpan(range.from(), range.to());
            tree.compact(
                    ManualCompaction.of(tree.version, span), snapshots(), nowMillis, this::check);
            if (snapshots.isEmpty()) {
                long live =
                        writes.places().stream()
                                .filter(place ->
                                        place.compareTo(span.from()) >= 0
                                                && place.compareTo(span.to()) < 0)
                                .filter(place -> tree.read(place, sequence, nowMillis) != null)
                                .count();
                assertEquals(live, tree.entriesIn(span), () -> "seed " + seed);
            }
        }

        private void changeMoment() {
            if (random.nextInt(3) == 0 && !snapshots.isEmpty()) {
                snapshots.pollFirst();
            }
            nowMillis += random.nextInt(400);
        }

        /** Runs one compaction step; returns false if there was nothing to do. */
        private boolean step() throws IOException {
            PickerInput input =
                    tree.input(
                            snapshots(),
                            nowMillis,
                            random.nextInt(4) == 0,
                            ManualCompaction.NONE,
                            Long.MAX_VALUE,
                            nowMillis % 3 * 1_000);
            if (random.nextInt(5) == 0) {
                cancel(input);
            }
            Plan plan = tree.step(input, snapshots());
            return !(plan instanceof Plan.Nothing);
        }

        /** Cancels a compaction step and checks that it leaves no files behind. */
        private void cancel(PickerInput input) throws IOException {
            Plan plan = tree.picker.pick(tree.version, input);
            Outcome outcome =
                    tree.execute(plan, snapshots(), nowMillis, new WorkControl(() -> true));
            if (outcome != null) {
                outcome.tables()
                        .forEach(table -> delete(table)); // too small to check for cancellation
            }
            tree.assertNoOtherFiles();
        }

        private void delete(TableMeta table) {
            try {
                tree.directory.delete(
                        dev.logkv.engine.table.format.TableFiles.name(table.number()));
            } catch (IOException failure) {
                throw new java.io.UncheckedIOException(failure);
            }
        }

        /** Runs compaction steps until there is nothing left to do. */
        private void settle(boolean everything) throws IOException {
            if (everything) {
                tree.compact(
                        ManualCompaction.of(tree.version), snapshots(), nowMillis, this::check);
            }
            int steps = 0;
            while (step()) {
                check();
                assertTrue(++steps < STEPS_MAX, () -> "seed " + seed + " never ends");
            }
        }

        private void check() {
            for (long snapshot : snapshots()) {
                for (BucketKey place : writes.places()) {
                    assertArrayEquals(
                            Source.read(List.of(model), place, snapshot, nowMillis),
                            tree.read(place, snapshot, nowMillis),
                            () -> "seed %s, %s at %s".formatted(seed, place, snapshot));
                }
            }
        }

        /** Checks that at most the bottom run remains, without tombstones or dead data. */
        private void checkSettled() {
            assertTrue(tree.version.runs().size() <= 1, () -> "seed " + seed);
            if (!tree.version.runs().isEmpty()) {
                assertEquals(Version.BOTTOM, tree.version.runs().getFirst().level());
            }
            tree.allTables()
                    .forEach(table -> {
                        TableProperties properties = table.properties();
                        assertEquals(0, properties.tombstones());
                        assertEquals(0, properties.deadBytes());
                        assertEquals(0, properties.rangeDeletions());
                        assertNull(table.cutFrom());
                    });
            for (BucketKey place : writes.places()) {
                assertArrayEquals(
                        Source.read(List.of(model), place, sequence, nowMillis),
                        tree.read(place, sequence, nowMillis));
            }
        }

        private long[] snapshots() {
            TreeSet<Long> all = new TreeSet<>(snapshots);
            all.add(sequence);
            return all.stream().mapToLong(Long::longValue).toArray();
        }

        @Override
        public void close() throws IOException {
            assertNotNull(tree);
            tree.close();
        }
    }
}
