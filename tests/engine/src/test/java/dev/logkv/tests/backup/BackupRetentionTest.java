package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.MINUTE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.LogKV;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.tests.support.Interception;
import dev.logkv.tests.support.LoggedMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a backup repository tells a store from its copies, which of them it accepts, and which
 * backups pruning keeps.
 */
class BackupRetentionTest {

    private final BackupSite site = new BackupSite();

    @AfterEach
    void close() {
        site.fs.assertNothingLeaked();
    }

    private void begin() {
        site.put(STORE, "production");
        site.create(STORE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "checkpoint", "restore", "repair"})
    void create_ofACopy_isRefusedBesideItsOriginal_andADisputeElsewhere(String way) {
        begin();
        switch (way) {
            case "files" -> site.copy(STORE, COPY);
            case "restore" -> site.backups.restore(COPY, new RestorePoint.Newest(), NONE);
            case "repair" -> SimulatedAdmin.of(site.fs).repair(STORE, COPY, NONE);
            default -> {
                try (LogKV store = site.open(STORE)) {
                    store.checkpoint(COPY);
                }
            }
        }
        site.put(COPY, "staging");
        site.put(STORE, "still in use");
        if (!way.equals("restore")) {
            assertThatThrownBy(() -> site.create(COPY)).hasMessageContaining("still exists");
        }
        on("staging", -1).create(COPY, NONE);

        assertThat(LoggedMessages.containing("have diverged", () -> site.create(STORE))).hasSize(1);
        assertThatIllegalArgumentException()
                .isThrownBy(site::newestText)
                .withMessageContainingAll("have diverged", "/store", "/copy");

        on("staging", -1).adopting().create(COPY, NONE);
        on("staging", -1).create(COPY, NONE);
        site.backups.prune(1);
        assertThat(site.numbers()).containsExactly(5L);
        assertThat(site.newestText()).isEqualTo("staging");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> site.create(STORE))
                .withMessageContaining("belongs to another store");
    }

    @Test
    void prune_withACopyOnAnotherHost_keepsTheBackupsOfEach() {
        begin();
        site.copy(STORE, COPY);
        BackupRepository remote = on("staging", -1);
        site.put(STORE, "staging");
        remote.create(STORE, NONE);
        remote.create(STORE, NONE);
        remote.prune(1);
        assertThat(site.numbers()).contains(1L, 3L);

        site.copy(COPY, STORE);
        site.put(STORE, "more production");
        site.create(STORE);
        site.backups.prune(1);
        assertThatThrownBy(site::newestText).hasMessageContaining("have diverged");
        assertThat(site.backups.list().backups())
                .extracting(Backup.Entry::store)
                .containsExactly(2, 2, 1);
    }

    /** Returns the repository as seen from a host where every directory has this inode number. */
    private BackupRepository on(String host, long inode) {
        return site.backups(
                Interception.of(
                        FileSystem.class,
                        (ignored, method, arguments) ->
                                switch (method.getName()) {
                                    case "host" -> host;
                                    case "directoryNumber" -> inode;
                                    default -> Interception.call(site.fs, method, arguments);
                                }));
    }

    /** The roots of all ext4 volumes have one inode number, and a cloned disk keeps its numbers. */
    @Test
    void prune_withOnePathAndInodeOnManyHosts_tellsARestartFromACopy() {
        site.put(STORE, "old");
        site.copy(STORE, COPY);
        for (String container : List.of("first", "second")) {
            site.put(STORE, container);
            on(container, 2).create(STORE, NONE);
        }
        site.backups.prune(1);
        assertThat(site.numbers()).containsExactly(2L);

        site.copy(COPY, STORE);
        assertThatThrownBy(() -> on("staging", 2).create(STORE, NONE))
                .hasMessageContaining("has been in use");
    }

    @Test
    void prune_onACloneOfTheHostsDisk_keepsTheOriginalsBackups() {
        for (int night = 0; night < 2; night++) {
            site.put(STORE, "production");
            on("production", 2).create(STORE, NONE);
            site.backups.prune(1);
        }
        site.copy(STORE, COPY);
        site.put(STORE, "staging");
        on("staging", 2).create(STORE, NONE);
        site.backups.prune(1);
        assertThat(site.textOf(2)).isEqualTo("production");

        site.copy(COPY, STORE);
        site.put(STORE, "more production");
        on("production", 2).create(STORE, NONE);
        assertThatThrownBy(site::newestText).hasMessageContaining("have diverged");
    }

    @Test
    void create_afterARepairUnderANewHostName_continuesTheBackups() {
        begin();
        SimulatedAdmin.of(site.fs).repairInPlace(STORE, NONE);
        site.put(STORE, "repaired");
        on("new", 2).create(STORE, NONE);

        assertThat(site.newestText()).isEqualTo("repaired");
    }

    @Test
    void restore_ofATimeBetweenACheckpointAndItsBackup_isRefused() {
        long later;
        try (LogKV store = site.open(STORE)) {
            site.put(store, "in the checkpoint");
            store.checkpoint(COPY);
            later = site.put(store, "later");
        }
        site.create(COPY);

        assertThatThrownBy(() -> site.textAt(later)).hasMessageContaining("do not cover");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void create_ofAnOutrunCopy_isRefusedUntilItAdopts(boolean isRestored) {
        begin();
        if (isRestored) {
            site.backups.restore(COPY, new RestorePoint.Newest(), NONE);
        } else {
            site.copy(STORE, COPY);
        }
        site.clock.advance(MINUTE);
        site.put(STORE, "still in use");
        site.create(STORE);
        site.copy(COPY, STORE);
        site.put(STORE, "staging");

        assertThatThrownBy(() -> on("staging", -1).create(STORE, NONE))
                .hasMessageContainingAll("has been in use", "--adopt");
        assertThat(site.newestText()).isEqualTo("still in use");

        on("staging", -1).adopting().create(STORE, NONE);
        assertThat(site.newestText()).isEqualTo("staging");
    }

    @Test
    void restore_ofARestoredStore_isRefusedOnceItsOriginalIsWrittenAgain() {
        begin();
        site.backups.restore(COPY, new RestorePoint.Newest(), NONE);
        site.put(COPY, "successor");
        site.create(COPY);
        assertThat(site.newestText()).isEqualTo("successor");
        site.create(STORE);
        assertThat(site.newestText())
                .as("the original has no writes of its own")
                .isEqualTo("successor");

        long during = site.put(STORE, "original");
        site.create(STORE);
        for (RestorePoint moment :
                List.of(
                        new RestorePoint.Newest(),
                        new RestorePoint.AtTime(during),
                        new RestorePoint.AtSequence(2))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> site.text(moment, RestorePoint.ANY_LINE))
                    .withMessageContainingAll(
                            "timeline 1, from /store, last backed-up write at",
                            "timeline 2, from /copy",
                            "--line",
                            "--adopt");
        }
        assertThat(site.text(new RestorePoint.Newest(), 1)).isEqualTo("original");
        assertThat(site.text(new RestorePoint.AtTime(during), 1)).isEqualTo("original");
        assertThat(site.text(new RestorePoint.Newest(), 2)).isEqualTo("successor");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void prune_ofAFreshCheckpointEachNight_countsThemAsOneStore(boolean isDeleted) {
        try (LogKV store = site.open(STORE)) {
            for (int night = 1; night <= 3; night++) {
                Path checkpoint = Path.of("/night" + night);
                site.put(store, "night " + night);
                store.checkpoint(checkpoint);
                site.create(checkpoint);
                site.backups.prune(2);
                if (isDeleted) {
                    site.delete(checkpoint);
                }
            }
            store.checkpoint(COPY);
        }
        assertThat(site.numbers()).containsExactly(2L, 3L);
        assertThat(site.newestText()).isEqualTo("night 3");

        site.put(COPY, "staging");
        site.delete(Path.of("/night3"));
        site.create(COPY);
        site.backups.prune(1);
        assertThat(site.numbers()).containsExactly(2L, 3L, 4L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void prune_afterOneOfTheCheckpointsBecameStaging_keepsTheSourcesBackups(boolean isLoaded) {
        try (LogKV store = site.open(STORE)) {
            for (Path checkpoint : List.of(Path.of("/night"), COPY)) {
                site.put(store, "production");
                store.checkpoint(checkpoint);
                site.create(checkpoint);
            }
        }
        for (int night = 0; night < 3; night++) {
            try (LogKV staging = site.open(COPY)) {
                if (isLoaded) {
                    staging.load(load -> load.put(KEY, KEY));
                } else {
                    site.put(staging, "staging");
                }
            }
            site.create(COPY);
            site.backups.prune(2);
        }
        assertThat(site.numbers()).contains(1L, 4L, 5L);
    }

    @Test
    void create_ofAMovedStore_continuesItsBackups() throws IOException {
        site.put(STORE, "production");
        on("host", 2).create(STORE, NONE);
        site.fs.renameDirectory(STORE, COPY);
        site.put(COPY, "moved");
        on("host", 2).create(COPY, NONE);

        assertThat(site.backups.list().backups()).extracting(Backup.Entry::line).containsOnly(1);
        assertThat(site.backups.prune(1).backups()).isOne();
    }

    @Test
    void create_afterARepairInPlace_continuesInAnotherLine() {
        begin();
        long before = site.put(STORE, "before");
        site.create(STORE);
        SimulatedAdmin.of(site.fs).repairInPlace(STORE, NONE);
        site.create(STORE);

        assertThat(site.backups.list().backups())
                .extracting(Backup.Entry::line)
                .containsExactly(1, 1, 2);
        assertThat(site.textAt(before)).isEqualTo("before");
        assertThatThrownBy(() -> site.text(new RestorePoint.AtSequence(2), RestorePoint.ANY_LINE))
                .hasMessageContainingAll("occurs in timeline 1", "--line");
        assertThat(site.backups.prune(1).backups()).isEqualTo(2);
        assertThat(site.backups.list().backups()).extracting(Backup.Entry::line).containsExactly(2);
        assertThat(site.newestText()).isEqualTo("before");
    }

    @Test
    void prune_doesNotCountTheBackupsBeforeLoads() {
        begin();
        site.backups.keepLog(STORE, 1 << 30);
        try (LogKV store = site.open(STORE)) {
            site.put(store, "before");
            store.load(load -> load.put(KEY, KEY));
        }
        site.create(STORE);
        site.backups.prune(2);
        assertThat(site.backups.list().backups())
                .extracting(Backup.Entry::isExtra)
                .containsExactly(false, true, false);
    }

    @Test
    void follow_withFrequentLoads_keepsTheScheduledBackupsAndTheSchedule() {
        try (LogKV store = site.open(STORE)) {
            site.put(store, "first");
            site.follow(
                    2,
                    cycle -> {
                        store.load(load -> load.put(KEY, KEY));
                        site.clock.advance(15 * MINUTE);
                        return cycle < 6;
                    });
        }
        assertThat(site.textOf(1)).isEqualTo("first");
        assertThat(site.backups.list().backups())
                .hasSizeGreaterThan(6)
                .filteredOn(backup -> !backup.isExtra())
                .hasSize(2);
    }

    @Test
    void prune_duringARestore_isDeferred() {
        begin();
        site.create(STORE);
        Set<Backup.Pruned> results = new HashSet<>();
        site.backups.restore(
                RESTORED,
                new RestorePoint.OfBackup(1),
                (done, total) -> {
                    if (results.isEmpty()) {
                        results.add(site.backups.prune(1));
                    }
                });
        assertThat(results).containsExactly(new Backup.Pruned(0, 0, true));
        assertThat(site.backups.prune(1).backups()).isOne();
    }

    @Test
    void restore_fromReadOnlyMediaWithoutLocks_succeeds() {
        begin();
        FileSystem media =
                Interception.of(
                        FileSystem.class,
                        (ignored, method, arguments) -> {
                            Object result = Interception.call(site.fs, method, arguments);
                            return result instanceof Directory directory
                                            && directory.path().equals(BackupFixture.BACKUPS)
                                    ? withoutLocks(directory)
                                    : result;
                        });
        assertThat(
                        site.backups(media)
                                .restore(RESTORED, new RestorePoint.Newest(), NONE)
                                .sequence())
                .isOne();
    }

    private static Directory withoutLocks(Directory directory) {
        return Interception.of(
                Directory.class,
                (ignored, method, arguments) ->
                        switch (method.getName()) {
                            case "share", "lock", "create", "rename", "delete" ->
                                    throw new IOException("Read-only file system");
                            default -> Interception.call(directory, method, arguments);
                        });
    }

    @Test
    void verify_ofBackupsThatArePrunedMeanwhile_checksTheirSuccessors() {
        begin();
        Backup.Verified verified =
                site.backups.verify((ignored, unused) -> {
                    if (site.numbers().contains(1L)) {
                        site.create(STORE);
                        site.backups.prune(1);
                    }
                });
        assertThat(verified.sound()).containsExactly(2L);
    }
}
