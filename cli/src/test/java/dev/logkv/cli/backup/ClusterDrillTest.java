package dev.logkv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.server.client.BlockingClient;
import dev.logkv.server.client.ErrorReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests an encrypted cluster of three nodes on real S3 servers: {@code ./dev suite drill}. */
@InSuite("drill")
class ClusterDrillTest {
    private static final String URL = S3Site.BUCKET + "/orders";
    private static final int MEGABYTES = Effort.of(30, 1_000);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private final List<Integer> ports = new ArrayList<>();
    private final List<Integer> raftPorts = new ArrayList<>();
    private final List<String> peers = new ArrayList<>();
    private final List<Process> nodes = new ArrayList<>();
    private final List<String> flags = new ArrayList<>();
    private S3Site site;

    @AfterEach
    void stop() {
        site.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"MINIO", "GARAGE"})
    void flushAll_isUndoneByTheManualsCommands(S3Site.Kind kind) throws Exception {
        site = new S3Site(root, kind);
        if (kind == S3Site.Kind.GARAGE) {
            flags.add("--backup-single-writer");
        }
        startCluster(4);
        var writes = new NumberedWrites(List.copyOf(ports));
        try (writes) {
            writes.awaitMore(3_000);
        }
        ports.forEach(port -> call(port, "FLUSHALL"));
        Instant until = Instant.MAX;
        for (Process node : nodes) {
            Matcher line =
                    Pattern.compile("FLUSHALL at .* --until (\\S+)").matcher(site.output(node));
            until =
                    line.find()
                            ? Collections.min(List.of(until, Instant.parse(line.group(1))))
                            : until;
        }
        for (Process node : nodes) {
            node.destroy();
            assertThat(node.waitFor()).isZero();
        }

        List<String> outputs = new ArrayList<>();
        for (String line : commandsOfTheManual()) {
            outputs.add(
                    type(
                            line.replace("s3://bucket", S3Site.BUCKET)
                                    .replaceFirst("^restore .*", "$0 --until " + until)));
        }

        assertThat(outputs.get(0))
                .contains("the whole cluster: any point in time", "next: logkv restore");
        assertThat(outputs.get(1)).contains("logkv serve node1 --cluster-init");
        assertThat(outputs.get(2)).contains("--join 127.0.0.1:" + ports.getFirst());
        awaitHealthy(4);
        moveLeaders(4, 0);
        assertThat(writes.lossAt(until, ports.getFirst())).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void changesOfLeader_underLoad_leaveTheBackupRunning() throws Exception {
        site = new S3Site(root, S3Site.Kind.MINIO);
        startCluster(1);
        moveLeaders(1, 0);
        var random = new SplittableRandom(1);
        try (BlockingClient client = NumberedWrites.connect(ports.getFirst())) {
            for (int i = 0; i < 10 * MEGABYTES; i++) {
                byte[] value = new byte[75_000];
                random.nextBytes(value);
                client.call("SET", "key" + i, Base64.getEncoder().encodeToString(value));
            }
        }
        S3Site.await("the backup", () -> Collections.max(figures("lag_seconds")) < 3);
        List<Double> stores = figures("stores");
        double uploaded = uploadedBytes();
        double lagSeconds = 0;

        try (var writes = new NumberedWrites(List.copyOf(ports))) {
            for (int change = 1; change <= 10; change++) {
                moveLeaders(1, change % 3);
                for (int i = 0; i < 10; i++) {
                    lagSeconds = Math.max(lagSeconds, Collections.max(figures("lag_seconds")));
                    writes.awaitMore(20);
                }
            }
        }

        uploaded = uploadedBytes() - uploaded;
        System.out.printf(
                Locale.ROOT,
                "%d MB, ten changes of leader: lag up to %.1f s, %.1f MB uploaded\n",
                MEGABYTES,
                lagSeconds,
                uploaded / 1e6);
        assertThat(figures("stores")).isEqualTo(stores);
        assertThat(figures("uploaded_bytes"))
                .as("only one node has ever uploaded")
                .filteredOn(bytes -> bytes > 0)
                .hasSize(1);
        assertThat(
                        site.run(
                                S3Site.logkv(
                                        List.of(), "backups", URL, "--backup-key-file=backup.key")))
                .contains("timeline 1")
                .doesNotContain("timeline 2");
    }

    /** Returns the commands that list, restore and serve. This test stops and checks the nodes. */
    private static List<String> commandsOfTheManual() throws IOException {
        return Files.readString(
                        Path.of(System.getProperty("logkv.root"), "docs/operate/restore.md"))
                .replaceAll("\\\\\\R +", "")
                .lines()
                .dropWhile(line -> !line.equals("## Restore a cluster"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.matches("\\$ logkv (backups|restore|serve) .*"))
                .map(line -> line.substring("$ logkv ".length()))
                .toList();
    }

    /** Runs a command of the manual with this test's ports, and returns its output so far. */
    private String type(String line) throws Exception {
        var words = new ArrayList<>(List.of(line.split(" ")));
        if (!words.getFirst().equals("serve")) {
            return site.run(S3Site.logkv(List.of(), words.toArray()));
        }
        int portIndex = words.indexOf("--port") + 1;
        int node = Integer.parseInt(words.get(portIndex)) - 7001;
        words.set(portIndex, ports.get(node).toString());
        words.replaceAll(
                word -> word.startsWith("127.0.0.1:7001,") ? String.join(",", peers) : word);
        words.addAll(flags);
        words.add("--raft-port=" + raftPorts.get(node));
        return site.output(site.serve(S3Site.logkv(List.of(), words.toArray())));
    }

    private void startCluster(int shards) throws Exception {
        for (int i = 0; i < 3; i++) {
            ports.add(S3Site.freePort());
            raftPorts.add(S3Site.freePort());
            peers.add("127.0.0.1:" + ports.get(i) + "@" + raftPorts.get(i));
        }
        for (int i = 0; i < 3; i++) {
            var words =
                    new ArrayList<>(
                            List.of(
                                    "serve",
                                    "old" + i,
                                    "--port=" + ports.get(i),
                                    "--raft-port=" + raftPorts.get(i),
                                    "--cluster-peers=" + String.join(",", peers),
                                    "--shards=" + shards,
                                    "--election-timeout=2s",
                                    "--no-warm-up",
                                    "--backup=" + URL,
                                    "--backup-key-file=backup.key"));
            words.addAll(flags);
            nodes.add(site.start(S3Site.logkv(List.of(), words.toArray())));
        }
        awaitHealthy(shards);
    }

    /** Waits until every shard has three replicas and a backup. */
    private void awaitHealthy(int shards) throws Exception {
        S3Site.await(
                "the cluster",
                () -> {
                    try {
                        return ports.stream()
                                        .allMatch(port ->
                                                call(port, "INFO", "persistence")
                                                                .contains("backup_status:ok")
                                                        && call(port, "CLUSTER", "STATUS")
                                                                .contains("health=healthy ready=1"))
                                && figures("stores").stream().mapToDouble(count -> count).sum()
                                        == shards;
                    } catch (UncheckedIOException starting) {
                        return false;
                    }
                });
    }

    private void moveLeaders(int shards, int node) throws Exception {
        int port = ports.get(node);
        String id = call(port, "CLUSTER", "MYID");
        for (int shard = 0; shard < shards; shard++) {
            String number = Integer.toString(shard);
            S3Site.await(
                    "the leader",
                    () -> {
                        try {
                            call(port, "CLUSTER", "MOVELEADER", number, id);
                        } catch (ErrorReply busy) {
                            return false;
                        }
                        return call(port, "CLUSTER", "STATUS")
                                        .lines()
                                        .filter(line -> line.contains("leader=" + id))
                                        .count()
                                > Integer.parseInt(number);
                    });
        }
        S3Site.await(
                "the leaders",
                () -> call(port, "CLUSTER", "STATUS").split("leader=" + id, -1).length > shards);
    }

    private double uploadedBytes() {
        return figures("uploaded_bytes").stream().mapToDouble(bytes -> bytes).sum();
    }

    /** Returns a {@code backup_} field of each node. */
    private List<Double> figures(String name) {
        return ports.stream()
                .map(port ->
                        call(port, "INFO", "persistence")
                                .replaceAll("(?s).*backup_" + name + ":([\\d.]+).*", "$1"))
                .map(Double::valueOf)
                .toList();
    }

    private static String call(int port, String... command) {
        try (BlockingClient client = NumberedWrites.connect(port)) {
            return client.call(command);
        }
    }
}
