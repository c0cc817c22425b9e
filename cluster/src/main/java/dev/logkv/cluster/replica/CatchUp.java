package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.cluster.raft.Voter;
import dev.logkv.cluster.replica.TermCheck.Answer;
import dev.logkv.server.spi.Replica.Freshness;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Brings a follower up to date before it serves reads. The follower asks the leader for its read
 * index, which covers all committed entries, and waits until it has applied that index. The index
 * is valid only if a majority is still in the leader's term. With three voters, the leader and this
 * follower are that majority. Thread-safe, and never blocks.
 *
 * <p>An attempt that times out ends as {@code BEHIND} if a leader has answered, and otherwise as
 * {@code CUT_OFF}. Later reads get that result immediately, while the periodic {@link #tick}
 * retries until an attempt succeeds in time.
 *
 * <p>A replica that has not caught up since its node started reports {@code BEHIND} instead of
 * {@code CUT_OFF}, because {@code CUT_OFF} may permit stale reads. Its data is as old as the node's
 * outage, and a working leader may take more than a second to contact it again.
 */
final class CatchUp {
    /** The timeout of one attempt: long enough for a leadership transfer and for most elections. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long UNKNOWN = Long.MAX_VALUE;

    /**
     * The read index to wait for, and the log index of the Raft configuration whose majority has
     * confirmed it. The read index is valid only while that configuration is the latest.
     */
    private record Target(long index, long configurationIndex) {}

    private static final class Attempt {
        final CompletableFuture<Freshness> result = new CompletableFuture<>();
        final long startNanos;
        volatile boolean hasLeader;
        volatile Target target = new Target(UNKNOWN, UNKNOWN);

        Attempt(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final RaftGroup group;
    private final ReplicaStore store;
    private final TermCheck terms;
    private final NodeClock clock;
    private final ClusterView view;
    private final AtomicReference<@Nullable Attempt> pending = new AtomicReference<>();
    private volatile Freshness last = Freshness.CURRENT;
    private volatile boolean isStopped;

    CatchUp(
            RaftGroup group,
            ReplicaStore store,
            TermCheck terms,
            ClusterView view,
            NodeClock clock) {
        this.group = group;
        this.store = store;
        this.terms = terms;
        this.view = view;
        this.clock = clock;
    }

    /** Implements {@link dev.logkv.server.spi.Replica#catchUp}. */
    CompletableFuture<Freshness> request() {
        Freshness known = last;
        return known == Freshness.CURRENT
                ? begin().result
                : CompletableFuture.completedFuture(known);
    }

    /**
     * Times out the pending attempt, or repeats its request in case the leader has changed. If no
     * attempt is pending and the last attempt failed, starts a new attempt.
     */
    void tick() {
        Attempt attempt = pending.get();
        if (attempt == null) {
            if (last != Freshness.CURRENT) {
                begin();
            }
        } else if (clock.nanos() - attempt.startNanos > TIMEOUT_NANOS) {
            end(attempt, attempt.hasLeader ? Freshness.BEHIND : unconfirmed());
        } else {
            ask(attempt);
        }
    }

    /** Ends the attempt if the store has reached its target. */
    void check() {
        Attempt attempt = pending.get();
        if (attempt != null) {
            Target target = attempt.target;
            if (store.applied().index() >= target.index()
                    && group.configuration().index() == target.configurationIndex()) {
                end(attempt, Freshness.CURRENT);
            }
        }
    }

    void stop() {
        isStopped = true;
        last = Freshness.BEHIND;
        Attempt attempt = pending.getAndSet(null);
        if (attempt != null) {
            attempt.result.complete(Freshness.BEHIND);
        }
    }

    private Attempt begin() {
        var attempt = new Attempt(clock.nanos());
        Attempt earlier = pending.getAndSet(attempt);
        if (earlier != null) {
            var _ = attempt.result.thenAccept(earlier.result::complete);
        }
        if (isStopped) {
            stop();
        } else {
            ask(attempt);
        }
        return attempt;
    }

    /**
     * Asks the leader for its read index, and enough voters for their terms to confirm the index.
     */
    private void ask(Attempt attempt) {
        long term = group.term();
        String leader = group.leader();
        RaftGroup.Configuration configuration = group.configuration();
        String self = terms.peers().self().id();
        boolean votes = configuration.voters().stream().anyMatch(voter -> voter.id().equals(self));
        // Wait for a later tick during a membership change, or if this voter knows no leader. A
        // replica that is not a voter yet hears from no leader, so it asks all voters instead.
        if (configuration.isJoint() || (leader == null && votes)) {
            return;
        }
        int majority = configuration.voters().size() / 2 + 1;
        boolean asksAll = !votes || majority > 2 || self.equals(leader);
        var agreeing = new AtomicInteger();
        var readIndex = new AtomicLong(UNKNOWN);
        for (Voter voter : configuration.voters()) {
            CompletableFuture<Answer> asked;
            if (voter.id().equals(self)) {
                asked = CompletableFuture.completedFuture(new Answer(term, group.readIndex(term)));
            } else if (asksAll || voter.id().equals(leader)) {
                asked = terms.ask(voter, store.applied().shard());
            } else {
                continue;
            }
            var _ =
                    asked.thenAccept(answer -> {
                        if (answer.readIndex() >= 0) {
                            attempt.hasLeader = true;
                        }
                        if (answer.term() != term) {
                            return;
                        }
                        if (answer.readIndex() >= 0) {
                            readIndex.set(answer.readIndex());
                        }
                        if (agreeing.incrementAndGet() >= majority) {
                            aim(attempt, new Target(readIndex.get(), configuration.index()));
                        }
                    });
        }
    }

    /** Returns the result of an attempt for which no leader has given a read index. */
    private Freshness unconfirmed() {
        boolean hasCaughtUp =
                view.tracker().behindMillis(view.id(), store.applied().shard().index()).isPresent();
        return hasCaughtUp ? Freshness.CUT_OFF : Freshness.BEHIND;
    }

    /**
     * Sets the read index that an attempt waits for. Keeps the lowest index unless the
     * configuration has changed: later answers have higher indexes, so a busy follower that adopted
     * each of them might never finish.
     */
    private void aim(Attempt attempt, Target target) {
        Target earlier = attempt.target;
        if (target.index() < earlier.index()
                || target.configurationIndex() != earlier.configurationIndex()) {
            attempt.target = target;
        }
        check();
    }

    private void end(Attempt attempt, Freshness result) {
        if (!pending.compareAndSet(attempt, null)) {
            return;
        }
        Freshness before = last;
        last = result;
        attempt.result.complete(result);
        if (result != before) {
            String reads =
                    switch (result) {
                        case CURRENT -> "are up to date again";
                        case BEHIND -> "are redirected until it has caught up";
                        case CUT_OFF ->
                                "may be stale, unless replica-serve-stale-data is no: no leader answered within a second";
                    };
            Problems.logLater(
                    result == Freshness.CUT_OFF ? Level.WARNING : Level.INFO,
                    store.applied().shard() + ": reads from this node's replica " + reads);
        }
    }
}
