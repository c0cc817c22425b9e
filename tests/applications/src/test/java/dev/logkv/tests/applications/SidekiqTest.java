package dev.logkv.tests.applications;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sidekiq. The assertions are in {@code sidekiq/scenarios.rb}. */
@Tag("slow")
class SidekiqTest {
    private static Path project;

    @RegisterExtension final TestServer server = new TestServer();

    @BeforeAll
    static void requirePrograms() {
        project = Project.sidekiq();
    }

    @Test
    void scheduledJob_whenDue_runs() {
        startWorker();
        run("schedule");
    }

    @Test
    void job_thatKeepsFailing_isRetriedUntilItIsDead() {
        startWorker();
        run("retries");
    }

    /**
     * A worker stores its histograms with {@code BITFIELD} when it stops, and only logs a failure.
     */
    @Test
    void metrics_ofFinishedJobs_areStored() {
        run("enqueue");
        Program worker = startWorker();
        run("drain");
        worker.terminate();
        run("metrics");
    }

    /** After SIGKILL, Sidekiq loses a running job on any server. */
    @Test
    void job_workerTerminated_isRunByAnother() {
        Program worker = startWorker();
        run("start_job");
        worker.awaitOutput("job started");
        worker.terminate();
        startWorker();
        run("recover_job");
    }

    @Test
    void queues_serverKilled_keepTheirJobsInOrder() {
        run("enqueue");
        server.killAndRestart();
        startWorker();
        run("drain");
    }

    private Program startWorker() {
        return server.launch(
                project, "sidekiq", "-r./jobs.rb", "-qcritical", "-qdefault", "-c1", "-t1");
    }

    private void run(String scenario) {
        server.launch(project, "ruby", "scenarios.rb", scenario).finish();
    }
}
