package dev.logkv.cluster.raft;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LogKVDivision;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's running member of one Raft group. What it says about roles and other members is this
 * member's belief, and may be stale. Thread-safe.
 */
public final class RaftGroup {
    private record Converted(RaftConfiguration source, Configuration configuration) {}

    /** The limit for a proposal. A larger one would depose the leader. */
    public static final int ENTRY_BYTES_MAX = (4 << 20) + (256 << 10);

    /** A number that {@link #nextCall} never returns. */
    public static final long NO_CALL = 0;

    private static final long STEP_DOWN_MILLIS = 1_000;

    /**
     * The latest configuration in the log, committed or not.
     *
     * @param index of its entry
     * @param isJoint whether it is the first half of a change, and needs two majorities
     * @param voters during a change those of both configurations
     */
    public record Configuration(long index, boolean isJoint, List<Voter> voters) {}

    /**
     * A follower as its leader sees it.
     *
     * @param silenceMillis the time since its last answer
     */
    public record Follower(String id, long silenceMillis) {}

    private final RaftServer server;
    private final RaftServer.Division division;

    /** The last result of {@link #configuration}, which every round needs. */
    private volatile @Nullable Converted converted;

    private final RaftGroupId id;
    private final RatisStateMachine machine;
    private final Caller caller;

    /** The longest election timeout with which the current wait may have begun. */
    private final AtomicLong timerMillisMax = new AtomicLong();

    RaftGroup(RaftServer server, RaftGroupId id, RatisStateMachine machine, Caller caller)
            throws IOException {
        this.server = server;
        this.id = id;
        this.machine = machine;
        this.caller = caller;
        division = server.getDivision(id);
    }

    /** Returns a number by which the {@link StateMachine} can recognize a proposal. */
    public long nextCall() {
        return caller.nextCall();
    }

    /**
     * Appends an entry to the log, on the calling thread, if this member leads.
     *
     * @param entry at most {@link #ENTRY_BYTES_MAX} bytes, which must not change
     * @return the result of {@link StateMachine#apply}. A failure is final only if {@link
     *     StateMachine#appending} was not called; otherwise the entry may still commit
     */
    public CompletableFuture<Boolean> propose(long call, byte[] entry) {
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(caller.id())
                        .setServerId(server.getId())
                        .setGroupId(id)
                        .setCallId(call)
                        .setType(RaftClientRequest.writeRequestType())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                        .build();
        // The server's method of the same name would wait for another thread to do this.
        return attempt(
                        () ->
                                ((RaftClientAsynchronousProtocol) division)
                                        .submitClientRequestAsync(request))
                .thenApply(RatisStateMachine::isAccepted);
    }

    /** Returns whether this member leads, and has applied the entries of earlier terms. */
    public boolean leads() {
        DivisionInfo info = division.getInfo();
        return info.isLeader() && info.isLeaderReady();
    }

    /** Returns whether this member has won an election, and has not been deposed since. */
    public boolean isElected() {
        return division.getInfo().isLeader();
    }

    /** Makes a leader a follower, which needs no disk. An election follows. */
    public void stepDown() {
        var request =
                new TransferLeadershipRequest(
                        caller.id(), server.getId(), id, nextCall(), null, STEP_DOWN_MILLIS);
        var _ = attempt(() -> server.transferLeadershipAsync(request));
    }

    /** Sets the least time for which this member waits for a leader, and for votes. */
    public void setElectionTimeout(long millis) {
        long current = division.properties().minRpcTimeoutMs();
        // Ratis may combine an old minimum with a new maximum, so the ranges must overlap.
        long next = Math.max(millis, current * 2 / 3);
        if (next != current) {
            ElectionTimeout.set(division, next);
            ElectionTimeout.set(server.getProperties(), next);
            timerMillisMax.accumulateAndGet(current, Math::max);
        }
    }

    /**
     * Restarts the election timer if the timeout has fallen by more than half. Ratis sleeps through
     * the one that it has picked, so a member whose disk has recovered would not stand for half a
     * minute, although it may have the only eligible log. This may block.
     */
    public void shortenElectionTimer() {
        if (timerMillisMax.get() > 2L * division.properties().minRpcTimeoutMs()) {
            timerMillisMax.set(0);
            ElectionTimeout.restart(division);
        }
    }

