package dev.logkv.server.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests replies beyond the memory of a command, which is 1 MiB here. */
@Timeout(60)
@Tag("slow")
class LargeReplyTest {
    private static final long MEMORY_BYTES = 11 << 20;
    private static final int MEMBERS = 1200;
    private static final String PADDING = "-".repeat(1000);

    /** Makes a string that no socket's buffers hold, and that takes no space. */
    private static final String SPARSE = "SETRANGE long 100000000 x";

    @RegisterExtension
    final TestServer server = new TestServer(options -> options.memoryBytes(MEMORY_BYTES));

    @Test
    void reads_ofEveryType_equalThoseOfAServerWithEnoughMemory() {
        fill(
                "SADD s @",
                "HSET h # @",
                "RPUSH l @",
                "ZADD z # @",
                "XADD x * f @",
                "APPEND a @",
                "SET @ 1");
        server.run("SADD few 1 2 3");
        List<String> reads =
                List.of(
                        "SMEMBERS s",
                        "SUNION few s s",
                        "SDIFF s few",
                        "SSCAN s 0 COUNT 9999",
                        "HGETALL h",
                        "LRANGE l 1 -1",
                        "ZRANGE z 0 -1 WITHSCORES",
                        "ZREVRANGEBYSCORE z +inf 5",
                        "XRANGE x - +",
                        "XREAD STREAMS x x 0 0",
                        "GET a",
                        "GETRANGE a 7 -7",
                        "MGET a few a",
                        "DUMP h",
                        "KEYS *");

        List<String> inPieces = repliesInBothProtocols(reads);
        assertThat(server.store().stats().snapshots()).isZero();
        server.restart(options -> options.memoryBytes(1 << 30));

        List<String> buffered = repliesInBothProtocols(reads);
        for (int i = 0; i < buffered.size(); i++) {
            assertThat(buffered.get(i).length()).isGreaterThan(1 << 20);
            assertThat(inPieces.get(i).equals(buffered.get(i)))
                    .as(reads.get(i % reads.size()))
                    .isTrue();
        }
    }

    @Test
    void read_inATransaction_seesTheWritesBeforeItAndNoOthers() {
        fill("RPUSH l @");
        Stream.of("MULTI", "RPUSH l last", "LRANGE l 0 -1", "LPOP l", "LRANGE l 0 -1", "DEL l")
                .forEach(server::run);

        List<String> replies = server.client().list("EXEC");

        assertThat(replies.get(1)).startsWith("[0" + PADDING).endsWith(", last]");
        assertThat(replies.get(3)).startsWith("[1" + PADDING).endsWith(", last]");
        assertThat(replies.getLast()).isEqualTo(":1");
    }

    @Test
    void largeRead_isLoggedOnce_withAllTheTimeThatItsStatisticsHave() {
        fill("RPUSH l @");
        server.run("CONFIG SET slowlog-log-slower-than 0");
        server.run("LRANGE l 0 -1");

        String log = server.run("SLOWLOG GET 1");
        String micros = log.split(", ")[2].substring(1);
        assertThat(server.run("SLOWLOG GET 10")).containsOnlyOnce("LRANGE");
        Matcher counted =
                Pattern.compile("lrange:calls=1,usec=(\\d+)")
                        .matcher(server.run("INFO commandstats"));
        assertThat(counted.find()).isTrue();
        assertThat(Long.parseLong(counted.group(1))).isGreaterThanOrEqualTo(Long.parseLong(micros));
    }

    @Test
    void largeRead_isLoggedWhenItsWorkEnds_evenIfItsClientLeaves() {
        server.run(SPARSE);
        server.run("CONFIG SET slowlog-log-slower-than 0");
        RespClient leaving = server.connect();
        leaving.send("GET", "long").flush();
        server.client().runUntil("INFO commandstats", info -> info.contains("cmdstat_get:calls=1"));
        assertThat(server.run("SLOWLOG GET -1")).doesNotContain("[GET, long]");

        leaving.close();

        server.client().runUntil("SLOWLOG GET -1", log -> log.contains("[GET, long]"));
    }

    @Test
    void transaction_ofManySmallReads_exceedsTheLimitTogether() {
        fill("SET # @");
        server.run("MULTI");
        fill("GET #");

        assertThat(server.client().list("EXEC"))
                .isEqualTo(IntStream.range(0, MEMBERS).mapToObj(i -> i + PADDING).toList());
    }

    @Test
    void transaction_abortedAfterALargeRead_releasesItsSnapshot() {
        server.run(SPARSE);
        Stream.of("MULTI", "GET long").forEach(server::run);
        fill("KV.PUT bucket # @");

        assertThat(server.run("EXEC")).startsWith("-EXECABORT");
        assertThat(server.store().stats().snapshots()).isZero();
    }

    @Test
    void reply_thatIsNotRead_delaysNoOneAndIsGivenUp() {
        server.run(SPARSE);
        server.connect().send("GET", "long").flush();
        server.client().runUntil("PING", _ -> server.store().stats().snapshots() == 1);

        server.expect("DEL long", ":1");
        server.client()
                .runUntil(
                        "INFO",
                        info -> {
                            server.advance(10_000);
                            return info.contains("evicted_clients:1");
                        });

        server.client().runUntil("PING", _ -> server.store().stats().snapshots() == 0);
    }

    @Test
    void laterOutput_followsTheReply_andAMutedOneIsDropped() throws IOException {
        fill("RPUSH l @");
        RespClient client = server.connect();
        client.run("HELLO 3");
        client.run("SUBSCRIBE news");
        Stream.of(
                        "LRANGE l 0 -1",
                        "PUBLISH news 1",
                        "CLIENT REPLY SKIP",
                        "LRANGE l 0 -1",
                        "LRANGE l 0 -1")
                .forEach(command -> client.send((Object[]) command.split(" ")));
        client.flush();
        client.socket().shutdownOutput();

        assertThat(client.read(5))
                .map(reply -> reply.length() > 1 << 20 ? "large" : reply)
                .containsExactly("large", ":1", ">[message, news, 1]", "large", "closed");
        assertThat(server.store().stats().snapshots()).isZero();
    }

    @Test
    void keyOfALargeRead_isTracked() {
        fill("SADD s @");
        server.run("HELLO 3");
        server.run("CLIENT TRACKING ON");
        assertThat(server.client().list("SMEMBERS", "s")).hasSize(MEMBERS);

        server.connect().run("DEL s");

        assertThat(server.client().read()).isEqualTo(">[invalidate, [s]]");
    }

    private List<String> repliesInBothProtocols(List<String> reads) {
        var replies = new ArrayList<String>();
        for (int protocol = 2; protocol <= 3; protocol++) {
            server.run("HELLO " + protocol);
            reads.forEach(read -> replies.add(server.run(read)));
        }
        return replies;
    }

    /** Runs commands for each member, with # as its number and @ as a long text. */
    private void fill(String... templates) {
        for (String template : templates) {
            for (int i = 0; i < MEMBERS; i++) {
                server.client()
                        .send(
                                (Object[])
                                        template.replace("#", "" + i)
                                                .replace("@", i + PADDING)
                                                .split(" "));
            }
            assertThat(server.client().read(MEMBERS)).noneMatch(reply -> reply.startsWith("-"));
        }
    }
}
