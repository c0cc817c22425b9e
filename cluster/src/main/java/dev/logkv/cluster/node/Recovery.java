package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.base.UnusableException;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.cluster.replica.Clones;
import dev.logkv.cluster.replica.LogReplay;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.cluster.replica.ShardDirectory;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.SlotRange;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Founds a new cluster from the directory of a node whose cluster has lost its majority for good.
 *
 * <p>All entries of the Raft logs are applied, since an acknowledged write may not have reached the
 * store. Some entries may never have been committed, so the stores must not return to the old
 * cluster. A file with the {@link Stage} is therefore written first, and it prevents a normal start
 * of the node. After a crash, running the recovery again resumes it.
 */
final class Recovery {
    /**
     * The name of a file that the operator puts in a shard's directory to let the shard start
     * empty, if no copy of its data is left.
     */
    private static final String ABANDONED = "abandoned";

    /**
     * How far a recovery has come.
     *
     * @param placement the old cluster's placement
     * @param isReplayed whether the stores have all entries durably, so that the logs may be
     *     deleted
     */
    record Stage(Placement placement, boolean isReplayed) {
        byte[] encode() {
            return new Encoder().putArray(placement.encode()).putBoolean(isReplayed).toBytes();
        }

        static Stage decode(byte[] bytes) {
            var in = new Decoder(bytes, "the progress of a recovery");
            return new Stage(Placement.decode(in.getArray()), in.getBoolean());
        }
    }

    private final NodeDirectory directory;
    private final NodeSettings node;
    private final Runnable crashPoint;

    /**
     * Creates the recovery of a directory.
     *
     * @param crashPoint runs after each durable step; tests throw from it
     */
    Recovery(NodeDirectory directory, NodeSettings node, Runnable crashPoint) {
        this.directory = directory;
        this.node = node;
        this.crashPoint = crashPoint;
    }

    /**
     * Checks that a member may start normally.
     *
     * @throws IllegalStateException if a recovery has begun and has not founded its cluster
     */
    static void checkFinished(NodeDirectory directory, Identity recorded) throws IOException {
        if (stage(directory, recorded) != null) {
            throw new IllegalStateException(
                    "the recovery of %s was interrupted; start the node with --cluster-recover %s"
                            .formatted(directory.root(), recorded.cluster()));
        }
    }

    /**
     * Recovers the directory, and returns the node's new identity.
     *
     * @param cluster the id of the lost cluster, as the operator gave it
     * @throws IllegalStateException if the recovery is refused
     */
    Identity run(Identity recorded, String cluster, String id, PeerNetwork network)
            throws IOException {
        if (!recorded.cluster().toString().equalsIgnoreCase(cluster)) {
            throw new IllegalStateException(
                    "%s belongs to the cluster %s, not to '%s'. To recover the cluster, pass its id to --cluster-recover; after a recovery, start the node without --cluster-recover"
                            .formatted(directory.root(), recorded.cluster(), cluster));
        }
        Stage stage = stage(directory, recorded);
        if (stage == null || !stage.isReplayed()) {
            Placement old = directory.placement();
            checkStopped(old, recorded, network);
            checkShards(old);
            save(new Stage(old, false));
            stage = save(new Stage(replayAll(old), true));
        }
        Placement old = stage.placement();
        for (int index = 0; index < old.replicas().size(); index++) {
            Files.deleteIfExists(directory.shard(old.shard(index)).root().resolve(ABANDONED));
        }
        // Keep the upper 64 bits of the cluster id. Backups use them to recognize the new cluster
        // as the old cluster's successor, which may continue its backups.
        var successor =
                new UUID(
                        old.cluster().getMostSignificantBits(),
                        UUID.randomUUID().getLeastSignificantBits());
        Identity identity =
                Founding.found(
                        directory,
                        node,
                        new Identity(successor, id, node.address()),
                        old.replicas().size(),
                        old.settings());
        crashPoint.run();
        Files.delete(file(directory));
        warn(
                "recovered from the cluster "
                        + old.cluster()
                        + ". Writes that only the lost nodes had are gone, and writes that were never acknowledged may appear."
                        + " Let the other nodes join with empty directories, and remove --cluster-recover from this node's command");
        return identity;
    }

    /**
     * Returns the saved progress of this cluster's recovery, or null if none has begun. Ignores a
     * file left by the recovery of an earlier cluster.
     */
    private static @Nullable Stage stage(NodeDirectory directory, Identity recorded)
            throws IOException {
        byte[] bytes = DurableFiles.read(file(directory));
        Stage stage = bytes == null ? null : Stage.decode(bytes);
        return stage != null && stage.placement().cluster().equals(recorded.cluster())
                ? stage
                : null;
    }

    private Stage save(Stage stage) throws IOException {
        DurableFiles.write(file(directory), stage.encode());
        crashPoint.run();
        return stage;
    }

    private static Path file(NodeDirectory directory) {
        return directory.node().resolve("recovery");
    }

