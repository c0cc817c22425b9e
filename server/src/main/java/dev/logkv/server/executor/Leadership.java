package dev.logkv.server.executor;

import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NotCommittedException;
import dev.logkv.server.spi.Replica;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Whether the rounds of a replica's lane lead its shard, and what their failures mean. */
final class Leadership {
    private final Executor executor;
    private final Router router;
    private final Replica replica;
    private Replica.@Nullable Lead lead;
    private boolean attached = true;

    Leadership(Executor executor, Replica replica) {
        this.executor = executor;
        this.router = Objects.requireNonNull(executor.router());
        this.replica = replica;
    }

    boolean leads() {
        return lead != null;
    }

    boolean isAttached() {
        return attached;
    }

    void detach() {
        attached = false;
        lead = null;
    }

    boolean owns(Key key) {
        return router.shardOf(Slots.of(key.name())) == replica.shard();
    }

    /**
     * Starts a round and returns its time.
     *
     * @param onEnd runs if the leadership of the previous round has ended
     */
    long beginRound(long clockMillis, Runnable onEnd) {
        Replica.Lead previous = lead;
        lead = null;
        try {
            lead = attached ? replica.beginRound(clockMillis) : null;
        } finally {
            if (previous != null && (lead == null || lead.epoch() != previous.epoch())) {
                onEnd.run();
            }
        }
        if (lead == null) {
            return attached ? Math.max(clockMillis, replica.appliedMillis()) : clockMillis;
        }
        router.served(replica.shard());
        return lead.millis();
    }

    /**
     * Commits a round if anything depends on it.
     *
     * @param usedData whether a client's command has used the data of the leader
     */
    CompletableFuture<@Nullable Void> commit(Effects effects, boolean usedData) {
        if (effects.buckets().isEmpty() && !usedData) {
            return CompletableFuture.<@Nullable Void>completedFuture(null);
        }
        if (lead == null) {
            throw new IllegalStateException("a replica that does not lead has written");
        }
        return replica.commit(effects);
    }

    /**
     * Runs the end of a failed round. If the round may simply be repeated, this first waits for an
     * election to end, because all cluster clients follow {@code MOVED}, but few {@code TRYAGAIN}.
     */
    void whenRedirectable(Throwable failure, Runnable action) {
        if (isUndecided(failure)) {
            action.run();
        } else {
            router.afterElection(replica.shard(), action);
        }
    }

    /** Returns the errors for the replies of a failed round. */
    Function<Outbox.Dependence, String> errorsOf(Throwable failure) {
        String reason =
                Failures.unwrap(failure) instanceof NotCommittedException e
                        ? Text.utf8(String.valueOf(e.getMessage()))
                        : executor.failures().ofCommit(failure);
        return dependence -> {
            if (dependence.wrote() && isUndecided(failure)) {
                return "UNKNOWN the write may or may not have been applied: " + reason;
            }
            String moved =
                    dependence.slot() == Router.NO_SLOT ? null : router.moved(dependence.slot());
            return moved != null ? moved : "TRYAGAIN the command was not applied: " + reason;
        };
    }

    private static boolean isUndecided(Throwable failure) {
        return !(Failures.unwrap(failure) instanceof NotCommittedException e) || e.isUndecided();
    }
}
