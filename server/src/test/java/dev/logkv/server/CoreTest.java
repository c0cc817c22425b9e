package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.server.acl.UserSource;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Permission;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.connection.Transport;
import dev.logkv.server.control.Backups;
import dev.logkv.server.control.Compactions;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.lane.LocalBackend;
import dev.logkv.server.measure.Histogram;
import dev.logkv.server.measure.Latencies;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.node.Node;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.storage.StoreCommitter;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests rounds whose commit or handler fails or is delayed, with transports in memory. */
@Timeout(60)
class CoreTest {
    private static final String FAILURE =
            "-ERR internal error: java.lang.IllegalStateException: injected\r\n";

    private final LogKV store = LogKV.inMemory();
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final FaultyCommitter committer = new FaultyCommitter();
    private final Node node =
            Node.create(
                    loop,
                    null,
                    null,
                    Limits.of(10, 64 << 20, Long.MAX_VALUE, 0),
                    ServerOptions.defaults().newDiskBound(),
                    InstantSource.system(),
                    UserSource.OPEN);
    private final Core core = new Core(node, new LocalBackend(store, committer), null);
    private final Latencies latencies = node.statistics().measureLatencies(System::nanoTime);

    static void declareCommands(Core core) {
        Commands.declare(
                core,
                new Deployment(
                        core.stores(),
                        core.node().diskBound(),
                        null,
                        null,
                        Durability.BUFFERED,
                        () -> new InetSocketAddress(0),
                        1,
                        Map.of(),
                        new Compactions(core.stores(), null),
                        new Backups(null, core.stores(), null),
                        null));
    }

    @BeforeEach
    void start() {
        declareCommands(core);
        Command set = core.commands().find(new byte[][] {Text.bytes("set")});
        core.commands()
                .group(Group.STRING)
                .grow("setandfail", 3, "key value")
                .key(Permission.WRITE)
                .ordinary()
                .runs(call -> {
                    set.run(call);
                    throw new InternalError("injected");
                });
        core.start();
    }

    @AfterEach
    void stop() {
        core.stop().join();
        loop.close();
        store.close();
    }

    @Test
    void handler_throwsAnError_isUndoneAndTheClientContinues() throws Exception {
        assertThat(new Peer().exchange("SETANDFAIL k v", "GET k"))
                .isEqualTo("-ERR internal error: java.lang.InternalError: injected\r\n$-1\r\n");
    }

    @Test
    void commit_throws_failsDependentRepliesAndTheNextRoundRuns() throws Exception {
        var peer = new Peer();
        committer.failNext();
        assertThat(peer.exchange("SET k v", "PING", "CLIENT REPLY SKIP", "SET k w", "GET k"))
                .isEqualTo(FAILURE + "+PONG\r\n" + FAILURE);
        assertThat(peer.exchange("GET k")).isEqualTo("$-1\r\n");
        assertThat(node.statistics().get(Counter.FAILED_COMMITS)).isEqualTo(1);
    }

    @Test
    void commit_exhaustsTheHeap_doesNotClaimThatNothingChanged() throws Exception {
        committer.next = () -> CompletableFuture.failedFuture(new OutOfMemoryError("injected"));
        assertThat(new Peer().exchange("SET k v"))
                .isEqualTo(
                        "-OOM the server's heap is exhausted; the write may or may not have been stored\r\n");
    }

    @Test
    void commit_failureCannotBeReported_closesTheClientsAndTheNextRoundRuns() throws Exception {
        var writer = new Peer();
        committer.next = () -> CompletableFuture.failedFuture(new Unreportable());
        writer.send("SET k v");
        assertThat(writer.flushed.take()).isEqualTo("closed");
        assertThat(new Peer().exchange("GET k")).isEqualTo("$-1\r\n");
        assertThat(writer.flushed).isEmpty();
    }

    @Test
    void commit_fails_stillInvalidatesTrackedKeys() throws Exception {
        var cache = new Peer();
        cache.exchange("HELLO 3", "CLIENT TRACKING ON", "GET k");
        committer.failNext();
        assertThat(new Peer().exchange("SET k v")).isEqualTo(FAILURE);
        assertThat(cache.flushed.take()).isEqualTo(">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n");
    }

