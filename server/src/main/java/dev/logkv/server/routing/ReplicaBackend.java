package dev.logkv.server.routing;

import dev.logkv.LogKV;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.lane.Backend;
import dev.logkv.server.node.Failures;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Splitting;
import dev.logkv.server.spi.Topology;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects a replica to its {@linkplain dev.logkv.server.lane.Lane lane}. It determines for each
 * round whether the replica leads, and maps failed commits to error replies.
 */
final class ReplicaBackend implements Backend {
    private final Replica replica;
    private final Cluster cluster;
    private final Leaders leaders;
    private final FollowerReads reads;
    private Replica.@Nullable Lead lead;
    private boolean attached = true;

    ReplicaBackend(Replica replica, Cluster cluster, Leaders leaders, FollowerReads reads) {
        this.replica = replica;
        this.cluster = cluster;
        this.leaders = leaders;
        this.reads = reads;
    }

    /** Detaches the replica. Later rounds run as a follower, without calling it. */
    void detach() {
        attached = false;
        lead = null;
    }

    @Override
    public LogKV store() {
        return replica.store();
    }

    @Override
    public CompletableFuture<@Nullable Void> raiseFormat(int format) {
        return cluster.raiseFormat(format);
    }

    @Override
    public Committer committer() {
        return replica;
    }

    @Override
    public long beginRound(long clockMillis, Runnable distrust) {
        reads.beginRound();
        Replica.Lead previous = lead;
        lead = null;
        try {
            lead = attached ? replica.beginRound(clockMillis) : null;
        } finally {
            if (previous != null && (lead == null || lead.epoch() != previous.epoch())) {
                distrust.run();
            }
        }
        if (lead == null) {
            return attached ? Math.max(clockMillis, replica.appliedMillis()) : clockMillis;
        }
        // Reset the timeout for waiting requests only if the topology has this replica's slots.
        // After a split, requests keep waiting until it does.
        if (slots().equals(leaders.slotsOf(replica.shard()))) {
            leaders.served(replica.shard());
        }
        return lead.millis();
    }

    @Override
    public long advanceRound(long millis) {
        if (lead != null) {
            replica.advanceRound(millis);
        }
        return millis;
    }

    @Override
    public boolean isFollower() {
        return lead == null;
    }

    @Override
    public Topology topology() {
        return cluster.topology();
    }

    @Override
    public int shard() {
        return replica.shard();
    }

    @Override
    public SlotRange slots() {
        SlotRange slots = replica.slots();
        return slots == null ? leaders.slotsOf(replica.shard()) : slots;
    }

    @Override
    public @Nullable Splitting splitting() {
        return replica.splitting();
    }

    /**
     * Commits a round through the replica. A round that neither wrote nor used stored data succeeds
     * at once.
     */
    @Override
    public CompletableFuture<@Nullable Void> commit(Effects effects, boolean usedData) {
        if (effects.buckets().isEmpty() && !usedData) {
            return CompletableFuture.<@Nullable Void>completedFuture(null);
        }
        if (lead == null) {
            throw new IllegalStateException("a replica that does not lead has written");
        }
        return replica.commit(effects);
    }

    /**
     * Ends a round whose commit has failed. If the round was certainly not applied, this first
     * waits for any election, so that clients get {@code MOVED} to the new leader. All cluster
     * clients retry on {@code MOVED}, but few on {@code TRYAGAIN}.
     */
    @Override
    public void afterFailure(Throwable failure, Runnable distrust, Runnable endRound) {
        try {
            distrust.run();
        } finally {
            if (isUndecided(failure)) {
                endRound.run();
            } else {
                leaders.afterElection(replica.shard(), endRound);
            }
        }
    }

    @Override
    public Function<Outbox.Dependence, String> errorsOf(Throwable failure, Failures failures) {
        String reason =
                Failures.unwrap(failure) instanceof NotCommittedException e
                        ? Text.utf8(String.valueOf(e.getMessage()))
                        : failures.ofCommit(failure);
        return dependence -> {
            if (dependence.wrote() && isUndecided(failure)) {
                return "UNKNOWN the write may or may not have been applied: " + reason;
            }
            String moved =
                    dependence.slot() == Slots.NONE ? null : leaders.moved(dependence.slot());
            return moved != null ? moved : "TRYAGAIN the command was not applied: " + reason;
        };
    }

    private static boolean isUndecided(Throwable failure) {
        return !(Failures.unwrap(failure) instanceof NotCommittedException e) || e.isUndecided();
    }
}
