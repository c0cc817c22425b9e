package dev.logkv.server.rank;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.ColdStore;
import dev.logkv.build.Effort;
import dev.logkv.server.DecoratedServer;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestNode;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the ranks of a server, and of a follower of its commits, agree with a plain scan. */
@Tag("slow")
@Timeout(120)
class RankIndexTest {
    private static final int MEMBERS = 6000;

    /** Larger commands commit in parts. */
    private static final long COMMIT_BYTES_MAX = 100_000;

    @RegisterExtension final TestNode node = new TestNode(1);

    private final LogKV store = LogKV.inMemory();
    private final SplittableRandom random = new SplittableRandom(Effort.seed(1));
    private final AtomicLong reads = new AtomicLong();

    /** The commit with changes that fails, counted down from now. */
    private final AtomicLong failingCommit = new AtomicLong(-1);

    /** Reads miss the cache at multiples of this. */
    private volatile long missInterval = Long.MAX_VALUE;

    private volatile Runnable load = () -> {};
    private volatile Consumer<Effects> replication = effects -> node.replica(0).apply(effects);
    private LogKVServer server;
    private RespClient leader;
    private RespClient follower;

    @BeforeEach
    void start() {
        node.cluster().setLeader(0, FakeCluster.OTHER);
        follower = node.connect();
        follower.run("READONLY");
        server =
                DecoratedServer.start(
                        ColdStore.of(
                                store,
                                () -> reads.incrementAndGet() % missInterval == 0,
                                () -> load.run()),
                        ServerOptions.builder().port(0).build(),
                        COMMIT_BYTES_MAX,
                        this::commit);
        leader = new RespClient(server.address());
        fill();
    }

    @AfterEach
    void stop() {
        leader.close();
        server.close();
        assertThat(store.stats().cursors()).isZero();
        store.close();
    }

    @Test
    void randomTransactions_withRollbacksAndFailedCommits_keepRanksExact() {
        for (int step = 0; step < Effort.of(60, 600); step++) {
            missInterval = random.nextInt(3, 300); // each miss rolls the transaction back
            failingCommit.set(random.nextInt(8));
            int count = random.nextInt(1, 7);
            leader.sendRaw("MULTI\r\n");
            IntStream.range(0, count).forEach(_ -> leader.sendRaw(randomCommand() + "\r\n"));
            String reply = leader.sendRaw("EXEC\r\n").read(count + 2).getLast();
            assertThat(reply).doesNotContain("Assertion", "lacks");
            missInterval = Long.MAX_VALUE;
            failingCommit.set(-1);
            if (Integer.parseInt(leader.run("ZCARD z").substring(1)) < MEMBERS / 2) {
                fill();
            }

            assertRanks(leader);
            assertRanks(follower);
        }
    }

    @Test
    void follower_throughWritesAndItsPromotion_keepsItsTree() {
        assertRanks(follower);
        follower.run("ZRANGE z 3000 3000");
        long parks = info(follower, "total_parks");
        assertThat(parks).isPositive();

        leader.run("ZINCRBY z 500 m7");
        leader.run("ZPOPMAX z 50");
        assertRanks(follower);
        leader.run("ZREMRANGEBYRANK z 100 300");
        node.cluster().setLeader(0, FakeCluster.SELF);
        assertThat(follower.run("ZADD z -1 first")).isEqualTo(":1");

        assertRanks(follower);
        assertThat(info(follower, "total_parks")).isEqualTo(parks);
    }

    @Test
    void follower_firstRankDuringACommit_waitsForThatCommit() {
        var held = new CompletableFuture<Effects>();
        replication = held::complete;
        leader.run("ZADD z 5000 m7");
        node.replica(0).announce(held.join());

        follower.send("ZREVRANK", "z", "m7").flush();
        node.client().runUntil("INFO stats", info -> info.contains("total_parks:1"));
        node.replica(0).write(held.join());

        assertThat(follower.read()).isEqualTo(":0");
        assertRanks(follower);
    }

    @ParameterizedTest
    @CsvSource({
        "PING, ZRANK z m1500, :3001",
        "ZINCRBY z 0 m1, ZRANK z m1500, :3001",
        "ZINCRBY z 0 m1, ZCOUNT z -inf (500, :3001",
        "ZINCRBY z 0 m1, ZRANGE z -3001 -3001, [m1500]"
    })
    void firstRank_aloneOrWithinAPipeline_letsOtherClientsWrite(
            String before, String query, String reply) {
        var isLoading = new CompletableFuture<Boolean>();
        var mayLoad = new CompletableFuture<Boolean>();
        load =
                () -> {
                    isLoading.complete(true);
                    mayLoad.join();
                };
        reads.set(0);
        missInterval = 1000;

        try (var other = new RespClient(server.address())) {
            leader.sendRaw(before + "\r\n" + query + "\r\n").flush();
            isLoading.join();
            assertThat(other.run("ZADD z -1 first 5000 last")).isEqualTo(":2");
        } finally {
            mayLoad.complete(true);
        }

        assertThat(leader.read(2).getLast()).isEqualTo(reply);
    }

