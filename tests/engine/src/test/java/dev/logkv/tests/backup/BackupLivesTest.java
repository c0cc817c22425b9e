package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.MINUTE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.encryption.TinkCipher;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.tests.support.Interception;
import dev.logkv.tests.support.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a continuous backup's retention and costs for stores that are loaded, idle, or open only
 * briefly.
 */
@Tag("slow")
@Tag("portable")
class BackupLivesTest {
    private static final long HOUR = 60 * MINUTE;
    private static final long RETENTION = 6 * HOUR;
    private static final Policy POLICY = Policy.DEFAULT.withRetention(Duration.ofMillis(RETENTION));

    private final BackupSite site = new BackupSite();
    private final MemoryBucket bucket = new MemoryBucket();
    private final QuietLog quiet = new QuietLog();
    private BackupRepository backups = site.backups(bucket.client());

    @AfterEach
    void close() {
        quiet.close();
        site.fs.assertNothingLeaked();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    /**
     * Runs a program whose backup has time for some cycles before the work, and otherwise only for
     * the last one.
     */
    private void run(int cycles, Consumer<LogKV> work) {
        try (LogKV store = site.open(STORE)) {
            BackgroundBackup backup = backups.unstarted(STORE, POLICY);
            site.run(backup, cycles);
            work.accept(store);
            backup.finish();
            assertThat(backup.status().problem()).isEmpty();
            assertThat(backup.status().sequence()).isEqualTo(store.stats().sequence());
        }
    }

    private void idle(BackgroundBackup backup, long hours) {
        for (int i = 0; i < 2 * hours; i++) {
            site.scheduler.advance(HOUR / 2);
            site.run(backup, 1);
        }
    }

    /** Adds tables of about 100 KB in all. */
    private static void fill(LogKV store) {
        var random = new SplittableRandom(1);
        for (int i = 0; i < 500; i++) {
            byte[] value = new byte[200];
            random.nextBytes(value);
            store.put(bytes("filler " + i), value);
        }
        store.compact();
    }

    @Test
    void nightlyLoads_arePruned() {
        try (LogKV store = site.open(STORE)) {
            BackgroundBackup backup = backups.unstarted(STORE, POLICY);
            for (int night = 0; night < 8; night++) {
                idle(backup, 3);
                store.load(load -> load.put(KEY, KEY));
                site.run(backup, 1);
            }
            backup.finish();
        }

        assertThat(backups.list().backups().getFirst().made().toEpochMilli())
                .isGreaterThan(site.clock.millis() - RETENTION - HOUR);
    }

    @Test
    void shortRuns_costNoMoreAsTheRepositoryAges() {
        run(0, BackupLivesTest::fill);
        List<List<Long>> periods = new ArrayList<>();
        for (int period = 0; period < 3; period++) {
            bucket.requests.clear();
            for (int i = 0; i < 24; i++) {
                site.clock.advance(RETENTION / 24);
                run(i % 2, store -> store.put(KEY, new byte[900]));
            }
            Backup.Entry newest = backups.list().backups().getLast();
            periods.add(
                    List.of(
                            bucket.requests.values().stream().mapToLong(count -> count).sum(),
                            bucket.objects.values().stream()
                                    .mapToLong(object -> object.length)
                                    .sum(),
                            newest.bytes()));
            assertThat(backups.list().backups())
                    .as("two for each hour")
                    .hasSizeLessThanOrEqualTo(14);
        }

        for (int i = 0; i < 3; i++) {
            assertThat(periods.get(2).get(i))
                    .as("requests, stored bytes, restored bytes")
                    .isLessThan(periods.get(1).get(i) * 5 / 4);
        }
    }

    @Test
    void finish_withABackupDue_readsOnlyTheNewTables() {
        run(0, BackupLivesTest::fill);
        site.clock.advance(2 * HOUR);
        var disk = new ReadCounter();
        backups =
                new BackupRepository(
                        disk.wrap(site.fs),
                        site.scheduler,
                        site.clock,
                        new RepositorySite.Remote(bucket.client()));

        run(
                0,
                store -> {
                    store.put(KEY, bytes("new"));
                    store.flush();
                });

        assertThat(backups.list().backups().getLast().isExtra()).isFalse();
        assertThat(disk.tableBytes).isBetween(1L, 5_000L);
        assertThat(site.newestText(backups)).isEqualTo("new");
    }

    /** Counts the bytes that are read from tables. */
    private static final class ReadCounter {
        long tableBytes;

        FileSystem wrap(FileSystem files) {
            return wrap(FileSystem.class, files);
        }

        private <T> T wrap(Class<T> type, T target) {
            return Interception.of(
                    type,
                    (ignored, method, arguments) -> {
                        Object result = Interception.call(target, method, arguments);
                        if (target instanceof StoreFile file
                                && method.getName().equals("read")
                                && file.name().endsWith(".table")) {
                            tableBytes += ((Number) result).longValue();
                        }
                        return result instanceof Directory directory
                                ? wrap(Directory.class, directory)
                                : result instanceof StoreFile file
                                        ? wrap(StoreFile.class, file)
                                        : result;
                    });
        }
    }

    @Test
    void finish_afterAChangeOfKey_uploadsEverythingAgain() {
        byte[] oldKey = new byte[32];
        byte[] newKey = new byte[32];
        Arrays.fill(newKey, (byte) 1);
        BackupRepository plain = backups;
        backups = plain.encrypted(new TinkCipher(List.of(oldKey)));
        run(0, BackupLivesTest::fill);

        backups = plain.encrypted(new TinkCipher(List.of(newKey, oldKey)));
        for (int i = 0; i < 2; i++) {
            site.clock.advance(RETENTION + HOUR);
            run(0, store -> store.put(KEY, KEY));
        }

        assertThat(plain.encrypted(new TinkCipher(List.of(newKey))).verify(NONE).problems())
                .isEmpty();
    }

    @Test
    void close_thatGivesUp_reportsTheMissingWrites() {
        site.put(STORE, "text");
        BackgroundBackup backup = backups.unstarted(STORE, POLICY); // its thread never gets a pass

        backup.close();

        assertThat(backup.status().problem().orElseThrow()).contains("lacks the latest writes");
    }

    @Test
    void erasedValue_leavesTheBackupOfAnIdleStore_atTheCostOfTwoBackups() {
        try (LogKV store = site.open(STORE)) {
            BackgroundBackup backup = backups.unstarted(STORE, POLICY);
            store.put(KEY, bytes("a secret"));
            store.put(bytes("other"), KEY);
            store.flush();
            idle(backup, 1);
            store.delete(KEY);
            idle(backup, 2);
            long before = backups.list().backups().getLast().number();
            store.compact();

            idle(backup, RETENTION / HOUR + 2);
            assertThat(bucket.objects.values())
                    .noneMatch(object -> new String(object, ISO_8859_1).contains("a secret"));
            idle(backup, 3 * RETENTION / HOUR);
            backup.finish();

            assertThat(backups.list().backups())
                    .extracting(Backup.Entry::number)
                    .containsExactly(before + 1, before + 2);
        }
    }

    @Test
    void olderFiles_thatArePutBack_leaveTheReplacedStateForThePeriod_andNoLonger() {
        run(1, store -> store.put(KEY, bytes("old")));
        site.copy(STORE, BackupSite.COPY);
        run(1, store -> store.put(KEY, bytes("replaced")));
        long replaced = backups.list().backups().getLast().number();
        site.clock.advance(3 * RETENTION);
        site.copy(BackupSite.COPY, STORE);

        BackgroundBackup backup = backups.adopting().unstarted(STORE, POLICY);
        site.run(backup, 1);
        idle(backup, RETENTION / HOUR - 1);
        assertThat(site.text(backups, new RestorePoint.OfBackup(replaced), 0))
                .isEqualTo("replaced");
        idle(backup, 3);
        backup.finish();

        assertThat(backups.list().backups()).allMatch(entry -> entry.number() > replaced);
    }

    @Test
    void bootWithoutAClock_deletesNothing_andPruningResumes() {
        long first = site.put(STORE, "first");
        run(1, store -> {});
        long right = site.clock.millis();
        site.clock.set(20_000);
        run(1, store -> store.put(KEY, bytes("1970")));
        site.clock.set(right + 2 * HOUR);
        run(1, store -> store.put(KEY, bytes("later")));
        assertThat(site.textAt(backups, first)).isEqualTo("first");

        site.clock.advance(RETENTION + HOUR);
        run(1, store -> {});

        assertThat(backups.list().backups()).hasSize(2);
    }
}
