package dev.logkv.tests.applications;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** RQ. The assertions are in {@code rq/scenarios.py}. */
@Tag("slow")
class RqTest {
    private static final Path PROJECT = Project.directory("rq");

    @RegisterExtension final TestServer server = new TestServer();

    @BeforeAll
    static void requirePrograms() {
        Program.require("python3-rq", Project.PYTHON, "-c", "import rq");
    }

    @Test
    void job_thatFails_isRetriedAndKeepsEachResult() {
        startWorker();
        run("retries");
    }

    @Test
    void scheduledAndDependentJobs_serverKilled_survive() {
        run("enqueue");
        server.killAndRestart();
        startWorker();
        run("drain");
    }

    private void startWorker() {
        server.launch(
                PROJECT,
                Project.PYTHON,
                "-c",
                "from rq.cli import main; main()",
                "worker",
                "--with-scheduler",
                "--url",
                server.url());
    }

    private void run(String scenario) {
        server.launch(PROJECT, Project.PYTHON, "scenarios.py", scenario).finish();
    }
}
