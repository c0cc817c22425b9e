package dev.logkv.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cluster.node.TestCluster;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends appends to a single node, as a leader would that is then never heard from again. */
@Tag("slow")
class FollowerAppendTest {
    /** Ratis's hook, after an append has passed its entries to the log. */
    private static final String APPENDED = "RaftServerImpl.appendEntries.logComplete";

    @TempDir Path root;

    @AfterEach
    void removeHook() {
        CodeInjectionForTesting.remove(APPENDED);
    }

    @Test
    void append_throws_theFollowerStillStandsForElection() {
        try (var cluster = new TestCluster(root, 1)) {
            RaftGroup group = settledGroup(cluster);
            long term = group.term() + 1;
            duringOwnAppend(
                    group,
                    () -> {
                        throw new IllegalStateException("injected");
                    });

            assertThatThrownBy(() -> append(group, term)).hasMessageContaining("injected");

            cluster.await(group::leads);
            assertThat(group.term()).isGreaterThan(term);
        }
    }

    @Test
    void append_fromASecondStream_waitsForTheFirst() throws Exception {
        try (var cluster = new TestCluster(root, 1)) {
            RaftGroup group = settledGroup(cluster);
            long term = group.term() + 1;
            var second = new FutureTask<>(() -> append(group, term));
            duringOwnAppend(
                    group,
                    () -> {
                        Thread stream = Thread.ofPlatform().start(second);
                        cluster.await(
                                () -> second.isDone() || stream.getState() == Thread.State.BLOCKED);
                        assertThat(second).isNotDone();
                    });

            assertThat(append(group, term)).isEqualTo(AppendResult.SUCCESS);
            assertThat(second.get()).isEqualTo(AppendResult.SUCCESS);
        }
    }

    @Test
    void append_lateDuplicate_keepsALaterConfiguration() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            RaftGroup group = cluster.put(0, "key", "value").shard(0).group();
            long term = group.term() + 1;
            TermIndex start = group.division().getRaftLog().getLastEntryTermIndex();
            group.division()
                    .getRaftServer()
                    .leaderElectionManagement(
                            LeaderElectionManagementRequest.newPause(
                                    ClientId.randomId(),
                                    group.division().getId(),
                                    group.division().getGroup().getGroupId(),
                                    0));
            append(group, term);
            append(group, term);

            assertThat(append(group, term, start)).isEqualTo(AppendResult.SUCCESS);

            assertThat(group.lastIndex()).isEqualTo(start.getIndex() + 2);
            assertThat(group.configuration().index()).isEqualTo(group.lastIndex());
        }
    }

    /** A new node lowers its election timeout, which restarts the timer too. */
    private static RaftGroup settledGroup(TestCluster cluster) {
        RaftGroup group = cluster.put(0, "key", "value").shard(0).group();
        long usual = NodeSettings.Policy.DEFAULT.electionTimeout().toMillis();
        cluster.await(() -> RaftLogs.electionTimeoutMillis(group) <= usual);
        group.shortenElectionTimer();
        return group;
    }

    private static void duringOwnAppend(RaftGroup group, Runnable action) {
        Thread test = Thread.currentThread();
        long last = group.lastIndex();
        CodeInjectionForTesting.put(
                APPENDED,
                (_, _, _) -> {
                    if (Thread.currentThread() == test && group.lastIndex() > last) {
                        action.run();
                    }
                    return true;
                });
    }

    private static AppendResult append(RaftGroup group, long term) throws IOException {
        return append(group, term, group.division().getRaftLog().getLastEntryTermIndex());
    }

    private static AppendResult append(RaftGroup group, long term, TermIndex last)
            throws IOException {
        RaftServer.Division follower = group.division();
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf("lost").toByteString())
                        .setReplyId(follower.getId().toByteString())
                        .setRaftGroupId(
                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                        follower.getGroup().getGroupId()));
        var entry =
                LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(last.getIndex() + 1)
                        .setConfigurationEntry(
                                RaftConfigurationProto.newBuilder()
                                        .addPeers(follower.getPeer().getRaftPeerProto()));
        var request =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setLeaderTerm(term)
                        .setPreviousLog(last.toProto())
                        .addEntries(entry);
        return follower.getRaftServer().appendEntries(request.build()).getResult();
    }
}
