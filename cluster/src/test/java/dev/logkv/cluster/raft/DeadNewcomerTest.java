package dev.logkv.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.cluster.node.TestCluster;
import dev.logkv.cluster.node.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waits for one of Ratis's timeouts, so only the suite {@code faults} runs it. */
@InSuite("faults")
class DeadNewcomerTest {
    @Test
    void reconfigure_newcomerIsDeadAndTheLeaderBusy_givesUp(@TempDir Path root) {
        try (var cluster = new TestCluster(root, 1)) {
            RaftGroup group = cluster.leader(0).shard(0).group();
            List<Voter> voters = group.configuration().voters();
            Voter dead = Voter.of("dead", new TestNode(root).address);

            CompletableFuture<Boolean> change =
                    group.reconfigure(voters, List.of(voters.getFirst(), dead));
            cluster.await(() -> {
                cluster.put(0, "key", "v");
                return change.isDone();
            });

            assertThat(group.configuration().voters()).isEqualTo(voters);
        }
    }
}
