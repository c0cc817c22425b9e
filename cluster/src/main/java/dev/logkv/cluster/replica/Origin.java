package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.base.UnusableException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.LogEntry;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.cluster.raft.Voter;
import dev.logkv.server.spi.SlotRange;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Initializes this node's replica in a Raft group that a split or a recovery has created. After a
 * split, the store comes from a {@linkplain Clones clone} of the parent shard. After a recovery, it
 * is the surviving replica's store. Only the shard's thread uses this class.
 *
 * <p>The group's initial voters create their own Raft files. That is safe only once: a voter that
 * created them again would forget its votes. A file outside the shard's directory therefore records
 * that the group has run on this node.
 */
final class Origin {
    private final ShardDirectory directory;
    private final ShardId shard;
    private final ShardResources resources;
    private final Clones clones;
    private final ClusterView view;
    private final int firstSlot;
    private final Clones.Name clone;
    private final Path started;

    Origin(ShardDirectory directory, ShardResources resources, ClusterView view) {
        this.directory = directory;
        this.resources = resources;
        this.view = view;
        shard = directory.shard();
        clones = resources.clones();
        clone = Clones.Name.of(view.placement(), shard.index());
        firstSlot = clone.firstSlot();
        started = resources.node().resolve("started", shard.group().toString());
    }

    /**
     * Moves this node's old replica to the {@code superseded} directory, if the shard was recovered
     * from another node. The files are kept because they may contain writes that the recovery lost.
     */
    void setAsideSuperseded() throws IOException {
        if (isNew()
                && !isSurvivor()
                && !directory.raft().exists()
                && Files.exists(directory.raft().root())) {
            Path superseded = resources.node().resolve("superseded");
            Path target = superseded.resolve(shard.index() + "-" + UUID.randomUUID());
            DurableFiles.createDirectories(superseded);
            DurableFiles.move(directory.root(), target);
            Problems.LOG.log(
                    Level.WARNING,
                    shard
                            + " was recovered from another node. This node's former replica may contain writes that the recovery lost; it is kept in "
                            + target
                            + " until you delete it");
        }
    }

    /**
     * Returns whether this shard should wait for its clone, because the parent shard's replica on
     * this node may not have applied the split yet.
     */
    boolean awaitsClone() {
        // Check the parent before the clone. The parent creates the clone and then gives up the
        // slots, so it cannot appear finished while the clone is still missing.
        return clone.parentGeneration() >= 0
                && isNew()
                && resources.hasAncestor().test(shard.index())
                && !clones.has(clone);
    }

    /**
     * Returns whether this node is one of the first voters, and has never voted. It may then start
     * from any replica's snapshot, even if no leader can be elected without it.
     */
    boolean hasUnusedVote() {
        return isNew()
                && view.reports().copies(shard.index()).stream()
                        .anyMatch(copy -> copy.configuration().voters().contains(view.id()));
    }

    /**
     * Opens the store from a clone or the surviving replica, and creates the new group's Raft
     * files. Returns null if the replica must copy a snapshot from another node instead.
     */
    @Nullable ReplicaStore begin() throws IOException, UnusableException {

        if (!isNew() || !(clones.has(clone) || isSurvivor())) {
            return null;
        }
        LogEntry split = clones.moveTo(clone, directory);
        ReplicaStore store =
                ReplicaStore.openIf(
                        directory.store(),
                        applied ->
                                applied.shard().cluster().equals(shard.cluster())
                                        && applied.slots().contains(firstSlot),
                        resources.storeOptions().apply(directory));
        try {
            if (!store.applied().shard().equals(shard)) {
                if (split == null) {
                    recover(store);
                } else {
                    takeUpperHalf(store, split);
                }
            }
            directory.raft().create(Objects.requireNonNull(store.configuration()));
            return store;
        } catch (IOException | RuntimeException e) {
            try (store) {
                throw e;
            }
        }
    }

    /** Durably records that the new group has run on this node. Must be called before it starts. */
    void recordStart() throws IOException {
        if (isNew()) {
            DurableFiles.createDirectories(Objects.requireNonNull(started.getParent()));
            DurableFiles.write(started, new Encoder().toBytes());
        }
    }

    /**
     * Deletes the clones that are no longer needed: this shard's own clone, whether used or not,
     * and clones of its slots that an earlier generation of the group has left.
     */
    void discardClone() throws IOException {
        clones.discardIf(name ->
                name.firstSlot() == firstSlot
                        || (name.parentGeneration() < shard.generation()
                                && view.placement()
                                        .slots(shard.index())
                                        .contains(name.firstSlot())));
    }

    private void takeUpperHalf(ReplicaStore store, LogEntry logged) {
        var split = (Entry.Split) Entry.decode(Objects.requireNonNull(logged.data()));
        Applied parent = store.applied().accepting(logged, split.round().millis());
        // If the parent was recovered after the split, start as the only voter: the parent's other
        // voters have no usable clone.
        boolean isInherited = parent.shard().generation() != clone.parentGeneration();
        store.begin(
                parent.with(new SlotRange(firstSlot, parent.slots().last())).startOf(shard),
                isInherited ? alone() : store.configuration(),
                view.placement(),
                split);
    }

    private void recover(ReplicaStore store) throws IOException {
        LogReplay.run(
                store, new RaftDirectory(directory.raft().root(), store.applied().shard()), clones);
        Placement placement = view.placement();
        // Use the narrower slot range. The store may have missed a split, or applied a split that
        // the placement does not record.
        int lastSlot =
                Math.min(store.applied().slots().last(), placement.slots(shard.index()).last());
        if (lastSlot < placement.slots(shard.index()).last()) {
            clones.inherit(
                    new Clones.Name(lastSlot + 1, store.applied().shard().generation()),
                    shard.generation());
        }
        store.begin(
                store.applied().with(new SlotRange(firstSlot, lastSlot)).startOf(shard),
                alone(),
                placement,
                null);
    }

    private LogEntry alone() {
        return LogEntry.firstConfiguration(
                List.of(Voter.of(view.id(), resources.peers().self().address())));
    }

    private boolean isNew() {
        return shard.generation() != ShardId.FOUNDED && !Files.exists(started);
    }

    private boolean isSurvivor() {
        Placement placement = view.placement();
        return placement.shard(shard.index()).equals(shard)
                && view.id().equals(placement.survivor(shard.index()));
    }
}
