package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.server.client.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One side of a migration: a standalone server or a cluster. It routes pipelines and never repeats
 * a command. After an {@link Outage}, the next call reconnects and reads the topology again.
 */
public final class Deployment implements AutoCloseable {

    /**
     * The maximum request bytes in a pipeline whose replies may be large. The requests must fit in
     * the socket buffers. Otherwise this client could block sending requests while the server
     * blocks sending replies.
     */
    public static final long DUPLEX_BYTES = 128 << 10;

    private static final Pattern CLIENT = Pattern.compile("id=(\\d+) addr=(\\S+)");

    private final Login login;
    private final boolean isWritten;
    private final Duration timeout;
    private final Map<Endpoint, Node> nodes = new HashMap<>();

    /** For each node, the command that ends the latest connection to it. */
    private final Map<Endpoint, Request> fences = new HashMap<>();

    /** The nodes to ask for the topology. */
    private final Set<Endpoint> seeds = new LinkedHashSet<>();

    private @Nullable Topology topology;
    private int database;
    private long receivedBytes;

    public Deployment(Login login, Duration timeout, boolean isWritten) {
        this.isWritten = isWritten;
        this.login = login;
        this.timeout = timeout;
        seeds.add(login.endpoint);
    }

    /** Returns "source" or "target". */
    public String side() {
        return login.side;
    }

    public Topology topology() {
        if (topology == null) {
            topology = discover();
            seeds.addAll(topology.members().keySet());
        }
        return topology;
    }

    /** Reads the topology again. */
    public Topology refresh() {
        topology = null;
        return topology();
    }

    private Topology discover() {
        Outage first = null;
        for (Endpoint seed : seeds) {
            try {
                String enabled = call(seed, "INFO", "cluster").info().get("cluster_enabled");
                if ("0".equals(enabled)) {
                    return Topology.standalone(seed);
                }
                // A cluster node may hide INFO cluster, so try CLUSTER SLOTS before treating the
                // server as standalone.
                Reply slots = call(seed, "CLUSTER", "SLOTS");
                Refusal refusal = slots.refusal();
                return enabled == null && refusal != null && !refusal.reason().contains("NOPERM")
                        ? Topology.standalone(seed)
                        : Topology.of(slots, seed, login);
            } catch (Outage e) {
                first = Objects.requireNonNullElse(first, e);
            }
        }
        throw Objects.requireNonNull(first);
    }

    /**
     * Checks that each master address that a cluster announces really leads to that cluster. Behind
     * a tunnel or port mapping, it may lead to an unrelated server, whose data must not be deleted.
     */
    public void checkAddresses() {
        Topology known = topology();
        if (!known.isCluster()) {
            return;
        }
        for (Endpoint master : known.masters()) {
            Reply slots = call(master, "CLUSTER", "SLOTS");
            if (slots.refusal() != null
                    || !Topology.of(slots, master, login)
                            .members()
                            .containsValue(known.members().get(master))) {
                throw CommandFailure.unusable(
                        "the %s announces a master at %s, but from this machine, that address reaches a server outside the cluster"
                                .formatted(side(), master));
            }
        }
    }

    /** Returns the master that has a key or a bucket. */
    public Endpoint owner(byte[] key) {
        return topology().owner(topology().slot(key));
    }

    /** Makes later commands use a database. They throw a {@link Refusal} if it does not exist. */
    public void select(int index) {
        database = index;
    }

    /** Runs a command without a key on one node. */
    public Reply call(Endpoint node, Object... words) {
        return call(node, null, words);
    }

    public Reply call(Endpoint node, @Nullable Pager pager, Object[] words) {
        return exchange(Map.of(node, List.of(Request.keyless(words))), pager).getFirst();
    }

    /** Runs a command without a key on every master. */
    public List<Reply> callMasters(Object... words) {
        return topology().masters().stream().map(master -> call(master, words)).toList();
    }

    /** Runs {@code FLUSHALL} or {@code FLUSHDB} on the current masters. */
    public void flush(String command) {
        refresh();
        callMasters(command).forEach(Reply::check);
    }

    public Reply call(Request request) {
        return call(request, null);
    }

    public Reply call(Request request, @Nullable Pager pager) {
        return run(List.of(request), pager).getFirst();
    }

