package dev.logkv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.BackupCipher;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKV;
import dev.logkv.build.LeadingReplica;
import dev.logkv.cli.Cli;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.engine.backup.BackupAccess;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.tool.ServerBackups;
import dev.logkv.server.ClusterBackups;
import dev.logkv.server.ClusterBackups.StaleSlots;
import dev.logkv.server.spi.ReplicaReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which shards a restore takes from a cluster's continuous backups. */
@Tag("slow")
@Tag("portable")
class ClusterRestoreTest {
    @TempDir Path root;
    private UnaryOperator<Backup> keyed = backup -> backup;

    /** Backs up a store with a replica's record of its slots. */
    private void backUp(int cluster, int shard, int first, int last) {
        backUp(root.resolve("store" + shard), cluster, shard, first, last);
    }

    private void backUp(Path store, int cluster, int shard, int first, int last) {
        try (LogKV db = LogKV.open(store)) {
            db.bucket("cluster.state")
                    .put(
                            "applied".getBytes(StandardCharsets.UTF_8),
                            ByteBuffer.allocate(77)
                                    .put((byte) 1)
                                    .putLong(9, cluster)
                                    .putInt(17, shard)
                                    .putInt(69, first)
                                    .putInt(73, last)
                                    .array());
        }
        BackgroundBackup backup =
                BackupAccess.repositoryOf(keyed.apply(Backup.in(root.resolve("backups"))))
                        .asReplica(
                                new LeadingReplica(
                                        new Leader(new UUID(0, cluster), shard, 1, first, last),
                                        InstantSource.system()))
                        .unstarted(store, ContinuousBackup.Policy.DEFAULT);
        var _ = backup.cycle();
        backup.finish();
        assertThat(backup.status().problem()).isEmpty();
    }

    private Cli.Result restore(String target) {
        return Cli.run("restore", root.resolve("backups"), root.resolve(target));
    }

    @Test
    void restore_needsEverySlot_andOmitsTheShardsOfAnEarlierCluster() {
        backUp(1, 0, 0, 8_191);
        assertThat(restore("gap").err()).contains("has the slot 8192");
        assertThat(root.resolve("gap")).isEmptyDirectory();

        backUp(1, 2, 8_192, 16_383);
        assertThat(restore("both").exitCode()).isZero();
        assertThat(NodeLayout.shards(root.resolve("both"))).containsExactly(0, 1);

        backUp(2, 0, 0, 16_383);
        assertThat(restore("successor").err()).contains("not from the same cluster");
        assertThat(NodeLayout.shards(root.resolve("successor"))).containsExactly(0);
    }

    @Test
    void restore_ofAStoreThatBecameACluster_takesWhatWasInUse() {
        Cli.run("put", root.resolve("store0"), "k", "v");
        Backup backup = Backup.in(root.resolve("backups"));
        backup.create(root.resolve("store0"));
        Instant standalone = backup.list().spans().getFirst().last();
        backUp(1, 0, 0, 16_383);

        assertThat(ShardRestore.shardsOf(backup, null)).containsExactly(0);
        assertThat(ShardRestore.shardsOf(backup, standalone)).isEmpty();
    }

    @Test
    void restore_afterASuccessorBackedUpOnlySomeShards_takesTheirEarlierBackups()
            throws IOException {
        backUp(1, 0, 0, 8_191);
        backUp(1, 1, 8_192, 16_383);
        Path first = root.resolve("backups/shards/0");
        Files.move(first, root.resolve("old"));
        backUp(2, 0, 0, 8_191);
        backUp(root.resolve("successor"), 2, 1, 8_192, 16_383);
        Files.move(first, root.resolve("new"));
        Files.move(root.resolve("old"), first);

        assertThat(restore("target").err()).contains("shard 1 is restored as of");
        assertThat(
                        ReplicaReader.load()
                                .shard(NodeLayout.store(root.resolve("target"), 1))
                                .cluster())
                .isEqualTo(new UUID(0, 1));
    }

    @Test
    void recoveredCluster_continuesFromAReplicaThatNeverLed() {
        backUp(1, 0, 0, 16_383);
        backUp(root.resolve("survivor"), 2, 0, 0, 16_383);

        assertThat(restore("target").exitCode()).isZero();
    }

    @Test
    void twoClustersThatWroteToDifferentShards_failTheVerificationAndTheRestore() {
        backUp(1, 0, 0, 8_191);
        backUp(1, 1, 8_192, 16_383);
        backUp(root.resolve("successor"), 2, 0, 0, 8_191);
        backUp(1, 1, 8_192, 16_383);

        Cli.Result verified = Cli.run("backups", root.resolve("backups"), "--verify");

        assertThat(verified.exitCode()).isEqualTo(2);
        assertThat(verified.err()).contains("have diverged", "--adopt");
        assertThat(restore("target").err()).contains("have diverged");
    }

