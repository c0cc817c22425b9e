package dev.logkv.server.control;

import dev.logkv.LogKV;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Topology;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Runs a server's manual compactions, one at a time, on a thread of their own. Thread-safe. */
public final class Compactions implements AutoCloseable {
    private final @Nullable LogKV standalone;
    private final Executor executor;

    /** The first job starts the thread. */
    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("logkv-manual-compaction").daemon().factory());

    private @Nullable CompactionJob last;

    /**
     * @param standalone null for a node of a cluster
     */
    public Compactions(@Nullable LogKV standalone, Executor executor) {
        this.standalone = standalone;
        this.executor = executor;
    }

    /** Returns the status of the last compaction. */
    public synchronized CompactionStatus status() {
        return last == null ? CompactionStatus.NONE : last.status();
    }

    /** Cancels the active compaction without waiting for it. Returns whether there was one. */
    public synchronized boolean cancel() {
        return last != null && last.cancel();
    }

    /** Cancels the active compaction and waits for the thread. No command may run any longer. */
    @Override
    public void close() {
        cancel();
        worker.close();
    }

    /**
     * Starts a compaction for the running command, and returns its id. It begins after the round's
     * commit, so that it covers the deletions that precede the command in a pipeline.
     *
     * @throws CommandException if one is active, or inside a transaction
     */
    synchronized long start(CompactionScope scope) {
        CompactionStatus status = status();
        if (status.state().isActive()) {
            throw new CommandException(
                    "ERR a compaction is already running; see KV.COMPACT STATUS, or cancel it with KV.COMPACT CANCEL");
        }
        long id = status.id() + 1;
        var job = new CompactionJob(id, scope, this::targets);
        executor.dispatcher().afterCommit(() -> worker.execute(job));
        last = job;
        return id;
    }

    private CompactionJob.Targets targets() {
        Cluster cluster = executor.cluster();
        if (cluster == null) {
            return new CompactionJob.Targets(Stores.of(standalone, executor), 0);
        }
        List<Replica> replicas = executor.replicas();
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
