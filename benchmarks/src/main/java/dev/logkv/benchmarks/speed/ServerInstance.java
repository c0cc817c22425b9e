package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.LocalCluster;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.workload.ProcessFigures;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A server or a cluster of three nodes, started by a build's own launcher, with its clients. */
final class ServerInstance implements Instance {

    /** A server with this heap has 16 MiB segments, so that a few seconds include compactions. */
    private static final String SERVER_HEAP = "-Xmx64m";

    private static final String NODE_HEAP = "-Xmx256m";

    /** Six JVMs that start on two cores must not depose their leaders. */
    private static final String ELECTION_TIMEOUT = "1500ms";

    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(2);
    private static final int CLIENTS = 4;

    private static final Pattern WRITTEN =
            Pattern.compile("(?m)^logkv_(appended|flushed|merged)_bytes_total\\b.* (\\S+)$");

    private final Setup setup;
    private final Traffic traffic;
    private final boolean isCluster;
    private final List<Server> servers = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private @Nullable LocalCluster cluster;
    private int httpPort;

    ServerInstance(Setup setup, Traffic traffic, boolean isCluster) {
        this.setup = setup;
        this.traffic = traffic;
        this.isCluster = isCluster;
    }

    @Override
    public void start() throws IOException, InterruptedException {
        Server target;
        if (isCluster) {
            cluster = new LocalCluster(setup.sandbox(), launcher(), this::newNode);
            cluster.found(1);
            target = cluster.leader(0);
        } else {
            target = newServer(SERVER_HEAP);
            httpPort = Server.freePort(0);
            target.start("--http-port", Integer.toString(httpPort));
        }
        int keys = setup.scaled(traffic.keys() / CLIENTS);
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new Client(target.connect(), new Keyspace(i, keys)));
        }
        for (Traffic.Command command : traffic.load()) {
            run(command, Math.ceilDiv(keys, Client.PIPELINE));
        }
    }

    @Override
    public int slice() throws IOException {
        int requests = 0;
        for (Traffic.Share share : traffic.slice()) {
            requests += run(share.command(), setup.scaled(share.pipelines()));
        }
        return requests;
    }

    @Override
    public void settle() throws IOException, InterruptedException {
        if (cluster != null) {
            cluster.awaitApplied(); // nodes are never idle
        } else {
            servers.getFirst().settle(SETTLE_LIMIT);
        }
    }

    @Override
    public void verify() throws IOException {
        run(Keyspace::get, 8);
    }

    /**
     * The kernel's count varies by whole segments, as they are preallocated or recycled, so a
     * server is asked for its own. Those of a node would omit the Raft log, which is most of its
     * writes.
     */
    @Override
    public long writtenBytes() throws IOException {
        if (isCluster) {
            return pids().stream().mapToLong(ProcessFigures::writtenBytesOf).sum();
        }
        URLConnection metrics =
                URI.create(Server.url(httpPort) + "/metrics")
                        .toURL()
                        .openConnection(Proxy.NO_PROXY);
        metrics.setReadTimeout(Math.toIntExact(setup.sandbox().timeout().toMillis()));
        try (InputStream in = metrics.getInputStream()) {
            double[] counters =
                    WRITTEN.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                            .results()
                            .mapToDouble(
                                    counter ->
                                            counts(counter.group(1))
                                                    ? Double.parseDouble(counter.group(2))
                                                    : 0)
                            .toArray();
            if (counters.length != 3) {
                throw new IOException("the metrics lack three counters that match " + WRITTEN);
            }
            return (long) Arrays.stream(counters).sum();
        }
    }

    /** The mix writes so little that timing decides whether a flush falls into a phase. */
    private boolean counts(String kind) {
        return !traffic.equals(Traffic.MIX) || kind.equals("appended");
    }

    @Override
    public List<Long> pids() {
        return servers.stream().map(Server::pid).toList();
    }

    @Override
    public void close() throws IOException {
        for (Server server : servers) {
            server.kill();
            Trees.delete(server.directory());
        }
        for (Client client : clients) {
            client.close();
        }
    }

    /** Lets all clients send and check this many pipelines, and returns the number of requests. */
    private int run(Traffic.Command command, int pipelines) throws IOException {
        try {
            for (int i = 0; i < pipelines; i++) {
                for (Client client : clients) {
                    client.send(command);
                }
                for (Client client : clients) {
                    client.check();
                }
            }
        } catch (IOException e) {
            for (Server server : servers) {
                server.checkAlive();
            }
            throw e;
        }
        return pipelines * CLIENTS * Client.PIPELINE;
    }

    private Server newNode() throws IOException {
        Server node = newServer(NODE_HEAP);
        node.addArguments("--raft-port", Integer.toString(Server.freePort(0)));
        node.addArguments("--election-timeout", ELECTION_TIMEOUT);
        return node;
    }

    private Server newServer(String heap) throws IOException {
        String options = "LOGKV_JAVA_OPTIONS=" + heap + " " + String.join(" ", setup.jvmOptions());
        List<String> program = List.of("env", options, launcher());
        servers.add(
                Server.create(
                        setup.sandbox(), ServerKind.LOGKV, program, false, Server.freePort(0)));
        return servers.getLast();
    }

    private String launcher() {
        return setup.build().resolve("logkv").toString();
    }
}
