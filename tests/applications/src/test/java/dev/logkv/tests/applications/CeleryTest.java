package dev.logkv.tests.applications;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Celery. The assertions are in {@code celery/scenarios.py}. */
@Tag("slow")
class CeleryTest {
    private static final Path PROJECT = Project.directory("celery");

    @RegisterExtension final TestServer server = new TestServer();

    @BeforeAll
    static void requirePrograms() {
        Program.require("python3-celery", Project.PYTHON, "-c", "import celery");
        Program.require("python3-redis", Project.PYTHON, "-c", "import redis");
    }

    @Test
    void chainsGroupsAndChords_withAResultBackend_giveTheirResults() {
        startWorker();
        run("workflows");
    }

    @Test
    void tasks_thatFailOrAreDelayed_runLater() {
        startWorker();
        run("retries");
    }

    @Test
    void remoteControl_throughPubSub_pingsAndRevokes() {
        startWorker();
        run("control");
    }

    @Test
    void task_workerKilled_isRunByAnother() {
        Program worker = startWorker();
        run("start_job");
        worker.awaitOutput("job started");
        worker.kill();
        run("await_visibility");
        startWorker();
        run("recover_job");
    }

    @Test
    void tasks_serverKilled_survive() {
        run("enqueue");
        server.killAndRestart();
        startWorker();
        run("drain");
    }

    private Program startWorker() {
        return server.launch(
                PROJECT,
                Project.PYTHON,
                "-m",
                "celery",
                "-A",
                "tasks",
                "worker",
                "-c2",
                "--hostname=celery@test");
    }

    private void run(String scenario) {
        server.launch(PROJECT, Project.PYTHON, "scenarios.py", scenario).finish();
    }
}
