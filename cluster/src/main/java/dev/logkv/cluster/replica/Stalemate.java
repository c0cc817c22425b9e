package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.placement.Reports;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Ends the states in which Ratis elects no leader although a majority runs. They follow a change of
 * the voters or a founding, and would last until the lost leader returned. Not thread-safe.
 *
 * <p>In the first, a replica is a voter but waits for a heartbeat before it votes; it is given one.
 * In the second, it refuses the only eligible candidate, of whose membership it has not heard. Only
 * a leader could send it that entry, so it takes a snapshot from another replica instead, which
 * carries the configuration. So does a founding voter whose log is still empty, since a candidate
 * with committed entries ignores its vote, but only if the other voters are no majority.
 */
final class Stalemate {
    /** Longer than an ordinary election. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ShardReplica replica;
    private final ClusterView view;
    private final NodeClock clock;
    private long ledNanos;

    Stalemate(ShardReplica replica, ClusterView view, NodeClock clock) {
        this.replica = replica;
        this.view = view;
        this.clock = clock;
        ledNanos = clock.nanos();
    }

    /**
     * Lets the replica vote if the others count on it. Returns true if it needs a snapshot for
     * that, because it refuses a candidate of whose membership it has not heard.
     */
    boolean step() {
        boolean isEmpty = replica.group().lastIndex() < 0;
        if (view.reports().leader(replica.shard()) != null
                || (isEmpty && canElectWithout(view.id(), replica.shard(), view.reports()))) {
            ledNanos = clock.nanos();
        }
        if (clock.nanos() - ledNanos < PATIENCE_NANOS) {
            return false;
        }
        Report.Configuration own = replica.configuration();
        for (Placement.Member member : view.placement().members()) {
            String id = member.id();
            Report.Copy copy = view.reports().copy(id, replica.shard());
            if (id.equals(view.id())
                    || copy == null
                    || copy.configuration().index() < own.index()
                    || !copy.configuration().voters().containsAll(List.of(id, view.id()))) {
                continue;
            }
            if (own.voters().contains(id) && (copy.applied() < 0 || !isEmpty)) {
                startVoting(id);
            } else if (copy.applied() > replica.replicaStore().applied().index()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether each replica with committed entries has a majority without an empty one. */
    static boolean canElectWithout(String empty, int shard, Reports reports) {
        return reports.copies(shard).stream()
                .filter(copy -> copy.applied() >= 0)
                .map(copy -> copy.configuration().voters())
                .allMatch(
                        voters ->
                                voters.isEmpty()
                                        || voters.stream()
                                                        .filter(id -> !id.equals(empty))
                                                        .map(id -> reports.copy(id, shard))
                                                        .filter(
                                                                copy ->
                                                                        copy != null
                                                                                && copy.isRunning())
                                                        .count()
                                                > voters.size() / 2);
    }

    private void startVoting(String voter) {
        try {
            replica.group().startVoting(voter);
        } catch (IOException e) {
            throw new RetryException(
                    "cannot make this replica a voter: " + Problems.rootMessage(e));
        }
    }
}
