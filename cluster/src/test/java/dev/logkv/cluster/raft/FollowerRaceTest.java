package dev.logkv.cluster.raft;

import static dev.logkv.cluster.raft.Waiting.CLOCK;
import static dev.logkv.cluster.raft.Waiting.await;
import static dev.logkv.cluster.raft.Waiting.waitsIn;
import static org.apache.ratis.server.impl.LogKVDivision.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cluster.base.ShardId;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stops an append or the log's writer at a lock, and sends the follower a second request meanwhile.
 * The test plays the other two voters.
 */
@Tag("slow")
@Tag("portable")
class FollowerRaceTest {
    /** The last entry of the log when a test begins. */
    private static final TermIndex START = TermIndex.valueOf(1, 1);

    private record Call<T>(Thread thread, FutureTask<T> result) {
        static <T> Call<T> start(Callable<T> request) {
            var result = new FutureTask<>(request);
            return new Call<>(Thread.ofPlatform().daemon().start(result), result);
        }

        /** Waits until the call has ended, or is blocked by a monitor. */
        boolean ends() {
            await(() -> result.isDone() || thread.getState() == Thread.State.BLOCKED);
            return result.isDone();
        }
    }

    private RaftHost host;
    private RaftServer.Division follower;
    private RaftLogBase log;

    @BeforeEach
    void startFollower(@TempDir Path root) throws IOException {
        List<NodeSettings> nodes = RaftWarmUp.freeNodes(root, CLOCK);
        var files =
                new RaftDirectory(
                        root.resolve("raft"), new ShardId(UUID.randomUUID(), 0, ShardId.FOUNDED));
        LogEntry voters =
                LogEntry.firstConfiguration(
                        List.of(
                                Voter.of("follower", nodes.getFirst().address()),
                                Voter.of("a", nodes.getLast().address()),
                                Voter.of("b", nodes.getLast().address())));
        files.create(voters);
        host = new RaftHost("follower", nodes.getFirst(), new PeerNetwork(null), CLOCK);
        RaftGroup group = host.start(files, new RaftWarmUp.NoState());
        RaftLogs.startElectionTimer(group, Duration.ofHours(1));
        follower = group.division();
        log = (RaftLogBase) follower.getRaftLog();
        send(
                request("a", 1)
                        .addEntries(
                                LogEntryProto.parseFrom(voters.encode()).toBuilder().setTerm(1)));
        assertThat(append("a", 1, TermIndex.valueOf(1, 0))).isEqualTo(AppendResult.SUCCESS);
    }

    @AfterEach
    void closeHost() throws IOException {
        host.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void vote_betweenTheChecksOfAnAppendAndItsWrite_isRefused(long term) throws Exception {
        Call<AppendResult> append;
        boolean hasVoted = false;
        try (var _ = log.readLock()) {
            append = Call.start(() -> append("a", term, START));
            await(() -> waitsIn(append.thread(), "writeLock"));
            // Only this thread can read the log now. It must not wait for the append's monitor.
            if (Call.start(this::passMonitor).ends()) {
                hasVoted = vote("b", term + 1, START);
            }
        }

        assertThat(append.result().get()).isEqualTo(AppendResult.SUCCESS);
        assertThat(hasVoted || vote("b", term + 1, START)).as("has voted").isFalse();
    }

    @Test
    void append_afterAVoteInALaterTerm_isRefused() throws IOException {
        assertThat(vote("b", 2, START)).isTrue();

        assertThat(append("a", 1, START)).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(log.getLastEntryTermIndex()).isEqualTo(START);
    }

    @Test
    void append_resentWhileItsTruncationIsQueued_isNotConfirmedBeforeTheFsync() throws Exception {
        Call<AppendResult> first;
        Call<AppendResult> resent;
        synchronized (writerMonitor()) {
            first = queueTruncation();
            resent = Call.start(() -> append("b", 2, START));

            assertThat(resent.ends() && resent.result().get() == AppendResult.SUCCESS)
                    .as("has confirmed an entry that is not written")
                    .isFalse();
        }

        assertThat(first.result().get()).isEqualTo(AppendResult.SUCCESS);
        assertThat(resent.result().get()).isEqualTo(AppendResult.SUCCESS);
    }

    @Test
    void close_whileATruncationIsQueued_releasesTheMonitor() throws Exception {
        synchronized (writerMonitor()) {
            queueTruncation();
            Thread.ofPlatform().daemon().start(follower::close);

            assertThat(Call.start(this::passMonitor).result().get()).isTrue();
        }
        await(() -> follower.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED);
    }

    @Test
    void append_truncatesALogThatHasFailed_isNotConfirmed() throws Exception {
        assertThat(append("a", 1, START)).isEqualTo(AppendResult.SUCCESS);
        assertThat(append("a", 1, TermIndex.valueOf(1, 2))).isEqualTo(AppendResult.SUCCESS);
        Object segment = read(read(log, "fileLogWorker"), "out");
        FileChannel file = read(read(segment, "out"), "fileChannel");
        file.close();
        assertThatThrownBy(() -> append("a", 1, TermIndex.valueOf(1, 3)))
                .isInstanceOf(IOException.class);

        assertThat(append("b", 2, START)).isNotEqualTo(AppendResult.SUCCESS);
    }

    /** Returns a monitor that the log's writer takes after each fsync. */
    private Object writerMonitor() {
        return read(read(log, "fileLogWorker"), "writeTasks");
    }

    /**
     * Lets the writer fsync an entry and block, and then replaces that entry with one of the next
     * term. The caller holds the {@link #writerMonitor}.
     */
    private Call<AppendResult> queueTruncation() {
        Call.start(() -> append("a", 1, START));
        await(() -> log.getFlushIndex() > START.getIndex());
        Call<AppendResult> replacing = Call.start(() -> append("b", 2, START));
        await(() -> log.getLastEntryTermIndex().getTerm() == 2);
        return replacing;
    }

    private boolean passMonitor() {
        synchronized (follower) {
            return true;
        }
    }

    private AppendResult append(String leader, long term, TermIndex previous) throws IOException {
        LogEntryProto.Builder entry =
                LogEntryProto.newBuilder().setTerm(term).setIndex(previous.getIndex() + 1);
        entry.getStateMachineLogEntryBuilder().setClientId(ClientId.randomId().toByteString());
        return send(request(leader, term).setPreviousLog(previous.toProto()).addEntries(entry));
    }

    private AppendEntriesRequestProto.Builder request(String leader, long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setLeaderCommit(-1);
    }

    /** Returns the result of an append as it would leave the node. */
    private AppendResult send(AppendEntriesRequestProto.Builder request) throws IOException {
        return new RaftInterceptor("follower", _ -> false, _ -> follower)
                .durable(follower.getRaftServer().appendEntries(request.build()))
                .getResult();
    }

    private boolean vote(String candidate, long term, TermIndex last) throws IOException {
        var request =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(from(candidate))
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(last.toProto());
        return follower.getRaftServer().requestVote(request.build()).getServerReply().getSuccess();
    }

    private RaftRpcRequestProto.Builder from(String peer) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(peer).toByteString())
                .setReplyId(follower.getId().toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(follower.getGroup().getGroupId()));
    }
}
