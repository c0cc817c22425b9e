package dev.logkv.server.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.ColdStore;
import dev.logkv.server.DecoratedServer;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.keyspace.UndoRecord;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Write;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands that write more than the memory holds, against a server with enough memory. */
@Tag("slow")
class LargeCommandTest {
    private static final int MEMBERS = 600;
    private static final long COMMIT_BYTES_MAX = 58_000;
    private static final List<String> READS =
            List.of(
                    "DBSIZE",
                    "ZRANGE z 0 -1 WITHSCORES",
                    "ZRANGE d 0 -1 WITHSCORES",
                    "ZCOUNT z 1 +inf",
                    "LRANGE l 0 -1",
                    "LRANGE d 0 -1",
                    "SCARD s",
                    "SINTERCARD 2 s d",
                    "HGET d m7",
                    "HLEN h",
                    "GET d");

    @RegisterExtension final TestServer reference = new TestServer();

    private final LogKV store = LogKV.inMemory();

    /** How many more commits with changes succeed. All later ones fail. */
    private final AtomicLong commitsLeft = new AtomicLong(Long.MAX_VALUE);

    /** Each commit with changes waits for this after it has been applied. */
    private volatile CompletableFuture<Boolean> mayContinue =
            CompletableFuture.completedFuture(true);

    private volatile boolean appliesFailedCommit;
    private LogKVServer server;
    private RespClient client;

    @BeforeEach
    void fill() {
        start();
        for (RespClient each : List.of(client, reference.client())) {
            for (int i = 0; i < MEMBERS; i++) {
                each.send("ZADD", "z", i, "m" + i)
                        .send("SADD", "s", "m" + i)
                        .send("HSET", "h", "m" + i, i);
                each.send("RPUSH", "l", "x", i * 7 % 100 + "-".repeat(150));
            }
            IntStream.range(0, 4 * MEMBERS).forEach(_ -> each.read());
        }
    }

