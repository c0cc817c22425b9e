package dev.logkv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Write;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Several {@link TestNode}s. */
public final class TestCluster implements AutoCloseable {
    public final List<TestNode> nodes = new ArrayList<>();

    private final Path root;

    /** Founds a cluster in the directory {@code 0}, which may have a store. */
    public TestCluster(Path root, int shards) {
        this.root = root;
        nodes.add(new TestNode(root.resolve("0")).start(new NodeSettings.Found(shards)));
    }

    public TestCluster grow(int count) {
        for (int i = 0; i < count; i++) {
            nodes.add(
                    new TestNode(root.resolve(Integer.toString(nodes.size())))
                            .join(running().getFirst()));
        }
        awaitSettled();
        return this;
    }

    public List<TestNode> running() {
        return nodes.stream().filter(TestNode::isRunning).toList();
    }

    /** Waits until all running nodes see the newest placement in effect. */
    void awaitSettled() {
        await(() ->
                running().stream()
                                        .map(node -> node.cluster().topology().version())
                                        .distinct()
                                        .count()
                                == 1
                        && running().stream()
                                .allMatch(node ->
                                        node.cluster().topology().shards().stream()
                                                .allMatch(Topology.Shard::isSettled)));
    }

    /** Commits effects on the leader, and returns that. */
    public TestNode commit(int shard, Effects effects) {
        var leader = new AtomicReference<TestNode>();
        await(() -> {
            running().stream()
                    .filter(node -> node.tryCommit(shard, effects))
                    .findFirst()
                    .ifPresent(leader::set);
            return leader.get() != null;
        });
        return leader.get();
    }

    public TestNode put(int shard, String key, String value) {
        return commit(shard, TestNode.put(key, TestNode.bytes(value), Write.NO_DEADLINE));
    }

    public TestNode leader(int shard) {
        return commit(shard, new Effects(List.of(), 0, false, true));
    }

    List<TestNode> followers(int shard) {
        TestNode leader = leader(shard);
        return running().stream().filter(node -> node != leader).toList();
    }

    /** Waits until all running nodes have applied the same entries, and compares their data. */
    public void assertConverges(int shard) {
        leader(shard);
        await(() ->
                running().stream()
                                .map(node -> node.shard(shard))
                                .map(replica ->
                                        replica == null
                                                ? -2
                                                : replica.replicaStore().applied().accepted())
                                .distinct()
                                .count()
                        == 1);
        assertThat(
                        running().stream()
                                .map(node -> node.shard(shard).replicaStore().digest())
                                .distinct())
                .hasSize(1);
    }

    /** Waits for a condition, and fails if a node does meanwhile. */
    public void await(BooleanSupplier condition) {
        TestNode.await(() -> {
            running()
                    .forEach(node -> assertThat(node.ended.getNow("removed")).isEqualTo("removed"));
            return condition.getAsBoolean();
        });
    }

    @Override
    public void close() {
        TestNode.closeAll(nodes);
    }
}
