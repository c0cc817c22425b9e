package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.cluster.raft.Voter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that a read-only round (see docs/reference/glossary.md) on the leader has seen the
 * newest data, without writing a log entry. It uses Raft's read-index rule: if a majority is still
 * in the leader's term after the reads, no newer leader can have committed anything before them. If
 * that is not confirmed quickly, the caller proposes the round as a log entry, which then decides
 * the outcome. Thread-safe.
 *
 * <p>Most rounds ask only the voters that answered first last time, which halves the messages.
 */
final class ReadIndex {
    /** All voters are asked once in this many rounds, to find the fastest again. */
    private static final int SURVEY_ROUNDS = 64;

    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Attempt(CompletableFuture<Boolean> result, long startNanos) {}

    private final RaftGroup group;
    private final TermCheck terms;
    private final NodeClock clock;
    private volatile List<Voter> fastest = List.of();
    private volatile @Nullable Attempt attempt;
    private volatile boolean isStopped;

    /** The number of rounds for which voters were asked. Used only by the server's thread. */
    private long rounds;

    ReadIndex(RaftGroup group, TermCheck terms, NodeClock clock) {
        this.group = group;
        this.terms = terms;
        this.clock = clock;
    }

    /**
     * Checks that a finished round has read the newest state. A false result means unconfirmed.
     *
     * @param read what this replica had applied when the round began
     * @param term the term in which this replica led when the round began
     */
    CompletableFuture<Boolean> confirm(Applied read, long term) {
        RaftGroup.Configuration configuration = group.configuration();
        // Give up if the term has changed, or the log has an entry that the round did not start
        // from. Such an entry may still commit, change the voters, or have been applied during the
        // reads.
        if (read.term() != term
                || group.lastIndex() != read.index()
                || configuration.isJoint()
                || group.term() != term) {
            return CompletableFuture.completedFuture(false);
        }
        var others = new ArrayList<>(configuration.voters());
        boolean votes = others.removeIf(voter -> voter.id().equals(terms.peers().self().id()));
        int needed = configuration.voters().size() / 2;
        if (!votes || needed == 0) {
            return CompletableFuture.completedFuture(votes);
        }
        List<Voter> known = fastest;
        fastest = List.of();
        boolean asksAll =
                ++rounds % SURVEY_ROUNDS == 0
                        || known.size() != needed
                        || !others.containsAll(known);
        return ask(asksAll ? others : known, needed, read.shard(), term);
    }

    /**
     * Completes the pending check as unconfirmed if it has timed out or the replica has stopped.
     */
    void checkTimeout() {
        Attempt last = attempt;
        if (last != null && (isStopped || clock.nanos() - last.startNanos() > PATIENCE_NANOS)) {
            last.result().complete(false);
        }
    }

    void stop() {
        isStopped = true;
        checkTimeout();
    }

    private CompletableFuture<Boolean> ask(
            List<Voter> voters, int needed, ShardId shard, long term) {
        var result = new CompletableFuture<Boolean>();
        attempt = new Attempt(result, clock.nanos());
        var agreeing = new CopyOnWriteArrayList<Voter>();
        var spare = new AtomicInteger(voters.size() - needed);
        for (Voter voter : voters) {
            var _ =
                    terms.ask(voter, shard)
                            .thenAccept(answer -> {
                                boolean agrees = answer.term() == term;
                                if (agrees
                                        && agreeing.add(voter)
                                        && agreeing.size() >= needed
                                        && !result.isDone()) {
                                    fastest = List.copyOf(agreeing);
                                    result.complete(true);
                                } else if (!agrees && spare.decrementAndGet() < 0) {
                                    result.complete(false);
                                }
                            });
        }
        checkTimeout(); // After stop(), the periodic timeout check no longer runs, so check here.
        return result;
    }
}
