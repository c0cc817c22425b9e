package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.workload.Workload;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Adds reads from the followers of a healthy cluster to the history. They must be current. */
@NullMarked
final class FollowerCheck {
    private static final int READS_AT_START = 10;
    private static final int READS = 2;

    private FollowerCheck() {}

    /** Takes a settled cluster without clients, which has had no fault to recover from. */
    static void beforeFaults(Stage stage) {
        stage.workload().expectCurrentFollowers();
        stage.workload().readOwnWrites(READS_AT_START);
        duringHandover(stage);
    }

    /** The followers must become current by themselves, and stay so until the next fault. */
    static void afterFault(Stage stage) {
        Workload workload = stage.workload();
        workload.quietly(() -> {
            workload.awaitFollowers((_, _) -> true);
            stage.note("the followers are current");
            workload.expectCurrentFollowers();
            workload.readOwnWrites(READS);
        });
        stage.awaitProgress();
    }

    /** Moves a shard's leader, and keeps writing and reading until that is done. */
    static void duringHandover(Stage stage) {
        int shard = stage.anyShard();
        TestNode successor = stage.replicas(shard).getLast();
        Runnable move =
                () -> {
                    MembershipFaults.administer(
                            stage, "CLUSTER", "MOVELEADER", shard, successor.id());
                    Await.until(
                            () -> assertThat(stage.cluster().leader(shard)).isSameAs(successor));
                };
        var handover = CompletableFuture.runAsync(move, Thread.ofPlatform().daemon()::start);
        while (!handover.isDone()) {
            stage.workload().readOwnWrites(READS);
        }
        handover.join();
        stage.note(successor + " leads shard " + shard);
        stage.workload().readOwnWrites(READS);
        stage.cluster().awaitSettled();
    }
}
