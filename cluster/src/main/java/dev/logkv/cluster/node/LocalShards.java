package dev.logkv.cluster.node;

import dev.logkv.Resources;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.raft.RaftHost;
import dev.logkv.cluster.replica.Clones;
import dev.logkv.cluster.replica.DiskShare;
import dev.logkv.cluster.replica.LocalShard;
import dev.logkv.cluster.replica.ReplicaListener;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.cluster.replica.ShardResources;
import dev.logkv.cluster.replica.TermCheck;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shards of which this node has a replica. Only the node's tick thread adds or removes shards.
 */
final class LocalShards {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final NodeDirectory directory;
    private final ClusterView view;
    private final NodeClock clock;
    private final ReplicaListener listener;
    private final ShardResources resources;
    private final Map<Integer, LocalShard> shards = new ConcurrentHashMap<>();

    LocalShards(
            NodeSettings settings,
            NodeDirectory directory,
            ClusterView view,
            RaftHost raft,
            Peers peers,
            NodeClock clock,
            ReplicaListener listener)
            throws IOException {
        this.directory = directory;
        this.view = view;
        this.clock = clock;
        this.listener = listener;
        Resources stores = Resources.own(settings.memoryBytes());
        resources =
                new ShardResources(
                        raft,
                        peers,
                        files ->
                                settings.storeOptions()
                                        .apply(files.store())
                                        .resources(stores)
                                        .diskBytesMax(
                                                DiskShare.storeBytesMax(
                                                        settings,
                                                        view.placement()
                                                                .extent(files.shard().index()))),
                        settings.memoryBytes(),
                        new Semaphore(1),
                        settings.policy().electionTimeout(),
                        directory.node(),
                        new Clones(directory.node()),
                        this::hasAncestor,
                        new TermCheck(peers));
    }

    ShardResources resources() {
        return resources;
    }

    Collection<LocalShard> all() {
        return shards.values();
    }

    /** Returns the replica of a shard if it is running, or null. */
    @Nullable ShardReplica replica(int index) {
        LocalShard shard = shards.get(index);
        return shard == null ? null : shard.replica();
    }

    Stream<ShardReplica> replicas() {
        return shards.values().stream().flatMap(shard -> Stream.ofNullable(shard.replica()));
    }

    void awaitClose() throws InterruptedException {
        for (LocalShard shard : shards.values()) {
            if (!shard.awaitClose(CLOSE_TIMEOUT)) {
                throw new IllegalStateException(
                        "a replica has not stopped in " + CLOSE_TIMEOUT.toSeconds() + " seconds");
            }
        }
    }

    void startStored() {
        Placement placement = view.placement();
        for (int index = 0; index < placement.replicas().size(); index++) {
            if (placement.member(view.id()) != null
                    && Files.exists(directory.shard(placement.shard(index)).root())) {
                startShard(index);
            }
        }
    }

    /**
     * Starts the shards that are assigned to this node, and forgets stopped shards that are not.
     * Also starts a shard if a split has left a copy of its store here (see {@link Clones}),
     * because this node may then be a voter without being assigned.
     */
    void startAssigned(Placement placement, BooleanSupplier hasEnded) {
        for (int index = 0;
                index < placement.replicas().size() && !hasEnded.getAsBoolean();
                index++) {
            LocalShard former = shards.get(index);
            if (former != null && !former.hasEnded()) {
                continue;
            }
            if (placement.replicas().get(index).contains(view.id())
                    || resources.clones().has(Clones.Name.of(placement, index))
                    || (former != null && former.isSuperseded())) {
                startShard(index);
            } else {
                shards.remove(index);
            }
        }
    }

    private boolean hasAncestor(int shard) {
        int slot = view.placement().slots(shard).first();
        return IntStream.range(0, shard)
                .mapToObj(shards::get)
                .anyMatch(each -> each != null && each.mayHave(slot));
    }

    private void startShard(int index) {
        var shard =
                new LocalShard(
                        directory.shard(view.placement().shard(index)),
                        resources,
                        view,
                        clock,
                        listener);
        shard.start();
        shards.put(index, shard);
    }
}
