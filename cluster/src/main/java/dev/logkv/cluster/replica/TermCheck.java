package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.raft.Voter;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Asks other voters for their terms, and answers them. That needs no disk. Thread-safe. */
public record TermCheck(Peers peers) {
    private static final long NO_TERM = -1;

    /** Answers for the node's running replicas, which the function returns by shard. */
    public void serve(IntFunction<@Nullable ShardReplica> replicas) {
        peers.serve(
                PeerNetwork.Method.TERM,
                (request, reply) -> {
                    boolean isAsked = request.getString().equals(peers.self().id());
                    ShardReplica replica = replicas.apply(request.getInt());
                    reply.putLong(
                            isAsked && replica != null
                                    ? termOf(replica, request.getInt())
                                    : NO_TERM);
                });
    }

    /** Finds out whether a voter is in a term. The result may never complete, but never fails. */
    CompletableFuture<Boolean> isInTerm(Voter voter, ShardId shard, long term) {
        Encoder request =
                peers.request()
                        .putString(voter.id())
                        .putInt(shard.index())
                        .putInt(shard.generation());
        return peers.network().stream(voter.address(), request)
                .thenApply(reply -> reply.getLong() == term)
                .exceptionally(_ -> false);
    }

    /** A replica that has started afresh from a snapshot may not have heard of that one's term. */
    private static long termOf(ShardReplica replica, int generation) {
        Applied applied = replica.replicaStore().applied();
        return applied.shard().generation() == generation
                ? Math.max(replica.group().term(), applied.term())
                : NO_TERM;
    }
}
