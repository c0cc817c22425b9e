package dev.logkv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import dev.logkv.cli.command.NodeLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which shards a restore takes from a cluster's continuous backups. */
class ClusterRestoreTest {
    @TempDir Path root;

    /** Backs up a store with a replica's record of its slots. */
    private void backUp(int cluster, int shard, int first, int last) {
        Path store = root.resolve("store" + shard);
        try (LogKV db = LogKV.open(store)) {
            db.bucket("cluster.state")
                    .put(
                            "applied".getBytes(StandardCharsets.UTF_8),
                            ByteBuffer.allocate(77)
                                    .putLong(9, cluster)
                                    .putInt(17, shard)
                                    .putInt(69, first)
                                    .putInt(73, last)
                                    .array());
        }
        ContinuousBackup backup =
                Backup.in(root.resolve("backups"))
                        .startAsLeader(
                                store,
                                ContinuousBackup.Policy.DEFAULT,
                                new UUID(0, cluster),
                                shard,
                                1);
        backup.close();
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

        assertThat(ClusterRestore.shardsOf(backup, null)).containsExactly(0);
        assertThat(ClusterRestore.shardsOf(backup, standalone)).isEmpty();
    }
}
