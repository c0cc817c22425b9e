package dev.logkv.server.testing;

import dev.logkv.server.DecoratedServer;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Cluster.Publication;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * One node's part of a cluster of three, in memory. At first this node, {@link #SELF}, leads all
 * shards. The members' client ports are 7000, 7001 and 7002.
 */
public class FakeCluster implements Cluster {
    public static final String SELF = "a".repeat(40);
    public static final String OTHER = "b".repeat(40);
    public static final String THIRD = "c".repeat(40);
    private static final List<String> IDS = List.of(SELF, OTHER, THIRD);

    private final List<FakeReplica> replicas;
    private final String[] leaders;
    private final Map<String, String> settings = new ConcurrentHashMap<>();
    private final List<Publication> published = new CopyOnWriteArrayList<>();
    private volatile Topology topology;
    private int formatMax = Layout.EXTENDED_SEARCH_VERSION;
    private volatile Observer observer;
    private volatile boolean closed;

    public FakeCluster(int shards) {
        replicas = IntStream.range(0, shards).mapToObj(FakeReplica::new).toList();
        leaders = new String[shards];
        Arrays.fill(leaders, SELF);
        topology = describe(1);
    }

    /** Starts a server, which closes this cluster. */
    public LogKVServer serve(ServerOptions options) {
        return DecoratedServer.start(this, options);
    }

    public FakeReplica replica(int shard) {
        return replicas.get(shard);
    }

    /** Changes a shard's leader; null starts an election. */
    public synchronized void setLeader(int shard, String id) {
        leaders[shard] = id;
        replica(shard).setLeading(SELF.equals(id));
        setTopology(describe(topology.version() + 1));
    }

    /** Replaces the topology, until the next change of a leader or a setting. */
    public void setTopology(Topology next) {
        topology = next;
        if (observer != null) {
            observer.topologyChanged();
        }
    }

    public Observer observer() {
        return observer;
    }

    /** Returns what was sent to the other nodes. */
    public List<Publication> published() {
        return published;
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public void start(Observer newObserver) {
        observer = newObserver;
        replicas.forEach(observer::attach);
    }

    @Override
    public Topology topology() {
        return topology;
    }

    @Override
    public void publish(Publication publication) {
        published.add(publication);
    }

    @Override
    public synchronized CompletableFuture<Void> configure(String name, String value) {
        settings.put(name, value);
        setTopology(describe(topology.version() + 1));
        return CompletableFuture.completedFuture(null);
    }

    /** Sets the newest format that all members support. */
    public synchronized void setFormatMax(int format) {
        formatMax = format;
    }

    @Override
    public synchronized CompletableFuture<Void> raiseFormat(int format) {
        return formatMax < format
                ? CompletableFuture.failedFuture(new IllegalStateException("not upgraded"))
                : configure(Topology.FORMAT, Integer.toString(format));
    }

    @Override
    public CompletableFuture<Void> remove(String memberId) {
        return IDS.contains(memberId)
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new IllegalStateException("no such member"));
    }

    @Override
    public CompletableFuture<Optional<String>> rebalance() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletableFuture<List<Digest>> digests() {
        return CompletableFuture.completedFuture(
                replicas.stream().map(replica -> new Digest(replica.shard(), 1, "00")).toList());
    }

    @Override
    public void handOver() {
        replicas.forEach(replica -> setLeader(replica.shard(), OTHER));
    }

    @Override
    public void close() {
        closed = true;
        replicas.forEach(replica -> replica.store().close());
    }

    private Topology describe(long version) {
        return new Topology(
                new UUID(1, 2),
                version,
                SELF,
                IntStream.range(0, IDS.size()).mapToObj(FakeCluster::member).toList(),
                IntStream.range(0, leaders.length).mapToObj(this::shard).toList(),
                Map.copyOf(settings));
    }

    private static Topology.Member member(int index) {
        var address = new NodeAddress("127.0.0.1", 7000 + index, 17_000 + index);
        return new Topology.Member(
                IDS.get(index), address, true, false, 1L << 30, 0, "", false, 0, List.of());
    }

    private Topology.Shard shard(int index) {
        return new Topology.Shard(
                index,
                Topology.firstSlot(index, leaders.length),
                Topology.firstSlot(index + 1, leaders.length) - 1,
                1,
                leaders[index],
                IDS,
                IDS.stream().map(id -> copy(id, id.equals(leaders[index]))).toList(),
                true,
                Topology.Shard.NO_SPLIT);
    }

    private static Topology.Copy copy(String id, boolean leads) {
        return new Topology.Copy(
                id,
                leads ? Topology.Role.LEADER : Topology.Role.FOLLOWER,
                1,
                0,
                0,
                0,
                true,
                BackupState.UNKNOWN);
    }

    @Override
    public void reportBackups(IntFunction<BackupState> states) {}

    @Override
    public CompletableFuture<Void> cancelRemoval(String memberId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> moveLeader(int shard, String memberId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Optional<String>> split(int shards) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> recover(int shard, String memberId) {
        throw new UnsupportedOperationException();
    }
}