    @AfterEach
    void close() {
        stop();
        assertThat(store.stats().cursors()).isZero();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ZUNIONSTORE z 3 z s z WEIGHTS 1 2 3",
                "ZINTERSTORE d 2 z s",
                "ZRANGESTORE d z 1 -1",
                "ZREMRANGEBYSCORE z 100 450",
                "ZPOPMAX z 350",
                "SUNIONSTORE d s s",
                "COPY h d",
                "MOVE z 1",
                "LREM l 0 x",
                "SORT l ALPHA DESC LIMIT 3 1100 GET # GET # STORE d",
                "SORT l BY missing* ALPHA STORE l"
            })
    void command_pastTheLimit_hasTheSameResult(String command) {
        assertThat(layout()).isEqualTo(1);
        runOnBoth(command);

        assertSameData();
        assertThat(layout()).isEqualTo(2);
        assertThat(records()).isEmpty();
        client.run("DEL z s h l d");
        client.run("SELECT 1");
        client.run("DEL z");
        assertThat(store.bucket("redis.elements").first()).isNull();
    }

    @Test
    void command_afterPendingWritesToItsKey_seesAndReplacesThem() {
        runOnBoth(
                "ZADD z 300.5 new 900 m200",
                "ZPOPMIN z 40",
                "ZADD z 1 low",
                "ZREMRANGEBYSCORE z 0 380",
                "ZCARD z");
        assertSameData();
        runOnBoth("FLUSHDB", "SET d " + "v".repeat(60_000), "HSET h f " + "v".repeat(60_000));
        assertSameData();
        runOnBoth("HSET h f " + "w".repeat(120_000), "HGET h f");
    }

    @Test
    void transaction_abortedAfterALargeCommand_undoesIt() {
        List<String> before = entries();
        client.run("MULTI");
        client.run("ZREMRANGEBYSCORE z 100 450");
        IntStream.range(0, 600).forEach(i -> client.run("SET k" + i + " v"));
        client.run("FLUSHDB");
        IntStream.range(0, 600).forEach(i -> client.run("SET k" + i + " w"));
        IntStream.range(0, 600).forEach(i -> client.run("KV.PUT b k" + i + " v"));

        assertThat(client.run("EXEC")).startsWith("-EXECABORT");
        assertThat(entries()).isEqualTo(before);
        runOnBoth("MULTI", "ZSCORE z m200", "ZREMRANGEBYSCORE z 100 450", "ZSCORE z m200", "EXEC");
        assertSameData();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void transaction_ofRandomCommandsPastTheLimit_hasTheSameResult(long seed) {
        var random = new SplittableRandom(seed);
        var commands = new ArrayList<>(List.of("SET k1 pending", "DEL h", "MULTI"));
        for (int i = 0; i < 3000; i++) {
            String key = "k" + random.nextInt(1500);
            commands.add(
                    switch (random.nextInt(i % 100 == 99 ? 12 : 7)) {
                        case 0, 1 -> "SET " + key + " " + i;
                        case 2 -> "INCR " + key;
                        case 3 -> "DEL " + key;
                        case 4 -> "ZADD z " + i + " " + key;
                        case 5 -> "ZPOPMIN z";
                        case 6 -> "GET " + key;
                        case 7 -> "ZREMRANGEBYRANK z 5 60";
                        case 8 -> "COPY z d REPLACE";
                        case 9 -> "ZCOUNT z 100 2000";
                        case 10 -> "DEL s l";
                        default -> seed % 2 == 0 ? "FLUSHDB" : "DBSIZE";
                    });
        }
        commands.add("EXEC");

        runOnBoth(commands.toArray(String[]::new));

        assertSameData();
        runOnBoth(
                "MGET"
                        + IntStream.range(0, 1500)
                                .mapToObj(i -> " k" + i)
                                .collect(Collectors.joining()));
        assertThat(layout()).isEqualTo(2);
        assertThat(records()).isEmpty();
    }

    @Test
    void del_ofMoreLargeValuesThanRangesFit_deletesThem() {
        var keys = new StringBuilder();
        for (int i = 0; i < 450; i++) {
            client.send("SETRANGE", "k" + i, 0, "x");
            for (int page = 1; page <= 33; page++) {
                client.send("SETRANGE", "k" + i, page * 8192, "x");
            }
            client.read(34);
            keys.append(" k").append(i);
        }

        assertThat(client.run("DEL z s h l" + keys)).isEqualTo(":454");

        assertThat(store.bucket("redis.elements").first()).isNull();
    }

    @Test
    void transaction_whoseCommitFails_leavesNothing() {
        List<String> before = entries();
        client.run("MULTI");
        client.run("FLUSHDB");
        IntStream.range(0, 1000).forEach(i -> client.run("SET k" + i + " v"));
        commitsLeft.set(12);

        assertThat(client.run("EXEC")).contains("injected");
        stop();
        commitsLeft.set(Long.MAX_VALUE);
        start();

        assertThat(client.run("DBSIZE")).isEqualTo(":4");
        assertThat(entries()).isEqualTo(before);
    }

    @Test
    void transaction_pastTheLimitOfItsQueue_isRefusedAndTheConnectionStays() {
        client.run("MULTI");
        List<String> replies =
                IntStream.range(0, 100)
                        .mapToObj(i -> client.call("SET", i, "v".repeat(10_000)))
                        .distinct()
                        .toList();

        assertThat(replies)
                .hasSize(2)
                .last()
                .asString()
                .startsWith("-OOM the transaction exceeds the limit of 786,432");
        assertThat(client.run("EXEC")).startsWith("-EXECABORT");
        assertThat(client.run("DBSIZE")).isEqualTo(":4");
    }

    @Test
    @Timeout(60)
    void reads_duringALargeCommand_seeTheDataBeforeIt_andWritesWait() {
        mayContinue = new CompletableFuture<>();
        try (var other = new RespClient(server.address())) {
            client.send("ZREMRANGEBYSCORE", "z", 100, 450).flush();
            try {
                while (records().isEmpty()) {
                    Thread.onSpinWait();
                }
                assertThat(other.run("ZSCORE z m100")).isEqualTo("100");
                assertThat(other.list("ZRANGE", "z", 0, -1)).hasSize(MEMBERS);
                other.send("ZCARD", "z").send("ZADD", "z", 200, "new").send("ZCARD", "z").flush();
            } finally {
                mayContinue.complete(true);
            }

            assertThat(client.read()).isEqualTo(":351");
            assertThat(other.read(3)).containsExactly(":249", ":1", ":250");
            assertThat(other.run("ZSCORE z m100")).isEqualTo("nil");
        }
        assertThat(store.stats().snapshots()).isZero();
    }

    @Test
    @Timeout(60)
    void read_duringALargeCommandInAPipeline_waitsForThatPipeline() {
        mayContinue = new CompletableFuture<>();
        try (var other = new RespClient(server.address())) {
            client.sendRaw("ZCARD z\r\nZREMRANGEBYSCORE z 100 450\r\nZADD z 1 new\r\n").flush();
            try {
                while (records().isEmpty()) {
                    Thread.onSpinWait();
                }
                other.send("ZCARD", "z").flush();
            } finally {
                mayContinue.complete(true);
            }

            assertThat(client.read(3)).containsExactly(":" + MEMBERS, ":351", ":1");
            assertThat(other.read()).isEqualTo(":250");
        }
    }

    @Test
    @Timeout(60)
    void handshake_duringALargeCommand_isAnsweredInOrder() {
        mayContinue = new CompletableFuture<>();
        try (var other = new RespClient(server.address());
                var subscriber = new RespClient(server.address())) {
            subscriber.run("SUBSCRIBE news");
            client.send("COPY", "h", "d").flush();
            try {
                while (records().isEmpty()) {
                    Thread.onSpinWait();
                }
                assertThat(other.run("HELLO 3 AUTH default any")).contains("proto");
                assertThat(other.run("INFO")).contains("db0:keys=4,");
                assertThat(other.run("CLIENT UNKNOWN")).startsWith("-ERR unknown subcommand");
                assertThat(other.run("CLIENT ID")).startsWith(":");
                assertThat(subscriber.run("PING")).startsWith("[pong");
                other.sendRaw("CLIENT SETNAME a\r\nCLIENT SETINFO LIB-NAME b\r\nSELECT 1\r\n")
                        .sendRaw("HLEN h\r\n");
                assertThat(other.read(4)).containsExactly("+OK", "+OK", "+OK", ":0");
                assertThat(other.sendRaw("RESET\r\nHLEN d\r\n").read(2))
                        .containsExactly("+RESET", ":0");
                assertThat(other.sendRaw("ECHO c\r\nSET k v\r\nPING\r\n").read()).isEqualTo("c");
                assertThat(subscriber.run("QUIT") + subscriber.read()).isEqualTo("+OKclosed");
            } finally {
                mayContinue.complete(true);
            }

            assertThat(other.read(2)).containsExactly("+OK", "+PONG");
        }
    }

    @Test
    void algebra_ofOverlappingLargeAndInlineSets_hasExactlyItsMembers() {
        List<Object> add = new ArrayList<>(List.of("SADD", "t"));
        IntStream.range(250, 1000).forEach(i -> add.add("m" + i));
        client.call(add.toArray());
        client.run("SADD few m1 m999 other");

        assertStored("SINTERSTORE d s t", IntStream.range(250, MEMBERS));
        assertStored("SDIFFSTORE d t s few", IntStream.range(MEMBERS, 999));
        client.run("SREM few other");
        assertStored("SUNIONSTORE d few t s", IntStream.range(0, 1000));
    }

    @Test
    void command_failsAfterItHasSpilled_leavesNothing() {
        IntStream.range(0, 25).forEach(_ -> client.run("RPUSH n" + " 1".repeat(100)));
        client.run("RPUSH n text");
        List<String> before = entries();

        assertThat(client.run("SORT n STORE d")).startsWith("-ERR One or more scores");
        assertThat(layout()).isEqualTo(2);
        assertThat(entries()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crash_atEveryCommitAndDuringTheUndo_leavesAllOrNothing(boolean applies) {
        String command = "ZREMRANGEBYSCORE z 100 450";
        List<String> before = entries();
        int commits = 0;
        for (; client.run("ZCARD z").equals(":" + MEMBERS); commits++) {
            assertThat(entries()).isEqualTo(before);
            appliesFailedCommit = applies;
            commitsLeft.set(commits);
            client.run(command);
            if (records().size() > 1) {
                commitsLeft.set(1);
                assertThat(client.run("ZSCORE z m100")).contains("injected");
                assertThat(client.run("HLEN h")).isEqualTo(":" + MEMBERS);
            }
            if (commits % 2 == 0) {
                stop();
                start();
            }
            commitsLeft.set(Long.MAX_VALUE);
        }

        assertThat(commits).isGreaterThan(4);
        reference.run(command);
        assertSameData();
    }

    @Test
    void record_ofLayout2_hasTheDocumentedBytes() {
        var record =
                new UndoRecord(
                        "b",
                        List.of(
                                new Write(Text.bytes("k"), null, Write.NO_DEADLINE, 0),
                                new Write(Text.bytes("l"), Text.bytes("v"), Write.NO_DEADLINE, 0)));

        assertThat(HexFormat.of().formatHex(record.encode()))
                .isEqualTo("0162" + "016b00" + "016c010176");
    }

    private void runOnBoth(String... commands) {
        for (String command : commands) {
            client.send((Object[]) command.split(" "));
        }
        for (String command : commands) {
            assertThat(client.read()).isEqualTo(reference.run(command));
        }
    }

    private void assertStored(String command, IntStream members) {
        List<String> expected = members.mapToObj(i -> "m" + i).toList();
        assertThat(client.run(command)).isEqualTo(":" + expected.size());
        assertThat(client.list("SMEMBERS", "d")).containsExactlyInAnyOrderElementsOf(expected);
    }

    private void assertSameData() {
        READS.forEach(this::runOnBoth);
    }

    private int layout() {
        return ByteBuffer.wrap(store.bucket("redis.state").get(Text.bytes("layout"))).getInt(8);
    }

    private List<String> records() {
        return entries("redis.state").stream().filter(entry -> entry.startsWith("undo")).toList();
    }

    private List<String> entries() {
        return store.bucketNames().stream()
                .sorted()
                .flatMap(bucket -> entries(bucket).stream())
                .filter(entry -> !entry.startsWith("layout"))
                .toList();
    }

    private List<String> entries(String bucket) {
        var entries = new ArrayList<String>();
        try (Cursor cursor = store.bucket(bucket).scan(Range.all())) {
            while (cursor.next()) {
                entries.add(Text.of(cursor.key()) + "=" + Text.of(cursor.value()));
            }
        }
        return entries;
    }

    private CompletableFuture<Void> commit(Effects effects, Committer real) {
        if (effects.buckets().isEmpty() || commitsLeft.getAndDecrement() > 0) {
            return real.commit(effects)
                    .thenCombine(
                            effects.buckets().isEmpty()
                                    ? CompletableFuture.completedFuture(true)
                                    : mayContinue,
                            (done, _) -> done);
        }
        if (appliesFailedCommit) {
            appliesFailedCommit = false;
            real.commit(effects).join();
        }
        return CompletableFuture.failedFuture(new IllegalStateException("injected"));
    }

    private void start() {
        server =
                DecoratedServer.start(
                        ColdStore.ifEnabled(store),
                        ServerOptions.builder().port(0).memoryBytes(4 << 20).build(),
                        COMMIT_BYTES_MAX,
                        this::commit);
        client = new RespClient(server.address());
    }

    private void stop() {
        client.close();
        server.close();
    }
}
