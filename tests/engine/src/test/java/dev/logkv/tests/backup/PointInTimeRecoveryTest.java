package dev.logkv.tests.backup;

import static dev.logkv.Durability.SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.ProgressListener;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.WorkloadScript;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests point-in-time recovery: restores random times and sequence numbers, and compares each
 * result with a model.
 */
@Tag("slow")
@Tag("portable")
class PointInTimeRecoveryTest {

    private static final long SEED = Effort.seed(1);
    private static final int MOMENTS = Effort.of(200, 1_000);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final WorkloadScript script = new WorkloadScript(SEED, 40);

    /** The last sequence number at each time. */
    private final TreeMap<Long, Long> sequences = new TreeMap<>();

    /** The same, with the write that is under way: a throttled write advances the clock. */
    private final TreeMap<Long, Long> begun = new TreeMap<>();

    private void write(BackupFixture home, int count) {
        for (int i = 0; i < count; i++) {
            home.clock.advance(random.nextInt(3) * 500L);
            long start = home.clock.millis();
            home.driver.perform(action());
            begun.put(start, home.driver.db().stats().sequence());
            sequences.put(home.clock.millis(), home.driver.db().stats().sequence());
        }
    }

    /**
     * The store stays open, flushing and compacting. Single backups cover the first part of its
     * history, and continuous backup covers the rest.
     */
    @Test
    void restore_anyMomentOfAHistory_isWhatTheStoreHadThen() throws IOException {
        BackupFixture home = new BackupFixture(SimulatedFileSystem.inMemory());
        sequences.put(home.clock.millis(), 0L);
        begun.putAll(sequences);
        home.backups().keepLog(SimulatedStore.PATH, 1 << 30);
        home.create();
        for (int i = 0; i < 6; i++) {
            write(home, random.nextInt(20, 60));
            home.create();
        }
        home.backups()
                .follow(
                        SimulatedStore.PATH,
                        Duration.ofSeconds(20),
                        100,
                        made -> {
                            write(home, random.nextInt(10));
                            return home.driver.db().stats().sequence() < 900;
                        },
                        ProgressListener.NONE);
        home.create();
        Backup.Listing listing = home.backups().list();
        assertThat(listing.spans()).as("without a gap").hasSize(1);
        assertThat(listing.backups()).hasSizeGreaterThan(9);
        Backup.Span span = listing.spans().getFirst();
        assertThat(span.firstSequence()).isZero();
        assertThat(span.lastSequence()).isEqualTo(home.driver.db().stats().sequence());
        Budget budget = Budget.start(MOMENTS);
        int moments = 0;
        for (; budget.allows(moments); moments++) {
            if (moments % 2 == 0) {
                long sequence = random.nextLong(span.lastSequence() + 1);
                assertThat(home.check(new RestorePoint.AtSequence(sequence)).sequence())
                        .as("%s, sequence %d", Seeds.options(SEED), sequence)
                        .isEqualTo(lastWhole(home, sequence));
            } else {
                long millis = random.nextLong(span.first().toEpochMilli(), home.clock.millis() + 1);
                assertThat(home.check(new RestorePoint.AtTime(millis)).sequence())
                        .as("%s, time %d", Seeds.options(SEED), millis)
                        .isIn(
                                sequences.floorEntry(millis).getValue(),
                                begun.floorEntry(millis).getValue());
            }
        }
        System.out.printf(Locale.ROOT, "moments restored: %d\n", moments);
        home.close();
    }

    private static long lastWhole(BackupFixture home, long sequence) {
        long last = sequence;
        while (home.history.pointOf(last) < 0) {
            last--;
        }
        return last;
    }

    private StoreAction action() {
        List<Change> changes = new ArrayList<>();
        switch (random.nextInt(30)) {
            case 0 -> {
                return new StoreAction.Flush();
            }
            case 1 -> {
                return new StoreAction.Compact();
            }
            case 2 -> changes.add(script.rangeDelete(""));
            case 3, 4 -> changes.add(Change.delete(script.key()));
            case 5, 6, 7 -> changes.add(script.change("bucket", 10, 300));
            case 8 -> changes.add(script.change("", 2_000, 3_000));
            case 9, 10, 11 -> changes.addAll(script.changes(random.nextInt(2, 6), 10, 200));
            default -> changes.add(script.change("", 10, 800));
        }
        return new StoreAction.Write(changes, SYNC);
    }
}
