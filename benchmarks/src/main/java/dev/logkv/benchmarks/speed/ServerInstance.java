package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.cluster.LocalCluster;
import dev.logkv.benchmarks.server.Ports;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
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

    private static final Pattern WRITTEN =
            Pattern.compile("(?m)^logkv_(appended|flushed|merged)_bytes_total\\b.* (\\S+)$");

    private final Setup setup;
    private final Traffic traffic;
    private final boolean isCluster;
    private final List<Server> servers = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Integer> httpPorts = new ArrayList<>();
    private final RaftLogs raftLogs = new RaftLogs();
    private @Nullable LocalCluster cluster;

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
            target.start();
        }
        int keys = setup.scaled(traffic.keys() / traffic.clients());
        for (int i = 0; i < traffic.clients(); i++) {
            clients.add(new Client(target.connect(), new Keyspace(i, keys)));
        }
        for (Traffic.Command command : traffic.load()) {
            run(command, Math.ceilDiv(keys, traffic.pipeline()));
        }
    }

    @Override
    public int slice() throws IOException {
        int requests = 0;
        for (Traffic.Share share : traffic.slice()) {
            requests += run(share.command(), setup.scaled(share.pipelines()));
        }
        observeRaftLogs();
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
     * The kernel's count varies by whole segments, as they are preallocated or recycled, and
     * charges a small write with its whole folio. So each process is asked for its stores' own
     * count.
     */
    @Override
    public long writtenBytes() throws IOException {
        observeRaftLogs();
        long bytes = isCluster ? raftLogs.bytes() : 0;
        for (int port : httpPorts) {
            bytes += storedBytes(port);
        }
        return bytes;
    }

    private long storedBytes(int httpPort) throws IOException {
        URLConnection metrics =
                URI.create(Server.url(httpPort) + "/metrics")
                        .toURL()
                        .openConnection(Proxy.NO_PROXY);
        metrics.setReadTimeout(Math.toIntExact(setup.sandbox().timeout().toMillis()));
        try (InputStream in = metrics.getInputStream()) {
            List<MatchResult> counters =
                    WRITTEN.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                            .results()
                            .toList();
            if (counters.stream().map(counter -> counter.group(1)).distinct().count() != 3) {
                throw new IOException("the metrics lack three counters that match " + WRITTEN);
            }
            return counters.stream()
                    .filter(counter -> counts(counter.group(1)))
                    .mapToLong(counter -> (long) Double.parseDouble(counter.group(2)))
                    .sum();
        }
    }

    /** Other traffic writes so little that timing decides whether a flush falls into a phase. */
    private boolean counts(String kind) {
        return traffic.equals(Traffic.SET) || kind.equals("appended");
    }

    private void observeRaftLogs() throws IOException {
        if (isCluster) {
            for (Server node : servers) {
                raftLogs.observe(node.directory());
            }
        }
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
                    client.send(command, traffic.pipeline());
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
        return pipelines * traffic.clients() * traffic.pipeline();
    }

    private Server newNode() throws IOException {
        Server node = newServer(NODE_HEAP);
        node.addArguments("--raft-port", Integer.toString(Ports.next()));
        node.addArguments("--election-timeout", ELECTION_TIMEOUT);
        return node;
    }

    private Server newServer(String heap) throws IOException {
        String options = "LOGKV_JAVA_OPTIONS=" + heap + " " + String.join(" ", setup.jvmOptions());
        List<String> program = List.of("env", options, launcher());
        servers.add(Server.create(setup.sandbox(), ServerKind.LOGKV, program, false, Ports.next()));
        httpPorts.add(Ports.next());
        servers.getLast().addArguments("--http-port", httpPorts.getLast().toString());
        return servers.getLast();
    }

    private String launcher() {
        return setup.build().resolve("logkv").toString();
    }
}