    /**
     * Runs a pipeline, and returns the replies in the order of the requests. Only requests of the
     * same slot take effect in that order: they are grouped by slot, because a LogKV node waits for
     * a commit whenever the shard changes.
     *
     * @param pager limits and measures the replies; null if they cannot be requested in parts
     */
    public List<Reply> run(List<Request> requests, @Nullable Pager pager) {
        Topology known = topology();
        if (known.owners().size() == 1) {
            return exchange(Map.of(known.owner(0), requests), pager);
        }
        int[] slots = requests.stream().mapToInt(request -> known.slot(request.route)).toArray();
        Map<Endpoint, List<Integer>> indexes = new LinkedHashMap<>();
        IntStream.range(0, slots.length)
                .boxed()
                .sorted(Comparator.comparingInt(i -> slots[i]))
                .forEach(i ->
                        indexes.computeIfAbsent(known.owner(slots[i]), _ -> new ArrayList<>())
                                .add(i));
        Map<Endpoint, List<Request>> parts = new LinkedHashMap<>();
        indexes.forEach((node, part) -> parts.put(node, part.stream().map(requests::get).toList()));
        Iterator<Reply> received = exchange(parts, pager).iterator();
        var replies = new Reply[slots.length];
        indexes.values().forEach(part -> part.forEach(i -> replies[i] = received.next()));
        return Arrays.asList(replies);
    }

    private List<Reply> exchange(Map<Endpoint, List<Request>> parts, @Nullable Pager pager) {
        try {
            // Connects first, so that an unreachable node leaves no pipeline unfinished.
            parts.keySet().forEach(this::node);
            parts.forEach((endpoint, requests) -> node(endpoint).send(requests));
            return receive(parts, pager);
        } catch (RuntimeException e) {
            close(); // replies may be unread
            if (e instanceof Outage) {
                topology = null;
            }
            throw e;
        }
    }

    /**
     * Reads the replies of all nodes. If one node fails, this still waits for the others, so that a
     * retry cannot overtake their pending writes.
     */
    private List<Reply> receive(Map<Endpoint, List<Request>> parts, @Nullable Pager pager) {
        long bytesMax = pager == null ? ElementLimit.BYTES_MAX : pager.bytesMax();
        long bytes = 0;
        List<Reply> replies = new ArrayList<>();
        Outage outage = null;
        for (Map.Entry<Endpoint, List<Request>> part : parts.entrySet()) {
            Node node = node(part.getKey());
            long start = node.input.position();
            try {
                replies.addAll(node.receive(part.getValue().size(), bytesMax - bytes));
                bytes += node.input.position() - start;
            } catch (Outage e) {
                outage = Objects.requireNonNullElse(outage, e);
            }
        }
        if (outage != null) {
            throw outage;
        }
        receivedBytes += bytes;
        if (pager != null) {
            pager.received(bytes);
        }
        return replies;
    }

    /** Returns the size of all replies so far. */
    public long receivedBytes() {
        return receivedBytes;
    }

    private Node node(Endpoint endpoint) {
        Node node = nodes.get(endpoint);
        if (node == null) {
            node = new Node(login, endpoint, timeout);
            nodes.put(endpoint, node);
            if (isWritten) {
                fence(endpoint, node);
            }
        }
        node.select(database);
        return node;
    }

    /**
     * Kills the previous connection to a node with {@code CLIENT KILL}, if the user has permission.
     * Delayed writes on that connection could otherwise arrive after their keys have been verified.
     */
    private void fence(Endpoint endpoint, Node node) {
        List<Request> requests =
                Stream.concat(
                                Stream.ofNullable(fences.get(endpoint)),
                                Stream.of(Request.keyless("CLIENT", "INFO")))
                        .toList();
        node.send(requests);
        Reply info = node.receive(requests.size(), ElementLimit.BYTES_MAX).getLast();
        Matcher client = CLIENT.matcher(info.refusal() == null ? info.text() : "");
        if (client.lookingAt()) {
            fences.put(
                    endpoint,
                    Request.keyless(
                            "CLIENT", "KILL", "ID", client.group(1), "ADDR", client.group(2)));
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(Node::close);
        nodes.clear();
    }
}
