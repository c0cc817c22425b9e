package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.BACKUPS;
import static dev.logkv.tests.backup.BackupSite.MINUTE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a continuous backup frees the space of expired backups, and of no others. */
@Tag("slow")
@Tag("portable")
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
        String last = BackupSite.noise(800);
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

    /** MinIO counts late: it accepts too much, and then refuses every write for a while. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cycle_overAQuotaThatIsCheckedLate_listsOnlyIntactBackups_andContinues(boolean restarts) {
        var bucket = new MemoryBucket();
        BackupRepository backups = site.backups(bucket.client());
        backUpFourTexts(backups);
        BackgroundBackup backup = backups.unstarted(STORE, POLICY);
        site.run(backup, 2);
        bucket.bytesMax = bucket.bytes() - 1;
        bucket.recount();
        site.put(store, "last");
        site.clock.advance(HOUR);

        for (int i = 0; i < 3; i++) {
            if (restarts) {
                backup.finish();
                backup = backups.unstarted(STORE, POLICY);
            }
            site.run(backup, 1);
            assertThat(backup.status().problem().orElseThrow()).contains("only a larger quota");
            assertThat(site.backups(bucket.client()).list().backups()).hasSize(2);
            checkNewest(backups, text(3));
        }
        bucket.recount();
        site.run(backup, 1);

        assertThat(backup.status().problem()).isEmpty();
        checkNewest(backups, "last");
        backup.finish();
        bucket.bytesMax = Long.MAX_VALUE;
        backups.create(STORE, NONE);
        bucket.objects.remove(
                bucket.objects.keySet().stream()
                        .filter(name -> name.endsWith(".backup"))
                        .findFirst()
                        .orElseThrow());
        assertThat(backups.list().damaged()).as("a later loss").hasSize(1);
    }

    @Test
    void prune_overAQuotaThatIsCheckedLate_deletesWithoutAWrite() {
        var bucket = new MemoryBucket();
        BackupRepository backups = site.backups(bucket.client());
        backUpFourTexts(backups);
        bucket.bytesMax = bucket.bytes() - 1;
        bucket.recount();

        assertThat(backups.prune(1).backups()).isEqualTo(3);

        assertThat(backups.verify(NONE).sound()).containsExactly(4L);
        checkNewest(backups, text(3));
        bucket.recount();
        site.put(store, "last");
        backups.create(STORE, NONE);
        checkNewest(backups, "last");
    }

    @Test
    void prune_withoutRoom_thatFailsAtAnyRequest_listsOnlyIntactBackups() {
        var full = new MemoryBucket();
        backUpFourTexts(site.backups(full.client()));
        for (int nth = 0, requests = 1; nth < requests; nth++) {
            MemoryBucket bucket = full.copy();
            bucket.bytesMax = 0;
            int[] left = {nth};
            BackupRepository failing =
                    site.backups(
                            bucket.client(() ->
                                    left[0]-- <= 0
                                            ? MemoryBucket.Fault.THROTTLED
                                            : MemoryBucket.Fault.NONE));

            requests += catchThrowable(() -> failing.prune(1)) == null ? 0 : 1;

            checkNewest(site.backups(bucket.client()), text(3));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedBase_ofFilesThatAreGone_isDeleted(boolean isManual) {
        var bucket = new MemoryBucket();
        BackupRepository backups = site.backups(bucket.client());
        backUpFourTexts(backups);
        bucket.bytesMax = 900_000;
        BackgroundBackup backup = backups.unstarted(STORE, POLICY);
        load(1_500);
        if (isManual) {
            assertThatThrownBy(() -> backups.create(STORE, NONE))
                    .hasMessageContaining("larger quota");
        } else {
            site.run(backup, 3);
        }
        assertThat(bucket.bytes()).isGreaterThan(250_000);
        bucket.bytesMax = bucket.bytes() + 10_000;
        store.deleteRange(Range.all());
        load(100);
        site.put(store, "last");
        store.compact();

        if (isManual) {
            backups.create(STORE, NONE);
        } else {
            site.run(backup, 3);
            backup.finish();
        }

        checkNewest(backups, "last");
    }

    @Test
    void baseThatDoesNotFit_givesItsRoomToTheLog_andIsRetriedLessAndLessOften() {
        var bucket = new MemoryBucket();
        BackupRepository backups = site.backups(bucket.client());
        load(1_500);
        BackgroundBackup backup =
                backups.unstarted(
                        STORE, new Policy(Duration.ofDays(1), Duration.ofHours(1), 1 << 30));
        site.run(backup, 2);
        site.put(store, "first");
        store.compact();
        bucket.bytesMax = bucket.bytes() + 400_000;
        site.clock.advance(HOUR);
        long before = backup.status().uploadedBytes();

        for (int minute = 0; minute < 30; minute++) {
            site.run(backup, 3);
            bucket.objects.put("other", new byte[(int) (bucket.bytesMax - bucket.bytes())]);
            site.put(store, "minute " + minute);
            site.shiftClock(-MINUTE);
            site.run(backup, 2);
            bucket.objects.remove("other");
        }
        site.run(backup, 2);

        assertThat(backup.status().uploadedBytes() - before).isLessThan(5_000_000);
        checkNewest(backups, "minute 29");
        backup.finish();
    }

    /** A small store is overwritten many times while the bucket is full. */
    @ParameterizedTest
    @ValueSource(ints = {100_000, 10_000_000})
    void logThatDoesNotFit_givesWayToASmallBase_andIsKeptIfBothFit(int roomBytes) {
        var bucket = new MemoryBucket();
        BackupRepository backups = site.backups(bucket.client());
        site.put(store, "first");
        BackgroundBackup backup =
                backups.unstarted(
                        STORE, new Policy(Duration.ofDays(1), Duration.ofDays(1), 1 << 30));
        site.run(backup, 2);
        bucket.bytesMax = bucket.bytes();
        long during = site.put(store, "during");
        for (int i = 0; i < 5_000; i++) {
            store.put(BackupSite.KEY, new byte[100]);
        }
        site.put(store, "last");
        store.compact();
        site.run(backup, 3);
        assertThat(backup.status().problem().orElseThrow()).contains("only a larger quota");

        bucket.bytesMax += roomBytes;
        site.run(backup, 3);

        assertThat(backup.status().problem()).isEmpty();
        checkNewest(backups, "last");
        if (roomBytes > 1_000_000) {
            assertThat(site.textAt(backups, during)).isEqualTo("during");
        } else {
            assertThatThrownBy(() -> site.textAt(backups, during))
                    .hasMessageContaining("do not cover");
        }
        backup.finish();
    }

    @Test
    void replacement_ofALostMachine_makesRoomForItsClaim() {
        var bucket = new MemoryBucket();
        BackupRepository backups = site.backups(bucket.client());
        backUpFourTexts(backups);
        BackgroundBackup lost = backups.unstarted(STORE, POLICY);
        site.run(lost, 2);
        bucket.bytesMax = bucket.bytes();
        site.clock.advance(2 * HOUR);
        backups.restore(BackupSite.COPY, new RestorePoint.Newest(), NONE);
        site.put(BackupSite.COPY, "last");

        BackgroundBackup replacement = backups.unstarted(BackupSite.COPY, POLICY);
        site.run(replacement, 30);

        checkNewest(backups, "last");
        replacement.finish();
        lost.finish();
    }

    private void load(int kilobytes) {
        var random = new SplittableRandom(kilobytes);
        store.load(load -> {
            for (int i = 0; i < 10 * kilobytes; i++) {
                byte[] value = new byte[100];
                random.nextBytes(value);
                load.put(ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), value);
            }
        });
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
