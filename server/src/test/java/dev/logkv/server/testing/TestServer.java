package dev.logkv.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.build.ColdStore;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A server for each test, on an in-memory store and a free loopback port, with a clock that only
 * the test advances. The store's own expiry clock never advances, like that of an idle replica.
 * Register it as a field with {@code @RegisterExtension}.
 */
public final class TestServer implements BeforeEachCallback, AfterEachCallback {
    public static final long START_MILLIS = 1_800_000_000_000L;

    /**
     * The I/O threads of the tests' servers. The default does not depend on the machine, because
     * some tests rely on the order of requests on different connections.
     */
    public static final int IO_THREADS = Integer.getInteger("logkv.ioThreads", 1);

    private final AtomicLong millis = new AtomicLong(START_MILLIS);
    private final List<RespClient> clients = new ArrayList<>();
    private Consumer<ServerOptions.Builder> settings;
    private LogKV store;
    private LogKVServer server;
    private RespClient client;

    public TestServer() {
        this(_ -> {});
    }

    public TestServer(Consumer<ServerOptions.Builder> settings) {
        this.settings = settings;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        store = LogKV.inMemory(Options.builder().expiryClock(() -> Instant.EPOCH).build());
        start();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        stop();
        int cursors = store.stats().cursors();
        store.close();
        assertThat(cursors).as("open cursors").isZero();
    }

    /** Runs a command on the default connection; see {@link RespClient#run}. */
    public String run(String command) {
        return client.run(command);
    }

    /** Runs a command on the default connection and asserts its reply. */
    public void expect(String command, String reply) {
        assertThat(run(command)).as(command).isEqualTo(reply);
    }

    /** Returns the default connection. */
    public RespClient client() {
        return client;
    }

    /** Opens another connection, which is closed after the test. */
    public RespClient connect() {
        clients.add(new RespClient(server.address()));
        return clients.getLast();
    }

    /**
     * Sends a blocking command on a new connection, and returns the connection once the server has
     * run the command.
     */
    public RespClient block(String command) {
        RespClient blocked = connect();
        // Both arrive together, so they run in one round, whose replies are sent at its end.
        assertThat(blocked.send("PING").send((Object[]) command.split(" ")).read())
                .isEqualTo("+PONG");
        return blocked;
    }

    public void advance(long deltaMillis) {
        millis.addAndGet(deltaMillis);
    }

    /** Starts a new server on the same store. All connections are closed. */
    public void restart() {
        restart(settings);
    }

    /** Starts a new server on the same store, with other settings. */
    public void restart(Consumer<ServerOptions.Builder> newSettings) {
        stop();
        settings = newSettings;
        start();
    }

    public LogKVServer server() {
        return server;
    }

    public LogKV store() {
        return store;
    }

    /** Counts the elements of all large values, to show that none have leaked. */
    public long elements() {
        return entries("redis.elements") + entries("redis.scores");
    }

    /** Counts the entries of a bucket. */
    public long entries(String bucket) {
        long count = 0;
        try (Cursor cursor = store.bucket(bucket).scan(Range.all())) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    private void start() {
        ServerOptions.Builder options =
                ServerOptions.builder().port(0).clock(() -> Instant.ofEpochMilli(millis.get()));
        settings.accept(options.ioThreads(IO_THREADS));
        server = LogKVServer.start(ColdStore.ifEnabled(store), options.build());
        client = connect();
    }

    private void stop() {
        clients.forEach(RespClient::close);
        clients.clear();
        server.close();
    }
}
