package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.cluster.raft.Voter;
import dev.logkv.cluster.replica.TermCheck.Answer;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Brings a follower up to date before it reads. It asks the leader for its read index, and waits
 * until that entry is applied. The index counts only if a majority is still in the leader's term;
 * of three voters, the leader and this follower are that majority. Thread-safe, and never blocks.
 *
 * <p>If that takes too long, the follower is <i>cut off</i>: its reads wait for nothing, and the
 * node's tick repeats the attempt until one succeeds in time.
 */
final class CatchUp {
    /** Enough for a handover, and for most elections. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long UNKNOWN = Long.MAX_VALUE;

    /** A read index that holds if the configuration that has confirmed it is still the latest. */
    private record Target(long index, long configurationIndex) {}

    private static final class Attempt {
        final CompletableFuture<Boolean> isCurrent = new CompletableFuture<>();
        final long startNanos;
        volatile Target target = new Target(UNKNOWN, UNKNOWN);

        Attempt(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final RaftGroup group;
    private final ReplicaStore store;
    private final TermCheck terms;
    private final NodeClock clock;
    private final AtomicReference<@Nullable Attempt> pending = new AtomicReference<>();
    private volatile boolean isCutOff;
    private volatile boolean isStopped;

    CatchUp(RaftGroup group, ReplicaStore store, TermCheck terms, NodeClock clock) {
        this.group = group;
        this.store = store;
        this.terms = terms;
        this.clock = clock;
    }

    /** Implements {@link dev.logkv.server.spi.Replica#catchUp}. The result says whether it has. */
    CompletableFuture<Boolean> request() {
        return isCutOff ? CompletableFuture.completedFuture(false) : begin().isCurrent;
    }

    /** Ends an attempt that is late, or asks again, because the leader may have changed. */
    void tick() {
        Attempt attempt = pending.get();
        if (attempt == null) {
            if (isCutOff) {
                begin();
            }
        } else if (clock.nanos() - attempt.startNanos > PATIENCE_NANOS) {
            end(attempt, "it has not caught up with a leader within a second");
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
                end(attempt, null);
            }
        }
    }

    void stop() {
        isStopped = true;
        Attempt attempt = pending.getAndSet(null);
        if (attempt != null) {
            attempt.isCurrent.complete(false);
        }
    }

    private Attempt begin() {
        var attempt = new Attempt(clock.nanos());
        Attempt earlier = pending.getAndSet(attempt);
        if (earlier != null) {
            var _ = attempt.isCurrent.thenAccept(earlier.isCurrent::complete);
        }
        if (isStopped) {
            stop();
        } else {
            ask(attempt);
        }
        return attempt;
    }

    private void ask(Attempt attempt) {
        long term = group.term();
        String leader = group.leader();
        RaftGroup.Configuration configuration = group.configuration();
        if (leader == null || configuration.isJoint()) {
            return;
        }
        String self = terms.peers().self().id();
        boolean votes = configuration.voters().stream().anyMatch(voter -> voter.id().equals(self));
        int majority = configuration.voters().size() / 2 + 1;
        boolean asksAll = !votes || majority > 2 || leader.equals(self);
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
                    asked.thenAccept(
                            answer -> {
                                if (answer.term() != term) {
                                    return;
                                }
                                if (answer.readIndex() >= 0) {
                                    readIndex.set(answer.readIndex());
                                } else if (answer.readIndex() == Answer.UNSUPPORTED
                                        && voter.id().equals(leader)) {
                                    end(attempt, "its leader runs an earlier release");
                                }
                                if (agreeing.incrementAndGet() >= majority) {
                                    aim(
                                            attempt,
                                            new Target(readIndex.get(), configuration.index()));
                                }
                            });
        }
    }

    /** A later answer has a higher index, which a busy follower might chase forever. */
    private void aim(Attempt attempt, Target target) {
        Target earlier = attempt.target;
        if (target.index() < earlier.index()
                || target.configurationIndex() != earlier.configurationIndex()) {
            attempt.target = target;
        }
        check();
    }

    /** The problem is null after a success. */
    private void end(Attempt attempt, @Nullable String problem) {
        if (!pending.compareAndSet(attempt, null)) {
            return;
        }
        boolean wasCutOff = isCutOff;
        isCutOff = problem != null;
        attempt.isCurrent.complete(problem == null);
        if (wasCutOff != (problem != null)) {
            String subject = store.applied().shard() + ": this node's replica serves reads that ";
            Problems.logLater(
                    wasCutOff ? Level.INFO : Level.WARNING,
                    subject
                            + (wasCutOff
                                    ? "are current again"
                                    : "may be stale, because " + problem));
        }
    }
}
