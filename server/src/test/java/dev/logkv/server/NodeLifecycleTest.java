package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how the server of a cluster's node starts and ends. */
@Timeout(60)
@Tag("slow")
@Tag("portable")
class NodeLifecycleTest {

    @RegisterExtension final TestNode node = new TestNode(3);

    @Test
    void close_redirectsTheClientsAndThenClosesTheCluster() {
        RespClient blocked = node.send("BLPOP b 0");
        node.awaitWaiting(1);

        node.server().close();

        assertThat(blocked.read()).isEqualTo("-MOVED 3300 127.0.0.1:7001");
        assertThat(node.cluster().isClosed()).isTrue();
        assertThat(node.cluster().observer().detach(node.replica(0))).isCompleted();
    }

    @Test
    void awaitClose_whenTheNodeFails_throwsTheCause() {
        var cause = new IllegalStateException("the log is unwritable");
        node.cluster().observer().failed(cause);
        assertThatThrownBy(node.server()::awaitClose).isSameAs(cause);
    }

    @Test
    void eventLoop_runsOutOfMemory_tellsTheClientsAndEndsTheNode() {
        var isFull = new AtomicBoolean();
        InstantSource clock =
                () -> {
                    if (isFull.getAndSet(false)) {
                        throw new OutOfMemoryError("Java heap space");
                    }
                    return Instant.now();
                };
        node.restart(1, options -> options.clock(clock));
        RespClient blocked = node.send("BLPOP b 0");
        node.awaitWaiting(1);

        isFull.set(true);

        assertThat(blocked.read()).startsWith("-OOM the server's heap is exhausted");
        assertThatThrownBy(node.server()::awaitClose).hasMessageContaining("run out of memory");
        node.server().close();
        assertThat(node.cluster().isClosed()).isTrue();
    }

    @Test
    void shutdown_afterASave_handsTheShardsOver() {
        node.restart(1, options -> options.shutdownCommand(true));
        node.expect("SAVE", "+OK");
        node.expect("WAITAOF 1 1 0", "[:1, :1]");
        RespClient client = node.send("SHUTDOWN");
        node.server().awaitClose();
        node.server().close();

        assertThat(client.read()).isEqualTo("closed");
        assertThat(node.cluster().topology().shardOf(0).leader()).isEqualTo(FakeCluster.OTHER);
    }

    @Test
    void awaitClose_whenTheNodeIsRemoved_returns() {
        node.cluster().observer().removed();
        node.server().awaitClose();
        assertThat(node.cluster().isClosed()).isFalse();
    }

    @Test
    void start_onABusyPort_closesTheCluster() {
        var cluster = new FakeCluster(1);
        ServerOptions options =
                ServerOptions.builder().port(node.server().address().getPort()).build();
        assertThatThrownBy(() -> cluster.serve(options)).isInstanceOf(UncheckedIOException.class);
        assertThat(cluster.isClosed()).isTrue();
    }

    @Test
    void host_executesCommandsButGetsNoStore() {
        node.server().execute("SET", "a", "1");
        node.expect("GET a", "1");
        assertThatThrownBy(node.server()::store).hasMessageContaining("a store per shard");
    }

    @Test
    void prepareShard_withKeysInAnotherDatabase_keepsThem() {
        try (LogKV store = LogKV.inMemory()) {
            fill(store, "SELECT 3", "SET k v");
            long sequence = store.stats().sequence();
            LogKVServer.shardPreparer().accept(store);
            assertThat(store.stats().sequence()).isEqualTo(sequence);
        }
    }

    @Test
    void prepareShard_withLargeValues_warnsOnceWithExamples() {
        var warnings = new ArrayList<String>();
        Logger logger = Logger.getLogger(ShardPreparation.class.getName());
        logger.setFilter(entry -> !warnings.add(entry.getMessage()));
        try (LogKV store = LogKV.inMemory()) {
            fill(store, "SETRANGE large 40000000 v", "SET small v");
            store.bucket("files").put(Text.bytes("video"), new byte[32 << 20]);

            Consumer<LogKV> preparer = LogKVServer.shardPreparer();
            preparer.accept(store);
            preparer.accept(store);
        } finally {
            logger.setFilter(null);
        }
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("(1 found, such as", "'video' in the bucket 'files'");
    }

    private static void fill(LogKV store, String... commands) {
        try (LogKVServer server =
                        LogKVServer.start(store, ServerOptions.builder().port(0).build());
                Session session = server.session()) {
            Stream.of(commands).forEach(command -> session.execute(command.split(" ")));
        }
    }
}