    @Test
    void stop_duringACommit_sendsItsRepliesAndThoseOfEndedWaits() throws Exception {
        var blocked = new Peer();
        blocked.exchange("PING", "BLPOP list 0");
        var writer = new Peer();
        var started = new CompletableFuture<Void>();
        var commit = new CompletableFuture<Void>();
        committer.next =
                () -> {
                    started.complete(null);
                    return commit;
                };
        writer.send("SET k v");
        started.join();
        loop.execute(() -> blocked.client.interrupt(null));
        CompletableFuture<Void> stopped = core.stop();
        CompletableFuture<List<String>> sentAtStop =
                stopped.thenApply(_ ->
                        Stream.concat(writer.flushed.stream(), blocked.flushed.stream()).toList());
        commit.complete(null);
        assertThat(sentAtStop.join()).containsExactly("+OK\r\n", "*-1\r\n");
    }

    @Test
    void latencies_ofRequestsThatWaitForACommit_includeIt() throws InterruptedException {
        var writer = new Peer();
        var reader = new Peer();
        var started = new CompletableFuture<Boolean>();
        var commit = new CompletableFuture<Void>();
        committer.next =
                () -> {
                    started.complete(true);
                    return commit;
                };
        writer.send("SET a 1", "SET b 2");
        started.join();
        reader.send("GET a");
        CompletableFuture.runAsync(() -> {}, loop).join();
        assertThat(LongStream.of(latencies.requests().counts()).sum()).isZero();

        commit.complete(null);
        writer.flushed.take();
        reader.flushed.take();

        long[] requests = latencies.requests().counts();
        long[] commits = latencies.commits().counts();
        assertThat(LongStream.of(requests).sum()).isEqualTo(3);
        assertThat(LongStream.of(commits).sum()).isEqualTo(1);
        assertThat(Histogram.quantile(requests, 0.5))
                .isGreaterThanOrEqualTo(Histogram.quantile(commits, 1));
    }

    /** Stands for a heap that is too full to build an error message. */
    private static final class Unreportable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw this;
        }
    }

    /** Lets a test replace the next commit that has writes. */
    private final class FaultyCommitter implements Committer {
        private final Committer real = new StoreCommitter(store, Durability.BUFFERED);
        volatile Supplier<CompletableFuture<Void>> next;

        void failNext() {
            next =
                    () -> {
                        throw new IllegalStateException("injected");
                    };
        }

        @Override
        public long bytesMax() {
            return real.bytesMax();
        }

        @Override
        public boolean hasRoomFor(long bytes) {
            return true;
        }

        @Override
        public CompletableFuture<Void> commit(Effects effects) {
            Supplier<CompletableFuture<Void>> replacement = next;
            if (replacement == null || effects.buckets().isEmpty()) {
                return real.commit(effects);
            }
            next = null;
            return replacement.get();
        }
    }

    /** A connection that collects the output of each round. */
    private final class Peer implements Transport {
        final BlockingQueue<String> flushed = new LinkedBlockingQueue<>();
        final Client client = CompletableFuture.supplyAsync(() -> core.connect(this), loop).join();
        private final StringBuilder output = new StringBuilder();

        void send(String... commands) {
            loop.execute(() -> client.received(Text.bytes(String.join("\r\n", commands) + "\r\n")));
        }

        String exchange(String... commands) throws InterruptedException {
            send(commands);
            return flushed.take();
        }

        @Override
        public void write(byte[] bytes, int from, int count) {
            output.append(Text.of(Arrays.copyOfRange(bytes, from, from + count)));
        }

        @Override
        public void flush() {
            flushed.add(output.toString());
            output.setLength(0);
        }

        @Override
        public void setReading(boolean reading) {}

        @Override
        public void close() {
            abort();
        }

        @Override
        public void abort() {
            client.closed();
            flushed.add("closed");
        }

        @Override
        public String remoteAddress() {
            return "peer:0";
        }

        @Override
        public String localAddress() {
            return "server:0";
        }

        @Override
        public boolean isInProcess() {
            return false;
        }
    }
}
