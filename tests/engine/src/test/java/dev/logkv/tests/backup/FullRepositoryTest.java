package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupSite.MINUTE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a continuous backup frees the space of expired backups, and of no others. */
class FullRepositoryTest {
    private static final long HOUR = 60 * MINUTE;
    private static final Policy POLICY =
            new Policy(Duration.ofHours(1), Duration.ofDays(1), 1 << 20);

    private final BackupSite site = new BackupSite();
    private final QuietLog quiet = new QuietLog();
    private final LogKV store = site.open(STORE);

    /** A time at which each of the texts was current. */
    private final List<Long> times = new ArrayList<>();

    @AfterEach
    void close() {
        site.fs.limit(Long.MAX_VALUE);
        store.close();
        quiet.close();
        site.fs.assertNothingLeaked();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 150, 600})
    void cycle_fullDirectory_keepsThePeriod_andContinuesOnceBackupsExpire(int freeBytes)
            throws IOException {
        backUpFourTexts(site.backups);
        BackgroundBackup backup = site.backups.unstarted(STORE, POLICY);
        site.run(backup, 2);
        String last = "last".repeat(200);
        site.put(store, last);
        fillDisk(freeBytes);

        site.run(backup, 5);
        assertThat(backup.status().problem().orElseThrow()).contains("No space left");
        assertThat(site.numbers()).startsWith(1L, 2L, 3L, 4L);

        site.clock.advance(HOUR);
        site.run(backup, 1);
        assertThat(backup.status().problem()).isEmpty();
        checkNewest(site.backups, last);
        backup.finish();
    }

    @Test
    void start_onAFullDirectory_makesRoomForItsClaim() throws IOException {
        backUpFourTexts(site.backups);
        site.put(store, "last");
        site.clock.advance(HOUR);
        BackgroundBackup backup = site.backups.unstarted(STORE, POLICY);
        fillDisk(0);

        site.run(backup, 2);

        assertThat(backup.status().problem()).isEmpty();
        checkNewest(site.backups, "last");
        backup.finish();
    }

    @Test
    void follow_onAFullDirectory_prunesToItsCount_andContinues() throws IOException {
        backUpFourTexts(site.backups);
        site.put(store, "last");
        fillDisk(200);

        site.follow(2, ignored -> false);

        checkNewest(site.backups, "last");
        assertThat(site.textOf(4)).isEqualTo(text(3));
    }

    @Test
    void start_withoutADueBackup_freesTheTablesOfExpiredOnes() throws IOException {
        backUpFourTexts(site.backups);
        site.clock.advance(HOUR);
        BackgroundBackup backup = site.backups.unstarted(STORE, POLICY);

        site.run(backup, 1);

        assertThat(site.numbers()).startsWith(4L);
        try (Directory directory = site.fs.openDirectoryForReading(BACKUPS)) {
            assertThat(directory.list()).filteredOn(name -> name.endsWith(".table")).hasSize(1);
        }
        backup.finish();
    }

    @Test
    void cycle_fullBucket_listsItOnlyWhenAPruneCanHelp() {
        var bucket = new MemoryBucket();
        BackupRepository backups = site.backups(bucket.client());
        backUpFourTexts(backups);
        BackgroundBackup backup = backups.unstarted(STORE, POLICY);
        site.run(backup, 2);
        site.put(store, "last");
        bucket.bytesMax = bucket.bytes();
        site.run(backup, 3);
        bucket.requests.clear();

        site.run(backup, 10);
        assertThat(backup.status().problem().orElseThrow()).contains("full");
        assertThat(bucket.requests).doesNotContainKey("DELETE");
        assertThat(bucket.requests.get("LIST")).as("of heads and one log").isLessThanOrEqualTo(30);
        assertThat(site.textAt(backups, times.getFirst() + MINUTE)).isEqualTo(text(0));

        site.clock.advance(HOUR);
        site.run(backup, 1);
        assertThat(backup.status().problem()).isEmpty();
        checkNewest(backups, "last");
        backup.finish();
    }

    /** The metadata of the expired backups is too small to make room for a commit. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cycle_farBeyondTheLimit_deletesExpiredDataBeforeItsCommit(boolean isBucket)
            throws IOException {
        var bucket = new MemoryBucket();
        BackupRepository backups = isBucket ? site.backups(bucket.client()) : site.backups;
        for (int i = 0; i < 2; i++) {
            site.put(store, Integer.toString(i).repeat(50_000));
            store.compact();
            backups.create(STORE, NONE);
        }
        backUpFourTexts(backups);
        bucket.objects.put("000000000001-0-" + "0".repeat(32) + "-0.log", new byte[1]);
        BackgroundBackup backup = backups.unstarted(STORE, POLICY);
        site.run(backup, 2); // deletes that garbage, which ends the generation of the backups
        site.put(store, "last");
        if (isBucket) {
            bucket.bytesMax = bucket.bytes() - 50_000;
        } else {
            fillDisk(-50_000);
        }
        site.run(backup, 2);
        assertThat(backup.status().problem()).isPresent();

        site.clock.advance(HOUR);
        site.run(backup, 1);

        assertThat(backup.status().problem()).isEmpty();
        checkNewest(backups, "last");
        backup.finish();
    }

    @Test
    void cycle_baseThatDoesNotFitABucket_keepsItsChunksForTheNextAttempt() {
        var bucket = new MemoryBucket();
        BackupRepository backups = site.backups(bucket.client());
        site.put(store, "x".repeat(600_000));
        store.compact();
        bucket.bytesMax = 400_000;
        BackgroundBackup backup = backups.unstarted(STORE, POLICY);
        site.run(backup, 2);
        List<String> uploaded =
                bucket.objects.keySet().stream().filter(name -> !name.startsWith("head")).toList();

        site.run(backup, 20);

        assertThat(backup.status().problem().orElseThrow()).contains("full");
        assertThat(uploaded).isNotEmpty().isSubsetOf(bucket.objects.keySet());
        backup.finish();
    }

    /** Makes four backups that share no table. */
    private void backUpFourTexts(BackupRepository backups) {
        for (int i = 0; i < 4; i++) {
            times.add(site.put(store, text(i)));
            store.compact();
            backups.create(STORE, NONE);
        }
    }

    private static String text(int number) {
        return Integer.toString(number).repeat(400);
    }

    private void fillDisk(int freeBytes) throws IOException {
        try (Directory directory = site.fs.openDirectoryForReading(BACKUPS)) {
            site.fs.limit(directory.deviceBytes() - directory.freeBytes() + freeBytes);
        }
    }

    private void checkNewest(BackupRepository backups, String text) {
        site.fs.limit(Long.MAX_VALUE);
        assertThat(site.newestText(backups)).isEqualTo(text);
        assertThat(backups.verify(NONE).problems()).isEmpty();
    }
}
