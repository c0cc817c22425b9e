package dev.logkv.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A server for each test, on a {@link FakeCluster}, with a clock that only the test advances. Of
 * three shards, the key {@code b} is in the first, {@code c} in the second and {@code a} in the
 * third.
 */
public final class TestNode implements BeforeEachCallback, AfterEachCallback {
    private final int shards;
    private final AtomicLong millis = new AtomicLong(TestServer.START_MILLIS);
    private final List<RespClient> clients = new ArrayList<>();
    private FakeCluster cluster;
    private LogKVServer server;

    public TestNode(int shards) {
        this.shards = shards;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start(shards, _ -> {});
    }

    @Override
    public void afterEach(ExtensionContext context) {
        clients.forEach(RespClient::close);
        clients.clear();
        server.close();
    }

    /** Replaces the server with one on a new cluster. */
    public void restart(int newShards, Consumer<ServerOptions.Builder> settings) {
        afterEach(null);
        start(newShards, settings);
    }

    public FakeCluster cluster() {
        return cluster;
    }

    public FakeReplica replica(int shard) {
        return cluster.replica(shard);
    }

    public LogKVServer server() {
        return server;
    }

    /** Returns the default connection. */
    public RespClient client() {
        return clients.getFirst();
    }

    public RespClient connect() {
        clients.add(new RespClient(server.address()));
        return clients.getLast();
    }

    /** Runs commands on the default connection, and returns the last reply. */
    public String run(String... commands) {
        return Stream.of(commands).map(client()::run).toList().getLast();
    }

    public void expect(String command, String reply) {
        assertThat(run(command)).as(command).isEqualTo(reply);
    }

    /** Sends a pipeline on a new connection, without reading its replies. */
    public RespClient send(String... commands) {
        RespClient client = connect();
        Stream.of(commands).forEach(command -> client.send((Object[]) command.split(" ")));
        client.flush();
        return client;
    }

    /** Waits until a number of clients wait, for a key or a leader. */
    public void awaitWaiting(int count) {
        client().runUntil("INFO clients", info -> info.contains("blocked_clients:" + count));
    }

    public void advance(long deltaMillis) {
        millis.addAndGet(deltaMillis);
    }

    private void start(int count, Consumer<ServerOptions.Builder> settings) {
        cluster = new FakeCluster(count);
        ServerOptions.Builder options =
                ServerOptions.builder().port(0).ioThreads(TestServer.IO_THREADS).shardThreads(3);
        settings.accept(options.clock(() -> Instant.ofEpochMilli(millis.get())));
        server = cluster.serve(options.build());
        connect();
    }
}
