package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests search beside many clients and beside maintenance. */
@Tag("slow")
class BusySearchTest {
    private static final int KEYS = 3000;

    @RegisterExtension
    final TestServer server = new TestServer(options -> options.memoryBytes(32 << 20));

    @BeforeEach
    void load() {
        server.run("FT.CREATE i PREFIX 1 k SCHEMA t TAG INDEXMISSING n NUMERIC w TEXT");
        send(i -> List.of("HSET", "k" + i, "t", "t" + i, "n", i, "w", "word" + i % 7));
    }

    @Test
    void reports_thatTogetherExceedTheMemory_areAllAnswered() {
        String report = "FT.AGGREGATE i * GROUPBY 1 @t REDUCE SUM 1 @n AS s SORTBY 2 @s DESC MAX 1";
        List<RespClient> clients = Stream.generate(server::connect).limit(20).toList();

        clients.forEach(client -> client.send((Object[]) report.split(" ")).flush());

        assertThat(clients)
                .allSatisfy(client ->
                        assertThat(client.read()).isEqualTo("[:3000, [t, t2999, s, 2999]]"));
    }

    @Test
    void search_besideALongBacklogOfExpiredData_hidesIt() {
        send(i ->
                i % 3 == 0
                        ? List.of("PEXPIRE", "k" + i, 5)
                        : List.of("HPEXPIRE", "k" + i, i % 3 == 1 ? 5 : 99, "FIELDS", 2, "t", "n"));
        server.run("CLIENT PAUSE 600000 WRITE");
        server.advance(10);

        server.expect("FT.SEARCH i @t:{t0|t1|t2} NOCONTENT", "[:1, k2]");
        server.expect("FT.SEARCH i * SORTBY n LIMIT 0 2 NOCONTENT", "[:2000, k2, k5]");
        server.expect("FT.SEARCH i ismissing(@t) LIMIT 0 0", "[:1000]");
        server.expect("FT.SEARCH i (word0)(-@n:[0,inf]) LIMIT 0 0", "[:143]");
        server.expect(
                "FT.AGGREGATE i * GROUPBY 0 REDUCE COUNT_DISTINCT 1 @t AS c", "[:1, [c, 1000]]");
    }

    @Test
    void scoresOfCommonWords_afterEachKindOfWrite_areThoseOfANewIndex() {
        String query = " word0|word1|word2|word3|word4|word5|word6 WITHSCORES NOCONTENT LIMIT 0 1";
        for (String write :
                List.of(
                        "PING",
                        "HSET k9001 w word6",
                        "HSET k0 w word6",
                        "DEL k6",
                        "HDEL k13 w",
                        "PEXPIRE k20 1")) {
            server.run(write);
            server.advance(2);
            server.run("FT.CREATE j PREFIX 1 k SCHEMA w TEXT");

            assertThat(server.run("FT.SEARCH i" + query + " INKEYS 1 k27"))
                    .as(write)
                    .isEqualTo(server.run("FT.SEARCH j" + query + " INKEYS 1 k27"));
            // This search is long enough to leave the event loop, and so records its counts.
            assertThat(server.run("FT.SEARCH i" + query)).startsWith("[:");
            server.run("FT.DROPINDEX j");
        }
    }

    @Test
    void scoresOfCommonWords_amidRandomChangesOfTwoFields_areThoseOfANewIndex() {
        var random = new Random(Effort.seed(1));
        server.run("FT.ALTER i SCHEMA ADD x TEXT");
        String query =
                " word0|word1|word2|word3|word4|word5|word6|@t:{t1} WITHSCORES NOCONTENT LIMIT 0 40";
        for (int round = 0; round < 8; round++) {
            server.run("FT.CREATE j PREFIX 1 k SCHEMA t TAG w TEXT x TEXT");
            // Equal scores are in the order of the documents, which differs between the indexes.
            assertThat(server.run("FT.SEARCH i" + query).replaceAll("k\\d+", ""))
                    .isEqualTo(server.run("FT.SEARCH j" + query).replaceAll("k\\d+", ""));
            server.run("FT.DROPINDEX j");
            for (int i = 0; i < 30; i++) {
                String key = "k" + (KEYS - 15 + random.nextInt(20));
                String field = random.nextBoolean() ? " w" : " x";
                server.run(
                        switch (random.nextInt(5)) {
                            case 0 -> "DEL " + key;
                            case 1 -> "HDEL " + key + field;
                            default -> "HSET " + key + field + " word" + random.nextInt(3);
                        });
            }
        }
    }

