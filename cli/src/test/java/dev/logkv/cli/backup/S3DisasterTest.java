package dev.logkv.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.cli.Cli;
import dev.logkv.server.client.BlockingClient;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Destroys servers under load, and restores them from a real S3 server: {@code ./dev suite s3}. */
@InSuite("s3")
class S3DisasterTest {
    private static final String URL = S3Site.BUCKET + "/my orders";
    private static final Duration LOSS_MAX = Duration.ofSeconds(5);

    private record Server(Process process, Path directory, int port) {}

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private S3Site site;

    @BeforeEach
    void start() throws Exception {
        site = new S3Site(root);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void server_survivesAnOutageAndTheLossOfItsMachine() throws Exception {
        Server first = serve("first", true, "--restore-if-empty");
        var writes = new NumberedWrites(List.of(first.port));
        Instant duringOutage;
        Instant killed;
        try (writes) {
            awaitBackups(1, first);
            site.freeze(true);
            writes.awaitMore(2_000);
            duringOutage = Instant.now();
            S3Site.await("the warning", () -> info(first).contains("backup_status:err"));
            site.freeze(false);
            awaitBackups(1, first);
            writes.awaitMore(15_000);
            killed = destroy(first);
        }

        Server second = serve("second", true, "--restore-if-empty");
        assertThat(writes.lossAt(killed, second.port)).isLessThan(LOSS_MAX);
        awaitBackups(1, second);
        logkv("restore", URL, "earlier", "--until=" + duringOutage);
        assertThat(writes.lossAt(duringOutage, serve("earlier", false).port).toMillis()).isZero();

        Server drill = serve("third", true, "--restore-if-empty");
        call(second, "SET", "writer", "second");
        S3Site.await("the refusal", () -> info(drill).contains("has been in use"));
        assertThat(info(second)).contains("backup_status:ok");
        drill.process.destroy();
        drill.process.waitFor();
        Server third = serve("third", true, "--backup-adopt");
        awaitBackups(1, third);
        call(second, "SET", "writer", "second");
        S3Site.await("the fence", () -> info(second).contains("fenced off"));
        call(third, "SET", "writer", "third");
        third.process.destroy();
        assertThat(third.process.waitFor()).isZero();
        assertThat(logkv("backups", URL, "--verify")).contains("intact");
        site.run(S3Site.rclone("copy", "s3:backups", "objects"));
        assertThat(call(serve("fourth", true, "--restore-if-empty"), "GET", "writer"))
                .isEqualTo("third");

        assertThat(
                        site.start(
                                        List.of(
                                                "grep",
                                                "-r",
                                                "plaintext-",
                                                "objects",
                                                site.data().toString()))
                                .waitFor())
                .as("grep finds nothing")
                .isOne();

        second.process.destroy();
        second.process.waitFor();
        awaitBackups(1, serve("second", true, "--backup-adopt"));
        logkv("restore", URL, "adopted");
        assertThat(call(serve("adopted", false), "GET", "writer")).isEqualTo("second");
    }

    @Test
    void cluster_isRestoredAfterAFailoverAndASplit() throws Exception {
        List<Integer> ports = List.of(S3Site.freePort(), S3Site.freePort(), S3Site.freePort());
        List<Integer> raftPorts = List.of(S3Site.freePort(), S3Site.freePort(), S3Site.freePort());
        String peers =
                IntStream.range(0, 3)
                        .mapToObj(i -> "127.0.0.1:" + ports.get(i) + "@" + raftPorts.get(i))
                        .collect(Collectors.joining(","));
        IntFunction<List<String>> command =
                i ->
                        serveCommand(
                                "node" + i,
                                ports.get(i),
                                true,
                                "--raft-port=" + raftPorts.get(i),
                                "--cluster-peers=" + peers,
                                "--election-timeout=2s");
        Server[] nodes = new Server[3];
        for (int i = 0; i < 3; i++) {
            nodes[i] =
                    new Server(
                            site.start(command.apply(i)), root.resolve("node" + i), ports.get(i));
        }
        var writes = new NumberedWrites(ports);
        Instant beforeSplit;
        Instant killed;
        try (writes) {
            awaitBackups(1, nodes);
            Process follower =
                    site.start(S3Site.logkv(List.of(), "backup", "node0", "followed", "--follow"));
            S3Site.await("the manual backup", () -> site.output(follower).contains("backup 1"));
            writes.awaitMore(500);
            beforeSplit = Instant.now();
            site.run(
                    S3Site.logkv(
                            List.of(),
                            "cluster",
                            "split",
                            "--shards=2",
                            "--yes",
                            "--server=127.0.0.1:" + ports.getFirst()));
            awaitBackups(2, nodes);
            assertThat(follower.waitFor()).isPositive();
            assertThat(site.output(follower)).contains("only shard was split");
            Server leader =
                    Stream.of(nodes)
                            .filter(node -> !info(node).contains("backup_stores:0"))
                            .findFirst()
                            .orElseThrow();
            destroy(leader);
            Server[] survivors =
                    Stream.of(nodes).filter(node -> node != leader).toArray(Server[]::new);
            awaitBackups(2, survivors);
            writes.awaitMore(5_000);
            killed = destroy(survivors);
        }
        assertThat(logkv("backups", URL, "--verify")).contains("shard 1", "timeline 2");
        site.run(S3Site.rclone("copy", "s3:backups/my orders/shards/0", "parent/shards/0"));

        Server restored = found("restored", true, "--restore-if-empty");
        assertThat(writes.lossAt(killed, restored.port)).isLessThan(LOSS_MAX);
        awaitBackups(2, restored);
        destroy(restored);

        logkv("restore", URL, "earlier", "--until=" + beforeSplit);
        assertThat(writes.lossAt(beforeSplit, found("earlier", false).port).toMillis()).isZero();

        assertThat(logkv("restore", "parent", "halves")).contains("8192-16383 has no backup");
        assertThat(writes.lossAt(killed, found("halves", false).port))
                .isLessThan(Duration.between(beforeSplit, killed));
    }

    @Test
    void prune_findsAndDeletesMoreThanAPageOfObjects() throws Exception {
        Path garbage = Files.createDirectory(root.resolve("garbage"));
        for (int i = 0; i < 1_100; i++) {
            Files.writeString(
                    garbage.resolve("000000000000-" + i + "-" + "0".repeat(32) + "-0.log"), "x");
        }
        Files.writeString(garbage.resolve("notes.txt"), "x");
        site.run(S3Site.rclone("copy", garbage, "s3:backups/my orders", "--s3-no-head"));
        Cli.run("put", root.resolve("store"), "k", "v");

        logkv("backup", "store", URL, "--keep=1");

        assertThat(site.run(S3Site.rclone("lsf", "s3:backups/my orders")))
                .contains("notes.txt")
                .doesNotContain("000000000000-");
    }

    private String logkv(String... arguments) throws Exception {
        return site.run(
                S3Site.logkv(
                        List.of(),
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--backup-key-file=" + site.keyFile()))
                                .toArray()));
    }

    private List<String> serveCommand(
            String directory, int port, boolean backsUp, String... options) {
        List<String> arguments =
                new ArrayList<>(List.of("serve", directory, "--no-warm-up", "--port=" + port));
        arguments.addAll(List.of(options));
        if (backsUp) {
            arguments.addAll(
                    List.of(
                            "--backup=" + URL,
                            "--backup-key-file=" + site.keyFile(),
                            "--backup-every=5s"));
        }
        return S3Site.logkv(List.of(), arguments.toArray());
    }

    private Server serve(String directory, boolean backsUp, String... options) throws Exception {
        int port = S3Site.freePort();
        return new Server(
                site.serve(serveCommand(directory, port, backsUp, options)),
                root.resolve(directory),
                port);
    }

    private Server found(String directory, boolean backsUp, String... options) throws Exception {
        Server node =
                serve(
                        directory,
                        backsUp,
                        Stream.concat(
                                        Stream.of(
                                                "--cluster-init",
                                                "--raft-port=" + S3Site.freePort()),
                                        Stream.of(options))
                                .toArray(String[]::new));
        S3Site.await(
                "the leaders", () -> call(node, "CLUSTER", "INFO").contains("cluster_state:ok"));
        return node;
    }

    private Instant destroy(Server... servers) throws Exception {
        Stream.of(servers).forEach(server -> server.process.destroyForcibly());
        Instant killed = Instant.now();
        for (Server server : servers) {
            server.process.waitFor();
            site.delete(server.directory);
            site.output(server.process)
                    .lines()
                    .filter(line -> line.contains("the backup"))
                    .forEach(System.out::println);
        }
        return killed;
    }

    private static void awaitBackups(int stores, Server... servers) throws Exception {
        S3Site.await(
                "the backups",
                () ->
                        Stream.of(servers)
                                        .map(S3DisasterTest::info)
                                        .filter(info -> info.contains("backup_status:ok"))
                                        .mapToInt(info ->
                                                Integer.parseInt(
                                                        info.replaceAll(
                                                                "(?s).*backup_stores:(\\d+).*",
                                                                "$1")))
                                        .sum()
                                == stores);
    }

    private static String info(Server server) {
        try {
            return call(server, "INFO", "persistence");
        } catch (UncheckedIOException starting) {
            return "";
        }
    }

    private static String call(Server server, String... command) {
        try (BlockingClient client = NumberedWrites.connect(server.port)) {
            return client.call(command);
        }
    }
}