    /** Returns the node that this member takes for the leader, or null. */
    public @Nullable String leader() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null ? null : leader.toString();
    }

    public long term() {
        return division.getInfo().getCurrentTerm();
    }

    /** Returns false once the group has closed itself, as it does when this member is removed. */
    public boolean isAlive() {
        return division.getInfo().isAlive();
    }

    @SuppressWarnings("ReferenceEquality") // Ratis replaces its immutable object at each change
    public Configuration configuration() {
        RaftConfiguration source = division.getRaftConf();
        Converted known = converted;
        if (known == null || known.source() != source) {
            known =
                    new Converted(
                            source,
                            new Configuration(
                                    source.getLogEntryIndex(),
                                    !source.getPreviousPeers().isEmpty(),
                                    source.getAllPeers().stream().map(Voter::of).toList()));
            converted = known;
        }
        return known.configuration();
    }

    /** Returns whether this member's configuration has a single voter. */
    public boolean hasOneVoter() {
        return configuration().voters().size() == 1;
    }

    /** Returns the followers of a leader, and none for another member. */
    public List<Follower> followers() {
        return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .map(
                        each ->
                                new Follower(
                                        each.getId().getId().toStringUtf8(),
                                        each.getLastRpcElapsedTimeMs()))
                .toList();
    }

    /** Returns for a leader how many committed entries each member lacks. */
    public Map<String, Long> lags() {
        long committed = division.getRaftLog().getLastCommittedIndex();
        var lags = new HashMap<String, Long>();
        for (CommitInfoProto member : division.getCommitInfos()) {
            lags.put(
                    member.getServer().getId().toStringUtf8(),
                    Math.max(0, committed - member.getCommitIndex()));
        }
        return lags;
    }

    /**
     * Returns how many other members are known to have applied the log up to a committed index. A
     * leader {@linkplain #hurry hurries} the rest, and a follower learns with its heartbeats.
     *
     * @throws IllegalStateException if this member has stopped
     */
    public int othersWith(long index) {
        if (!isAlive()) {
            throw new IllegalStateException("the replica has stopped");
        }
        int count = 0;
        for (CommitInfoProto member : division.getCommitInfos()) {
            String other = member.getServer().getId().toStringUtf8();
            if (member.getCommitIndex() < index) {
                hurry(other, index);
            } else if (!other.equals(server.getId().toString())) {
                count++;
            }
        }
        return count;
    }

    /**
     * Returns an index up to which the log has all entries that were committed before this call, if
     * this member is the leader of a term and no later term has one. Returns -1 if it is not.
     */
    public long readIndex(long term) {
        if (term() != term || !isElected()) {
            return -1;
        }
        // A new leader has all committed entries, but does not know yet which they are.
        long index = leads() ? division.getRaftLog().getLastCommittedIndex() : lastIndex();
        return term() == term ? index : -1;
    }

    /**
     * Makes a leader send a follower the log up to an index, and the news of its commit, as soon as
     * it can. Otherwise the former may wait for a batch, and the latter for the next heartbeat.
     */
    public void hurry(String follower, long index) {
        ((LogKVDivision) division)
                .appender(RaftPeerId.valueOf(follower))
                .ifPresent(appender -> ((Appender) appender).hurry(index));
    }

    /** Changes the voters, if they are still the expected ones. The result says whether it did. */
    public CompletableFuture<Boolean> reconfigure(List<Voter> expected, List<Voter> voters) {
        var arguments =
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(expected.stream().map(Voter::toRatis).toList())
                        .setServersInNewConf(voters.stream().map(Voter::toRatis).toList())
                        .build();
        var request =
                new SetConfigurationRequest(caller.id(), server.getId(), id, nextCall(), arguments);
        return attempt(() -> server.setConfigurationAsync(request))
                .thenApply(RaftClientReply::isSuccess);
    }

    /** Asks a follower to take over. The result says whether it has. */
    public CompletableFuture<Boolean> transferLeadership(String successor, long timeoutMillis) {
        var request =
                new TransferLeadershipRequest(
                        caller.id(),
                        server.getId(),
                        id,
                        nextCall(),
                        RaftPeerId.valueOf(successor),
                        timeoutMillis);
        return attempt(() -> server.transferLeadershipAsync(request))
                .thenApply(RaftClientReply::isSuccess);
    }

    /**
     * Lets this member vote, if it does not yet. One that was started as a newcomer, or in a joint
     * configuration, votes only after a leader's heartbeat. This delivers one that changes neither
     * its term nor its log.
     *
     * @param voter another voter, which is named as the sender if no leader is known
     */
    public void startVoting(String voter) throws IOException {
        if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING) {
            return;
        }
        RaftPeerId sender = RaftPeerId.valueOf(Objects.requireNonNullElse(leader(), voter));
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(sender.toByteString())
                        .setReplyId(server.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(id));
        server.appendEntries(
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setLeaderTerm(term())
                        .setLeaderCommit(-1)
                        .build());
    }

    /**
     * Returns the lowest applied index from which the leader's log continues, as the leader has
     * last announced it; -1 if it never has. A member that is behind it needs a snapshot.
     */
    public long neededIndex() {
        return machine.neededIndex();
    }

    /** Returns the index of the last entry in this member's log, committed or not. */
    public long lastIndex() {
        return division.getRaftLog().getNextIndex() - 1;
    }

    /** Starts an election without waiting for the timeout, unless a leader is known. */
    public void stand() {
        ElectionTimeout.expire(division);
    }

    /** Returns the index of the first entry in this member's log. */
    public long startIndex() {
        try {
            return division.getRaftLog().getStartIndex();
        } catch (IndexOutOfBoundsException _) { // its last closed segment was purged meanwhile
            return division.getRaftLog().getStartIndex();
        }
    }

    /** Returns the index up to which the log knows that the state machine is durable. */
    public long snapshotIndex() {
        return division.getRaftLog().getSnapshotIndex();
    }

    /** Tells the log that the state machine is durable up to an index. */
    public void setSnapshotIndex(long index) {
        division.getRaftLog().updateSnapshotIndex(index);
    }

    /** Deletes the log's closed segments up to a durable index. The files go in the background. */
    public CompletableFuture<?> purge(long index) {
        return division.getRaftLog().purge(index);
    }

    /** Stops this member, and keeps its files. */
    public void stop() throws IOException {
        check(
                server.groupManagement(
                        GroupManagementRequest.newRemove(
                                caller.id(), server.getId(), nextCall(), id, false, false)));
    }

    RaftServer.Division division() {
        return division;
    }

    private static void check(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException());
        }
    }

    private static CompletableFuture<RaftClientReply> attempt(
            CheckedSupplier<CompletableFuture<RaftClientReply>, IOException> request) {
        try {
            return request.get();
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
