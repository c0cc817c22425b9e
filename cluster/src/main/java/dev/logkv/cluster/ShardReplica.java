package dev.logkv.cluster;

import dev.logkv.LogKV;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Headroom;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.Replica;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * A running replica: a store and its Raft group. It commits the server's rounds while it leads. The
 * methods of {@link Replica} are called on the server's thread, and the others on any.
 */
final class ShardReplica implements Replica, ShardMachine.Listener {
    private static final long EFFECTS_BYTES_MAX = 4 << 20;

    /**
     * Long enough for an election, after which the outcome of a deposed leader's entry is known.
     */
    private static final long DECISION_SECONDS = 5;

    /** Disk space for the Raft log, and for the writes that follow a follower's last report. */
    static final long RESERVE_BYTES = 32 << 20;

    /** A round in flight. Its outcome is decided by the entries that this replica applies. */
    private static final class Proposal {
        final long call;
        final Entry.Basis basis;
        final CompletableFuture<@Nullable Void> outcome = new CompletableFuture<>();
        volatile boolean isAppended;

        Proposal(long call, Entry.Basis basis) {
            this.call = call;
            this.basis = basis;
        }

        void fail(String reason, boolean isUndecided) {
            outcome.completeExceptionally(new NotCommittedException(reason, isUndecided));
        }
    }

    private final NodeContext node;
    private final ShardId shard;
    private final ReplicaStore store;
    private final ShardMachine machine;
    private final Headroom headroom;
    private final AtomicLong appliedBytes = new AtomicLong();
    private final CompletableFuture<RaftServer.Division> division = new CompletableFuture<>();

    private volatile @Nullable Proposal proposal;
    private volatile long proposedNanos;
    private volatile boolean isSuspended;

    /** The basis of the next round if only this object's successful commits have intervened. */
    private volatile Entry.@Nullable Basis expected;

    // The server's thread only.
    private Entry.@Nullable Basis basis;
    private long millis;
    private long epoch;

    private ShardReplica(NodeContext node, ReplicaStore store, RaftDirectory directory) {
        this.node = node;
        this.store = store;
        shard = directory.shard();
        machine = new ShardMachine(store, this);
        headroom = new Headroom(this::headroomBytes);
    }

    /** Starts the group on a store that its log continues. */
    static ShardReplica start(NodeContext node, ReplicaStore store, RaftDirectory directory)
            throws IOException {
        var replica = new ShardReplica(node, store, directory);
        replica.division.complete(node.raft().start(directory, replica.machine));
        return replica;
    }

    @Override
    public int shard() {
        return shard.index();
    }

    @Override
    public LogKV store() {
        return store.store();
    }

    @Override
    public long bytesMax() {
        return EFFECTS_BYTES_MAX;
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        return headroom.hasRoomFor(bytes);
    }

    @Override
    public long appliedMillis() {
        return store.applied().millis();
    }

    @Override
    public @Nullable Lead beginRound(long nodeMillis) {
        Applied applied = store.applied();
        basis = serves(nodeMillis) ? new Entry.Basis(term(), applied.accepted()) : null;
        if (basis == null) {
            return null;
        }
        if (!basis.equals(expected)) {
            expected = basis;
            epoch++;
        }
        millis = Math.max(nodeMillis, applied.millis());
        return new Lead(epoch, millis);
    }

    @Override
    public CompletableFuture<@Nullable Void> commit(Effects effects) {
        var next =
                new Proposal(
                        node.raft().nextCall(),
                        Objects.requireNonNull(basis, "no round has begun"));
        basis = null;
        byte[] entry = new Entry.Round(next.basis, millis, effects.buckets()).encode();
        if (entry.length > Entry.BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the bucket names make the writes too large for a log entry");
        }
        headroom.count(effects);
        proposedNanos = System.nanoTime();
        proposal = next;
        var _ =
                node.raft()
                        .propose(division(), next.call, entry)
                        .whenComplete(
                                (_, _) -> {
                                    // Once it is appended, an entry may commit whatever Ratis
                                    // replies.
                                    if (!next.isAppended) {
                                        next.fail("this node no longer leads " + shard, false);
                                    }
                                });
        return next.outcome;
    }

    @Override
    public void appending(long call) {
        Proposal pending = proposal;
        if (pending != null && pending.call == call) {
            pending.isAppended = true;
        }
    }

