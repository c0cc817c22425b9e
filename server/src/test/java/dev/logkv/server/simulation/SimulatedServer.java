package dev.logkv.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.build.ColdStore;
import dev.logkv.server.PortlessServer;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.lane.LocalBackend;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.storage.StoreCommitter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A standalone server in simulated time. Each round's commit takes a millisecond, and so does each
 * batch of disk reads. The same seed gives the same run, provided that only {@linkplain #download
 * one client} gets large replies.
 */
final class SimulatedServer implements AutoCloseable {
    private final SimulatedLoop loop = new SimulatedLoop();
    private final LogKV store = LogKV.inMemory();
    private final List<Peer> peers = new ArrayList<>();
    private final PortlessServer server;
    private @Nullable Peer downloader;
    private int threads;
    private long diskMillis = 1;
    private long commitMillis = 1;
    private boolean isStalled;
    private Runnable onCommit = () -> {};

    /**
     * Counts the threads that the server creates, and refuses those for disk reads. The event loop
     * then makes these reads itself, in a reproducible order. Their requests still park.
     */
    private final InheritableThreadLocal<Boolean> threadCreation =
            new InheritableThreadLocal<>() {
                @Override
                protected Boolean childValue(Boolean parents) {
                    if (StackWalker.getInstance()
                            .walk(frames ->
                                    frames.anyMatch(
                                            frame -> frame.getClassName().endsWith(".Loaders")))) {
                        throw new OutOfMemoryError("the simulation has no loader threads");
                    }
                    threads++;
                    return parents;
                }
            };

    /**
     * Starts a server.
     *
     * @param missShare the share of the reads that find their data on disk
     */
    SimulatedServer(long memoryBytes, double missShare, SplittableRandom random) {
        this(memoryBytes, () -> random.nextDouble() < missShare);
    }

    /** Starts a server that asks at each read whether its data is on disk. */
    SimulatedServer(long memoryBytes, BooleanSupplier misses) {
        threadCreation.set(true);
        LogKV cold = ColdStore.of(store, misses, () -> loop.delayNextTask(diskMillis));
        var committer = new SlowCommitter(new StoreCommitter(store, Durability.BUFFERED));
        server =
                new PortlessServer(
                        new LocalBackend(cold, committer),
                        loop,
                        memoryBytes,
                        () -> Instant.ofEpochMilli(loop.millis()));
        server.start();
    }

    SimulatedLoop loop() {
        return loop;
    }

    Statistics statistics() {
        return server.node().statistics();
    }

    void setDiskMillis(long millis) {
        diskMillis = millis;
    }

    void setCommitMillis(long millis) {
        commitMillis = millis;
    }

    void setStalled(boolean stalls) {
        isStalled = stalls;
    }

    /** Runs an action in each commit, on the committing thread. */
    void onCommit(Runnable action) {
        onCommit = action;
    }

    int threads() {
        return threads;
    }

    List<Peer> peers() {
        return peers;
    }

    Peer connect(long bytesPerSecond) {
        peers.add(new Peer(loop, server::connect, bytesPerSecond));
        return peers.getLast();
    }

    /** Connects the one client whose replies may be large enough for a thread to produce them. */
    Peer download(long bytesPerSecond) {
        Peer peer = connect(bytesPerSecond);
        downloader = peer;
        return peer;
    }

    /** Runs commands on a new connection, and returns the first line of each reply. */
    List<String> call(String... commands) {
        return call(List.of(commands));
    }

    List<String> call(List<String> commands) {
        var replies = new ArrayList<String>();
        Peer peer = connect(Peer.PROMPT);
        peer.send(commands, replies::addAll);
        runWhile(peer::awaitsReplies, 100 + commands.size());
        peer.disconnect();
        return replies;
    }

    void runFor(long millis) {
        long end = loop.millis() + millis;
        loop.after(millis, () -> {});
        runWhile(() -> loop.millis() < end, millis);
    }

    /** Runs while a condition holds, and checks after each task that the memory is bounded. */
    void runWhile(BooleanSupplier condition, long millisMax) {
        Clients clients = server.node().clients();
        for (long end = loop.millis() + millisMax; condition.getAsBoolean(); ) {
            loop.step();
            while (clients.hasLargeReplies()
                    && downloader != null
                    && downloader.awaitsReplies()
                    && downloader.unsentBytes() == 0) {
                loop.runForeignTask();
            }
            long unreadBytes = 0;
            for (Peer peer : peers) {
                unreadBytes += peer.isClosed() ? 0 : peer.unsentBytes();
            }
            if (unreadBytes > clients.limits().totalBytesMax() || loop.millis() > end) {
                throw new AssertionError(
                        unreadBytes
                                + " bytes are unread at "
                                + loop.millis()
                                + " ms; the deadline is "
                                + end);
            }
        }
    }

    /** Disconnects all clients, and checks that they have left nothing behind. */
    void checkReleased() {
        peers.forEach(Peer::disconnect);
        runFor(100);
        server.close();
        assertThat(server.node().clients().all()).isEmpty();
        assertThat(server.node().clients().bufferedBytes()).isZero();
        assertThat(statistics().get(Statistics.Gauge.BLOCKED_CLIENTS)).isZero();
        assertThat(statistics().get(Statistics.Gauge.PARKED_CLIENTS)).isZero();
        assertThat(store.stats().snapshots()).isZero();
    }

    @Override
    public void close() {
        threadCreation.remove();
        server.close();
        loop.shutdownNow();
        store.close();
    }

    /** Delays each commit, except at the start and on a shard thread, which block on theirs. */
    private final class SlowCommitter implements Committer {
        private final Committer real;
        private final Thread loopThread = Thread.currentThread();

        SlowCommitter(Committer real) {
            this.real = real;
        }

        @Override
        public long writeDelayMillis() {
            return isStalled ? 10 : 0;
        }

        @Override
        public long bytesMax() {
            return real.bytesMax();
        }

        @Override
        public boolean hasRoomFor(long bytes) {
            return real.hasRoomFor(bytes);
        }

        @Override
        public CompletableFuture<@Nullable Void> commit(Effects effects) {
            CompletableFuture<@Nullable Void> stored = real.commit(effects);
            onCommit.run();
            return loop.millis() == 0 || !Thread.currentThread().equals(loopThread)
                    ? stored
                    : stored.thenRunAsync(() -> {}, task -> loop.after(commitMillis, task));
        }
    }
}
