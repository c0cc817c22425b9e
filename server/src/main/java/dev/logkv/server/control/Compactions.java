package dev.logkv.server.control;

import dev.logkv.server.command.Call;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Stores;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.spi.Topology;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Runs a server's manual compactions, one at a time, on a thread of their own. Thread-safe. */
public final class Compactions implements AutoCloseable {
    private final Stores stores;
    private final @Nullable Cluster cluster;

    /** Runs the jobs. Its thread starts with the first job. */
    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("logkv-manual-compaction").daemon().factory());

    private @Nullable CompactionJob last;

    /**
     * @param cluster null for a standalone server
     */
    public Compactions(Stores stores, @Nullable Cluster cluster) {
        this.stores = stores;
        this.cluster = cluster;
    }

    /** Returns the status of the last compaction. */
    public synchronized CompactionStatus status() {
        return last == null ? CompactionStatus.NONE : last.status();
    }

    /** Cancels the active compaction without waiting for it. Returns whether there was one. */
    public synchronized boolean cancel() {
        return last != null && last.cancel();
    }

    /**
     * Cancels the active compaction and waits for the thread. Must be called after the last command
     * has run.
     */
    @Override
    public void close() {
        cancel();
        worker.close();
    }

    /**
     * Starts a compaction for the running command, and returns its id. It begins after the pending
     * writes have been committed, so that it covers the deletions that precede the command in a
     * pipeline.
     *
     * @throws CommandException if a compaction is active, or inside a transaction
     */
    synchronized long start(Call call, CompactionScope scope) {
        CompactionStatus status = status();
        if (status.state().isActive()) {
            throw new CommandException(
                    "ERR a compaction is already running; see KV.COMPACT STATUS, or cancel it with KV.COMPACT CANCEL");
        }
        long id = status.id() + 1;
        var job = new CompactionJob(id, scope, this::targets);
        Execution.of(call).afterCommit(() -> Shortage.start(worker, job, job::abort));
        last = job;
        return id;
    }

    private CompactionJob.Targets targets() {
        if (cluster == null) {
            return new CompactionJob.Targets(stores.all(), 0);
        }
        List<Replica> replicas = stores.replicas();
        Topology topology = cluster.topology();
        Set<Integer> missing = new HashSet<>();
        for (Topology.Shard shard : topology.shards()) {
            if (shard.copies().stream().anyMatch(copy -> copy.member().equals(topology.self()))) {
                missing.add(shard.index());
            }
        }
        replicas.forEach(replica -> missing.remove(replica.shard()));
        return new CompactionJob.Targets(
                replicas.stream().map(Replica::store).toList(), missing.size());
    }
}
