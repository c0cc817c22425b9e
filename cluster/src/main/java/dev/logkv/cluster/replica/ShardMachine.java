package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.raft.LogEntry;
import dev.logkv.cluster.raft.LogPosition;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.cluster.raft.StateMachine;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.SlotRange;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Applies a shard's committed entries to its store, and determines from them whether the pending
 * round (see docs/reference/glossary.md) has committed. Thread-safe.
 *
 * <p>The server's thread, the group's applying thread and the node's periodic timeout check may all
 * try to complete the round's future. The first outcome wins.
 */
final class ShardMachine implements StateMachine {
    /**
     * How long to wait for a round's outcome. This allows for an election, after which the fate of
     * a deposed leader's entry is known.
     */
    static final long DECISION_SECONDS = 5;

    /** A round that has been proposed. */
    private static final class Proposal {
        final long call;
        final Entry.Basis basis;
        final long proposedNanos;
        final CompletableFuture<@Nullable Void> outcome = new CompletableFuture<>();
        volatile boolean isAppended;

        Proposal(long call, Entry.Basis basis, long proposedNanos) {
            this.call = call;
            this.basis = basis;
            this.proposedNanos = proposedNanos;
        }

        void fail(String reason, boolean isUndecided) {
            outcome.completeExceptionally(new NotCommittedException(reason, isUndecided));
        }
    }

    private final ShardId shard;
    private final ReplicaStore store;
    private final Clones clones;
    private final NodeClock clock;
    private final ReplicaListener listener;
    private final AtomicLong appliedBytes = new AtomicLong();

    /** The latest proposal, pending or completed; null before the first. */
    private volatile @Nullable Proposal proposal;

    /**
     * The {@link Entry.Basis} that the next round will have, unless the term changes or the store
     * changes without the server being told of a successful commit. Null if unknown.
     */
    private volatile Entry.@Nullable Basis expected;

    /** Whether this replica has appended a proposal since it last applied an entry. */
    private volatile boolean awaitsEntry;

    private volatile Runnable onApplied = () -> {};

    ShardMachine(ReplicaStore store, Clones clones, NodeClock clock, ReplicaListener listener) {
        this.clones = clones;
        this.store = store;
        this.clock = clock;
        this.listener = listener;
        shard = store.applied().shard();
    }

    /** Sets a callback that runs after each applied entry. It must not block. */
    void onApplied(Runnable action) {
        onApplied = action;
    }

    /**
     * Records the basis of a new round. Returns false if the store may have changed since the last
     * round in any way other than by the server's own successful commits.
     */
    boolean begin(Entry.Basis basis) {
        if (basis.equals(expected)) {
            return true;
        }
        expected = basis;
        return false;
    }

    /**
     * Proposes an encoded round, and returns its outcome. Must not be called until the previous
     * round's future has completed.
     */
    CompletableFuture<@Nullable Void> propose(RaftGroup group, Entry.Basis basis, byte[] entry) {
        var next = new Proposal(group.nextCall(), basis, clock.nanos());
        proposal = next;
        var _ =
                group.propose(next.call, entry)
                        .whenComplete((_, _) -> {
                            // An appended entry may commit, whatever the group replies.
                            if (!next.isAppended) {
                                next.fail("this node no longer leads " + shard, false);
                            }
                        });
        return next.outcome;
    }

    /** Returns the basis for the next entry. Must be called right after a successful proposal. */
    Entry.Basis nextBasis() {
        return Objects.requireNonNull(expected);
    }

    /** Gives up on a round that has been in flight for too long. */
    void checkTimeout() {
        Proposal pending = proposal;
        if (pending != null
                && clock.nanos() - pending.proposedNanos
                        > TimeUnit.SECONDS.toNanos(DECISION_SECONDS)) {
            pending.fail(
                    "a majority of the replicas of "
                            + shard
                            + " has not answered in "
                            + DECISION_SECONDS
                            + " seconds",
                    true);
        }
    }

    /**
     * Fails the pending round with an unknown outcome, since this replica applies no more entries.
     */
    void stopped() {
        Proposal pending = proposal;
        if (pending != null) {
            pending.fail("this node's replica of " + shard + " has stopped", true);
        }
    }

    boolean awaitsEntry() {
        return awaitsEntry;
    }

    /** Returns the size of all entries that were applied since the start. */
    long appliedBytes() {
        return appliedBytes.get();
    }

    @Override
    public LogPosition applied() {
        return store.applied().position();
    }

    @Override
    public LogPosition synced() {
        return store.synced().position();
    }

    @Override
    public void appending(long call) {
        awaitsEntry = true;
        Proposal pending = proposal;
        if (pending != null && pending.call == call) {
            pending.isAppended = true;
        }
    }

    @Override
    public boolean apply(LogEntry entry) {
        SlotRange before = store.applied().slots();
        boolean isAccepted = store.apply(entry, clones);
        if (!store.applied().slots().equals(before)) {
            listener.changed();
        }
        return isAccepted;
    }

    @Override
    public void afterApply(LogEntry entry, long call, boolean isAccepted) {
        awaitsEntry = false;
        appliedBytes.addAndGet(entry.bytes());
        Proposal pending = proposal;
        if (pending != null && pending.call == call && isAccepted) {
            expected = new Entry.Basis(entry.term(), entry.index());
            if (!pending.outcome.complete(null)) {
                expected = null; // the server was told that the round is undecided
            }
        } else if (pending != null
                && (pending.call == call || entry.term() > pending.basis.term())) {
            // The round was skipped, or a later term has begun. It can be accepted only in its own
            // term, so it has definitely failed.
            pending.fail("the leader of " + shard + " has changed", false);
        }
        onApplied.run();
        if (entry.isConfiguration()) {
            listener.roleChanged();
        }
    }

    @Override
    public void roleChanged() {
        listener.roleChanged();
    }

    @Override
    public void failed(String problem, Throwable cause) {
        listener.fail(shard + ": " + problem, cause);
    }
}
