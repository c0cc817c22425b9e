package dev.logkv.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.ChildServer;
import dev.logkv.server.testing.ServerProgram;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A child server with a 256 MB heap, which exits at its first OutOfMemoryError, and a bystander: a
 * client that keeps incrementing a counter during a test and must get every reply.
 */
final class SmallHeapServer implements AutoCloseable {
    private static final String PASSWORD = "secret";
    private static final long BYSTANDER_INTERVAL_MILLIS = 5;

    private final ChildServer server;
    private final Queue<RespClient> clients = new ConcurrentLinkedQueue<>();
    private final int valueBytesMax;
    private CompletableFuture<Boolean> testEnded;
    private CompletableFuture<Void> bystander;

    SmallHeapServer(Path directory) throws IOException {
        server =
                new ChildServer(
                        ServerProgram.class,
                        List.of(
                                "-Xmx256m",
                                "-Dlogkv.ioThreads=" + TestServer.IO_THREADS,
                                "-XX:+ExitOnOutOfMemoryError",
                                "-Dio.netty.noUnsafe=true"),
                        directory.toString(),
                        PASSWORD);
        Matcher limit =
                Pattern.compile("must be at most ([\\d,]+)")
                        .matcher(connect().sendRaw("*1\r\n$999999999\r\n").read());
        assertThat(limit.find()).isTrue();
        valueBytesMax = Integer.parseInt(limit.group(1).replace(",", ""));
    }

    /** Empties the databases and starts the bystander. */
    void beginTest() {
        RespClient client = connect();
        assertThat(client.run("FLUSHALL")).isEqualTo("+OK");
        assertThat(client.run("SELECT 1")).isEqualTo("+OK");
        testEnded = new CompletableFuture<>();
        bystander = CompletableFuture.runAsync(() -> increment(client), Thread.ofPlatform()::start);
    }

    /** Checks that the bystander was served, and closes the test's connections. */
    void endTest() {
        testEnded.complete(true);
        try {
            bystander.join();
        } finally {
            clients.forEach(RespClient::close);
            clients.clear();
            assertThat(server.isAlive()).as("the server is alive").isTrue();
        }
    }

    /** Returns the limit for one argument. */
    int valueBytesMax() {
        return valueBytesMax;
    }

    int port() {
        return server.address().getPort();
    }

    String password() {
        return PASSWORD;
    }

    RespClient connect() {
        RespClient client = connectWithoutPassword();
        assertThat(client.call("AUTH", PASSWORD)).isEqualTo("+OK");
        return client;
    }

    RespClient connectWithoutPassword() {
        var client = new RespClient(server.address());
        clients.add(client);
        return client;
    }

    /** Returns the next reply, or {@code closed} however the server has ended the connection. */
    static String outcome(RespClient client) {
        try {
            return client.read();
        } catch (UncheckedIOException e) {
            assertThat(e.getCause()).isNotInstanceOf(SocketTimeoutException.class);
            return "closed";
        }
    }

    /** Runs tasks at the same time, and returns their results. */
    static <T> List<T> inParallel(int count, IntFunction<T> task) {
        try (var threads = Executors.newCachedThreadPool()) {
            return IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.supplyAsync(() -> task.apply(i), threads))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
        }
    }

    @Override
    public void close() {
        server.close();
    }

    private void increment(RespClient client) {
        boolean last = false;
        for (long count = 1; !last; count++) {
            last =
                    testEnded
                            .copy()
                            .completeOnTimeout(
                                    false, BYSTANDER_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)
                            .join();
            assertThat(client.run("INCR bystander")).isEqualTo(":" + count);
        }
    }
}
