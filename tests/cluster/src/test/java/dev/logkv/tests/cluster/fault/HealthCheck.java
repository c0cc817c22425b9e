package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.ClusterStatus;
import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestNode;
import java.io.UncheckedIOException;
import java.time.Duration;

/** Takes a node at its word when it calls the cluster healthy: any one node may then stop. */
final class HealthCheck {
    /** A status may describe the cluster as it was this long ago. */
    private static final Duration STATUS_AGE_MAX = Duration.ofSeconds(5);

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

    private HealthCheck() {}

    /**
     * Lets a fault last until every status must show it. If one says healthy nevertheless, each
     * node is stopped in turn.
     *
     * @param startNanos the {@link System#nanoTime} at which the fault began
     */
    static void duringFault(Stage stage, long startNanos) {
        stage.holdUntil(startNanos + STATUS_AGE_MAX.toNanos());
        boolean isHealthy = anySaysHealthy(stage);
        stage.summary().count("checks during a fault: " + (isHealthy ? "healthy" : "not healthy"));
        if (isHealthy) {
            stage.cluster().runningNodes().forEach(node -> assertCanStop(stage, node));
        }
    }

    /** Stops a node as soon as any says healthy, as a rolling restart would. */
    static void afterFault(Stage stage) {
        Await.until(() -> {
            if (!anySaysHealthy(stage)) {
                throw new AssertionError(
                        "not healthy:\n" + stage.cluster().runningNodes().getFirst().status());
            }
        });
        stage.summary().count("checks after a fault: healthy");
        assertCanStop(stage, stage.pick(stage.cluster().runningNodes()));
    }

    /** Waits until every node is ready and says healthy. */
    static void awaitHealthy(Stage stage) {
        for (TestNode node : stage.cluster().nodes()) {
            Await.until(() -> {
                ClusterStatus status = node.status();
                assertThat(status.isHealthy() && status.cluster().flag("ready"))
                        .as("%s is healthy and ready:\n%s", node, status)
                        .isTrue();
            });
        }
    }

    /** A pause is the hardest stop to notice, since it closes no connection. */
    static void assertCanStop(Stage stage, TestNode node) {
        stage.note("SIGSTOP " + node + ", which must be safe");
        node.pause();
        stage.awaitProgress();
        stage.note("SIGCONT " + node);
        node.resume();
    }

    private static boolean anySaysHealthy(Stage stage) {
        for (TestNode node : stage.cluster().runningNodes()) {
            try (RespClient connection = node.connect(REPLY_TIMEOUT)) {
                Reply reply = connection.ask("CLUSTER", "STATUS");
                if (!reply.isError() && ClusterStatus.parse(reply.text()).isHealthy()) {
                    stage.note(node + " says healthy:\n" + reply.text().indent(4).stripTrailing());
                    return true;
                }
            } catch (UncheckedIOException e) {
                stage.note(node + " gives no status: " + e.getMessage());
            }
        }
        return false;
    }
}