    @Test
    void missingOrMisplacedShard_failsVerification_andNoOldSplitStandsIn() throws IOException {
        try (LogKV db = LogKV.open(root.resolve("store0"))) {
            db.bucket("cluster.state")
                    .put(
                            "split".getBytes(StandardCharsets.UTF_8),
                            ByteBuffer.allocate(9).put((byte) 1).array());
        }
        Path backups = root.resolve("backups");
        backUp(1, 0, 0, 8_191);
        assertThat(Cli.run("backups", backups, "--verify").exitCode()).isEqualTo(3);
        assertThat(Cli.run("backups", backups, "--verify").out().lines().toList().getLast())
                .contains("has failed");
        assertThat(restore("target").err()).contains("--allow-stale-slots");
        Instant end = Backup.in(backups).shard(0).list().spans().getFirst().last();
        assertThat(Cli.run("restore", backups, root.resolve("until"), "--until", end).err())
                .contains("no backup for that time");

        backUp(1, 1, 8_192, 16_383);
        assertThat(Cli.run("backups", backups, "--verify").exitCode()).isZero();
        Files.move(backups.resolve("shards/1"), backups.resolve("shards/2"));
        assertThat(Cli.run("backups", backups, "--verify").err())
                .contains("has the backups of shard 1");
    }

    @Test
    void abandonedRepositories_doNotNeedTheirOldKey() throws IOException {
        Path backups = root.resolve("backups");
        Path keys = Files.writeString(root.resolve("keys"), "1".repeat(64));
        keyed = backup -> backup.encrypted(BackupCipher.ofKeyFile(keys));
        LogKV.open(root.resolve("store0")).close();
        keyed.apply(Backup.in(backups)).create(root.resolve("store0"));
        backUp(1, 0, 0, 8_191);
        backUp(1, 1, 8_192, 16_383);
        Files.writeString(keys, "2".repeat(64) + "\n" + "1".repeat(64));
        backUp(root.resolve("successor"), 2, 0, 0, 16_383);
        ServerBackups.settle(keyed.apply(Backup.in(backups)), new UUID(0, 2));
        keyed.apply(Backup.in(backups)).shard(0).prune(1);
        Files.writeString(keys, "2".repeat(64));

        assertThat(Cli.run("backups", backups, "--verify", "--backup-key-file", keys).exitCode())
                .isZero();
        assertThat(
                        Cli.run(
                                        "restore",
                                        backups,
                                        root.resolve("target"),
                                        "--backup-key-file",
                                        keys)
                                .exitCode())
                .isZero();
    }

    @Test
    void restoredCluster_isNeverOpenedAsAnEmptyStore_andEachStepNamesTheNext() {
        backUp(1, 0, 0, 8_191);
        backUp(1, 1, 8_192, 16_383);
        Path target = root.resolve("target");
        assertThat(Cli.run("backups", root.resolve("backups")).out())
                .contains("no point in time in common");
        backUp(1, 0, 0, 8_191);

        assertThat(Cli.run("backups", root.resolve("backups")).out())
                .contains("the whole cluster: any point in time from", "next: logkv restore");
        assertThat(Cli.run("restore", root.resolve("backups"), target, "--until=2020-01-01").err())
                .contains(Path.of("shards", "0") + ": the backups do not cover");
        assertThat(restore("target").err()).contains("logkv serve", "--cluster-init");
        assertThatThrownBy(() -> LogKV.open(target)).hasMessageContaining("--cluster-init");
        assertThat(Cli.run("verify", target).err()).contains("--cluster-init");
        assertThat(target.toFile().list()).containsExactly("shards");
    }

    @Test
    void javaProgram_makesTheSameChecks_andRestores() {
        ClusterBackups backups = ClusterBackups.load();
        Backup repository = Backup.in(root.resolve("backups"));
        Path target = root.resolve("target");
        List<String> warnings = new ArrayList<>();
        Supplier<List<Backup.Restored>> restore =
                () -> backups.restore(repository, target, null, StaleSlots.REFUSE, warnings::add);
        assertThat(backups.problems(repository)).singleElement().asString().contains("no backups");
        assertThatThrownBy(restore::get).hasMessageContaining("Backup.restore");

        backUp(1, 0, 0, 8_191);
        assertThat(backups.problems(repository)).singleElement().asString().contains("slot 8192");
        assertThat(backups.commonPeriods(repository)).isEmpty();
        assertThatThrownBy(restore::get)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("slot 8192");

        backUp(1, 1, 8_192, 16_383);
        assertThat(backups.problems(repository)).isEmpty();
        assertThat(restore.get())
                .extracting(Backup.Restored::store)
                .containsExactly(NodeLayout.store(target, 0), NodeLayout.store(target, 1));
        assertThat(warnings).isEmpty();
        assertThatThrownBy(restore::get)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not empty");
    }

    @Test
    void interruptedRestore_isNotServed_andCanBeRepeated() throws IOException {
        Path target =
                Files.createDirectories(root.resolve("target/shards.tmp-restore")).getParent();
        assertThatThrownBy(() -> NodeLayout.checkRestoreFinished(target))
                .hasMessageContaining("was interrupted");

        backUp(1, 0, 0, 16_383);
        // The interrupted run had already finished one shard.
        Backup.in(root.resolve("backups")).shard(0).restore(target.resolve("shards.tmp-restore/0"));
        assertThat(restore("target").exitCode()).isZero();
        NodeLayout.checkRestoreFinished(target);
    }
}