    /**
     * Throws if another member of the old cluster answers. It might still accept writes, which the
     * new cluster would lack.
     */
    private static void checkStopped(Placement old, Identity self, PeerNetwork network) {
        Encoder request = Gossip.strangersRequest(old.cluster(), Long.MAX_VALUE);
        var answers = new LinkedHashMap<Placement.Member, CompletableFuture<Boolean>>();
        for (Placement.Member member : old.members()) {
            if (!member.id().equals(self.id())) {
                answers.put(
                        member,
                        network.send(
                                        member.address().forNodes(),
                                        PeerNetwork.Method.REPORT,
                                        request)
                                .handle((_, failure) -> failure == null));
            }
        }
        answers.values().removeIf(answer -> !answer.join());
        if (!answers.isEmpty()) {
            throw new IllegalStateException(
                    "nodes of the cluster are still running: %s. It needs no recovery if a majority of each shard's replicas can start. Otherwise stop all its nodes first"
                            .formatted(answers.keySet()));
        }
    }

    private void checkShards(Placement old) throws IOException {
        var problems = new ArrayList<String>();
        var clones = new Clones(directory.node());
        var held = new ArrayList<SlotRange>();
        for (int index = 0; index < old.replicas().size(); index++) {
            int slot = old.slots(index).first();
            if (isAbandoned(old.shard(index))) {
                continue;
            }
            clones.moveTo(Clones.Name.of(old, index), directory.shard(old.shard(index)));
            if (!hasStore(old, index) && held.stream().anyMatch(slots -> slots.contains(slot))) {
                // Replaying the parent shard's log may still apply the split that creates this
                // store.
                continue;
            }
            try (ReplicaStore store = open(old, index)) {
                held.add(store.applied().slots());
            } catch (UnusableException e) {
                problems.add(
                        "shard %s: %s (it was assigned to %s)"
                                .formatted(
                                        index,
                                        e.getMessage(),
                                        String.join(
                                                ", ",
                                                old.replicas().get(index).stream()
                                                        .map(old::name)
                                                        .toList())));
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalStateException(
                    "cannot recover %s yet; %s. For each of these shards, copy the directory shards/N from a stopped surviving node, or move a restored backup to shards/N/store. To start a shard empty, leave only a file shards/N/%s"
                            .formatted(directory.root(), String.join("; ", problems), ABANDONED));
        }
    }

    private boolean isAbandoned(ShardId shard) {
        ShardDirectory files = directory.shard(shard);
        return Files.exists(files.root().resolve(ABANDONED)) && !Files.exists(files.store());
    }

    private boolean hasStore(Placement placement, int index) {
        return Files.exists(directory.shard(placement.shard(index)).store());
    }

    /**
     * Returns the files of the Raft group that a store names, within a shard's directory. If the
     * store is a copy of the parent shard, it names the parent's group, and these files do not
     * exist.
     */
    private RaftDirectory raftOf(ReplicaStore store, ShardId shard) {
        return new RaftDirectory(directory.shard(shard).raft().root(), store.applied().shard());
    }

    private ReplicaStore open(Placement placement, int index)
            throws IOException, UnusableException {
        ShardId shard = placement.shard(index);
        Path path = directory.shard(shard).store();
        ReplicaStore store =
                ReplicaStore.openIf(
                        path,
                        applied ->
                                applied.shard().cluster().equals(shard.cluster())
                                        && applied.slots().contains(placement.slots(index).first()),
                        node.storeOptions().apply(path));
        RaftDirectory raft = raftOf(store, shard);
        if (raft.exists() && store.applied().index() < raft.indexMin()) {
            store.close();
            throw new UnusableException("the store is older than the start of the Raft log");
        }
        return store;
    }

    /**
     * Applies each shard's Raft log to its store. Returns the newest placement, since the replay
     * may reveal placement changes and splits that {@code old} lacks.
     */
    private Placement replayAll(Placement old) throws IOException {
        Placement newest = old;
        var clones = new Clones(directory.node());
        for (int index = 0; index < newest.replicas().size(); index++) {
            ShardId shard = newest.shard(index);
            if (isAbandoned(shard)) {
                warn(shard + ": abandoned; it starts empty");
                continue;
            }
            clones.moveTo(Clones.Name.of(newest, index), directory.shard(shard));
            try (ReplicaStore store = open(newest, index)) {
                LogReplay.run(store, raftOf(store, shard), clones);
                Placement stored = ReplicaStore.placement(store.store());
                newest = stored != null && stored.version() > newest.version() ? stored : newest;
                var planner = new Planner(newest, _ -> true);
                planner.recordSplit(index, store.applied().slots().last(), null);
                newest = planner.result();

            } catch (UnusableException e) {
                throw new IllegalStateException(
                        shard
                                + ": "
                                + e.getMessage()
                                + ". If this node missed the split that created this shard, copy the directory shards/N from a stopped surviving node. Otherwise move a restored backup to shards/N/store, or a 'logkv checkpoint' of the parent shard's store, which lacks all writes since the split",
                        e);
            }
            crashPoint.run();
        }
        return newest;
    }

    private static void warn(String message) {
        Problems.LOG.log(Level.WARNING, message);
    }
}