    @Test
    void dropWithKeys_letsOthersRunBetweenItsSteps_andLeavesTheIndexUsable() {
        server.run("SET other 1");
        RespClient dropping = beginDrop("i");

        long left = Long.parseLong(server.run("DBSIZE").substring(1)) - 1;
        assertThat(left).isStrictlyBetween(0L, (long) KEYS);
        server.expect("FT.SEARCH i @t:{t*} LIMIT 0 0", "[:" + left + "]");
        server.expect(
                "FT.SEARCH i * SORTBY n LIMIT 0 1 NOCONTENT",
                "[:" + left + ", k" + (KEYS - left) + "]");
        server.run("CLIENT UNPAUSE");
        assertThat(dropping.read()).isEqualTo("+OK");
        server.expect("DBSIZE", ":1");
        assertThat(server.elements()).isZero();
    }

    @Test
    void dropWithKeys_inATransaction_isOneStep() {
        List.of("MULTI", "FT.DROPINDEX i DD", "DBSIZE").forEach(server::run);

        server.expect("EXEC", "[+OK, :0]");
    }

    @Test
    void dropWithKeys_whoseAliasMovesMeanwhile_keepsToItsIndex() {
        List.of("FT.CREATE j PREFIX 1 j SCHEMA t TAG", "HSET j1 t a", "FT.ALIASADD live i")
                .forEach(server::run);

        RespClient dropping = beginDrop("live", "FT.ALIASUPDATE", "live", "j");
        server.run("CLIENT UNPAUSE");

        assertThat(dropping.read()).isEqualTo("+OK");
        server.expect("FT._LIST", "[j]");
        server.expect("KEYS *", "[j1]");
    }

    @Test
    void cursor_whoseLargeReadsArePipelined_returnsEachRowOnce() {
        String first =
                server.run("FT.AGGREGATE i * LOAD 1 w SORTBY 1 @n MAX 9999 WITHCURSOR COUNT 1");
        String id = first.replaceFirst(".*:(\\d+)]$", "$1");

        server.client().send("FT.CURSOR", "READ", "i", id, "COUNT", 1500);
        server.client().send("FT.CURSOR", "READ", "i", id, "COUNT", 1500).flush();

        assertThat(server.client().read()).contains("n, 1500]", id).doesNotContain("n, 1501]");
        assertThat(server.client().read()).endsWith(":0]").doesNotContain("n, 1500]");
    }

    /** Takes the first step of a drop, runs a command if one is given, and pauses writes. */
    private RespClient beginDrop(String name, Object... command) {
        RespClient dropping = server.connect();
        server.run("CLIENT PAUSE 600000 WRITE");
        RespClient pausing = server.connect();
        dropping.send("FT.DROPINDEX", name, "DD").flush();
        server.client().runUntil("INFO clients", reply -> reply.contains("blocked_clients:1"));
        pausing.send("MULTI")
                .send(command.length > 0 ? command : new Object[] {"DEL", "none"})
                .send("CLIENT", "PAUSE", 600000, "WRITE")
                .send("EXEC")
                .flush();
        server.client().runUntil("INFO clients", reply -> reply.contains("blocked_clients:2"));
        server.run("CLIENT UNPAUSE");
        pausing.read(4);
        return dropping;
    }

    private void send(IntFunction<List<Object>> command) {
        IntStream.range(0, KEYS).forEach(i -> server.client().send(command.apply(i).toArray()));
        server.client().read(KEYS);
    }
}
