package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import dev.logkv.cli.Main;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves a Redis under BullMQ's load with {@code migrate --follow}, on a small heap. It prints the
 * write pause as the application sees it; {@code bullmq/move.js} asserts that no job is lost.
 */
@EnabledIfSystemProperty(named = "logkv.move", matches = "true", disabledReason = "suite move")
class LiveMoveTest {
    private static final int KEYS = Integer.getInteger("logkv.move.keys", 1_000_000);
    private static final int JOBS_PER_SECOND = Integer.getInteger("logkv.move.rate", 300);

    /** 0 for a standalone target; otherwise those of a cluster with one shard. */
    private static final int NODES = Integer.getInteger("logkv.move.nodes", 0);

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

    @Test
    void follow_underBullMq_losesNoJob() throws Exception {
        install();
        Server source = servers.redis(temp);
        for (int from = 0; from < KEYS; from += 10_000) {
            assertThat(source.call("EVAL", FILL, 0, from, Math.min(KEYS, from + 10_000) - 1))
                    .isNull();
        }
        Server target =
                NODES == 0
                        ? servers.logkvProcess(temp, List.of("--scripts"))
                        : servers.logkvCluster(temp, NODES, 1, "--scripts").getFirst();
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
        awaitLine(migration, "following:");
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
