package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.serving.Leader;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.tests.backup.MemoryBucket.Fault;
import dev.logkv.tests.support.Interception;
import dev.logkv.tests.support.QuietLog;
import dev.logkv.tests.support.Seeds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the background backup to an object store, cycle by cycle: outages, takeovers, retention and
 * cost.
 */
@Tag("slow")
@Tag("portable")
class ContinuousBackupTest {
    private final BackupSite site = new BackupSite();
    private final MemoryBucket bucket = new MemoryBucket();
    private final BackupRepository reader = site.backups(bucket.client());
    private final QuietLog quiet = new QuietLog();
    private Supplier<Fault> faults = () -> Fault.NONE;
    private final BackupRepository writer = site.backups(bucket.client(() -> faults.get()));

    @AfterEach
    void close() {
        quiet.close();
        site.fs.assertNothingLeaked();
    }

    private static void put(LogKV store, String text) {
        store.put(KEY, text.getBytes(StandardCharsets.UTF_8));
        store.sync();
    }

    @Test
    void cycle_idleStoreAndADirectory_writesLessAndLessOften_andStaysRestorable() {
        try (LogKV store = site.open(STORE)) {
            BackgroundBackup backup =
                    site.backups.unstarted(
                            STORE, new Policy(Duration.ofDays(1), Duration.ofHours(1), 1 << 20));
            site.run(backup, 1);
            put(store, "last");
            long written = site.clock.millis();
            site.run(backup, 5);
            assertThat(site.textAt(written + 2_000)).isEqualTo("last");
            site.run(backup, 120);
            long renames = site.fs.count(FileOperation.RENAME);

            site.run(backup, 300);

            assertThat(site.fs.count(FileOperation.RENAME) - renames).isBetween(4L, 6L);
            assertThat(backup.status().lag()).isLessThan(Duration.ofSeconds(3));
            assertThat(site.textAt(site.clock.millis() - 62_000)).isEqualTo("last");
            backup.finish();
        }
    }

    @Test
    void cycle_withRandomFaults_hasAlwaysCopiedWhatItsStatusSays() {
        Seeds.run(
                0,
                Budget.start(1),
                seed -> {
                    var trial = new ContinuousBackupTest(); // a site and a bucket of its own
                    try {
                        trial.runWithRandomFaults(seed);
                    } finally {
                        trial.close();
                    }
                });
    }

    private void runWithRandomFaults(long seed) {
        var random = new SplittableRandom(seed);
        try (LogKV store = site.open(STORE)) {
            BackgroundBackup backup =
                    writer.unstarted(
                            STORE,
                            new Policy(Duration.ofSeconds(30), Duration.ofSeconds(10), 1 << 20));
            NavigableMap<Long, Long> written = new TreeMap<>();
            faults =
                    () -> {
                        if (random.nextInt(6)
                                == 0) { // time passes and the store is written during requests
                            site.clock.advance(700);
                            put(store, " ".repeat(random.nextInt(900)) + site.clock.millis());
                            written.put(site.clock.millis(), store.stats().sequence());
                        }
                        if (random.nextInt(60) == 0) {
                            bucket.deliverLate();
                        }
                        return random.nextInt(20) == 0
                                ? Fault.values()[random.nextInt(Fault.values().length)]
                                : Fault.NONE;
                    };
            for (int cycle = 0; cycle < 80; cycle++) {
                site.run(backup, 1);
                if (random.nextInt(10) == 0) {
                    store.compact();
                }
                var safe =
                        written.floorEntry(site.clock.millis() - backup.status().lag().toMillis());
                if (backup.status().hasBackup() && safe != null) {
                    assertThat(Long.parseLong(site.newestText(reader).strip()))
                            .as("seed %s", seed)
                            .isGreaterThanOrEqualTo(safe.getKey());
                    assertThat(backup.status().sequence()).isGreaterThanOrEqualTo(safe.getValue());
                    assertThat(reader.verify(NONE).problems()).isEmpty();
                }
                Fault ignored = faults.get();
            }
            faults = () -> Fault.NONE;
            site.run(backup, 70);
            assertThat(backup.status().problem()).as("seed %s", seed).isEmpty();
            backup.finish();
            assertThat(site.newestText(reader).strip()).isEqualTo(written.lastKey().toString());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 30})
    void outage_isReported_keepsToItsDiskBudget_andIsCaughtUp(int budget) {
        try (LogKV store = site.open(STORE)) {
            BackgroundBackup backup =
                    writer.unstarted(
                            STORE, new Policy(Duration.ofDays(1), Duration.ofHours(1), budget));
            site.run(backup, 1);
            faults = () -> Fault.THROTTLED;
            long during = site.put(store, "during");
            for (int i = 0; i < 5; i++) {
                site.run(backup, 1);
                put(store, "later");
                store.compact();
            }
            assertThat(backup.status().problem().orElseThrow())
                    .contains("memory://bucket", "THROTTLED");
            assertThat(backup.status().lag()).isGreaterThan(Duration.ofMinutes(2));

            faults = () -> Fault.NONE;
            site.run(backup, 5);

            assertThat(backup.status().problem()).isEmpty();
            assertThat(site.newestText(reader)).isEqualTo("later");
            if (budget == 1) {
                assertThatThrownBy(() -> site.textAt(reader, during))
                        .hasMessageContaining("do not cover");
            } else {
                assertThat(site.textAt(reader, during)).isEqualTo("during");
            }
            backup.finish();
        }
    }

