package dev.logkv.cluster.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link StateMachine} to Ratis. A snapshot is only the position up to which the state
 * machine is durable, and has no files: the store is the snapshot, and Ratis never copies it.
 */
final class RatisStateMachine extends BaseStateMachine {
    private static final Message ACCEPTED = Message.valueOf("accepted");

    private final StateMachine state;
    private final Caller caller;
    private final VoteFile voteFile;

    /** The lowest index of a snapshot that the leader's log continues; -1 if none is needed. */
    private volatile long neededIndex = -1;

    /** Why an entry could not be applied, if one could not. */
    private volatile @Nullable Throwable failure;

    /** Null until the group starts. */
    private volatile RaftServer.@Nullable Division division;

    RatisStateMachine(StateMachine state, Caller caller, VoteFile voteFile) {
        this.state = state;
        this.caller = caller;
        this.voteFile = voteFile;
        setLastAppliedTermIndex(state.applied().toRatis());
    }

    /** Returns whether a committed proposal was not skipped. Throws the failure of any other. */
    static boolean isAccepted(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(reply.getException());
        }
        return reply.getMessage().getContent().equals(ACCEPTED.getContent());
    }

    VoteFile voteFile() {
        return voteFile;
    }

    long appliedIndex() {
        return state.applied().index();
    }

    long neededIndex() {
        return neededIndex;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
            throws IOException {
        super.initialize(server, group, storage);
        division = server.getDivision(group);
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        LogPosition synced = state.synced();
        return synced.index() < 0 ? null : new FileListSnapshotInfo(List.of(), synced.toRatis());
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        state.appending(transaction.getClientRequest().getCallId());
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        return apply(transaction.getLogEntry())
                .thenApply(isAccepted -> isAccepted ? ACCEPTED : Message.EMPTY);
    }

    @Override
    public void notifyConfigurationChanged(
            long term, long index, RaftConfigurationProto configuration) {
        // With a snapshot notification, Ratis also reports the leader's configuration, in term 0.
        if (term > 0) {
            var _ =
                    apply(
                            LogEntryProto.newBuilder()
                                    .setTerm(term)
                                    .setIndex(index)
                                    .setConfigurationEntry(configuration)
                                    .build());
        }
    }

    /**
     * Ratis is told that no snapshot is available, so that it keeps voting and accepting entries.
     * The replica fetches one, and restarts the group on it.
     */
    @Override
    @SuppressWarnings("NullAway") // Ratis documents the null, but has no annotations
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex logStart) {
        neededIndex = logStart.getIndex() - 1;
        return CompletableFuture.completedFuture(null);
    }

    /** Ratis calls this before the leader or a follower appends an entry in a new term. */
    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        try {
            voteFile.mark(Objects.requireNonNull(division).getInfo().getCurrentTerm());
        } catch (IOException e) {
            state.failed("cannot record the Raft term", e);
            throw new UncheckedIOException(e);
        }
        state.roleChanged();
    }

    @Override
    public void notifyLeaderReady() {
        state.roleChanged();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        state.roleChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        state.failed("cannot write the Raft log", cause);
    }

    /**
     * After a failure, no further entry is applied. The failure must not be thrown: if the group is
     * closing at that moment, Ratis waits forever for the entry to be applied.
     */
    private CompletableFuture<Boolean> apply(LogEntryProto entry) {
        Throwable earlier = failure;
        if (earlier != null) {
            return CompletableFuture.failedFuture(earlier);
        }
        var logged = new LogEntry(entry);
        boolean isAccepted;
        try {
            isAccepted = state.apply(logged);
        } catch (RuntimeException | Error e) {
            failure = e;
            state.failed("cannot apply entry " + entry.getIndex() + " of the Raft log", e);
            return CompletableFuture.failedFuture(e);
        }
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        state.afterApply(logged, caller.callOf(entry), isAccepted);
        return CompletableFuture.completedFuture(isAccepted);
    }
}
