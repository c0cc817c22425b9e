package dev.logkv.tests.cluster.workload;

import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.history.Operation;
import dev.logkv.tests.cluster.history.Outcome;
import dev.logkv.tests.cluster.history.Request;
import dev.logkv.tests.cluster.history.Request.Action;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/** Sends random requests to the node that it takes for the leader, each once. Not thread-safe. */
final class Client implements AutoCloseable {
    private static final int PADDING_BYTES = 32 << 10;

    private final TestCluster cluster;
    private final Recorder recorder;
    private final Random random;
    private final Supplier<String> values;
    private final Duration timeout;
    private final Map<Integer, TestNode> leaders = new HashMap<>();
    private final Map<TestNode, RespClient> connections = new HashMap<>();

    /** The target of the current step. */
    private ShardKeys keys;

    private TestNode node;

    Client(
            TestCluster cluster,
            Recorder recorder,
            Random random,
            Supplier<String> values,
            Duration timeout) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.random = random;
        this.values = values;
        this.timeout = timeout;
    }

    /**
     * Performs one random operation, pipeline or transaction on a shard.
     *
     * @param avoided a node to which nothing is sent, or null
     */
    void step(ShardKeys shard, TestNode avoided) {
        keys = shard;
        List<TestNode> nodes = cluster.nodes();
        node = leaders.computeIfAbsent(shard.shard(), _ -> nodes.get(random.nextInt(nodes.size())));
        if (node == avoided) {
            leaders.remove(shard.shard());
            return;
        }
        try {
            connections.computeIfAbsent(node, _ -> node.connect(timeout));
            perform(random.nextInt(20));
        } catch (UncheckedIOException e) {
            Optional.ofNullable(connections.remove(node)).ifPresent(RespClient::close);
            leaders.values().removeIf(leader -> leader == node);
        }
    }

    @Override
    public void close() {
        connections.values().forEach(RespClient::close);
    }

    private void perform(int choice) {
        switch (choice) {
            case 0, 1, 2, 3, 4 -> pipeline(List.of(append()));
            case 5, 6 -> pipeline(List.of(append(), readList(), append(), append()));
            case 7, 8 -> pipeline(List.of(readList()));
            case 9, 10 -> transact();
            case 11, 12 -> onShortKey(keys.queue, Action.PUSH, values.get(), "");
            case 13 -> onShortKey(keys.queue, Action.POP, "", "");
            case 14 -> onShortKey(keys.register, Action.PUT, values.get(), "");
            case 15, 16 -> onShortKey(keys.register, Action.CAS, values.get(), keys.lastValue);
            case 17, 18 -> onShortKey(keys.register, Action.GET, "", "");
            default -> performRare(random.nextInt(3));
        }
    }

    private void performRare(int choice) {
        switch (choice) {
            case 0 -> onShortKey(keys.register, Action.PUT_EXPIRING, values.get(), "");
            case 1 -> onShortKey(keys.queue, Action.POP, "", "");
            default -> pad();
        }
    }

    private Request append() {
        return Request.write(Action.APPEND, keys.list.use(), values.get());
    }

    private Request readList() {
        return Request.read(Action.READ_LIST, keys.list.use());
    }

    /** Each unknown outcome multiplies the verifier's work, so it ends the use of the key. */
    private void onShortKey(ShardKeys.Series series, Action action, String value, String expected) {
        var request = new Request(action, series.use(), value, expected);
        boolean isKnown = false;
        try {
            Operation operation = pipeline(List.of(request));
            isKnown = operation.outcome() != Outcome.UNKNOWN;
            if (series == keys.register && operation.outcome() == Outcome.ACKNOWLEDGED) {
                keys.lastValue = action.isRead() ? operation.reply() : value;
            }
        } finally {
            if (!isKnown) {
                series.retire(request.key());
            }
        }
    }

    /** Writes a large value that is not checked, so that the Raft logs grow and are purged. */
    private void pad() {
        byte[] padding = new byte[PADDING_BYTES];
        random.nextBytes(padding);
        connections.get(node).send("SET", "{" + keys.tag() + "}padding", padding);
        read();
    }

    /** Sends requests together, and returns the last one's result. */
    private Operation pipeline(List<Request> requests) {
        long start = recorder.now();
        requests.forEach(request -> connections.get(node).send(Commands.of(request)));
        var unanswered = new ArrayDeque<>(requests);
        try {
            Operation last = null;
            while (!unanswered.isEmpty()) {
                Reply reply = read();
                last = recorder.record(unanswered.remove(), node, start, reply);
            }
            return last;
        } finally {
            unanswered.forEach(request -> recorder.record(request, node, start, null));
        }
    }

    /** Appends a value to two lists, provided that the first still has the length that was read. */
    private void transact() {
        RespClient connection = connections.get(node);
        String key = keys.list.use();
        connection.send("UNWATCH").send("WATCH", key);
        boolean isFirstRefused = read().isError();
        if (read().isError() || isFirstRefused) {
            return;
        }
        Operation length = pipeline(List.of(Request.read(Action.LENGTH, key)));
        if (length.outcome() != Outcome.ACKNOWLEDGED) {
            return;
        }
        String value = values.get();
        List<Request> parts =
                List.of(
                        new Request(Action.APPEND, key, value, length.reply().substring(1)),
                        Request.write(Action.APPEND, key + ":mirror", value));
        long start = recorder.now();
        connection.send("MULTI");
        parts.forEach(part -> connection.send(Commands.of(part)));
        connection.send("EXEC");
        Reply result = null;
        try {
            for (int i = 0; i <= parts.size(); i++) {
                read();
            }
            result = read();
        } finally {
            for (int i = 0; i < parts.size(); i++) {
                boolean isArray = result != null && result.type() == '*';
                recorder.record(
                        parts.get(i), node, start, isArray ? result.elements().get(i) : result);
            }
        }
    }

    /** Reads a reply, and learns from it where to send the shard's next request. */
    private Reply read() {
        Reply reply = connections.get(node).readReply();
        if (reply.isError()) {
            TestNode named =
                    reply.errorCode().equals("MOVED") ? cluster.nodeAt(reply.movedTo()) : null;
            leaders.compute(keys.shard(), (_, _) -> named);
        }
        return reply;
    }
}