    @Test
    void outage_withABrokenLogger_isReportedAndCaughtUp() {
        Logger logger = Logger.getLogger("dev.logkv");
        logger.setLevel(Level.ALL);
        logger.setFilter(ignored -> {
            throw new NoClassDefFoundError("as after a heap shortage");
        });
        try (LogKV store = site.open(STORE)) {
            BackgroundBackup backup =
                    writer.unstarted(
                            STORE, new Policy(Duration.ofDays(1), Duration.ofHours(1), 1 << 20));
            site.run(backup, 1);
            faults = () -> Fault.THROTTLED;
            put(store, "during");
            site.run(backup, 2);
            assertThat(backup.status().problem().orElseThrow()).contains("THROTTLED");

            faults = () -> Fault.NONE;
            site.run(backup, 5);

            assertThat(backup.status().problem()).isEmpty();
            assertThat(site.newestText(reader)).isEqualTo("during");
            backup.finish();
        } finally {
            logger.setLevel(Level.OFF);
            logger.setFilter(null);
        }
    }

    /**
     * The old writer sleeps before each of its requests in turn, while a new one shares what it is
     * about to delete.
     */
    @Test
    void takeover_atAnyRequestOfTheOldWriter_leavesTheNewBackupsIntact() {
        for (String text : List.of("first", "second")) {
            try (LogKV store = site.open(STORE)) {
                site.put(store, text);
                store.compact();
            }
            reader.create(STORE, NONE);
        }
        reader.restore(COPY, new RestorePoint.OfBackup(1), NONE);
        site.put(COPY, "new");
        site.put(STORE, "old");
        for (int nth = 0; ; nth++) {
            MemoryBucket shared = bucket.copy();
            BackupRepository successor = site.backups(shared.client()).adopting();
            int[] left = {nth};
            BackupRepository old =
                    site.backups(
                            shared.client(() -> {
                                // Until the old writer has claimed the repository, it is
                                // not the older one.
                                if (!shared.objects.lastKey().equals(bucket.objects.lastKey())
                                        && shared.objects.tailMap("head").size() == 1
                                        && left[0]-- == 0) {
                                    successor.create(COPY, NONE);
                                }
                                return Fault.NONE;
                            }));
            try {
                old.follow(STORE, Duration.ofHours(1), 1, ignored -> false, NONE);
            } catch (LogKVException.Locked e) {
                assertThat(e).hasMessageContaining("fenced off");
            }
            if (left[0] >= 0) {
                assertThat(nth).isGreaterThan(8);
                return;
            }
            assertThat(successor.verify(NONE).problems()).as("request %s", nth).isEmpty();
            assertThat(site.newestText(successor)).isEqualTo("new");
        }
    }

