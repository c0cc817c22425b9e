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
 * This node's running member of one Raft group. Information about roles and other members is this
 * member's local view, and may be stale. Thread-safe.
 */
public final class RaftGroup {
    private record Converted(RaftConfiguration source, Configuration configuration) {}

    /** The maximum size of a proposed entry. A larger entry would make the leader step down. */
    public static final int ENTRY_BYTES_MAX = (4 << 20) + (256 << 10);

    /** A number that {@link #nextCall} never returns. */
    public static final long NO_CALL = 0;

    private static final long STEP_DOWN_MILLIS = 1_000;

    /**
     * The latest configuration in the log, committed or not.
     *
     * @param index the log index of the configuration entry
     * @param isJoint whether this is the joint phase of a membership change, which needs majorities
     *     of both the old and the new voters
     * @param voters the voters; in the joint phase, both the old and the new voters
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

    /** The cached result of {@link #configuration}, which is called for every batch of commands. */
    private volatile @Nullable Converted converted;

    private final RaftGroupId id;
    private final RatisStateMachine machine;
    private final Caller caller;

    /**
     * The longest former election timeout since the election timer was last restarted. Changing the
     * timeout does not wake the timer, so the timer may still be sleeping for this long.
     */
    private final AtomicLong timerMillisMax = new AtomicLong();

    RaftGroup(RaftServer server, RaftGroupId id, RatisStateMachine machine, Caller caller)
            throws IOException {
        this.server = server;
        this.id = id;
        this.machine = machine;
        this.caller = caller;
        division = server.getDivision(id);
    }

    /**
     * Returns a new call id for {@link #propose}, by which the {@link StateMachine} recognizes the
     * proposal.
     */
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
        // Submit directly to the division (Ratis's group member). RaftServer's method of the same
        // name would hand the request to another thread.
        return attempt(() ->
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

    /** Makes a leader step down to follower, without any disk I/O. An election follows. */
    public void stepDown() {
        var request =
                new TransferLeadershipRequest(
                        caller.id(), server.getId(), id, nextCall(), null, STEP_DOWN_MILLIS);
        var _ = attempt(() -> server.transferLeadershipAsync(request));
    }

    /** Sets the minimum election timeout. One call lowers it by at most a third. */
    public void setElectionTimeout(long millis) {
        long current = division.properties().minRpcTimeoutMs();
        // Lower the timeout in steps, so that the old and the new range overlap: a concurrent Ratis
        // thread may read the old minimum together with the new maximum.
        long next = Math.max(millis, current * 2 / 3);
        if (next != current) {
            ElectionTimeout.set(division, next);
            ElectionTimeout.set(server.getProperties(), next);
            timerMillisMax.accumulateAndGet(current, Math::max);
        }
    }

    /**
     * Restarts the election timer if the timeout has fallen by more than half. Ratis otherwise
     * sleeps for the whole timeout that it picked earlier. A member whose slow disk has recovered
     * could then wait half a minute before it starts an election, although it may be the only
     * member that can win. This may block.
     */
    public void shortenElectionTimer() {
        if (timerMillisMax.get() > 2L * division.properties().minRpcTimeoutMs()) {
            timerMillisMax.set(0);
            ElectionTimeout.restart(division);
        }
    }

    /** Returns the id of the leader as known to this member, or null. */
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

    /** Returns this leader's followers, or an empty list if this member is not the leader. */
    public List<Follower> followers() {
        return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .map(each ->
                        new Follower(
                                each.getId().getId().toStringUtf8(),
                                each.getLastRpcElapsedTimeMs()))
                .toList();
    }

    /**
     * Returns how many committed entries each member lacks, by id. Meaningful only on the leader.
     */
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
     * Returns how many other members are known to have applied the log up to a committed index. On
     * a leader, this also calls {@link #hurry} for each member that is behind. A follower learns
     * the other members' progress from the leader's heartbeats.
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
     * Returns Raft's read index, or -1 if this member is not the leader in the given term. The
     * index covers every entry committed before this call, provided that no later term has a
     * leader. The caller must confirm that condition with a majority.
     */
    public long readIndex(long term) {
        if (term() != term || !isElected()) {
            return -1;
        }
        // A new leader has all committed entries but does not know the commit index yet, so it uses
        // the end of its log.
        long index = leads() ? division.getRaftLog().getLastCommittedIndex() : lastIndex();
        return term() == term ? index : -1;
    }

    /**
     * Makes a leader send a follower the entries up to an index, and then the commit index, as soon
     * as possible. Otherwise the entries may wait to be batched, and the commit index may wait for
     * the next heartbeat.
     */
    public void hurry(String follower, long index) {
        ((LogKVDivision) division)
                .appender(RaftPeerId.valueOf(follower))
                .ifPresent(appender -> ((Appender) appender).hurry(index));
    }

    /**
     * Replaces the group's voters with {@code voters}, if the current voters are {@code expected}.
     * The future yields true if the change succeeded.
     */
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

    /** Asks a follower to take over as leader. The future yields true if the transfer succeeded. */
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
     * Enables voting on this member, if it is not enabled yet. Ratis lets a member that started as
     * a newcomer, or in a joint configuration, vote only after a leader's heartbeat. This method
     * delivers a synthetic heartbeat, which changes neither the term nor the log.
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
     * Returns the lowest applied index from which a member can catch up using the leader's log, as
     * last announced by the leader, or -1 if none was announced. A member with a lower applied
     * index needs a snapshot.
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
        } catch (IndexOutOfBoundsException _) {
            // Retry: the log's last closed segment was purged during the call.
            return division.getRaftLog().getStartIndex();
        }
    }

    /** Returns the log's snapshot index, up to which the state machine is known to be durable. */
    public long snapshotIndex() {
        return division.getRaftLog().getSnapshotIndex();
    }

    /** Tells the log that the state machine is durable up to an index. */
    public void setSnapshotIndex(long index) {
        division.getRaftLog().updateSnapshotIndex(index);
    }

    /**
     * Deletes the log's closed segments up to {@code index}. The state machine must be durable up
     * to that log index. The files are deleted in the background.
     */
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
