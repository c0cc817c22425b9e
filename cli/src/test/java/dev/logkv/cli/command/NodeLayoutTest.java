package dev.logkv.cli.command;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands on a cluster node's directory. */
@Tag("slow")
@Tag("portable")
class NodeLayoutTest {
    private static final String REFUSAL = "only the cluster may change it";

    @TempDir Path root;

    private Path node;
    private Path replica;
    private Path backups;
    private Path restored;

    @BeforeEach
    void createNode() throws IOException {
        node = root.resolve("node");
        replica = NodeLayout.store(node, 0);
        backups = root.resolve("backups");
        restored = root.resolve("restored");
        write(replica, "first");
        Files.createFile(node.resolve("999999999999.manifest"));
    }

    @Test
    void writingCommands_replica_areRefusedAndChangeNothing() throws IOException {
        Path copy = root.resolve("copy");
        Path absent = NodeLayout.store(node, 1);
        Path csv = Files.writeString(root.resolve("in.csv"), "key,value\nk,imported\n");
        Path batch = Files.writeString(root.resolve("batch.jsonl"), "");
        succeed("checkpoint", replica, copy);
        succeed("backup", replica, backups);

        for (Cli.Result result :
                List.of(
                        Cli.run("put", replica, "k", "v"),
                        Cli.run("put", absent, "k", "v"),
                        Cli.run("delete", replica, "k"),
                        Cli.run("incr", replica, "n"),
                        Cli.run("drop", replica, "cluster.state"),
                        Cli.run("import", replica, csv),
                        Cli.run("write", replica, batch),
                        Cli.run("apply", replica),
                        Cli.run("shell", replica),
                        Cli.run("flush", replica),
                        Cli.run("compact", replica),
                        Cli.run("repair", replica, "--in-place"),
                        Cli.run("repair", copy, absent),
                        Cli.run("checkpoint", copy, absent),
                        Cli.run("restore", backups, absent))) {
            assertThat(result.err()).contains(REFUSAL);
            assertThat(result.exitCode()).isEqualTo(ExitCodes.UNUSABLE);
        }

        assertThat(NodeLayout.shards(node)).containsExactly(0);
        assertThat(succeed("scan", replica)).isEqualTo("k\tfirst\n");
        succeed("put", copy, "k", "a copy is an ordinary store");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void put_throughASymbolicLink_isRefused() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("link"), replica);
        Path disk = Files.createDirectory(root.resolve("disk"));
        Files.createSymbolicLink(NodeLayout.shard(node, 1), disk);

        assertThat(Cli.run("put", link, "k", "v").err()).contains(REFUSAL);
        assertThat(Cli.run("put", NodeLayout.store(node, 1), "k", "v").err()).contains(REFUSAL);
    }

    @Test
    void commands_nodeDirectory_nameItsStores() {
        for (Cli.Result result :
                List.of(
                        Cli.run("put", node, "k", "v"),
                        Cli.run("get", node, "k"),
                        Cli.run("repair", node, "--in-place"))) {
            assertThat(result.err()).contains("belongs to a cluster node", "shards");
            assertThat(result.exitCode()).isEqualTo(ExitCodes.UNUSABLE);
        }
    }

    @Test
    void backup_runningNodeWithOneShard_isAnOrdinaryRepository() {
        try (LogKV running = LogKV.open(replica)) {
            running.put(bytes("k"), bytes("second"));
            running.sync();
            assertThat(succeed("scan", replica)).isEqualTo("k\tsecond\n");
            succeed("backup", node, backups);
        }

        succeed("restore", backups, restored, "--backup", 1);
        assertThat(succeed("scan", restored)).isEqualTo("k\tsecond\n");
    }

    @Test
    void backup_severalShards_restoresEachToItsPositionAndResumes() throws IOException {
        succeed("backup", node, backups);
        write(replica, "second");
        write(NodeLayout.store(node, 2), "other");
        Files.createDirectory(NodeLayout.shard(node, 3)); // still being fetched

        succeed("backup", node, backups);
        assertThat(succeed("backups", backups, "--verify")).contains("shard 0\n", "shard 2\n");
        assertThat(Cli.run("backup", node, backups, "--follow").err())
                .contains("backs up only one shard");
        assertThat(Cli.run("restore", backups, restored, "--backup", 1).err())
                .contains("numbers differ between shards");
        succeed("restore", NodeLayout.shard(backups, 2), NodeLayout.store(restored, 2));

        assertThat(Cli.run("restore", backups, restored).err()).contains("already has shards [2]");
        assertThat(succeed("scan", NodeLayout.store(restored, 0))).isEqualTo("k\tsecond\n");
        assertThat(succeed("scan", NodeLayout.store(restored, 2))).isEqualTo("k\tother\n");
        assertThat(Cli.run("restore", backups, restored).err()).contains("is not empty");
    }

    @Test
    void backup_onlyShardZeroOfSeveral_restoresToItsPosition() {
        try (LogKV db = LogKV.open(replica)) {
            byte[] applied = ByteBuffer.allocate(65).put((byte) 1).putInt(21, 4).array();
            db.bucket("cluster.state").put(bytes("applied"), applied);
        }

        succeed("backup", node, backups);
        succeed("restore", backups, restored);

        assertThat(succeed("scan", NodeLayout.store(restored, 0))).isEqualTo("k\tfirst\n");
    }

    @Test
    void backup_afterAShardHasMovedAway_warnsOfItsOldBackups() throws IOException {
        write(NodeLayout.store(node, 2), "other");
        assertThat(Cli.run("backup", node, backups).err()).isEmpty();
        Files.move(NodeLayout.shard(node, 2), root.resolve("moved"));

        Cli.Result result = Cli.run("backup", node, backups);

        assertThat(result.err()).contains("no longer has shard 2").doesNotContain("shard 0");
        assertThat(result.exitCode()).isZero();
    }

    @Test
    void backup_ofAStaleReplica_warnsAndStillBacksUp() throws IOException {
        write(NodeLayout.store(node, 1), "old");
        write(NodeLayout.store(node, 10), "new");
        Files.writeString(
                Files.createDirectory(node.resolve("node")).resolve("progress"),
                " 10               0\n  1   1600000000000\n  0   "
                        + System.currentTimeMillis()
                        + "\n\n");

        Cli.Result result = Cli.run("backup", node, backups);

        assertThat(result.err())
                .contains(
                        NodeLayout.store(node, 1) + " was last up to date at 2020-09-13T12:26:40Z",
                        NodeLayout.store(node, 10) + " has not caught up")
                .doesNotContain(replica.toString());
        assertThat(result.exitCode()).isZero();
        assertThat(Cli.run("backup", NodeLayout.store(node, 1), root.resolve("one")).err())
                .contains("was last up to date");
    }

    private static void write(Path store, String value) {
        try (LogKV db = LogKV.open(store)) {
            db.put(bytes("k"), bytes(value));
        }
    }

    private static String succeed(Object... arguments) {
        Cli.Result result = Cli.run(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }
}
