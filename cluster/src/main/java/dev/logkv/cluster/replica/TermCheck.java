package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.raft.RaftGroup;
import dev.logkv.cluster.raft.Voter;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends and serves {@code TERM} requests, which ask a voter for its Raft term and, if it leads, for
 * its {@linkplain RaftGroup#readIndex read index}. They involve no disk I/O. Thread-safe.
 */
public record TermCheck(Peers peers) {
    private static final long NO_TERM = -1;

    /**
     * A voter's answer.
     *
     * @param readIndex the voter's read index, or {@link #NO_INDEX} if it is not the leader in that
     *     term
     */
    record Answer(long term, long readIndex) {
        static final long NO_INDEX = -1;
    }

    /**
     * Registers the request handler.
     *
     * @param replicas returns the node's running replica of a shard, or null
     */
    public void serve(IntFunction<@Nullable ShardReplica> replicas) {
        peers.serve(
                PeerNetwork.Method.TERM,
                (request, reply) -> {
                    boolean isAsked = request.getString().equals(peers.self().id());
                    ShardReplica replica = replicas.apply(request.getInt());
                    int generation = request.getInt();
                    long term = isAsked && replica != null ? termOf(replica, generation) : NO_TERM;
                    long index =
                            replica == null ? Answer.NO_INDEX : replica.group().readIndex(term);
                    if (replica != null && index != Answer.NO_INDEX) {
                        replica.group().hurry(request.getString(), index);
                    }
                    reply.putLong(term).putLong(index);
                });
    }

    /** Asks a voter for its term. There is no timeout, and a failure yields {@link #NO_TERM}. */
    CompletableFuture<Answer> ask(Voter voter, ShardId shard) {
        Encoder request =
                peers.request()
                        .putString(voter.id())
                        .putInt(shard.index())
                        .putInt(shard.generation())
                        .putString(peers.self().id());
        return peers.network().stream(voter.address(), request)
                .thenApply(reply -> new Answer(reply.getLong(), reply.getLong()))
                .exceptionally(_ -> new Answer(NO_TERM, Answer.NO_INDEX));
    }

    /**
     * Returns a replica's term, or {@link #NO_TERM} if its Raft group has another generation. The
     * store's term counts too, because a replica that has just started from a snapshot may still
     * have a lower term in Raft.
     */
    private static long termOf(ShardReplica replica, int generation) {
        Applied applied = replica.replicaStore().applied();
        return applied.shard().generation() == generation
                ? Math.max(replica.group().term(), applied.term())
                : NO_TERM;
    }
}
