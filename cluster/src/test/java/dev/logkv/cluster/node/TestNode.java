package dev.logkv.cluster.node;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.replica.ShardDirectory;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Write;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node in this JVM, without a server. It commits puts to the bucket {@link #BUCKET}. */
public final class TestNode implements Cluster.Observer, AutoCloseable {
    public static final String BUCKET = "data";

    private static final Logger RATIS = Logger.getLogger("org.apache.ratis");

    /** Below the ephemeral range, so that a restarted node gets its port back. */
    private static final AtomicInteger PORTS =
            new AtomicInteger(20_000 + (int) (ProcessHandle.current().pid() % 200) * 50);

    static {
        RATIS.setLevel(java.util.logging.Level.OFF);
    }

    final Path directory;
    public final NodeAddress address;
    final AtomicLong clockOffsetMillis = new AtomicLong();
    final List<Cluster.Publication> publications = new CopyOnWriteArrayList<>();
    public final CompletableFuture<String> ended = new CompletableFuture<>();

    public NodeSettings.@Nullable Credentials credentials;
    private final Map<Integer, Replica> replicas = new ConcurrentHashMap<>();
    boolean authenticatesClients;
    NodeSettings.Policy policy = NodeSettings.Policy.DEFAULT;
    Consumer<LogKV> preparer = _ -> {};
    private volatile @Nullable Cluster cluster;

    /** What {@link #skip} has added to both clocks. The nodes of a cluster share it. */
    private volatile AtomicLong skippedMillis = new AtomicLong();

    public TestNode(Path directory) {
        this.directory = directory;
        int port = freePort();
        address = new NodeAddress("127.0.0.1", port + 10_000, port);
    }

    /** Returns when a condition holds. The watchdog ends a test in which it never does. */
    public static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    /** Closes nodes at the same time, since each waits up to a second for Ratis's log worker. */
    public static void closeAll(List<TestNode> nodes) {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(node::close, Thread.ofPlatform()::start))
                .toList()
                .forEach(CompletableFuture::join);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static Effects put(String key, byte[] value, long deadline) {
        var write = new Write(bytes(key), value, deadline, 0);
        return new Effects(
                List.of(new Effects.Changes(BUCKET, List.of(), List.of(write))),
                write.bytes(),
                true,
                true);
    }

    public TestNode start(NodeSettings.Start start) {
        cluster = NodeOpener.open(settings(start), this::nanos);
        cluster.start(this);
        return this;
    }

    NodeSettings settings(NodeSettings.Start start) {
        return new NodeSettings(
                directory,
                start,
                InetAddress.getLoopbackAddress(),
                address,
                credentials,
                _ -> Options.builder().segmentBytes(1 << 20),
                32 << 20,
                () -> Instant.ofEpochMilli(millis()),
                preparer,
                address.raftPort(),
                policy,
                authenticatesClients);
    }

    TestNode join(TestNode member) {
        skippedMillis = member.skippedMillis;
        return start(new NodeSettings.Join(member.address::forNodes));
    }

    public TestNode restart() {
        return start(new NodeSettings.Restart());
    }

    boolean isRunning() {
        return cluster != null;
    }

    ClusterNode cluster() {
        return (ClusterNode) Objects.requireNonNull(cluster);
    }

    public String id() {
        return view().id();
    }

    public ClusterView view() {
        return cluster().view();
    }

    public Peers peers() {
        return cluster().peers();
    }

    /** Returns the running replica of a shard, with more than the server sees of it. */
    public ShardReplica shard(int index) {
        return cluster().replica(index);
    }

    public ShardDirectory files(int shard) {
        return new ShardDirectory(shardPath(shard, ""), view().placement().shard(shard));
    }

    /** Assigns the shards to a member named "other" too, which never runs. */
    public void assignOther() {
        var planner = new Planner(view().placement(), _ -> true);
        planner.join("other", new TestNode(directory).address, "");
        cluster().applyPlacement(planner.result());
    }

    /** Removes a member, and waits until that is committed. */
    public void remove(TestNode member) {
        cluster().remove(member.id()).join();
    }

    /** Lets time pass at once, on all nodes of the cluster. Ratis's own timeouts do not notice. */
    public void skip(Duration time) {
        skippedMillis.addAndGet(time.toMillis());
    }

    public long nanos() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(skippedMillis.get());
    }

    public long millis() {
        return System.currentTimeMillis() + skippedMillis.get() + clockOffsetMillis.get();
    }

    @Nullable Replica replica(int shard) {
        return replicas.get(shard);
    }

    /** Commits effects if this node leads. Returns whether they were acknowledged. */
    public boolean tryCommit(int shard, Effects effects) {
        Replica replica = replica(shard);
        return replica != null
                && replica.beginRound(millis()) != null
                && replica.commit(effects).handle((_, failure) -> failure == null).join();
    }

    /** Commits the split of a shard that this node leads. */
    void split(int shard) {
        ShardReplica replica = shard(shard);
        Objects.requireNonNull(replica.beginRound(millis()));
        replica.splitting().splitWithRound(replica.slots().upperHalf(), List.of());
        replica.commit(new Effects(List.of(), 0, false, true)).join();
    }

    /** Reads the local store. */
    public byte @Nullable [] get(int shard, String key) {
        Bucket bucket = Objects.requireNonNull(replica(shard)).store().findBucket(BUCKET);
        return bucket == null ? null : bucket.get(bytes(key));
    }

    Path shardPath(int shard, String name) {
        return directory.resolve("shards").resolve(Integer.toString(shard)).resolve(name);
    }

    /** Flushes a running store, and corrupts the large value that has a text. */
    void corrupt(int shard, String text) throws IOException {
        Objects.requireNonNull(replica(shard)).store().flush();
        try (var files = Files.newDirectoryStream(shardPath(shard, "store"), "0*")) {
            for (Path file : files) {
                int offset = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
                if (offset >= 0) {
                    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
                        out.seek(offset);
                        out.write(0);
                    }
                }
            }
        }
    }

    public Path openSegment(int shard) throws IOException {
        try (Stream<Path> files = Files.walk(shardPath(shard, "raft"))) {
            return files.filter(file -> file.toString().contains("log_inprogress_"))
                    .findAny()
                    .orElseThrow();
        }
    }

    @Override
    public void attach(Replica replica) {
        replicas.put(replica.shard(), replica);
    }

    @Override
    public CompletableFuture<@Nullable Void> detach(Replica replica) {
        replicas.remove(replica.shard());
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void topologyChanged() {}

    @Override
    public void received(Cluster.Publication publication) {
        publications.add(publication);
    }

    @Override
    public void removed() {
        ended.complete("removed");
    }

    @Override
    public void failed(RuntimeException cause) {
        Problems.LOG.log(System.Logger.Level.ERROR, "a test node has failed", cause);
        ended.complete(cause.getMessage());
    }

    /** Stops without a handover. */
    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
            replicas.clear();
        }
    }

    private static int freePort() {
        while (true) {
            try (var socket =
                    new ServerSocket(
                            PORTS.getAndIncrement(), 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException _) {
                // Try the next.
            }
        }
    }

    @Override
    public String objectionToSplit() {
        return null;
    }
}