    @Override
    public void applied(LogEntryProto entry, boolean isAccepted) {
        appliedBytes.addAndGet(entry.getSerializedSize());
        Proposal pending = proposal;
        boolean isPending =
                pending != null
                        && node.raft().isCall(entry.getStateMachineLogEntry(), pending.call);
        if (pending != null && isPending && isAccepted) {
            expected = new Entry.Basis(entry.getTerm(), entry.getIndex());
            if (!pending.outcome.complete(null)) {
                expected = null; // the server was told that the round is undecided
            }
        } else if (pending != null && (isPending || entry.getTerm() > pending.basis.term())) {
            // Had it been accepted, that would have happened before an entry of a later term.
            pending.fail("the leader of " + shard + " has changed", false);
        }
        if (entry.hasConfigurationEntry()) {
            node.changed();
        }
    }

    @Override
    public void roleChanged() {
        node.changed();
    }

    @Override
    public void failed(String problem, Throwable cause) {
        node.fail(shard + ": " + problem, cause);
    }

    /** Gives up on a round that has been in flight for too long. */
    void checkTimeout() {
        Proposal pending = proposal;
        if (pending != null
                && System.nanoTime() - proposedNanos > TimeUnit.SECONDS.toNanos(DECISION_SECONDS)) {
            pending.fail(
                    "a majority of the replicas of "
                            + shard
                            + " has not answered in "
                            + DECISION_SECONDS
                            + " seconds",
                    true);
        }
    }

    /** Commits an entry that is not a round, or fails with a {@link RetryException}. */
    void commitAndWait(Entry entry) {
        try {
            RaftClientReply reply =
                    node.raft()
                            .propose(division(), node.raft().nextCall(), entry.encode())
                            .orTimeout(DECISION_SECONDS, TimeUnit.SECONDS)
                            .join();
            if (ShardMachine.isAccepted(reply)) {
                return;
            }
        } catch (CompletionException _) {
            // reported below
        }
        throw new RetryException(shard + " has no leader that reaches a majority");
    }

    /** Returns whether this replica leads, and has applied the entries of earlier terms. */
    boolean leads() {
        DivisionInfo info = division().getInfo();
        return info.isLeader() && info.isLeaderReady();
    }

    /** Returns whether it leads and may run rounds, at a reading of the node's clock. */
    boolean serves(long nodeMillis) {
        return !isSuspended && leads() && node.clocks().agrees(nodeMillis, voters().size() == 1);
    }

    /** Sets whether no round may begin, because the leadership is about to move. */
    void setSuspended(boolean suspended) {
        isSuspended = suspended;
    }

    boolean isSuspended() {
        return isSuspended;
    }

    /** Returns for a leader how many committed entries each replica lacks. */
    Map<String, Long> lags() {
        long committed = division().getRaftLog().getLastCommittedIndex();
        var lags = new HashMap<String, Long>();
        for (CommitInfoProto replica : division().getCommitInfos()) {
            lags.put(
                    replica.getServer().getId().toStringUtf8(),
                    Math.max(0, committed - replica.getCommitIndex()));
        }
        return lags;
    }

    long term() {
        return division().getInfo().getCurrentTerm();
    }

    /** Returns the voters, during a change those of both configurations. */
    List<RaftPeer> voters() {
        return List.copyOf(division().getRaftConf().getAllPeers());
    }

    Report.Configuration configuration() {
        RaftConfiguration configuration = division().getRaftConf();
        return new Report.Configuration(
                configuration.getLogEntryIndex(),
                configuration.getPreviousPeers().isEmpty()
                        && configuration.getLogEntryIndex() <= store.applied().index(),
                configuration.getAllPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .sorted()
                        .toList());
    }

    /** Returns the size of all entries that were applied since the start. */
    long appliedBytes() {
        return appliedBytes.get();
    }

    ReplicaStore replicaStore() {
        return store;
    }

    ShardMachine machine() {
        return machine;
    }

    RaftServer.Division division() {
        return division.join();
    }

    /** Stops the group. The store stays open. */
    void stop() throws IOException {
        isSuspended = true;
        try {
            node.raft().stop(shard.group());
        } finally {
            Proposal pending = proposal;
            if (pending != null) {
                pending.fail("this node's replica of " + shard + " has stopped", true);
            }
        }
    }

    /** A replica whose disk fills up must stop, so the fullest one decides. */
    private long headroomBytes() {
        long bytes = store().headroomBytes();
        for (String id : node.placement().replicas().get(shard.index())) {
            Report report = node.reports().recent(id);
            if (report != null && !id.equals(node.id())) {
                bytes = Math.min(bytes, report.headroomBytes());
            }
        }
        return bytes - RESERVE_BYTES;
    }
}