    @Test
    void replacedStore_thatIsWrittenTo_isBackedUpInADispute() {
        site.put(STORE, "old");
        BackgroundBackup old = writer.unstarted(STORE, Policy.DEFAULT);
        site.run(old, 1);
        reader.restore(COPY, new RestorePoint.Newest(), NONE);
        site.put(COPY, "new");
        outwait(reader, COPY);
        site.put(STORE, "stale");
        site.run(old, 4);
        old.finish();
        BackgroundBackup restarted = writer.unstarted(STORE, Policy.DEFAULT);
        restarted.finish();

        assertThat(old.status().problem().orElseThrow()).contains("have diverged");
        assertThat(restarted.status().problem().orElseThrow()).contains("have diverged", "--adopt");
        assertThat(site.text(reader, new RestorePoint.Newest(), 1)).isEqualTo("stale");
        assertThat(site.text(reader, new RestorePoint.Newest(), 2)).isEqualTo("new");
    }

    @Test
    void manualBackupAndPrune_interruptItOnlyBriefly() {
        site.put(STORE, "one");
        BackgroundBackup backup = writer.unstarted(STORE, Policy.DEFAULT);
        site.run(backup, 1);
        long manual = reader.create(STORE, NONE).number();
        reader.prune(1);
        site.put(STORE, "two");
        site.run(backup, 3);

        assertThat(backup.status().problem()).isEmpty();
        assertThat(site.newestText(reader)).isEqualTo("two");
        assertThat(site.text(reader, new RestorePoint.OfBackup(manual), 0)).isEqualTo("one");
        backup.finish();
    }

    @Test
    void leaders_takeTurns_butNotWithAnOlderTerm() {
        site.put(STORE, "start");
        site.copy(STORE, COPY);
        BackupRepository shard = reader.shard(0);
        Map<Long, String> points = new TreeMap<>();
        for (int term = 1; term <= 4; term++) {
            Path replica = term % 2 == 0 ? COPY : STORE;
            BackgroundBackup backup =
                    site.leading(writer, leader(new UUID(0, term / 4), 0, term))
                            .unstarted(replica, Policy.DEFAULT);
            site.run(backup, 1);
            points.put(site.put(replica, "term " + term), "term " + term);
            backup.finish();
            BackgroundBackup stale =
                    site.leading(writer, leader(new UUID(0, 0), 0, Math.min(term - 1, 2)))
                            .unstarted(STORE, Policy.DEFAULT);
            var ignored = stale.cycle();
            stale.finish();
            assertThat(stale.status().problem().orElseThrow()).contains("fenced off");
        }
        points.forEach((millis, text) -> assertThat(site.textAt(shard, millis)).isEqualTo(text));
        BackgroundBackup foreign =
                site.leading(writer, leader(new UUID(7, 7), 1, 1)).unstarted(STORE, Policy.DEFAULT);
        var unused = foreign.cycle();
        foreign.finish();
        assertThat(foreign.status().problem().orElseThrow()).contains("another cluster");
        assertThat(reader.shards()).containsExactly(0);
    }

    @Test
    void newLeader_continuesTheLagOfItsPredecessor() {
        site.put(STORE, "text");
        site.copy(STORE, COPY);
        lead(writer, 1, 0, STORE);
        site.clock.advance(40_000);
        String head = bucket.objects.lastKey();
        faults = () -> bucket.objects.containsKey(head) ? Fault.NONE : Fault.THROTTLED;

        BackgroundBackup next =
                site.leading(writer, leader(new UUID(1, 0), 0, 2)).unstarted(COPY, Policy.DEFAULT);
        var ignored = next.cycle();
        next.finish();

        assertThat(next.status().hasBackup()).isFalse();
        assertThat(next.status().lag().toSeconds()).isEqualTo(40);
    }

    private static Leader leader(UUID cluster, int shard, long term) {
        return new Leader(cluster, shard, term, 0, 16_383);
    }

