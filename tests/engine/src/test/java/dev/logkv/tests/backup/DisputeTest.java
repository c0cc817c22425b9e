package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.MINUTE;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.LogKV;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.serving.Upkeep;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.tests.support.QuietLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens when an original returns after a copy has taken its repository. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
@Tag("slow")
@Tag("portable")
class DisputeTest {
    private static final UUID PRODUCTION = new UUID(1, 1);
    private static final UUID DRILL = new UUID(2, 2);

    private final BackupSite site = new BackupSite();
    private final MemoryBucket bucket = new MemoryBucket();
    private final QuietLog quiet = new QuietLog();
    private final List<BackgroundBackup> started = new ArrayList<>();
    private final BackupRepository root;

    DisputeTest(boolean isDirectory) {
        root = isDirectory ? site.backups : site.backups(bucket.client());
    }

    @AfterEach
    void close() {
        started.forEach(BackgroundBackup::finish);
        quiet.close();
        site.fs.assertNothingLeaked();
    }

    @Test
    void twoWriters_areBothBackedUp_andReportIt_untilOneAdopts() {
        BackgroundBackup drill = takeOver(new Upkeep());
        write(COPY, "drill");
        site.runTogether(2, drill);
        BackgroundBackup production = start(root, STORE);
        for (int i = 0; i < 20; i++) {
            write(STORE, "order " + i);
            write(COPY, "test " + i);
            site.runTogether(8, production, drill);
        }

        assertThat(List.of(production, drill))
                .allSatisfy(backup ->
                        assertThat(backup.status().problem().orElseThrow())
                                .contains("have diverged", "/store", "/copy"));
        assertThatThrownBy(() -> site.newestText(root))
                .hasMessageContainingAll("timeline 1", "timeline 2");
        assertThat(site.text(root, new RestorePoint.Newest(), 1)).isEqualTo("order 19");
        assertThat(site.text(root, new RestorePoint.Newest(), 2)).isEqualTo("test 19");
        assertThat(root.list().backups()).as("a turn adds no backup").hasSizeLessThan(6);

        root.adopting().create(STORE, NONE);
        write(STORE, "settled");
        write(COPY, "refused");
        site.runTogether(10, production, drill);
        assertThat(production.status().problem()).isEmpty();
        assertThat(drill.status().problem().orElseThrow()).contains("has adopted it");
        assertThat(site.newestText(root)).isEqualTo("settled");
    }

    @Test
    void copy_withOnlyExpiredKeys_causesNoDispute() {
        var upkeep = new Upkeep();
        BackgroundBackup drill = takeOver(upkeep);
        site.expire(COPY, upkeep);
        site.runTogether(2, drill);
        BackgroundBackup production = start(root, STORE);
        assertThat(production.status().hasBackup()).isTrue();
        assertThat(production.status().problem()).isEmpty();

        write(STORE, "order");
        site.expire(COPY, upkeep);
        site.runTogether(80, production, drill);
        assertThat(production.status().problem()).isEmpty();
        assertThat(drill.status().problem().orElseThrow()).contains("has been replaced");
        assertThat(site.newestText(root)).isEqualTo("order");
    }

