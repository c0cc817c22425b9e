package dev.logkv.tests.cluster.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a cluster through redis-cli, redis-benchmark and ioredis, which npm installs. */
@InSuite("clients")
class ClientProgramsTest extends SharedCluster {

    @TempDir static Path project;

    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void install() throws IOException {
        Ioredis.install(project);
    }

    @AfterEach
    void stopProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void redisCli_inClusterMode_followsRedirections() {
        for (String key : keys("cli")) {
            String commands =
                    "SET K 1;MULTI;INCR K;EXEC;RPUSH qK a;BLPOP qK 0;KV.PUT K k v;KV.GET K k;";
            String input =
                    commands.replace("K ", key + " ").replace("K;", key + ";").replace(';', '\n');
            assertThat(
                            finish(redisCli(seed()), input)
                                    .lines()
                                    .filter(line -> !line.startsWith("->")))
                    .containsExactly("OK", "OK", "QUEUED", "2", "1", "q" + key, "a", "OK", "v");
        }
        String address = seed().host().address() + ":" + seed().host().port();
        assertThat(finish(start("redis-cli", "--cluster", "check", address), ""))
                .contains("All nodes agree about slots configuration", "All 16384 slots covered");
    }

    /** The option {@code --cluster} requires at least two masters. */
    @Test
    void redisBenchmark_onTheLeaders_completes() {
        TestNode leader = cluster.leader(0);
        Process benchmark =
                start(
                        "redis-benchmark",
                        "-h",
                        leader.host().address(),
                        "-p",
                        leader.host().port(),
                        "-n",
                        200,
                        "-c",
                        12,
                        "-r",
                        100,
                        "--csv",
                        shards > 1 ? "--cluster" : "-q");
        assertThat(finish(benchmark, ""))
                .contains("\"SET\"", "\"LRANGE_600", "\"MSET")
                .doesNotContainIgnoringCase("error", "warning");
    }

    @Test
    void ioredis_commandsOfEveryKind_reachEveryShard() {
        finish(ioredis("check", keys("ioredis")), "");
    }

    @Test
    void ioredis_afterABrokenConnection_resendsAWriteUnlessConfiguredNotTo() {
        for (Failover.Client client : ioredisWriters()) {
            assertThat(Failover.resends(cluster, client))
                    .as(client.name())
                    .isEqualTo(client.resends());
        }
    }

    @Test
    @Order(LAST - 1)
    void clients_leaderTerminated_continueAndLoseNothing() {
        Failover.run(cluster, TestNode::terminate, writers()).restart();
        rebalance();
    }

    @Test
    @Order(LAST)
    void clients_leaderKilled_continueAndLoseNothing() {
        Failover.run(cluster, TestNode::kill, writers());
    }

    private List<Failover.Client> writers() {
        TestNode survivor = cluster.followers(0).getFirst();
        var writers = new ArrayList<>(ioredisWriters());
        writers.add(
                new Failover.Client(
                        "redis-cli",
                        false,
                        (key, value) ->
                                require(
                                        output(redisCli(survivor, "RPUSH", key, value)).strip(),
                                        "\\d+")));
        return writers;
    }

    private List<Failover.Client> ioredisWriters() {
        return List.of(ioredisWriter("append", true), ioredisWriter("append-at-most-once", false));
    }

    private Failover.Client ioredisWriter(String mode, boolean resends) {
        Process process = ioredis(mode, List.of());
        var requests = new PrintStream(process.getOutputStream(), true, UTF_8);
        BufferedReader replies = process.inputReader(UTF_8);
        return new Failover.Client(
                "ioredis " + mode,
                resends,
                (key, value) -> {
                    requests.println(key + " " + value);
                    require(replies.lines().findFirst().orElse("ended"), "OK");
                });
    }

    private static void require(String reply, String pattern) {
        if (!reply.matches(pattern)) {
            throw new IllegalStateException(reply);
        }
    }

    private Process ioredis(String mode, List<String> keys) {
        var command = new ArrayList<Object>(List.of("node", project.resolve("script.js")));
        command.addAll(List.of(seed().host().address(), seed().host().port(), mode));
        command.addAll(keys);
        return start(command.toArray());
    }

    private Process redisCli(TestNode node, String... arguments) {
        var command = new ArrayList<Object>(List.of("redis-cli", "-c"));
        command.addAll(List.of("-h", node.host().address(), "-p", node.host().port()));
        command.addAll(List.of(arguments));
        return start(command.toArray());
    }

    private synchronized Process start(Object... command) {
        try {
            List<String> words = Stream.of(command).map(Object::toString).toList();
            processes.add(new ProcessBuilder(words).redirectErrorStream(true).start());
            return processes.getLast();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Gives a process its input, asserts that it succeeds, and returns its output. */
    private static String finish(Process process, String input) {
        try (var in = new PrintStream(process.getOutputStream(), true, UTF_8)) {
            in.print(input);
        }
        String output = output(process);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }

    private static String output(Process process) {
        try {
            return new String(process.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
