package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.MINUTE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.restore.RestorePoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests point-in-time recovery with wrong or jumping clocks. A restore to a time must return the
 * state at that time or be rejected.
 */
class BackupTimesTest {

    private static final long YEAR = 365 * 24 * 60 * MINUTE;

    private final BackupSite site = new BackupSite();

    @AfterEach
    void close() {
        site.fs.assertNothingLeaked();
    }

    private long begin() {
        long first = site.put(STORE, "first");
        site.backups.keepLog(STORE, 1 << 30);
        site.create(STORE);
        return first;
    }

    private void assertRefused(long millis, String reason) {
        Throwable refusal = catchThrowable(() -> site.textAt(millis));
        assertThat(refusal)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
        assertThat(namedTimes(refusal))
                .as(refusal.getMessage())
                .isNotEmpty()
                .allSatisfy(time -> assertThat(site.textAt(time)).isNotEmpty());
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -YEAR, YEAR / 12, -YEAR / 12})
    void restore_afterAStartWithAWrongClock_hasTheTimesBeforeAndAfterIt(long offset) {
        long first = begin();
        site.shiftClock(offset);
        long during = site.put(STORE, "wrong") - offset;
        site.create(STORE);
        site.shiftClock(-offset);
        long wanted = site.put(STORE, "wanted");
        site.put(STORE, "regretted");
        site.create(STORE);

        assertThat(site.textAt(first)).isEqualTo("first");
        assertThat(site.textAt(wanted)).isEqualTo("wanted");
        assertRefused(during, "is ambiguous");
    }

    @ParameterizedTest
    @ValueSource(longs = {5 * MINUTE, -5 * MINUTE, 9 * MINUTE, -9 * MINUTE, YEAR, -YEAR})
    void restore_afterAJumpInAnOpenStore_neverGivesAnotherState(long offset) {
        begin();
        Map<Long, String> states = new TreeMap<>();
        try (LogKV store = site.open(STORE)) {
            for (int i = 0; i < 16; i++) {
                long wrong = i == 7 ? offset : 0;
                site.shiftClock(wrong);
                states.put(site.put(store, "v" + i) - wrong, "v" + i);
                site.shiftClock(-wrong);
            }
            store.flush();
        }
        site.create(STORE);
        List<String> refused = new ArrayList<>();
        states.forEach((millis, text) -> {
            try {
                assertThat(site.textAt(millis)).isEqualTo(text);
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageContaining("is ambiguous");
                refused.add(text);
            }
        });
        assertThat(refused).contains("v7").hasSizeLessThan(8);
    }

    /** The log's timestamps are in order; only the time of the backup contradicts them. */
    @ParameterizedTest
    @ValueSource(longs = {YEAR, 60 * MINUTE})
    void restore_ofALogWhoseTimesStayedAhead_isRefused(long offset) {
        long first = begin();
        long now = site.clock.millis();
        for (int i = 0; i < 3; i++) {
            site.clock.set(now + offset);
            site.put(STORE, "v" + i);
        }
        site.clock.set(now + 6 * MINUTE);
        site.create(STORE);

        assertRefused(now + 3 * MINUTE, "is ambiguous");
        site.shiftClock(2 * YEAR);
        assertRefused(now + 3 * MINUTE, "is ambiguous");
        assertThat(site.textAt(first)).isEqualTo("first");
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, 60 * MINUTE})
    void restore_afterABackupWithItsClockAhead_doesNotClaimLaterTimes(long offset) {
        begin();
        site.shiftClock(offset);
        site.create(STORE);
        site.shiftClock(-offset);
        assertRefused(site.put(STORE, "in no backup"), "is ambiguous");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restore_afterTheStoreWasPutBack_usesTheLineOfThatTime(boolean isByRestore) {
        long first = begin();
        site.copy(STORE, COPY);
        long undone = site.put(STORE, "undone");
        site.create(STORE);
        long lost = site.put(STORE, "in no backup");
        if (isByRestore) {
            site.delete(STORE);
            site.backups.restore(STORE, new RestorePoint.AtTime(first), NONE);
        } else {
            site.copy(COPY, STORE);
        }
        long again = site.put(STORE, "again");
        site.create(STORE);

        assertThat(site.textAt(first)).isEqualTo("first");
        assertThat(site.textAt(undone)).isEqualTo("undone");
        assertThat(site.textAt(again)).isEqualTo("again");
        assertRefused(lost, "do not cover");
        assertThat(site.backups.prune(1).backups()).isEqualTo(2);
        assertRefused(undone, "did not exist");
    }

    @Test
    void restore_ofATimeWithTwoLinesInUse_needsTheLine() {
        long before = begin();
        site.backups.restore(COPY, new RestorePoint.Newest(), NONE);
        site.put(COPY, "copy");
        site.create(COPY);
        long both = site.put(STORE, "original");
        site.create(STORE);
        site.backups.adopting().create(COPY, NONE);

        assertRefused(both, "timeline 1 and timeline 2");
        assertThat(site.text(new RestorePoint.AtTime(both), 1)).isEqualTo("original");
        assertThat(site.text(new RestorePoint.AtTime(both), 2)).isEqualTo("copy");
        assertThatThrownBy(() -> site.text(new RestorePoint.AtTime(before), 2))
                .hasMessageContaining("did not exist");
    }

    @Test
    void follow_anIdleStore_hasTheTimeOfEachCycle() {
        begin();
        site.follow(
                9,
                cycle -> {
                    assertThat(site.textAt(site.clock.millis() - 1)).isEqualTo("first");
                    site.clock.advance(1_000);
                    return cycle < 3;
                });
    }

    @Test
    void follow_afterItsClockWasAhead_keepsItsSchedule() {
        begin();
        site.shiftClock(YEAR);
        site.follow(
                9,
                cycle -> {
                    site.shiftClock(cycle == 0 ? -YEAR : 61 * MINUTE);
                    return cycle < 2;
                });
        assertThat(site.backups.list().backups())
                .filteredOn(backup -> !backup.isExtra())
                .hasSize(3);
    }

    /** The backup runs during the step, or is stopped before it and started after it. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void restore_afterTheClockOfAnIdleStoreWasSetBack_refusesTheRepeatedTimes_andNamesOthers(
            boolean isBucket, boolean restarts) {
        BackupRepository backups =
                isBucket ? site.backups(new MemoryBucket().client()) : site.backups;
        long start = site.clock.millis();
        site.put(STORE, "good");
        BackgroundBackup backup = backups.unstarted(STORE, Policy.DEFAULT);
        site.run(backup, 1);
        site.clock.set(start + 40 * MINUTE);
        site.run(backup, 1);
        if (restarts) {
            backup.finish();
            backup = backups.unstarted(STORE, Policy.DEFAULT);
        }
        site.clock.set(start + 10 * MINUTE);
        site.run(backup, restarts ? 0 : 1);
        site.clock.set(start + 11 * MINUTE);
        site.put(STORE, "mistake");
        site.clock.set(start + 50 * MINUTE);
        backup.finish();

        Throwable refusal = catchThrowable(() -> site.textAt(backups, start + 30 * MINUTE));

        assertThat(refusal).hasMessageContaining("is ambiguous");
        assertThat(namedTimes(refusal))
                .containsExactly(start + 11 * MINUTE - 1, start + 50 * MINUTE);
        assertThat(site.textAt(backups, start + 11 * MINUTE - 1)).isEqualTo("good");
        assertThat(site.textAt(backups, start + 50 * MINUTE)).isEqualTo("mistake");
    }

    @Test
    void restore_afterTheClockOfABusyStoreWasSetBack_namesTheEndsOfTheRepeatedPeriod() {
        begin();
        long start = site.clock.millis();
        try (LogKV store = site.open(STORE)) {
            for (int i = 0; i < 40; i++) {
                site.shiftClock(i == 20 ? -30 * MINUTE : 0);
                site.put(store, "v" + i);
            }
        }
        site.create(STORE);

        List<Long> times = namedTimes(catchThrowable(() -> site.textAt(start + 30 * MINUTE)));

        assertThat(times).hasSize(2);
        assertThat(times.getFirst()).isBetween(start + 8 * MINUTE, start + 10 * MINUTE);
        assertThat(times.getLast()).isBetween(start + 38 * MINUTE, start + 40 * MINUTE);
        assertThat(site.textAt(times.getFirst())).isEqualTo("v4");
        assertThat(site.textAt(times.getLast())).isEqualTo("v34");
    }

    private static List<Long> namedTimes(Throwable refusal) {
        return Pattern.compile("nearest \\w+ point is (\\S+),")
                .matcher(String.valueOf(refusal.getMessage()))
                .results()
                .map(match -> Instant.parse(match.group(1)).toEpochMilli())
                .toList();
    }

    @Test
    void restore_afterTheClockOfAnIdleStoreHasJumpedAndReturned_hasTheLaterTimes() {
        BackupRepository remote = site.backups(new MemoryBucket().client());
        site.put(STORE, "before");
        BackgroundBackup backup = remote.unstarted(STORE, Policy.DEFAULT);
        site.run(backup, 5);
        for (long days : new long[] {3, -3}) {
            site.shiftClock(Duration.ofDays(days).toMillis());
            site.run(backup, 1);
        }

        long between = site.put(STORE, "after");
        site.put(STORE, "last");
        backup.finish();

        assertThat(site.textAt(remote, between)).isEqualTo("after");
    }
}
