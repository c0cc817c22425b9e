package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Host;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Job queues that find the leader through Sentinel, configured by the manual's snippets. A producer
 * prints {@code acknowledged N} for each job until its input ends, and a worker prints {@code
 * performed N}, so the evidence does not depend on the server. Neither is restarted.
 */
@DisabledIfSystemProperty(named = "logkv.applications.server", matches = "redis")
@Tag("slow")
class SentinelFailoverTest {
    private static final int LIBRARIES = 3;
    private static final int JOBS_BETWEEN_KILLS = 200;
    private static final Path MANUAL = Path.of("../../docs/operate/sentinel.md");
    private static final String PASSWORD = "secret";

    @RegisterExtension final TestCluster cluster = new TestCluster(SentinelFailoverTest::newHost);

    private final List<Program> programs = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster.start(3, 1, node -> node.set("sentinelName", "jobs"));
    }

    @AfterEach
    void stopPrograms() {
        programs.forEach(Program::kill);
    }

    @Test
    void sidekiq_leaderKilled_performsEveryAcknowledgedJob() throws IOException {
        Path project = Project.sidekiq();
        assertNoJobLost(
                "Sidekiq",
                launch(project, "ruby", "ruby", "sentinel.rb"),
                launch(project, "ruby", "sidekiq", "-r./sentinel.rb", "-c10"));
    }

    @Test
    void celery_leaderKilled_performsEveryAcknowledgedJob() throws IOException {
        Program.require("python3-celery", Project.PYTHON, "-c", "import celery");
        Program.require("python3-redis", Project.PYTHON, "-c", "import redis");
        Path project = Project.directory("celery");
        assertNoJobLost(
                "Celery",
                launch(project, "python", Project.PYTHON, "sentinel.py"),
                launch(
                        project,
                        "python",
                        Project.PYTHON,
                        "-m",
                        "celery",
                        "-A",
                        "sentinel",
                        "worker",
                        "-c2"));
    }

    @Test
    void bullMq_leaderKilled_performsEveryAcknowledgedJob() throws IOException {
        Path project = Project.bullMq();
        assertNoJobLost(
                "BullMQ",
                launch(project, "js", "node", "sentinel.js", "produce"),
                launch(project, "js", "node", "sentinel.js", "work"));
    }

    private void assertNoJobLost(String library, Program producer, Program worker) {
        var pauses = new ArrayList<Long>();
        Budget kills = Budget.startShare(1, LIBRARIES);
        while (kills.allows(pauses.size())) {
            awaitMore(worker, "performed", JOBS_BETWEEN_KILLS);
            TestNode leader = cluster.leader(0);
            leader.kill();
            long killed = System.nanoTime();
            cluster.leader(0);
            awaitMore(producer, "acknowledged", 1);
            awaitMore(worker, "performed", 1);
            pauses.add(Duration.ofNanos(System.nanoTime() - killed).toMillis());
            leader.restart();
            cluster.awaitSettled();
        }
        awaitMore(worker, "performed", JOBS_BETWEEN_KILLS);
        producer.finish();

        List<String> acknowledged = jobs(producer, "acknowledged");
        var missing = new HashSet<>(acknowledged);
        while (!missing.isEmpty()) { // each job extends the timeout
            Await.until(() ->
                    assertThat(missing.removeAll(Set.copyOf(jobs(worker, "performed"))))
                            .withFailMessage("lost jobs: %s", missing)
                            .isTrue());
        }
        List<String> performed = jobs(worker, "performed");
        System.out.printf(
                Locale.ROOT,
                "%s: %,d jobs acknowledged, none lost, %d repeated, %d refused; resumed after %s ms\n",
                library,
                acknowledged.size(),
                performed.size() - Set.copyOf(performed).size(),
                jobs(producer, "refused").size(),
                pauses);
    }

    /** Starts a program, with the manual's snippet in the variable {@code CONFIGURATION}. */
    private Program launch(Path directory, String language, Object... command) throws IOException {
        Matcher snippet =
                Pattern.compile("(?s)```" + language + "\n(.*?)```")
                        .matcher(Files.readString(MANUAL));
        assertThat(snippet.find()).as("%s has a snippet in %s", MANUAL, language).isTrue();
        String examplePorts = "7001, 7002, 7003";
        assertThat(snippet.group(1)).contains(examplePorts);
        String ports =
                cluster.nodes().stream()
                        .map(node -> Integer.toString(node.host().port()))
                        .collect(Collectors.joining(", "));
        ProcessBuilder builder = Program.command(command).directory(directory.toFile());
        builder.environment().put("CONFIGURATION", snippet.group(1).replace(examplePorts, ports));
        builder.environment().put("JOBS_PASSWORD", PASSWORD);
        builder.environment().put("LC_ALL", "C.UTF-8");
        programs.add(new Program(builder, cluster.logs()));
        return programs.getLast();
    }

    private static void awaitMore(Program program, String event, int count) {
        int goal = jobs(program, event).size() + count;
        Await.until(() ->
                assertThat(jobs(program, event).size())
                        .as("%s jobs", event)
                        .isGreaterThanOrEqualTo(goal));
    }

    private static List<String> jobs(Program program, String event) {
        return Pattern.compile(event + " (\\d+)\\s")
                .matcher(program.output())
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static Host newHost(Path directory) {
        Host host = Host.onLoopback(directory);
        return new Host(
                host.address(),
                host.port(),
                directory,
                host.around(),
                Map.of("password", PASSWORD),
                host.reservation());
    }
}
