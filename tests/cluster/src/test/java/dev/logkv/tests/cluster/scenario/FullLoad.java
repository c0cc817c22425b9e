package dev.logkv.tests.cluster.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.SlotRange;
import dev.logkv.testkit.ClusterStatus;
import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import dev.logkv.tests.cluster.harness.ClusterClient;
import dev.logkv.tests.cluster.harness.TestCluster;
import dev.logkv.tests.cluster.harness.TestNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Clients that read and overwrite random keys in turn, without a pause. */
final class FullLoad implements AutoCloseable {
    /** Such values stay in tables, so compactions keep replacing the files that a copy has. */
    static final int VALUE_BYTES = 900;

    private static final int CLIENTS = 16;
    private static final int FILL_BATCH = 1_000;

    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private final LongAdder requests = new LongAdder();
    private volatile boolean isRunning = true;

    /** Starts the clients, on keys that {@link #fill} has written. */
    FullLoad(TestCluster cluster, int keys) {
        for (int i = 0; i < CLIENTS; i++) {
            var random = new SplittableRandom(i);
            clients.add(
                    CompletableFuture.runAsync(
                            () -> run(cluster, keys, random), Thread.ofPlatform().daemon()::start));
        }
    }

    static void fill(TestNode node, int keys) {
        var random = new SplittableRandom(-1);
        try (RespClient connection = node.connect()) {
            for (int first = 0; first < keys; first += FILL_BATCH) {
                var command = new ArrayList<Object>(List.of("MSET"));
                for (int key = first; key < Math.min(keys, first + FILL_BATCH); key++) {
                    command.add(key);
                    command.add(value(random));
                }
                assertThat(connection.ask(command.toArray())).hasToString("+OK");
            }
        }
    }

    /** Asserts that every key still has the value that {@link #fill} gave it. */
    static void assertFilled(TestCluster cluster, int keys) {
        for (ClusterStatus.Line shard : cluster.awaitSettled().shards()) {
            var random = new SplittableRandom(-1);
            var expected = new ArrayDeque<String>();
            var slots =
                    new SlotRange(
                            (int) shard.number("first_slot"), (int) shard.number("last_slot"));
            try (RespClient connection = cluster.leader((int) shard.number("index")).connect()) {
                for (int key = 0; key < keys; key++) {
                    byte[] value = value(random);
                    if (slots.contains(JedisClusterCRC16.getSlot(Integer.toString(key)))) {
                        connection.send("GET", key);
                        expected.add(new String(value, ISO_8859_1));
                    }
                    if (expected.size() == FILL_BATCH || key == keys - 1) {
                        while (!expected.isEmpty()) {
                            assertThat(connection.readReply().text()).isEqualTo(expected.remove());
                        }
                    }
                }
            }
        }
    }

    /** Returns the number of answered requests, or throws what has stopped a client. */
    long requests() {
        clients.stream().filter(Future::isDone).forEach(CompletableFuture::join);
        return requests.sum();
    }

    @Override
    public void close() {
        isRunning = false;
        clients.forEach(CompletableFuture::join);
    }

    private void run(TestCluster cluster, int keys, SplittableRandom random) {
        try (ClusterClient client = cluster.newClient()) {
            while (isRunning) {
                Reply written = client.call("SET", random.nextInt(keys), value(random));
                if (!written.errorCode()
                        .equals("UNKNOWN")) { // a busy machine can cause an election
                    assertThat(written).hasToString("+OK");
                }
                assertThat(client.call("GET", random.nextInt(keys)).text()).hasSize(VALUE_BYTES);
                requests.add(2);
            }
        }
    }

    private static byte[] value(SplittableRandom random) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return value;
    }
}
