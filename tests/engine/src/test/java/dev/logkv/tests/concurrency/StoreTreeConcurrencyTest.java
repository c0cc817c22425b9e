package dev.logkv.tests.concurrency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.StampedValue;
import dev.logkv.tests.support.TreeStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that reads are consistent and monotonic while flushes and compactions replace the memtables
 * and tables being read. Uses real threads and the real disk.
 */
@Tag("slow")
class StoreTreeConcurrencyTest {

    private static final long SEED = Effort.seed(1);

    /** The minimum number of operations per writer. */
    private static final int OPERATIONS = Effort.of(4_000, 10_000);

    private static final int WRITERS = 2;
    private static final int TEMPORARY_KEYS = 400;

    @TempDir Path directory;

    private final ConcurrentLinkedQueue<Event> events = new ConcurrentLinkedQueue<>();

    @Test
    void readers_besideFlushesAndMerges_seeOneMomentAndNeverGoBack() throws Exception {
        TreeLedger ledger;
        TreeCounters counters;
        try (LogKV store = TreeStore.open(directory, events)) {
            ledger = new TreeLedger(store, WRITERS);
            counters = new TreeCounters(store, WRITERS);
            WorkerThreads crew = new WorkerThreads(SEED, OPERATIONS);
            for (int i = 0; i < WRITERS; i++) {
                int writer = i;
                crew.writer("transfers", random -> ledger.transfer(writer, random));
                crew.writer("counts", random -> counters.advance(writer, random));
            }
            crew.other("sums", ledger::check);
            crew.other("watches", counters.new Reader()::check);
            crew.other("watches too", counters.new Reader()::check);
            crew.other("holds a snapshot", random -> hold(store, ledger, random));
            crew.other("drops buckets", random -> createAndDrop(store, random));
            crew.other("flushes and merges", random -> tidyUp(store, random));
            crew.run();

            Stats stats = store.stats();
            assertThat(stats.tree().flushes()).isGreaterThan(OPERATIONS / 100);
            assertThat(stats.tree().mergeSteps()).isGreaterThan(OPERATIONS / 1_000);
            assertThat(stats.tasks()).allSatisfy(task -> assertThat(task.failures()).isZero());
            assertThat(events).isEmpty();
            ledger.checkBalances(store);
            counters.checkAll(store);
            store.compact();
            counters.checkAll(store);
        }
        try (LogKV store = TreeStore.open(directory, events)) {
            ledger.checkBalances(store);
            counters.checkAll(store);
            assertThat(tableFiles()).isEqualTo(tables(store.stats()));
        }
    }

    /** Checks that a snapshot is unaffected by concurrent overwrites, deletes and flushes. */
    private static void hold(LogKV store, TreeLedger ledger, SplittableRandom random) {
        try (Snapshot snapshot = store.snapshot();
                Cursor late = snapshot.scan(Range.all())) {
            Map<Integer, Long> before = TreeCounters.contents(snapshot);

            for (int i = 0; i < 5; i++) {
                store.flush();
                ledger.check(snapshot);
                TreeCounters.checkUnchanged(store, snapshot, before, random);
            }

            int entries = 0;
            while (late.next()) {
                entries++;
            }
            assertThat(entries).isEqualTo(before.size());
        }
    }

    private static void createAndDrop(LogKV store, SplittableRandom random) {
        Bucket bucket = store.bucket("temporary");
        assertThat(count(bucket.scan(Range.all()))).isZero();
        for (int i = 0; i < TEMPORARY_KEYS; i++) {
            byte[] key = {(byte) (i >> 8), (byte) i};
            bucket.put(key, StampedValue.of(key, i, 100));
        }
        if (random.nextBoolean()) {
            store.flush();
        }
        try (Snapshot snapshot = store.snapshot()) {
            assertThat(count(bucket.scan(Range.all()))).isEqualTo(TEMPORARY_KEYS);
            assertThat(store.dropBucket("temporary")).isTrue();
            if (random.nextBoolean()) {
                store.flush();
            }
            assertThat(count(snapshot.scan(bucket, Range.all()))).isEqualTo(TEMPORARY_KEYS);
            byte[] key = {0, 17};
            byte[] value = Objects.requireNonNull(snapshot.get(bucket, key));
            assertThat(StampedValue.number(key, value)).isEqualTo(17);
        }
        assertThatExceptionOfType(IllegalStateException.class)
                .isThrownBy(() -> bucket.get(new byte[] {0, 17}))
                .withMessageContaining("was dropped");
    }

    private static int count(Cursor entries) {
        int count = 0;
        try (Cursor cursor = entries) {
            while (cursor.next()) {
                StampedValue.number(cursor.key(), cursor.value());
                count++;
            }
        }
        return count;
    }

    private static void tidyUp(LogKV store, SplittableRandom random) {
        switch (random.nextInt(20)) {
            case 0 -> store.compact();
            case 1 -> store.sync();
            case 2 -> store.bucket("synced").put(new byte[1], new byte[0], Durability.SYNC);
            case 3 -> store.bucket("synced").delete(new byte[1], Durability.SYNC);
            case 4, 5, 6 -> assertThat(store.stats().diskBytes()).isPositive();
            default -> store.flush();
        }
    }

    private long tableFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".table")).count();
        }
    }

    private static long tables(Stats stats) {
        return stats.tree().levels().stream().mapToLong(Stats.LevelStats::tables).sum();
    }
}