    /** Runs one cycle, and returns its problem, or "" for none. */
    private static String once(BackupRepository repository, Path store) {
        BackgroundBackup backup = repository.unstarted(store, Policy.DEFAULT);
        backup.finish();
        return backup.status().problem().orElse("");
    }

    /** Backs a store up, once the running backup of another has been silent for long enough. */
    private void outwait(BackupRepository repository, Path store) {
        BackgroundBackup backup = repository.unstarted(store, Policy.DEFAULT);
        site.run(backup, 20);
        backup.finish();
        assertThat(backup.status().problem()).isEmpty();
    }

    private String lead(BackupRepository repository, int cluster, int shard, Path store) {
        BackgroundBackup backup =
                site.leading(repository, leader(new UUID(cluster, 0), shard, 1))
                        .unstarted(store, Policy.DEFAULT);
        var ignored = backup.cycle();
        backup.finish();
        return backup.status().problem().orElse("");
    }

    @Test
    void standaloneStore_isRefusedBesideACluster() {
        site.put(STORE, "text");
        assertThat(lead(writer, 1, 0, STORE)).isEmpty();

        assertThat(once(writer, STORE)).contains("of a cluster");
        assertThatThrownBy(() -> writer.create(STORE, NONE)).hasMessageContaining("of a cluster");
        assertThatThrownBy(reader::checkUnused).hasMessageContaining("of a cluster");
    }

    @Test
    void oldMachine_doesNotEndTheFirstBackupOfItsReplacement() {
        site.put(STORE, "old");
        once(writer, STORE);
        reader.restore(COPY, new RestorePoint.Newest(), NONE);
        site.put(COPY, "new");
        String head = bucket.objects.lastKey();
        faults = () -> bucket.objects.containsKey(head) ? Fault.NONE : Fault.THROTTLED;
        BackgroundBackup replacement = writer.unstarted(COPY, Policy.DEFAULT);
        site.run(replacement, 1);

        assertThat(once(reader, STORE)).isEmpty();
        reader.create(STORE, NONE);
        faults = () -> Fault.NONE;
        replacement.finish();
        assertThat(site.newestText(reader)).isEqualTo("new");
        assertThat(once(reader.adopting(), STORE)).isEmpty();
        assertThat(site.newestText(reader)).isEqualTo("old");
    }

    @Test
    void outdatedOrReplacedCluster_takesOverOnlyByAdoption() {
        site.put(STORE, "early");
        lead(writer, 1, 0, STORE);
        lead(writer, 1, 1, STORE);
        reader.shard(0).restore(COPY, new RestorePoint.Newest(), NONE);
        site.clock.advance(60_000);
        site.put(STORE, "production");
        lead(writer, 1, 0, STORE);

        assertThat(lead(writer, 2, 0, COPY)).contains("--backup-adopt");
        assertThat(lead(writer, 2, 1, COPY)).contains("waiting for shard 0");
        assertThat(lead(writer.adopting(), 2, 0, COPY)).isEmpty();
        assertThat(lead(writer, 2, 1, COPY)).isEmpty();
        assertThat(lead(writer, 1, 0, STORE)).contains("--backup-adopt");
        assertThat(lead(writer.adopting(), 1, 0, STORE)).isEmpty();
        assertThat(lead(writer, 1, 1, STORE)).isEmpty();
        assertThat(site.newestText(reader.shard(1))).isEqualTo("production");
    }

    @Test
    void waitForShardZero_isAFailureOnlyAfterHalfAMinute() {
        site.put(STORE, "text");
        lead(writer, 1, 0, STORE);
        BackgroundBackup waiting =
                site.leading(writer, leader(new UUID(2, 0), 1, 1)).unstarted(STORE, Policy.DEFAULT);

        site.run(waiting, 5);
        assertThat(waiting.status().failures()).isZero();
        assertThat(waiting.status().problem()).isEmpty();
        assertThat(waiting.status().hasBackup()).isFalse();
        site.run(waiting, 1);
        assertThat(waiting.status().problem().orElseThrow()).contains("waiting for shard 0");
        waiting.finish();
    }

