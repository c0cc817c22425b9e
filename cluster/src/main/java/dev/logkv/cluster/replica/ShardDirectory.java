package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.raft.RaftDirectory;
import java.nio.file.Path;

/** The files of this node's replica of a shard. Layout: docs/format/cluster.md. */
public record ShardDirectory(Path root, ShardId shard) {
    public Path store() {
        return root.resolve("store");
    }

    public RaftDirectory raft() {
        return new RaftDirectory(root.resolve("raft"), shard);
    }

    /** Returns where a snapshot is assembled before it replaces the store. */
    Path incoming() {
        return root.resolve("incoming");
    }
}
