package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a server on the files of Redis or Valkey, and those on the server's files. */
@InSuite("redis")
class RedisVolumeTest {
    /** Commands that are logged in another form than they are sent. */
    private static final List<String> REWRITTEN =
            """
            SETEX s1 9000 v; GETEX s1 EX 9999; GETSET s1 w; INCRBYFLOAT s2 0.1; SET s3 v EX 9000; GETDEL s3
            SADD t a b c d e; SPOP t 2; SMOVE t t2 a; RPUSH l a b c d; BLPOP l 0; BLMOVE l l2 LEFT RIGHT 0
            LMPOP 1 l RIGHT; ZADD z 1 a 2 b 3 c; BZPOPMIN z 0; ZMPOP 1 z MAX; HINCRBYFLOAT h f 1.5
            HSETEX h EX 9000 FIELDS 2 a 1 b 2; HGETEX h PERSIST FIELDS 1 a; HEXPIRE h 9000 FIELDS 1 f
            HGETDEL h FIELDS 1 b; SORT l2 ALPHA STORE l3; COPY z z2 DB 1; MOVE t 2; SWAPDB 1 2; SETBIT b 9 1
            XADD x * a 1; XADD x * a 2; XADD x MAXLEN ~ 9 * a 3; XGROUP CREATE x g 0; XTRIM x MINID ~ 1
            XREADGROUP GROUP g c COUNT 2 STREAMS x >; XAUTOCLAIM x g d 0 0 COUNT 1; GEOADD g 1 2 m
            XREADGROUP GROUP g e NOACK STREAMS x >; GEOSEARCHSTORE g2 g FROMMEMBER m BYRADIUS 1 km
            EVAL redis.call('SET','e',redis.call('TIME')[2])redis.call('DEL','s2') 0
            """
                    .lines()
                    .flatMap(line -> List.of(line.split("; ")).stream())
                    .toList();

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @ParameterizedTest
    @CsvSource({
        "redis-server-8, no, yes",
        "redis-server-8, yes, yes",
        "redis-server-8, yes, no",
        "valkey-server, no, yes",
        "valkey-server, yes, yes"
    })
    void start_onTheFiles_hasTheSameData(String program, String appendOnly, String preamble)
            throws Exception {
        long seed = Effort.seed(1);
        Server redis = servers.program(program, temp, "--enable-debug-command", "yes");
        new RandomKeyspace(new Random(seed), redis).fill(100, 1000);
        redis.run(
                "CONFIG SET aof-use-rdb-preamble %s appendonly %s".formatted(preamble, appendOnly));
        Servers.await(() -> redis.text("INFO persistence").contains("aof_rewrite_in_progress:0"));
        redis.call("FUNCTION", "LOAD", Samples.library("late"));
        Samples.fill(redis);
        redis.run(REWRITTEN.toArray(String[]::new)).run("SAVE");
        if (preamble.equals("no")) {
            redis.run("DEBUG LOADAOF"); // such a file lacks the pending entries of deleted messages
        }
        String directory = ((List<?>) redis.call("CONFIG", "GET", "dir")).getLast().toString();

        Server logkv =
                servers.logkvProcess(
                        temp,
                        List.of(
                                "--as-redis-server",
                                "--dir",
                                directory,
                                "--appendonly",
                                appendOnly));

        Contents.of(List.of(logkv), 3)
                .assertEqualTo(Contents.of(List.of(redis), 3), "seed " + seed);
    }

    @ParameterizedTest
    @CsvSource({
        "redis-server, no",
        "redis-server, yes",
        "redis-server-8, no",
        "redis-server-8, yes",
        "valkey-server, no",
        "valkey-server, yes"
    })
    void stop_leavesFilesFromWhichTheReplacedServerHasTheSameData(String program, String appendOnly)
            throws Exception {
        long seed = Effort.seed(1);
        Server old = servers.program(program, temp);
        new RandomKeyspace(new Random(seed), old).fill(100, 1000);
        addBoundaries(old);
        old.run("CONFIG SET appendonly " + appendOnly);
        Servers.await(() -> old.text("INFO persistence").contains("aof_rewrite_in_progress:0"));
        old.run("SAVE");
        String directory = ((List<?>) old.call("CONFIG", "GET", "dir")).getLast().toString();
        String[] settings = {"--dir", directory, "--appendonly", appendOnly};
        Server logkv =
                servers.logkvProcess(
                        temp,
                        Stream.concat(Stream.of("--as-redis-server"), Stream.of(settings))
                                .toList());
        logkv.run("FT.CREATE i PREFIX 1 none SCHEMA t TAG");
        List.of(old, logkv).forEach(server -> server.run("SET late 1"));

        if (appendOnly.equals("yes")) {
            assertThatThrownBy(() -> logkv.call("SHUTDOWN")).as("the connection ends").isNotNull();
        } else {
            servers.last().destroy();
        }
        assertThat(servers.last().waitFor()).isZero();

        Server back = servers.program(program, temp, settings);
        Contents.of(List.of(back), 3).assertEqualTo(Contents.of(List.of(old), 3), "seed " + seed);
    }

    /** Adds strings of each length near one at which an encoding changes, in every type. */
    private static void addBoundaries(Server server) {
        for (int boundary : new int[] {64, 128, 4096, 16_384, 65_536, 2_097_152}) {
            for (int length = boundary - 8; length <= boundary + 1; length++) {
                String text = "x".repeat(length);
                server.call("XADD", "stream", "*", "f", text);
                if (boundary < 1 << 20) {
                    server.call("XADD", "stream", "*", text, "v");
                    server.call("SET", "string" + length, text);
                    server.call("RPUSH", "list", text);
                    server.call("SADD", "set", text);
                    server.call("ZADD", "zset", length, text);
                    server.call("HSET", "hash", text, text);
                }
            }
        }
    }
}
