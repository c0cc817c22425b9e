package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.MINUTE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.repository.ForwardingStorage;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.serving.Upkeep;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.tests.backup.MemoryBucket.Fault;
import dev.logkv.tests.corruption.SmallTrees;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a copy leaves the repository to a store that is alive, and a replacement gets it. */
@Tag("slow")
@Tag("portable")
class TakeoverTest {
    private final BackupSite site = new BackupSite();
    private final MemoryBucket bucket = new MemoryBucket();
    private final QuietLog quiet = new QuietLog();
    private boolean isDown;
    private final BackupRepository remote =
            site.backups(bucket.client(() -> isDown ? Fault.THROTTLED : Fault.NONE));
    private final List<BackgroundBackup> started = new ArrayList<>();

    /** What production and its copy are. */
    enum Kind {
        RESTORED_STORE,
        COPIED_FILES,
        CLUSTER_OF_A_STORE,
        RESTORED_CLUSTER,
        RECOVERED_CLUSTER;

        boolean hasClusterInProduction() {
            return this == RESTORED_CLUSTER || this == RECOVERED_CLUSTER;
        }
    }

    @AfterEach
    void close() {
        started.forEach(BackgroundBackup::finish);
        quiet.close();
        site.fs.assertNothingLeaked();
    }

    static List<Object[]> kindsAndSites() {
        List<Object[]> all = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            all.add(new Object[] {kind, false});
            all.add(new Object[] {kind, true});
        }
        return all;
    }

    /** Production is idle, so only its heartbeats and its restart show that it is alive. */
    @ParameterizedTest
    @MethodSource("kindsAndSites")
    void copy_besideProduction_neverTakesOver_andStaysRefusedOnceItIsOutrun(
            Kind kind, boolean isDirectory) {
        BackupRepository root = isDirectory ? site.backups : remote;
        BackgroundBackup production = start(production(root, kind), STORE);
        BackgroundBackup drill = start(copy(root, kind), COPY);
        write(COPY, "drill");
        run(10, production, drill);
        assertThat(drill.status().problem().orElseThrow()).contains("another");

        stop(production);
        run(20, drill);
        production =
                start(kind.hasClusterInProduction() ? leading(root, new UUID(1, 1)) : root, STORE);
        run(200, production, drill);
        assertThat(production.status().problem()).isEmpty();
        write(STORE, "outrun");
        stop(production);
        run(200, drill);

        // A recovered cluster may come from a replica that is behind, so it cannot be outrun.
        assertThat(drill.status().hasBackup()).isEqualTo(kind == Kind.RECOVERED_CLUSTER);
        if (kind != Kind.RECOVERED_CLUSTER) {
            assertThat(drill.status().problem().orElseThrow()).contains("--backup-adopt");
            assertThat(site.newestText(kind.hasClusterInProduction() ? root.shard(0) : root))
                    .isEqualTo("outrun");
        }
    }

    @ParameterizedTest
    @MethodSource("kindsAndSites")
    void plannedMove_afterACleanStop_doesNotWait(Kind kind, boolean isDirectory) {
        BackupRepository root = isDirectory ? site.backups : remote;
        stop(start(production(root, kind), STORE));

        BackgroundBackup moved = start(copy(root, kind), COPY);

        assertThat(moved.status().problem()).isEmpty();
        assertThat(moved.status().hasBackup()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void replacement_ofALostMachine_beginsWithinTwoMinutes(Kind kind) {
        start(production(remote, kind), STORE);
        BackgroundBackup replacement = start(copy(remote, kind), COPY);
        run(60, replacement);
        assertThat(replacement.status().problem().orElseThrow()).contains("begins by itself");
        assertThat(replacement.status().failures()).isZero();

        run(40, replacement);

        assertThat(replacement.status().hasBackup()).isTrue();
        assertThat(replacement.status().problem()).isEmpty();
    }

    @Test
    void replacement_hasEveryTimeSinceItsStart_alsoThoseWhileItWaited() {
        start(production(remote, Kind.RESTORED_STORE), STORE);
        BackgroundBackup replacement = start(copy(remote, Kind.RESTORED_STORE), COPY);
        write(COPY, "early");
        run(10, replacement);
        long early = site.clock.millis() - 1;
        write(COPY, "late");
        try (LogKV store = site.open(COPY)) {
            store.compact();
        }

        run(100, replacement);

        assertThat(site.textAt(remote, early)).isEqualTo("early");
        assertThat(site.newestText(remote)).isEqualTo("late");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100})
    void restoredCopy_whoseBackupNeverBegins_keepsNoLog(int secondsOfBackup) throws IOException {
        BackgroundBackup production = start(production(remote, Kind.RESTORED_STORE), STORE);
        BackupRepository ofCopy = copy(remote, Kind.RESTORED_STORE);
        if (secondsOfBackup > 0) {
            BackgroundBackup drill = start(ofCopy, COPY);
            run(secondsOfBackup, production, drill);
            if (drill.status().failures() == 0) {
                stop(drill); // it is still waiting
            }
        }

        try (LogKV store = site.open(COPY)) {
            store.delete(KEY);
            store.compact();
        }

        try (var files = site.fs.openDirectoryForReading(COPY)) {
            assertThat(files.list()).filteredOn(name -> name.endsWith(".log")).hasSize(1);
        }
    }

    @Test
    void shortRuns_afterALoss_countTheSilenceByTheClockOfTheStorage() {
        bucket.clock = site.clock;
        start(production(remote, Kind.RESTORED_STORE), STORE);
        site.scheduler.advance(2 * MINUTE);
        BackupRepository replacement = copy(remote, Kind.RESTORED_STORE);
        write(COPY, "short run");

        replacement.unstarted(COPY, Policy.DEFAULT).finish();

        assertThat(site.newestText(remote)).isEqualTo("short run");
    }

    @ParameterizedTest
    @CsvSource({"-24, false", "24, false", "-24, true", "24, true"})
    void wrongClock_neitherHelpsACopy_norHindersAReplacement(int hours, boolean isAlive) {
        bucket.clock = site.clock;
        BackgroundBackup production = start(production(remote, Kind.RESTORED_STORE), STORE);
        var other =
                new BackupRepository(
                        site.fs,
                        site.scheduler,
                        InstantSource.offset(site.clock, Duration.ofHours(hours)),
                        new RepositorySite.Remote(bucket.client()));
        BackgroundBackup second = start(copy(other, Kind.RESTORED_STORE), COPY);

        run(
                200,
                isAlive
                        ? new BackgroundBackup[] {production, second}
                        : new BackgroundBackup[] {second});

        assertThat(second.status().hasBackup()).isNotEqualTo(isAlive);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 31, 59, 60})
    void production_withAnyInterval_beatsOftenEnough(int seconds) {
        bucket.clock = site.clock;
        write(STORE, "production");
        var policy =
                new Policy(
                        Duration.ofDays(1),
                        Duration.ofHours(1),
                        1 << 20,
                        Duration.ofSeconds(seconds));
        BackgroundBackup production = remote.unstarted(STORE, policy);
        started.add(production);
        run(1, production);
        BackupRepository copy = copy(remote, Kind.RESTORED_STORE);

        for (int i = 0; i < 40; i++) {
            run(7, production);
            BackgroundBackup drill = copy.unstarted(COPY, policy);
            drill.finish();
            assertThat(drill.status().hasBackup()).isFalse();
        }
    }

    /**
     * The copy is the first to reach the storage after the outage, or after the quota is raised.
     */
    @ParameterizedTest
    @CsvSource({"false, 300", "true, 100", "true, 215", "true, 300"})
    void copy_whileTheStorageSilencesProduction_doesNotTakeOver(boolean isFull, int seconds) {
        BackgroundBackup production = start(production(remote, Kind.RESTORED_STORE), STORE);
        BackgroundBackup drill = start(copy(remote, Kind.RESTORED_STORE), COPY);
        isDown = !isFull;
        bucket.bytesMax = isFull ? bucket.bytes() : Long.MAX_VALUE;
        run(seconds, production, drill);
        isDown = false;
        bucket.bytesMax = Long.MAX_VALUE;

        run(15, drill);
        run(200, production, drill);

        assertThat(drill.status().hasBackup()).isFalse();
        assertThat(production.status().problem()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void outrunCopy_isAcceptedOnlyAsARollbackInPlace(boolean isDirectory, boolean isRollback) {
        BackupRepository root = isDirectory ? site.backups : remote;
        BackgroundBackup production = start(production(root, Kind.RESTORED_STORE), STORE);
        write(STORE, "mistake");
        run(2, production);
        root.restore(COPY, new RestorePoint.AtSequence(isRollback ? 1 : 2), NONE);
        write(STORE, "later");
        stop(production);
        site.delete(STORE);

        assertThat(start(root, COPY).status().problem().orElseThrow()).contains("has been in use");
        assertThatThrownBy(() -> root.create(COPY, NONE)).hasMessageContaining("has been in use");
        site.copy(COPY, STORE);
        assertThat(start(root, STORE).status().hasBackup()).isEqualTo(isRollback);
        assertThat(site.newestText(root)).isEqualTo(isRollback ? "production" : "later");
    }

    @Test
    void replacement_ofAStoreThatHasOnlyExpiredKeys_isAccepted() {
        var upkeep = new Upkeep();
        write(STORE, "production");
        BackgroundBackup old = remote.unstarted(STORE, Policy.DEFAULT, upkeep);
        run(1, old);
        BackgroundBackup next = start(copy(remote, Kind.RESTORED_STORE), COPY);
        write(COPY, "replacement");
        for (int i = 0; i < 3; i++) {
            site.expire(STORE, upkeep);
            run(70, old, next);
        }
        old.finish();
        run(160, next);

        assertThat(next.status().problem()).isEmpty();
        assertThat(site.newestText(remote)).isEqualTo("replacement");
    }

    @Test
    void copy_ofAProviderThatListsLocalTimes_waits() {
        bucket.clock = site.clock;
        BackgroundBackup production = start(production(remote, Kind.RESTORED_STORE), STORE);
        copy(remote, Kind.RESTORED_STORE);
        BackupStorage inNewYork =
                new ForwardingStorage(bucket.client()) {
                    @Override
                    public Duration age(String name) throws IOException {
                        return super.age(name).plusHours(5);
                    }
                };
        BackgroundBackup drill = start(site.backups(inNewYork), COPY);
        run(200, production, drill);

        assertThat(drill.status().hasBackup()).isFalse();
        assertThat(production.status().failures()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacement_thatOverlapsWithAnIdlePredecessor_beginsOnceThatStaysAway(
            boolean isDirectory) {
        BackupRepository root = isDirectory ? site.backups : remote;
        BackgroundBackup old = start(production(root, Kind.RESTORED_STORE), STORE);
        BackgroundBackup next = start(copy(root, Kind.RESTORED_STORE), COPY);
        run(10, old, next);
        stop(old);

        run(100, next);

        assertThat(next.status().hasBackup()).isTrue();
    }

    @Test
    void secondStore_duringTheFirstBackupOfAnother_waits() {
        write(STORE, "production");
        bucket.bytesMax = 300; // room for the head only
        BackgroundBackup production = start(remote, STORE);
        bucket.bytesMax = Long.MAX_VALUE;
        SimulatedStore.open(
                        site.fs,
                        COPY,
                        SmallTrees.OPTIONS,
                        BackupFixture.SHAPE,
                        2,
                        site.clock,
                        Arena::allocate)
                .db()
                .close();

        assertThat(start(remote, COPY).status().hasBackup()).isFalse();
        run(2, production);
        assertThat(site.newestText(remote)).isEqualTo("production");
    }

    @ParameterizedTest
    @CsvSource({
        "RESTORED_STORE, true",
        "RESTORED_STORE, false",
        "COPIED_FILES, true",
        "COPIED_FILES, false"
    })
    void manualBackup_ofACopy_waits_andIsRefusedIfProductionIsAlive(Kind kind, boolean isAlive) {
        BackgroundBackup production = start(production(remote, kind), STORE);
        BackupRepository copy = copy(remote, kind);
        write(COPY, "copy");

        if (isAlive) {
            assertThatThrownBy(() -> copy.create(COPY, (done, total) -> run(1, production)))
                    .hasMessageContaining("has been in use");
            assertThat(production.status().failures()).isZero();
        } else {
            site.delete(STORE);
            assertThat(
                            site.text(
                                    remote,
                                    new RestorePoint.OfBackup(copy.create(COPY, NONE).number()),
                                    0))
                    .isEqualTo("copy");
        }
    }

    @Test
    void restart_afterAKill_doesNotWait() {
        start(production(remote, Kind.RESTORED_STORE), STORE);
        write(STORE, "restarted");

        start(remote, STORE);

        assertThat(site.newestText(remote)).isEqualTo("restarted");
    }

    @Test
    void shortRun_longAfterAKillAndAReboot_needsNoClockOfTheStorage() {
        start(production(remote, Kind.RESTORED_STORE), STORE);
        site.scheduler.advance(10 * MINUTE);
        write(STORE, "short run");

        remote.unstarted(STORE, Policy.DEFAULT).finish();

        assertThat(site.newestText(remote)).isEqualTo("short run");
    }

    @Test
    void rescheduledPod_afterAKill_beginsAlthoughAPruneRunsMeanwhile() {
        start(production(remote, Kind.RESTORED_STORE), STORE);
        BackgroundBackup next = start(site.backups("new", bucket.client()), STORE);
        run(20, next);

        remote.prune(30);
        run(100, next);

        assertThat(next.status().hasBackup()).isTrue();
    }

    @Test
    void movedStore_whicheverRequestFails_doesNotWaitForItself() {
        write(STORE, "production");
        for (int request = 0; request < 16; request++) {
            int[] left = {request};
            BackupStorage flaky =
                    bucket.client(() -> left[0]-- == 0 ? Fault.THROTTLED : Fault.NONE);
            BackgroundBackup moved = start(site.backups("pod " + request, flaky), STORE);
            run(5, moved);

            assertThat(moved.status().hasBackup()).as("request %s", request).isTrue();
            left[0] = -1;
            stop(moved);
        }
    }

    @Test
    void refusedCopy_thatRestartsBeforeProduction_staysRefused() {
        BackgroundBackup production = start(production(remote, Kind.RESTORED_STORE), STORE);
        BackgroundBackup drill = start(copy(remote, Kind.RESTORED_STORE), COPY);
        write(COPY, "drill");
        write(STORE, "outrun");
        run(300, production, drill);
        stop(production);
        stop(drill);

        drill = start(remote, COPY);
        production = start(remote, STORE);
        run(200, production, drill);

        assertThat(drill.status().hasBackup()).isFalse();
        assertThat(site.newestText(remote)).isEqualTo("outrun");
    }

    @Test
    void copy_withAShortRetention_expiresNoBackupOfAFullRepository() {
        bucket.clock = site.clock;
        for (int i = 0; i < 5; i++) {
            try (LogKV store = site.open(STORE)) {
                site.put(store, Integer.toString(i).repeat(400));
                store.compact();
            }
            remote.create(STORE, NONE);
            site.scheduler.advance(180 * MINUTE);
        }
        BackgroundBackup production = start(remote, STORE);
        bucket.bytesMax = bucket.bytes();
        run(200, production);
        copy(remote, Kind.RESTORED_STORE);
        BackgroundBackup drill =
                remote.unstarted(COPY, Policy.DEFAULT.withRetention(Duration.ofHours(1)));
        started.add(drill);

        run(200, drill, production);

        assertThat(drill.status().hasBackup()).isFalse();
        assertThat(remote.list().backups().getFirst().number()).isOne();
    }

    @Test
    void prune_withoutRoomForItsClaim_takesNoUploadFromARunningBackup() {
        BackgroundBackup production = start(production(remote, Kind.RESTORED_STORE), STORE);
        run(5, production);
        bucket.bytesMax = bucket.bytes() + 1_100; // room for the log, but not for its commit
        write(STORE, "x".repeat(1_000));
        run(120, production);
        bucket.bytesMax = bucket.bytes() - 1;
        bucket.recount();

        remote.prune(5);
        bucket.countedBytes = -1;
        bucket.bytesMax = Long.MAX_VALUE;
        run(30, production);

        assertThat(site.newestText(remote)).hasSize(1_000);
    }

    private BackupRepository production(BackupRepository root, Kind kind) {
        write(STORE, "production");
        site.scheduler.advance(1_000);
        return kind.hasClusterInProduction() ? leading(root, new UUID(1, 1)) : root;
    }

    /** Makes the copy, and returns the repository to which it backs up. */
    private BackupRepository copy(BackupRepository root, Kind kind) {
        switch (kind) {
            case COPIED_FILES, RECOVERED_CLUSTER -> site.copy(STORE, COPY);
            case RESTORED_CLUSTER -> root.shard(0).restore(COPY, new RestorePoint.Newest(), NONE);
            default -> root.restore(COPY, new RestorePoint.Newest(), NONE);
        }
        return switch (kind) {
            case RESTORED_STORE -> root;
            case COPIED_FILES ->
                    site.backups("other", root == site.backups ? null : bucket.client());
            case RECOVERED_CLUSTER -> leading(root, new UUID(1, 2));
            default -> leading(root, new UUID(2, 2));
        };
    }

    private BackupRepository leading(BackupRepository root, UUID cluster) {
        return site.leading(root, new Leader(cluster, 0, 1, 0, 16_383));
    }

    private void write(Path path, String text) {
        try (LogKV store = site.open(path)) {
            store.put(KEY, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Starts a backup, and runs its first cycle. It is killed by running no further one. */
    private BackgroundBackup start(BackupRepository repository, Path store) {
        BackgroundBackup backup = repository.unstarted(store, Policy.DEFAULT);
        started.add(backup);
        run(1, backup);
        return backup;
    }

    private void stop(BackgroundBackup backup) {
        started.remove(backup);
        backup.finish();
    }

    private void run(int seconds, BackgroundBackup... backups) {
        site.runTogether(seconds, backups);
    }
}