    @Test
    void staleOriginal_withoutWrites_doesNotDisturbItsReplacement() {
        BackgroundBackup replacement = takeOver(new Upkeep());
        write(COPY, "replacement");
        site.runTogether(2, replacement);
        var upkeep = new Upkeep();
        BackgroundBackup stale = root.unstarted(STORE, Policy.DEFAULT, upkeep);
        started.add(stale);
        site.expire(STORE, upkeep);
        site.runTogether(200, stale, replacement);

        assertThat(replacement.status().failures()).isZero();
        assertThat(stale.status().problem().orElseThrow())
                .contains("has been replaced", "timeline 2");

        stop(replacement);
        stop(stale);
        assertThat(start(root, STORE).status().problem().orElseThrow())
                .contains("has been replaced");
        assertThat(site.newestText(root)).isEqualTo("replacement");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacedOriginal_thatIsRevertedOrRepaired_undoesNoWriteOfItsReplacement(
            boolean isRepaired) {
        Path snapshot = Path.of("/snapshot");
        write(STORE, "early");
        site.copy(STORE, snapshot);
        stop(takeOver(new Upkeep()));
        write(COPY, "replacement");
        root.create(COPY, NONE);
        if (isRepaired) {
            SimulatedAdmin.of(site.fs).repairInPlace(STORE, NONE);
        } else {
            site.copy(snapshot, STORE);
        }
        root.create(STORE, NONE);

        assertThatThrownBy(() -> site.newestText(root)).hasMessageContaining("have diverged");
    }

    @Test
    void original_thatReturnsAfterManyShortLivedCopies_isBackedUp() {
        write(STORE, "first");
        stop(start(root, STORE));
        stop(takeOver(new Upkeep()));
        for (int i = 0; i < 35; i++) {
            site.delete(COPY);
            root.restore(COPY, new RestorePoint.Newest(), NONE);
            write(COPY, "run " + i);
            stop(start(root, COPY));
        }
        write(STORE, "order");
        stop(start(root, STORE));

        assertThat(site.text(root, new RestorePoint.Newest(), 1)).isEqualTo("order");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copy_withAShortRetention_prunesNothingOfItsOriginal(boolean isNightly) {
        for (int day = 0; day < 3; day++) {
            write(STORE, "day " + day);
            if (isNightly) {
                root.create(STORE, NONE);
            } else {
                stop(start(root, STORE));
            }
            site.scheduler.advance(24 * 60 * MINUTE);
        }
        List<Backup.Entry> before = root.list().backups();
        root.restore(COPY, new RestorePoint.Newest(), NONE);
        BackgroundBackup drill =
                root.unstarted(
                        COPY, new Policy(Duration.ofSeconds(5), Duration.ofSeconds(5), 1 << 20));
        for (int i = 0; i < 5; i++) {
            write(COPY, "drill " + i);
            site.runTogether(10, drill);
        }
        drill.finish();
        root.prune(1);

        assertThat(root.list().backups())
                .extracting(Backup.Entry::number)
                .containsAll(before.stream().map(Backup.Entry::number).toList());
        site.scheduler.advance(14 * 24 * 60 * MINUTE);
        stop(start(root, COPY));
        assertThat(root.list().backups())
                .as("an original that stays away expires")
                .allMatch(entry -> entry.line() == 2);
    }

    @Test
    void follow_ofAReplacement_continuesBesideItsOriginal() {
        stop(takeOver(new Upkeep()));
        BackgroundBackup stale = root.unstarted(STORE, Policy.DEFAULT);
        var cycles = new AtomicInteger();
        root.follow(
                COPY,
                Duration.ofHours(1),
                5,
                _ -> {
                    write(COPY, "copy " + cycles.incrementAndGet());
                    write(STORE, "stale");
                    site.runTogether(1, stale);
                    return cycles.get() < 6;
                },
                NONE);
        stale.finish();

        assertThat(site.text(root, new RestorePoint.Newest(), 1)).isEqualTo("stale");
        assertThat(site.text(root, new RestorePoint.Newest(), 2)).isGreaterThanOrEqualTo("copy 5");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clusters_thatWriteToDifferentShards_areInDispute(boolean isClaimLate) {
        Path second = Path.of("/second");
        Path secondCopy = Path.of("/second-copy");
        write(STORE, "production 0");
        write(second, "production 1");
        stop(start(leading(PRODUCTION, 0), STORE));
        stop(start(leading(PRODUCTION, 1), second));
        root.ofOneCluster(0).shard(0).restore(COPY, new RestorePoint.Newest(), NONE);
        root.ofOneCluster(0).shard(1).restore(secondCopy, new RestorePoint.Newest(), NONE);
        write(COPY, "drill 0");
        stop(start(leading(DRILL, 0), COPY));
        if (!isClaimLate) {
            stop(start(leading(DRILL, 1), secondCopy));
        }
        assertThat(site.newestText(root.ofOneCluster(0).shard(0))).isEqualTo("drill 0");
        write(second, "order");
        stop(start(leading(PRODUCTION, 1), second));
        stop(start(leading(DRILL, 1), secondCopy));

        assertThatThrownBy(() -> root.ofOneCluster(0))
                .hasMessageContainingAll("have diverged", "timeline 1", "timeline 2");
        assertThat(site.newestText(root.ofOneCluster(1).shard(0))).isEqualTo("production 0");
        assertThat(site.newestText(root.ofOneCluster(1).shard(1))).isEqualTo("order");

        root.settle(PRODUCTION);
        assertThat(site.newestText(root.ofOneCluster(0).shard(0))).isEqualTo("production 0");
        assertThat(start(leading(DRILL, 0), COPY).status().problem().orElseThrow())
                .contains("has adopted it");
        assertThat(start(leading(PRODUCTION, 0), STORE).status().problem()).isEmpty();
    }

    @Test
    void cluster_thatIsOutrunInAnyShard_isRefused() {
        Path second = Path.of("/second");
        write(STORE, "production 0");
        write(second, "production 1");
        stop(start(leading(PRODUCTION, 0), STORE));
        stop(start(leading(PRODUCTION, 1), second));
        root.ofOneCluster(0).shard(0).restore(COPY, new RestorePoint.Newest(), NONE);
        write(second, "order");
        stop(start(leading(PRODUCTION, 1), second));

        assertThat(start(leading(DRILL, 0), COPY).status().problem().orElseThrow())
                .contains("has been in use");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void store_thatReturnsAfterAClusterWasMadeFromIt_isInDispute(boolean keepsStore) {
        write(STORE, "production");
        BackgroundBackup store = start(root, STORE);
        root.restore(COPY, new RestorePoint.Newest(), NONE);
        BackgroundBackup cluster = start(leading(DRILL, 0), COPY);
        site.runTogether(100, cluster);
        assertThat(cluster.status().hasBackup()).isTrue();

        write(STORE, "order");
        site.runTogether(80, store, cluster);
        assertThat(List.of(store, cluster))
                .allSatisfy(backup ->
                        assertThat(backup.status().problem().orElseThrow())
                                .contains("have diverged"));
        assertThat(site.newestText(root)).isEqualTo("order");
        assertThatThrownBy(() -> root.ofOneCluster(0)).hasMessageContaining("have diverged");

        if (keepsStore) {
            root.adopting().create(STORE, NONE);
        } else {
            root.settle(DRILL);
        }
        site.runTogether(40, store, cluster);
        assertThat(root.isFounderKept()).isEqualTo(keepsStore);
        assertThat(store.status().problem().isEmpty()).isEqualTo(keepsStore);
        assertThat(cluster.status().problem().isEmpty()).isNotEqualTo(keepsStore);
    }

    /** Starts the backup of a restored copy while production is stopped. */
    private BackgroundBackup takeOver(Upkeep upkeep) {
        write(STORE, "production");
        stop(start(root, STORE));
        root.restore(COPY, new RestorePoint.Newest(), NONE);
        BackgroundBackup copy = root.unstarted(COPY, Policy.DEFAULT, upkeep);
        started.add(copy);
        site.runTogether(1, copy);
        return copy;
    }

    private BackupRepository leading(UUID cluster, int shard) {
        return site.leading(root, new Leader(cluster, shard, 1, 0, 16_383));
    }

    private BackgroundBackup start(BackupRepository repository, Path store) {
        BackgroundBackup backup = repository.unstarted(store, Policy.DEFAULT);
        started.add(backup);
        site.runTogether(1, backup);
        return backup;
    }

    private void stop(BackgroundBackup backup) {
        started.remove(backup);
        backup.finish();
    }

    private void write(Path path, String text) {
        try (LogKV store = site.open(path)) {
            store.put(KEY, text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
