package dev.logkv.server.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests on a node of a cluster that no other client's command runs in the middle of a short
 * pipeline.
 */
@Tag("slow")
@Timeout(120)
class PipelineTest {
    private static final int CLIENTS = 8;
    private static final int PIPELINES = Effort.of(4, 40);
    private static final int KEYS = 50;
    private static final String COUNT = "INCR {b}n";
    private static final String LARGE = "v".repeat(200_000);

    @RegisterExtension final TestNode node = new TestNode(3);

    @ParameterizedTest
    @CsvSource({"0", "2"})
    void pipelines_forOneShardOfANode_areContiguous(int threads) throws Exception {
        node.restart(3, options -> options.shardThreads(threads));
        runRandomPipelines(node.server().address());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "*2\r\n$3\r\nGE"})
    void pipeline_thatEndsInAnIncompleteRequest_letsOthersRun(String rest) throws IOException {
        node.client().call("SET", "{b}large", "v".repeat(2 << 20));
        for (String last : List.of("STRLEN", "GET")) { // the second fills its round
            RespClient client = node.connect();
            write(client, last + " {b}large\r\n" + rest);
            assertThat(client.read()).doesNotStartWith("-");

            node.expect("EXISTS {b}large", ":1");
        }
    }

    @Test
    void pipeline_thatBlocks_letsOthersRun() {
        RespClient blocked = node.send(COUNT, "BLPOP {b}queue 0", COUNT);
        node.awaitWaiting(1);

        assertThat(node.send(COUNT, "RPUSH {b}queue x", COUNT).read(3))
                .containsExactly(":2", ":1", ":3");
        assertThat(blocked.read(3)).containsExactly(":1", "[{b}queue, x]", ":4");
    }

    private static void runRandomPipelines(InetSocketAddress address) throws Exception {
        try (var client = new RespClient(address)) {
            client.call("SET", "{b}large", LARGE);
            for (int i = 0; i < KEYS; i++) {
                client.call("RPUSH", "{b}l" + i, "x".repeat(2000), "y".repeat(2000), "z");
            }
        }
        var seeds = new SplittableRandom(Effort.seed(1));
        List<Callable<Integer>> clients =
                seeds.splits(CLIENTS)
                        .<Callable<Integer>>map(
                                random -> () -> runClient(address, (SplittableRandom) random))
                        .toList();
        int counted = 0;
        try (var threads = Executors.newFixedThreadPool(CLIENTS)) {
            for (Future<Integer> result : threads.invokeAll(clients)) {
                counted += result.get();
            }
        }
        try (var client = new RespClient(address)) {
            assertThat(client.run("GET {b}n")).isEqualTo("" + counted);
        }
    }

    /** Returns how often it has incremented the shared counter. */
    private static int runClient(InetSocketAddress address, SplittableRandom random)
            throws IOException {
        int counted = 0;
        try (var client = new RespClient(address)) {
            for (int i = 0; i < PIPELINES; i++) {
                List<String> commands = randomPipeline(random);
                write(client, String.join("\r\n", commands) + "\r\n");
                var counts = new ArrayList<Integer>();
                for (String command : commands) {
                    String reply = client.read();
                    assertThat(reply).as(command).doesNotStartWith("-").isNotEqualTo("closed");
                    if (command.equals(COUNT)) {
                        counts.add(Integer.parseInt(reply.substring(1)));
                    }
                }
                int first = counts.getFirst();
                assertThat(counts)
                        .isEqualTo(IntStream.range(first, first + counts.size()).boxed().toList());
                counted += counts.size();
            }
        }
        return counted;
    }

    private static List<String> randomPipeline(SplittableRandom random) {
        var commands = new ArrayList<>(List.of(COUNT));
        int bytesMax = random.nextBoolean() ? random.nextInt(300) : (16 << 10) - 100;
        int largeLeft = random.nextInt(3); // the replies stay within 1 MiB
        for (int bytes = 0; bytes < bytesMax; ) {
            int key = random.nextInt(KEYS);
            String next =
                    switch (random.nextInt(16)) {
                        case 0 -> "SET {b}s" + key + " v";
                        case 1 -> "HINCRBY {b}h" + key + " f 1";
                        case 2 -> "LRANGE {b}l" + key + " 0 -1";
                        case 3 -> largeLeft-- > 0 ? "GET {b}large" : "GET {b}s" + key;
                        case 4 -> "MULTI;SADD {b}t " + key + ";EXEC";
                        case 5 -> random.nextInt(8) == 0 ? "PING;TIME" : "TTL {b}s" + key;
                        default -> COUNT;
                    };
            for (String command : next.split(";", -1)) {
                commands.add(command);
                bytes += command.length() + 2;
            }
        }
        commands.add(COUNT);
        return commands;
    }

    /** Sends text with one write, which a buffered stream would divide. */
    private static void write(RespClient client, String text) throws IOException {
        client.socket().getOutputStream().write(Text.bytes(text));
    }
}
