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
 * Asks other voters for their terms, and a leader also for its {@linkplain RaftGroup#readIndex read
 * index}, and answers them. That needs no disk. Thread-safe.
 */
public record TermCheck(Peers peers) {
    private static final long NO_TERM = -1;

    /**
     * A voter's answer.
     *
     * @param readIndex {@link #NO_INDEX} unless it leads in that term
     */
    record Answer(long term, long readIndex) {
        static final long NO_INDEX = -1;

        /** The read index of an earlier release, which sends none. */
        static final long UNSUPPORTED = -2;
    }

    /** Answers for the node's running replicas, which the function returns by shard. */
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
                    if (replica != null && index != Answer.NO_INDEX && request.hasMore()) {
                        replica.group().hurry(request.getString(), index);
                    }
                    reply.putLong(term).putLong(index);
                });
    }

    /** Asks a voter. The result may never complete, but never fails. */
    CompletableFuture<Answer> ask(Voter voter, ShardId shard) {
        Encoder request =
                peers.request()
                        .putString(voter.id())
                        .putInt(shard.index())
                        .putInt(shard.generation())
                        .putString(peers.self().id());
        return peers.network().stream(voter.address(), request)
                .thenApply(
                        reply ->
                                new Answer(
                                        reply.getLong(),
                                        reply.hasMore() ? reply.getLong() : Answer.UNSUPPORTED))
                .exceptionally(_ -> new Answer(NO_TERM, Answer.NO_INDEX));
    }

    /** A replica that has started afresh from a snapshot may not have heard of that one's term. */
    private static long termOf(ShardReplica replica, int generation) {
        Applied applied = replica.replicaStore().applied();
        return applied.shard().generation() == generation
                ? Math.max(replica.group().term(), applied.term())
                : NO_TERM;
    }
}