    @Test
    void takeover_readsTheHeadOnce() {
        site.put(STORE, "text");
        once(writer, STORE);
        String head = bucket.objects.lastKey();
        List<Object> reads = new ArrayList<>();
        BackupStorage counting =
                Interception.of(
                        BackupStorage.class,
                        (ignored, method, arguments) -> {
                            if (method.getName().equals("get")) {
                                reads.add(arguments[0]);
                            }
                            return Interception.call(bucket.client(), method, arguments);
                        });

        assertThat(once(site.backups(counting), STORE)).isEmpty();

        assertThat(reads).containsOnlyOnce(head);
    }

    @Test
    void manualBackup_thatCannotRelease_saysSo_andIsOutwaited() {
        site.put(STORE, "one");
        BackgroundBackup backup = reader.unstarted(STORE, Policy.DEFAULT);
        site.run(backup, 1);
        int[] afterCommit = {0};
        faults =
                () ->
                        reader.list().backups().size() > 1
                                        && bucket.objects.tailMap("head").size() == 1
                                        && afterCommit[0]++ > 0 // the first is the sweep
                                ? Fault.THROTTLED
                                : Fault.NONE;
        assertThatThrownBy(() -> writer.create(STORE, NONE)).hasMessageContaining("not released");
        site.put(STORE, "two");
        site.run(backup, 3);
        assertThat(backup.status().problem()).isPresent();
        site.run(backup, 95);
        backup.finish();

        assertThat(site.newestText(reader)).isEqualTo("two");
    }

    /** The costs in docs/reference/backups.md agree with the printed counts. */
    @ParameterizedTest
    @ValueSource(ints = {0, 60, 1})
    void requests_followTheWrites(int writeEverySeconds) {
        int seconds = Effort.of(300, 3_600);
        try (LogKV store = site.open(STORE)) {
            BackgroundBackup backup = writer.unstarted(STORE, Policy.DEFAULT);
            site.run(backup, 1);
            bucket.requests.clear();
            int writes = 0;
            for (int second = 0; second < seconds; second++) {
                if (writeEverySeconds > 0 && second % writeEverySeconds == 0) {
                    put(store, "write " + ++writes);
                }
                site.run(backup, 1);
            }
            System.out.println(writes + " writes in " + seconds + " s: " + bucket.requests);

            assertThat(bucket.requests.get("PUT")).isLessThanOrEqualTo(2 * writes + seconds / 30);
            assertThat(reader.verify(NONE).files())
                    .as("small chunks are merged")
                    .isLessThan(seconds / 3);
            backup.finish();
        }
    }

    @Test
    void cycle_withALongerInterval_pausesForThat() {
        site.put(STORE, "text");
        BackgroundBackup backup =
                writer.unstarted(
                        STORE,
                        new Policy(
                                Duration.ofDays(1),
                                Duration.ofHours(1),
                                1 << 20,
                                Duration.ofSeconds(20)));

        assertThat(backup.cycle()).isEqualTo(20_000);
        backup.finish();
    }

    @Test
    void storage_withoutConditionalWrites_needsASingleWriter() {
        site.put(STORE, "text");
        BackupStorage careless =
                Interception.of(
                        BackupStorage.class,
                        (ignored, method, arguments) -> {
                            Object result = Interception.call(bucket.client(), method, arguments);
                            return result instanceof Boolean ? true : result;
                        });

        assertThatThrownBy(() -> site.backups(careless).create(STORE, NONE))
                .hasMessageContainingAll("If-None-Match", "--backup-single-writer");

        BackgroundBackup old =
                site.backups(careless).asOnlyWriter().unstarted(STORE, Policy.DEFAULT);
        site.run(old, 1);
        reader.restore(COPY, new RestorePoint.Newest(), NONE);
        site.put(COPY, "new");
        outwait(site.backups(careless).asOnlyWriter(), COPY);
        old.finish();
        assertThat(old.status().problem().orElseThrow()).contains("has been replaced");
        assertThat(site.newestText(reader)).isEqualTo("new");
    }
}
