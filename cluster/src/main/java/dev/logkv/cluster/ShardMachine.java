package dev.logkv.cluster;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;

/** Ratis's view of a replica's store. A snapshot is the store's synced state, and has no files. */
final class ShardMachine extends BaseStateMachine {
    private static final Message ACCEPTED = Message.valueOf("accepted");

    /** What the machine reports. The calls come from Ratis's threads, and must not block. */
    interface Listener {
        /** Learns that this node is about to append an entry as the leader. */
        void appending(long call);

        void applied(LogEntryProto entry, boolean isAccepted);

        void roleChanged();

        void failed(String problem, Throwable cause);
    }

    private final ReplicaStore store;

    private final Listener listener;

    /** The lowest index of a snapshot that the leader's log continues; -1 if none is needed. */
    private volatile long neededIndex = -1;

    /** Why an entry could not be applied, if one could not. */
    private volatile @Nullable Throwable failure;

    ShardMachine(ReplicaStore store, Listener listener) {
        this.store = store;

        this.listener = listener;
        setLastAppliedTermIndex(store.applied().termIndex());
    }

    /** Returns whether a proposal was committed and not skipped. */
    static boolean isAccepted(RaftClientReply reply) {
        return reply.isSuccess() && reply.getMessage().getContent().equals(ACCEPTED.getContent());
    }

    /** Returns whether the leader has purged entries that this replica lacks. */
    boolean needsSnapshot() {
        return neededIndex > store.applied().index();
    }

    long neededIndex() {
        return neededIndex;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        Applied synced = store.synced();
        return synced.index() < 0 ? null : new FileListSnapshotInfo(List.of(), synced.termIndex());
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        listener.appending(transaction.getClientRequest().getCallId());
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

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        listener.roleChanged();
    }

    @Override
    public void notifyLeaderReady() {
        listener.roleChanged();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        listener.roleChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        listener.failed("cannot write the Raft log", cause);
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
        boolean isAccepted;
        try {
            isAccepted = store.apply(entry);
        } catch (RuntimeException | Error e) {
            failure = e;
            listener.failed("cannot apply entry " + entry.getIndex() + " of the Raft log", e);
            return CompletableFuture.failedFuture(e);
        }
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        listener.applied(entry, isAccepted);
        return CompletableFuture.completedFuture(isAccepted);
    }
}
