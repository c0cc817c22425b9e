package dev.logkv.cluster.replica;

import dev.logkv.Options;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.raft.RaftHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * What the replicas of a node share.
 *
 * @param storeOptions returns options for a replica's store, within the memory budget
 * @param memoryBytes the memory budget of all replicas together
 * @param fetches has one permit, so that the node copies one snapshot at a time
 * @param node the directory of the node's own files
 * @param hasAncestor tests whether a shard's slots may still belong to a local replica of a
 *     lower-numbered shard, which has yet to apply a split
 */
public record ShardResources(
        RaftHost raft,
        Peers peers,
        Function<ShardDirectory, Options.Builder> storeOptions,
        long memoryBytes,
        Semaphore fetches,
        Duration electionTimeout,
        Path node,
        Clones clones,
        IntPredicate hasAncestor,
        TermCheck terms) {}