    @Test
    void ranks_whileACommandCommitsInParts_waitOrAreRedirected() {
        String last = leader.list("ZRANGE", "z", -1, -1).getFirst();
        var isHalfDone = new CompletableFuture<Boolean>();
        var mayContinue = new CompletableFuture<Boolean>();
        replication =
                effects -> {
                    node.replica(0).apply(effects);
                    if (effects.buckets().getFirst().bucket().equals("redis.scores")) {
                        isHalfDone.complete(true);
                        mayContinue.join();
                    }
                };
        var command = new ArrayList<Object>(List.of("ZADD", "z"));
        IntStream.range(0, 2000).forEach(i -> command.addAll(List.of(i % 900, "new" + i)));

        try (var reader = new RespClient(server.address());
                var observer = new RespClient(server.address())) {
            leader.send(command.toArray()).flush();
            isHalfDone.join();
            assertThat(follower.sendRaw("ZSCORE z m1\r\nZRANK z m1\r\n").read(2))
                    .allMatch(reply -> reply.startsWith("-MOVED"));
            reader.send("ZRANK", "z", last).flush();
            observer.runUntil("INFO clients", info -> info.contains("parked_clients:1"));
            mayContinue.complete(true);

            assertThat(reader.read()).isEqualTo(":7999");
        } finally {
            mayContinue.complete(true);
        }
        assertRanks(follower);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL z", "FLUSHALL", "SET z v", "ZPOPMIN z 6000"})
    void deletion_freesTheTree(String command) {
        for (RespClient client : List.of(leader, follower)) {
            assertRanks(client);
            assertThat(info(client, "mem_rank_trees")).isPositive();
        }

        leader.run(command);

        for (RespClient client : List.of(leader, follower)) {
            assertThat(client.run("TYPE z")).isIn("+none", "+string");
            assertThat(info(client, "mem_rank_trees")).isZero();
        }
    }

    private String randomCommand() {
        String member = " m" + random.nextInt(MEMBERS);
        int score = random.nextInt(1000);
        return switch (random.nextInt(30)) {
            case 0 -> "ZUNIONSTORE z 1 z WEIGHTS 0.9";
            case 1 -> "COPY z copy REPLACE";
            case 2 -> "RENAME copy z";
            case 3, 4 -> "ZREMRANGEBYRANK z " + score + " " + (score + random.nextInt(1200));
            case 5, 6 -> "ZPOPMIN z " + random.nextInt(80);
            case 7, 8 -> "ZPOPMAX z " + random.nextInt(80);
            case 9, 10 -> "ZREM z" + member;
            case 11, 12 ->
                    "ZADD z 1 same 999 same 0 same"; // its effects repeat or delete absent keys
            case 13 -> "ZRANK copy" + member;
            case 14, 15, 16, 17, 18 -> "ZRANK z" + member;
            default -> "ZADD z " + score + member;
        };
    }

    private void fill() {
        IntStream.range(0, MEMBERS)
                .forEach(i -> leader.send("ZADD", "z", i * 7919 % 1000, "m" + i));
        assertThat(leader.read(MEMBERS)).isSubsetOf(":0", ":1");
    }

    private void assertRanks(RespClient client) {
        List<String> members = client.list("ZRANGE", "z", 0, -1);
        var expected = new ArrayList<String>();
        for (int rank = random.nextInt(200); rank < members.size(); rank += 200) {
            client.send("ZRANK", "z", members.get(rank)).send("ZRANGE", "z", rank, rank);
            expected.addAll(List.of(":" + rank, "[" + members.get(rank) + "]"));
        }
        assertThat(client.read(expected.size())).isNotEmpty().isEqualTo(expected);
    }

    private CompletableFuture<Void> commit(Effects effects, Committer real) {
        if (!effects.buckets().isEmpty()) {
            if (failingCommit.getAndDecrement() == 0) {
                return CompletableFuture.failedFuture(new IOException("injected"));
            }
            replication.accept(effects);
        }
        return real.commit(effects);
    }

    private static long info(RespClient client, String field) {
        return Long.parseLong(
                client.run("INFO").replaceFirst("(?s).*" + field + ":(\\d+).*", "$1"));
    }
}
