package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.Needs;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends random pipelines to three shards, during elections, pauses and cache misses. Each client
 * has a counter per shard, so any lost, repeated or reordered command gives a wrong reply. The seed
 * determines the requests, but not the timing.
 */
@Needs(LUA)
@Tag("slow")
@Tag("portable")
class ShardStressTest {
    private static final long SEED = Effort.seed(1);
    private static final int PIPELINES_MIN = 6;
    private static final String INCR = "return(redis.call('incr',KEYS[1]))";
    private static final String LARGE = "v".repeat(40 << 10);

    /** A request whose last reply is its shard's next count; without a shard, a fixed reply. */
    private record Step(int shard, String reply, List<String> commands) {}

    @RegisterExtension final TestNode node = new TestNode(1);
    private final AtomicLong increments = new AtomicLong();

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void pipelines_underDisturbances_applyEachCommandOnceAndInOrder(int threads) {
        node.restart(
                3, options -> options.scripts(true).shardThreads(threads).memoryBytes(24 << 20));
        List.of("a", "b", "c").forEach(key -> node.run("SET " + key + " " + LARGE));
        var random = new SplittableRandom(SEED);
        try (var pool = Executors.newCachedThreadPool()) {
            var runs = new CompletableFuture<?>[5];
            for (int id = 0; id < runs.length; id++) {
                RespClient client = node.connect();
                SplittableRandom own = random.split();
                runs[id] = CompletableFuture.runAsync(() -> drive(client, own), pool);
            }
            CompletableFuture<Void> all = CompletableFuture.allOf(runs);
            while (!all.isDone()) {
                disturb(random);
            }
            all.join();
        }
        assertThat(increments).hasValueGreaterThan(PIPELINES_MIN);
        node.client()
                .runUntil(
                        "INFO clients",
                        info ->
                                info.contains("blocked_clients:0")
                                        && info.contains("parked_clients:0"));
    }

    private void drive(RespClient client, SplittableRandom random) {
        String id = client.run("CLIENT ID");
        long[] counts = new long[3];
        Budget budget = Budget.startShare(PIPELINES_MIN, 2);
        for (int i = 0; budget.allows(i); i++) {
            int kinds = random.nextBoolean() ? 8 : 80;
            List<Step> steps =
                    Stream.generate(() -> step(id, random.nextInt(3), random.nextInt(kinds)))
                            .limit(random.nextInt(1, 80))
                            .toList();
            steps.forEach(step ->
                    step.commands().forEach(command -> client.send((Object[]) command.split(" "))));
            for (Step step : steps) {
                String reply = client.read(step.commands().size()).getLast();
                if (reply.startsWith("-TRYAGAIN")) {
                    continue;
                }
                String expected =
                        step.shard() < 0
                                ? step.reply()
                                : step.reply().replace("N", ":" + ++counts[step.shard()]);
                assertThat(reply).as("seed %d: %s", SEED, step.commands()).isEqualTo(expected);
            }
        }
        increments.addAndGet(Arrays.stream(counts).sum());
    }

    private static Step step(String id, int shard, int kind) {
        char tag = "bca".charAt(shard);
        String key = "{" + tag + "}" + id;
        return switch (kind) {
            case 0 -> new Step(-1, key, List.of("ECHO " + key));
            case 1 -> new Step(-1, LARGE, List.of("GET " + tag));
            case 2 -> new Step(-1, "*nil", List.of("XREAD STREAMS " + key + "stream 0"));
            case 3 -> new Step(shard, "[N]", List.of("MULTI", "INCR " + key, "EXEC"));
            case 4 ->
                    new Step(
                            shard,
                            "[N, " + LARGE + "]",
                            List.of("MULTI", "INCR " + key, "GET " + tag, "EXEC"));
            case 5 -> new Step(shard, "N", List.of("EVAL " + INCR + " 1 " + key));
            case 6 ->
                    new Step(
                            shard,
                            "N",
                            List.of("EVAL redis.call('publish','c','m');" + INCR + " 1 " + key));
            default -> new Step(shard, "N", List.of("INCR " + key));
        };
    }

    private void disturb(SplittableRandom random) {
        int shard = random.nextInt(3);
        switch (random.nextInt(16)) {
            case 0 -> {
                node.cluster().setLeader(shard, null);
                node.run("PING");
                node.cluster().setLeader(shard, FakeCluster.SELF);
            }
            case 1 -> {
                node.replica(shard).holdReads();
                node.client().send("PING").flush();
                Thread.yield();
                node.replica(shard).releaseReads();
                node.client().read();
            }
            case 2 -> node.run("CLIENT PAUSE 60000 WRITE", "CLIENT UNPAUSE");
            case 3 -> node.run("SCRIPT FLUSH");
            case 4 -> node.send("INCR {a}gone", "GET b", "INCR {c}gone").close();
            default -> node.run("DBSIZE");
        }
    }
}
