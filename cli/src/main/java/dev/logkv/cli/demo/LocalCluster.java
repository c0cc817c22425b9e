package dev.logkv.cli.demo;

import dev.logkv.cli.cluster.ClusterStatus;
import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.command.FreePorts;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.server.client.BlockingClient;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.spi.Topology.Copy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Three nodes in child processes, on free loopback ports. Closing it, or the exit of the JVM, kills
 * them. Thread-safe.
 */
final class LocalCluster implements AutoCloseable {

    static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final String HOST = "127.0.0.1";

    /**
     * Matches the JVM options that the nodes inherit from this process: those that the launcher
     * script sets for the server and for the Raft library, Ratis.
     */
    private static final Pattern INHERITED =
            Pattern.compile("--add-modules=.*|-Dio\\.netty\\..*|-Dorg\\.apache\\.ratis\\..*");

    private record Node(Process process, Path log) {}

    private final Path directory;
    private final Streams streams;
    private final Map<Endpoint, Node> nodes = new LinkedHashMap<>();
    private final Thread hook = new Thread(this::close, "kill the nodes");
    private boolean isClosed;

    LocalCluster(Path directory, Streams streams) {
        this.directory = directory;
        this.streams = streams;
    }

    /** Starts the nodes, and returns the status once each of them has a voting replica. */
    ClusterStatus start() {
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return startNodes();
        } catch (IOException e) {
            // Ctrl-C also stops the nodes, so report an interruption instead of their failure.
            streams.checkInterrupted();
            throw new UncheckedIOException(e);
        }
    }

    private ClusterStatus startNodes() throws IOException {
        Files.createDirectories(directory);
        Queue<Integer> ports = FreePorts.find(InetAddress.ofLiteral(HOST), 2 * Diagnosis.REPLICAS);
        Endpoint founder = startNode(ports, "--cluster-init");
        await(founder, _ -> true);
        while (!ports.isEmpty()) {
            startNode(ports, "--join=" + founder);
        }
        return await(
                founder,
                status ->
                        status.isSettled()
                                && status.shards().getFirst().copies().stream()
                                                .filter(Copy::votes)
                                                .count()
                                        == Diagnosis.REPLICAS);
    }

    /** Returns the nodes that have not been killed. */
    synchronized List<Endpoint> running() {
        return List.copyOf(nodes.keySet());
    }

    /** Sends SIGKILL to a node, and waits until its process has ended. */
    synchronized void kill(Endpoint address) {
        Node node = nodes.remove(address);
        if (node != null) {
            node.process().destroyForcibly().onExit().join();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        running().forEach(this::kill);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is already shutting down.
        }
    }

    private synchronized Endpoint startNode(Queue<Integer> ports, String start) throws IOException {
        if (isClosed) {
            throw new IOException("the demo was stopped");
        }
        String name = "node" + (nodes.size() + 1);
        var address = new Endpoint(HOST, ports.remove());
        // Disable the optimizing JIT compiler: the nodes share the cores and run only for seconds.
        var options =
                new ArrayList<>(
                        List.of(
                                "-XX:TieredStopAtLevel=1",
                                "-Xmx256m",
                                "-XX:-UsePerfData",
                                "--sun-misc-unsafe-memory-access=allow"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(INHERITED.asMatchPredicate())
                .forEach(options::add);
        List<String> arguments =
                List.of(
                        "serve",
                        directory.resolve(name).toAbsolutePath().toString(),
                        "--port=" + address.port(),
                        "--raft-port=" + ports.remove(),
                        "--no-warm-up",
                        start);
        var builder =
                new ProcessBuilder(ChildJava.command(options, "dev.logkv.cli.Main", arguments));
        // Remove the user's LOGKV_ variables, so that the demo nodes do not pick up a real server's
        // settings, such as its backup location.
        builder.environment()
                .keySet()
                .removeIf(variable -> variable.matches("(?i)LOGKV_(?!DEBUG$).*"));
        Path log = directory.resolve(name + ".log");
        nodes.put(
                address,
                new Node(
                        builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(),
                        log));
        return address;
    }

    private ClusterStatus await(Endpoint node, Predicate<ClusterStatus> condition)
            throws IOException {
        long started = Pace.REAL.nanos();
        while (!Pace.REAL.hasPassed(START_TIMEOUT, started)) {
            streams.checkInterrupted();
            checkAlive();
            try (var client = new BlockingClient(node, null, null, REPLY_TIMEOUT)) {
                var status = ClusterStatus.parse(String.valueOf(client.call("CLUSTER", "STATUS")));
                if (condition.test(status)) {
                    return status;
                }
            } catch (UncheckedIOException _) {
                // The node is not listening yet.
            }
            Pace.REAL.pause();
        }
        throw new IOException(
                "the nodes are not ready after "
                        + DurationConverter.words(START_TIMEOUT)
                        + "; --dir DIR keeps their logs");
    }

    private synchronized void checkAlive() throws IOException {
        for (Node node : nodes.values()) {
            if (!node.process().isAlive()) {
                throw new IOException(
                        "a node exited with %s: %s"
                                .formatted(
                                        node.process().exitValue(),
                                        Files.readString(node.log())
                                                .lines()
                                                .reduce("", (_, last) -> last)));
            }
        }
    }
}
