package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.tests.corruption.SmallTrees;
import dev.logkv.tests.support.Interception;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a continuous backup to an object store that loses objects, or refuses to delete them. */
class RepositoryLossTest {
    private static final Policy POLICY =
            new Policy(Duration.ofDays(1), Duration.ofSeconds(10), 1 << 30);

    private final BackupSite site = new BackupSite();
    private final MemoryBucket bucket = new MemoryBucket();
    private final BackupRepository repository = site.backups(bucket.client());
    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void close() {
        quiet.close();
        site.fs.assertNothingLeaked();
    }

    private BackgroundBackup start(BackupRepository to) {
        try (LogKV store = site.open(STORE)) {
            site.put(store, "in a table");
            store.compact();
            site.put(store, "in the log");
        }
        BackgroundBackup backup = to.unstarted(STORE, POLICY);
        site.run(backup, 2);
        return backup;
    }

    @ParameterizedTest
    @ValueSource(strings = {".table", ".log", ".backup", "head-", "0"})
    void lostObjects_ofAnIdleStore_areUploadedAgain(String part) {
        BackgroundBackup backup = start(repository);

        assertThat(bucket.objects.keySet().removeIf(name -> name.contains(part))).isTrue();
        site.run(backup, 70);

        assertThat(backup.status().problem()).isEmpty();
        assertThat(repository.verify(NONE).problems()).isEmpty();
        assertThat(site.newestText(repository)).isEqualTo("in the log");
        backup.finish();
    }

    @Test
    void emptiedPrefix_isFilledAgainAtTheNextCommit() {
        site.put(STORE, "first");
        BackgroundBackup backup = repository.unstarted(STORE, Policy.DEFAULT);
        site.run(backup, 1);

        bucket.objects.clear();
        site.put(STORE, "second");
        site.run(backup, 2);

        assertThat(backup.status().problem()).isEmpty();
        assertThat(site.newestText(repository)).isEqualTo("second");
        backup.finish();
    }

    @Test
    void archivedTable_isAProblemUntilItIsReplaced() {
        BackgroundBackup backup = start(repository);
        bucket.objects.replaceAll((name, bytes) -> name.endsWith(".table") ? new byte[0] : bytes);

        for (int i = 0; i < 12 && backup.status().problem().isEmpty(); i++) {
            site.run(backup, 1);
        }
        assertThat(backup.status().problem().orElseThrow()).contains("lacks objects");
        site.run(backup, 1);

        assertThat(backup.status().problem()).isEmpty();
        assertThat(repository.verify(NONE).problems()).isEmpty();
        backup.finish();
    }

    @Test
    void lostTable_thatTheStoreNoLongerHas_isAWarning() {
        BackgroundBackup backup = start(repository);
        List<String> old =
                bucket.objects.keySet().stream().filter(name -> name.endsWith(".table")).toList();
        try (LogKV store = site.open(STORE)) {
            site.put(store, "later");
            store.compact();
        }
        site.run(backup, 1);

        bucket.objects.keySet().removeAll(old);
        site.run(backup, 12);

        assertThat(backup.status().problem()).isEmpty();
        assertThat(backup.status().warning().orElseThrow())
                .contains("only restores to earlier points in time");
        backup.finish();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unusableHead_isRebuiltByTheStoresNextBackup_butNotByAnotherStore(boolean isCorrupt) {
        start(repository).finish();
        String head = bucket.objects.lastKey();
        if (isCorrupt) {
            bucket.flipBit(head);
        } else {
            bucket.objects.remove(head);
        }
        assertThatThrownBy(() -> site.newestText(repository))
                .hasMessageContainingAll("head-", "--backup 1");
        assertThatThrownBy(() -> repository.prune(1)).hasMessageContaining("head-");
        SimulatedStore.open(
                        site.fs,
                        COPY,
                        SmallTrees.OPTIONS,
                        BackupFixture.SHAPE,
                        77,
                        site.clock,
                        Arena::allocate)
                .db()
                .close();
        assertThatThrownBy(() -> repository.create(COPY, NONE))
                .hasMessageContaining("another store");

        site.put(STORE, "later");
        BackgroundBackup restarted = repository.unstarted(STORE, POLICY);
        site.run(restarted, 1);
        restarted.finish();

        assertThat(restarted.status().problem()).isEmpty();
        assertThat(bucket.objects.lastKey()).isGreaterThan(head);
        assertThat(repository.verify(NONE).problems()).isEmpty();
        assertThat(site.newestText(repository)).isEqualTo("later");
        assertThat(site.text(repository, new RestorePoint.OfBackup(1), 0)).isEqualTo("in the log");
    }

    @Test
    void refusedDeletions_areAWarning_andDoNotSlowTheSearchForTheHead() {
        var refuses = new AtomicBoolean(true);
        var listed = new AtomicInteger();
        BackupRepository guarded =
                site.backups(
                        Interception.of(
                                BackupStorage.class,
                                (ignored, method, arguments) -> {
                                    if (method.getName().equals("delete") && refuses.get()) {
                                        throw new IOException("AccessDenied");
                                    }
                                    Object result =
                                            Interception.call(bucket.client(), method, arguments);
                                    listed.accumulateAndGet(
                                            result instanceof Map<?, ?> names ? names.size() : 0,
                                            Math::max);
                                    return result;
                                }));
        site.put(STORE, "first");
        BackgroundBackup backup = guarded.unstarted(STORE, Policy.DEFAULT);
        try (LogKV store = site.open(STORE)) {
            for (int i = 0; i < 600; i++) {
                store.put(
                        KEY, Integer.toString(i).getBytes(StandardCharsets.UTF_8), Durability.SYNC);
                site.run(backup, 1);
            }
        }
        site.run(backup, 1);
        assertThat(backup.status().failures()).isZero();
        assertThat(backup.status().warning().orElseThrow()).contains("AccessDenied");
        assertThat(bucket.objects.tailMap("head-")).hasSizeGreaterThan(600);

        listed.set(0);
        assertThat(site.newestText(guarded)).isEqualTo("599");
        assertThat(listed.get()).as("names in a listing").isBetween(1, 256);

        refuses.set(false);
        site.scheduler.advance(3_600_000);
        site.run(backup, 2);
        assertThat(backup.status().warning()).isEmpty();
        assertThat(bucket.objects.tailMap("head-")).hasSizeLessThan(3);
        backup.finish();
    }
}
