package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.cli.Main;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Moves a Redis under BullMQ's load with {@code migrate --follow}, on a small heap. It prints the
 * write pause as the application sees it; {@code bullmq/move.js} asserts that no job is lost.
 */
@InSuite("move")
class LiveMoveTest {
    private static final int KEYS = Effort.of(50_000, 1_000_000);
    private static final int JOBS_PER_SECOND = 300;

    /** Of ten keys, one is a hash, and two are strings with a deadline. */
    private static final String FILL =
            """
            for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
              local key, value = 'key:' .. i, redis.sha1hex(i) .. redis.sha1hex(-i)
              if i % 10 == 0 then redis.call('HSET', key, 'id', i, 'token', value)
              elseif i % 10 < 3 then redis.call('SET', key, value, 'EX', 86400)
              else redis.call('SET', key, value) end
            end
            """;

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    /** 0 stands for a standalone target, and any other number for a cluster with one shard. */
    static IntStream nodeCounts() {
        return IntStream.of(0, 3).limit(Effort.of(1, 2));
    }

    @ParameterizedTest(name = "{0} nodes")
    @MethodSource("nodeCounts")
    void follow_underBullMq_losesNoJob(int nodes) throws Exception {
        Budget budget = Budget.startShare(1, (int) nodeCounts().count());
        install();
        Server source = servers.redis(temp);
        for (int from = 0; from < KEYS; from += 10_000) {
            assertThat(source.call("EVAL", FILL, 0, from, Math.min(KEYS, from + 10_000) - 1))
                    .isNull();
        }
        Server target =
                nodes == 0
                        ? servers.logkvProcess(temp, List.of())
                        : servers.logkvCluster(temp, nodes, 1).getFirst();
        Process application =
                start(
                        List.of(
                                "node",
                                "move.js",
                                "run",
                                "" + source.port,
                                "" + target.port,
                                "" + JOBS_PER_SECOND));
        awaitLine(application, "running");
        List<String> command =
                ChildJvm.command(
                        System.getProperty("java.class.path"), Main.class, List.of("-Xmx64m"));
        command.addAll(List.of("migrate", "--follow", "--json", source.url(), target.url()));

        Process migration = start(command);
        awaitLine(migration, "ready;");
        budget.rounds().forEach(_ -> awaitLine(migration, "following:"));
        finish(migration, "cutover\n");
        finish(application, "switch\n");

        assertThat((Long) target.call("DBSIZE")).isGreaterThan(KEYS);
        Samples.assertEqual(
                source,
                target,
                new SplittableRandom(1).ints(500, 0, KEYS).mapToObj(i -> "key:" + i).toList());
    }

    private void install() throws Exception {
        Path project =
                Path.of(
                        System.getProperty("logkv.root"),
                        "tests/applications/src/test/resources/bullmq");
        for (String name : List.of("package.json", "package-lock.json", "jobs.js", "move.js")) {
            Files.copy(project.resolve(name), temp.resolve(name));
        }
        finish(
                start(List.of("npm", "ci", "--ignore-scripts", "--no-audit", "--prefer-offline")),
                "");
    }

    private Process start(List<String> command) throws IOException {
        Process process =
                new ProcessBuilder(command)
                        .directory(temp.toFile())
                        .redirectErrorStream(true)
                        .start();
        servers.keep((AutoCloseable) () -> process.destroyForcibly().waitFor());
        return process;
    }

    private static void awaitLine(Process process, String text) {
        assertThat(lines(process).peek(System.out::println).anyMatch(line -> line.contains(text)))
                .as("a line with '%s'", text)
                .isTrue();
    }

    private static void finish(Process process, String input) throws Exception {
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        lines(process).forEach(System.out::println);
        assertThat(process.waitFor()).isZero();
    }

    private static Stream<String> lines(Process process) {
        return process.inputReader(StandardCharsets.UTF_8).lines();
    }
}
