package dev.logkv.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cluster.node.Race;
import dev.logkv.cluster.node.TestCluster;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.impl.LogKVDivision;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LostAcknowledgementTest {
    /** This is the leader's state after a follower has died between an fsync and its reply. */
    @Test
    void leader_ofAnIdleShard_learnsThatTheFollowerHasTheLastEntry(@TempDir Path root)
            throws ReflectiveOperationException {
        try (TestCluster cluster = new TestCluster(root, 1).grow(2)) {
            Race.repeatUntilWon(_ -> recoversALostAcknowledgement(cluster));
        }
    }

    /** Returns false if an election intervenes. */
    private static boolean recoversALostAcknowledgement(TestCluster cluster)
            throws ReflectiveOperationException {
        RaftGroup group = cluster.put(0, "key", "value").shard(0).group();
        FollowerInfo follower = anyFollower(group);
        long last = group.lastIndex();
        cluster.await(() -> follower.getCommitIndex() >= last || !group.leads());

        Field match = follower.getClass().getDeclaredField("matchIndex");
        match.setAccessible(true);
        ((RaftLogIndex) match.get(follower)).setUnconditionally(last - 1, _ -> {});

        cluster.await(() -> follower.getMatchIndex() >= last || !group.leads());
        if (!group.leads()) {
            return false;
        }
        assertThat(group.lastIndex()).as("no entry has repaired it").isEqualTo(last);
        return true;
    }

    private static FollowerInfo anyFollower(RaftGroup group) throws ReflectiveOperationException {
        Object appenders = group.division();
        for (String getter : List.of("getRole", "getLeaderStateNonNull", "getLogAppenders")) {
            Class<?> type = appenders.getClass();
            Method method =
                    (type == LogKVDivision.class ? type.getSuperclass() : type)
                            .getDeclaredMethod(getter);
            method.setAccessible(true);
            appenders = method.invoke(appenders);
        }
        return ((LogAppender) ((Stream<?>) appenders).findFirst().orElseThrow()).getFollower();
    }
}
