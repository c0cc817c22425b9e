package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** BullMQ. The assertions are in {@code bullmq/scenarios.js}. */
@Tag("slow")
class BullMqTest {
    private static Path project;

    @RegisterExtension final TestServer server = new TestServer();

    @BeforeAll
    static void install() {
        project = Project.bullMq();
    }

    @Test
    void jobs_withPrioritiesAndDelays_runInOrder() {
        scenario("order").finish();
    }

    @Test
    void job_thatKeepsFailing_isRetriedWithBackoffAndThenByHand() {
        scenario("retries").finish();
    }

    @Test
    void flow_withChildren_getsTheirResultsAndEvents() {
        scenario("flow").finish();
    }

    @Test
    void jobScheduler_withALimit_repeatsItsJob() {
        scenario("schedule").finish();
    }

    @Test
    void queue_pausedAndRateLimited_deduplicatesAndCleansUp() {
        scenario("administration").finish();
    }

    @Test
    void job_workerKilled_isRunByAnother() {
        Program worker = scenario("startJobAndHang");
        worker.awaitOutput("job started");
        worker.kill();
        scenario("recoverJob").finish();
    }

    @Test
    void jobsAndEvents_serverKilled_survive() {
        scenario("enqueue").finish();
        server.killAndRestart();
        scenario("drain").finish();
    }

    @Test
    void benchmarkLoad_withFewJobs_completesEach() {
        Program load =
                server.launch(
                        project, "node", "load.js", "run", server.port(), "mail", 2_000, 500, 20);
        assertThat(load.finish().lines()).hasSize(10).allMatch(line -> line.startsWith("tenth "));
        server.launch(project, "node", "load.js", "check", server.port(), "mail", 2_000).finish();
    }

    private Program scenario(String name) {
        return server.launch(project, "node", "scenarios.js", name);
    }
}
