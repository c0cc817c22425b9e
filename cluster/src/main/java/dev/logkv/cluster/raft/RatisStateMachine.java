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

    /**
     * The lowest applied index from which this member can catch up using the leader's log, as of
     * the last snapshot notification; -1 if there was none.
     */
    private volatile long neededIndex = -1;

    /** The failure that stopped entries from being applied, or null. */
    private volatile @Nullable Throwable failure;

    private volatile boolean hasLogFailed;

    /** Null until the group starts. */
    private volatile RaftServer.@Nullable Division division;

    RatisStateMachine(StateMachine state, Caller caller, VoteFile voteFile) {
        this.state = state;
        this.caller = caller;
        this.voteFile = voteFile;
        setLastAppliedTermIndex(state.applied().toRatis());
    }

    /**
     * Returns true if a committed proposal was accepted, and false if the state machine skipped it.
     * Throws if the reply reports a failure.
     */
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

    /** Returns whether a write of the log has failed. Its flush index then proves nothing. */
    boolean hasLogFailed() {
        return hasLogFailed;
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
        // Ignore term 0: Ratis uses it to report the leader's configuration with a snapshot
        // notification, which is not a log entry.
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
     * Records the index that the leader requires, and tells Ratis that no snapshot is available, so
     * that this member keeps voting and accepting entries. The replica fetches a snapshot itself,
     * and then restarts the group.
     */
    @Override
    @SuppressWarnings("NullAway") // Ratis documents the null, but has no annotations
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex logStart) {
        neededIndex = logStart.getIndex() - 1;
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Records the current term durably, and reports the role change. Ratis calls this before the
     * leader or a follower appends an entry in a new term.
     */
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
        hasLogFailed = true;
        state.failed("cannot write the Raft log", cause);
    }

    /**
     * Applies an entry, unless an earlier entry has failed. A failure is returned in the future
     * instead of thrown: if the group were closing, Ratis would otherwise wait forever for the
     * entry to be applied.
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
