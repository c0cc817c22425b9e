package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.ChildJvm;
import dev.logkv.cli.Cli;
import dev.logkv.cli.Main;
import dev.logkv.cli.Ports;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts servers for a test, and stops them after it. */
public final class Servers implements AfterEachCallback {

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private Process last;

    public static Cli.Result migrate(Server source, Server target, Object... options) {
        Stream<Object> command = Stream.of("migrate", source.url(), target.url());
        return Cli.run(Stream.concat(command, Stream.of(options)).toArray());
    }

    public static void assertMigrates(Server source, Server target, Object... options) {
        Cli.Result result = migrate(source, target, options);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    public Server logkv() {
        return logkv(ServerOptions.builder());
    }

    Server logkv(ServerOptions.Builder options) {
        LogKVServer server =
                keep(LogKVServer.start(keep(LogKV.inMemory()), options.port(0).build()));
        return keep(new Server(server.address().getPort()));
    }

    public Server logkvWithoutScriptsOrJson() {
        return logkv(ServerOptions.builder().scripts(false).jsonType(false));
    }

    /** Starts a LogKV server in a child JVM. */
    Server logkvProcess(Path directory, List<String> flags) throws Exception {
        List<String> options = List.of("-Xmx512m", "--sun-misc-unsafe-memory-access=allow");
        int port = Ports.free();
        List<String> command =
                ChildJvm.command(System.getProperty("java.class.path"), Main.class, options);
        command.addAll(
                List.of(
                        "serve",
                        directory.resolve("node" + port).toString(),
                        "--port=" + port,
                        "--no-warm-up"));
        command.addAll(flags);
        return start(command, port);
    }

    /** Starts the nodes of a LogKV cluster in child JVMs. */
    List<Server> logkvCluster(Path directory, int nodeCount, int shards, String... more)
            throws Exception {
        List<Server> nodes = new ArrayList<>();
        while (nodes.size() < nodeCount) {
            List<String> flags = new ArrayList<>(List.of(more));
            flags.add("--raft-port=" + Ports.free());
            flags.addAll(
                    nodes.isEmpty()
                            ? List.of("--cluster-init", "--shards=" + shards)
                            : List.of("--join=127.0.0.1:" + nodes.getFirst().port));
            nodes.add(logkvProcess(directory, flags));
            await(() -> nodes.getLast().text("CLUSTER INFO").contains("cluster_state:ok"));
        }
        return nodes;
    }

    /** Starts the {@code redis-server} on the path, or the program that a property names. */
    Server redis(Path directory, String... options) throws Exception {
        return program(redisProgram(), directory, options);
    }

    /** Starts a Redis or Valkey by the name of its program. */
    Server program(String name, Path directory, String... options) throws Exception {
        int port = Ports.free();
        var command = new ArrayList<>(List.of(name));
        command.addAll(List.of("--bind", "127.0.0.1", "--port", "" + port, "--save", ""));
        command.addAll(List.of("--dir", Files.createTempDirectory(directory, "redis").toString()));
        command.addAll(List.of(options));
        return start(command, port);
    }

    /** Starts a replica, and waits until it is linked to its master, which pings it each second. */
    Server redisReplica(Path directory, Server master) throws Exception {
        master.run(
                "CONFIG SET repl-diskless-sync-delay 0", "CONFIG SET repl-ping-replica-period 1");
        Server replica = redis(directory, "--replicaof", "127.0.0.1", "" + master.port);
        await(() -> replica.text("INFO replication").contains("master_link_status:up"));
        return replica;
    }

    /** Starts a Sentinel, and waits until it watches a master. */
    void sentinel(Path directory, Server master) throws Exception {
        int port = Ports.free();
        String settings = "bind 127.0.0.1\nport %d\nsentinel monitor shop 127.0.0.1 %d 1\n";
        Path file =
                Files.writeString(
                        directory.resolve("sentinel.conf"),
                        String.format(Locale.ROOT, settings, port, master.port));
        start(List.of(redisProgram(), file.toString(), "--sentinel"), port);
        await(() -> master.text("CLIENT LIST TYPE pubsub").contains("sentinel"));
    }

    private static String redisProgram() {
        return System.getProperty("logkv.redis.server", "redis-server");
    }

    /** Starts a Redis Cluster of two masters. */
    List<Server> redisCluster(Path directory) throws Exception {
        String bus = "" + Ports.free();
        Server first = redis(directory, "--cluster-enabled", "yes", "--cluster-port", bus);
        Server second = redisNode(directory);
        first.run("CLUSTER ADDSLOTSRANGE 0 8000");
        second.run(
                "CLUSTER ADDSLOTSRANGE 8001 16383",
                "CLUSTER MEET 127.0.0.1 " + first.port + " " + bus);
        for (Server node : List.of(first, second)) {
            await(() -> node.text("CLUSTER INFO").contains("cluster_state:ok"));
        }
        return List.of(first, second);
    }

    /** Adds a replica to a Redis Cluster, and waits until its master announces it. */
    Server redisClusterReplica(Path directory, Server master) throws Exception {
        Server replica = redisNode(directory);
        Object bus = Server.pairs(master.call("CONFIG", "GET", "cluster-port")).get("cluster-port");
        master.run(
                "CONFIG SET repl-diskless-sync-delay 0", "CONFIG SET repl-ping-replica-period 1");
        replica.run("CLUSTER MEET 127.0.0.1 " + master.port + " " + bus);
        await(() -> replica.text("CLUSTER REPLICATE " + master.text("CLUSTER MYID")).equals("OK"));
        await(() -> master.text("CLUSTER SLOTS").contains(replica.text("CLUSTER MYID")));
        return replica;
    }

    private Server redisNode(Path directory) throws Exception {
        return redis(directory, "--cluster-enabled", "yes", "--cluster-port", "" + Ports.free());
    }

    /** Returns a server behind a proxy, which runs an action before it first forwards a text. */
    public Server intercept(Server server, String text, Runnable action) throws IOException {
        return new Server(keep(new Proxy(server.port, text, action, false)).port());
    }

    /** Returns a server behind a proxy, which once withholds the replies to a text and hangs up. */
    public Server dropReply(Server server, String text) throws IOException {
        return new Server(keep(new Proxy(server.port, text, () -> {}, true)).port());
    }

    /** Returns the process that was started last. */
    Process last() {
        return last;
    }

    private Server start(List<String> command, int port) throws Exception {
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        last = process;
        started.push(() -> process.destroyForcibly().waitFor());
        Server server = keep(new Server(port));
        await(() -> {
            assertThat(process.isAlive()).as("%s is running", command).isTrue();
            try {
                return server.text("PING").equals("PONG");
            } catch (UncheckedIOException _) {
                return false;
            }
        });
        return server;
    }

    /** Polls a condition of another process. The test's timeout ends the wait. */
    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    public <T extends AutoCloseable> T keep(T resource) {
        started.push(resource);
        return resource;
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }
}
