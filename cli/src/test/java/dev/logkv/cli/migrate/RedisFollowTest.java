package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.cli.Cli;
import dev.logkv.server.ServerOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code migrate --follow} from {@code redis-server} 6.2 or later, or from Valkey. */
@InSuite("redis")
class RedisFollowTest {
    /** Each # becomes a random digit. A server refuses the commands that it lacks. */
    private static final String[] WRITES =
            """
            INCR n#;INCRBYFLOAT f# 0.#;SET s## v EX 9999;APPEND s## #;PERSIST s##;GETDEL s##
            MSET s## a s## b;MSETEX 2 s## a s## b EX 9999;RENAME s## s##;COPY h# h# REPLACE
            SETBIT b# ### 1;BITOP XOR b# b# b#;PFADD p# ###;PFCOUNT p#;PFMERGE p# p#;DEL l# z#
            RPUSH l# # #;LPOP l#;LMOVE l# l# LEFT RIGHT;SORT l# STORE l#;SADD t# ## ##;SPOP t# 2
            ZINCRBY z# 0.# m#;ZPOPMIN z#;ZUNIONSTORE z# 2 z# t#;GEOADD g# #.# #.# m#;PUBLISH c m
            HINCRBY h# f# 1;HDEL h# f#;HEXPIRE h# 999# FIELDS 1 f#;HPERSIST h# FIELDS 1 f#
            XADD x# MAXLEN ~ 9 * f #;XADD x# * g #;XGROUP CREATE x# g 0;XAUTOCLAIM x# g c# 0 0
            XREADGROUP GROUP g c# COUNT 2 STREAMS x# >;XTRIM x# MAXLEN #;XTRIM x# MAXLEN # DELREF
            EVAL redis.call('incr',KEYS[1])redis.call('rpush',KEYS[2],1) 2 n# l#
            BLPOP none 0.01;SET brief# v PX 1#;PEXPIRE brief# ##;HSETEX briefs# PX 1## FIELDS 1 f# v
            """
                    .split("[;\n]");

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @ParameterizedTest
    @CsvSource({"yes, 0", "no, 0", "yes, 3"})
    void follow_randomWritesAndBrokenConnections_endsEqual(String diskless, int shards)
            throws Exception {
        Server source = master("--repl-diskless-sync", diskless, "--repl-backlog-size", "64mb");
        Server target =
                shards == 0 ? servers.logkv() : servers.logkvCluster(temp, 2, shards).getFirst();
        Samples.fill(source);
        Samples.fillStreams(source);
        var writer = servers.keep(new Server(source.port));
        var _ =
                CompletableFuture.runAsync(
                        () -> writeUntilClosed(writer), Thread.ofPlatform().daemon()::start);
        String refused =
                "MSET,MSETEX,RENAME,COPY,BITOP,PFMERGE,DEL,LMOVE,SORT,ZUNIONSTORE,MULTI,EVAL,";
        var run =
                new FollowRun(
                        temp,
                        source,
                        target,
                        "--accept-refused=" + (shards == 0 ? "" : refused) + "XTRIM");

        Budget budget = Budget.startShare(4, 3);
        for (int i = 0; budget.allows(i); i++) {
            sync(run, source, target);
            source.run("CLIENT KILL TYPE replica");
            target.run("CLIENT KILL TYPE normal");
        }
        System.out.println(run.assertCutsOver().out());

        assertThat(source.text("INFO stats"))
                .contains("sync_full:1\r")
                .doesNotContain("sync_partial_ok:0");
        for (String key : source.keys()) {
            if (!key.startsWith("brief")) {
                assertThat(content(target, key)).as(key).isEqualTo(content(source, key));
            }
        }
    }

    @Test
    void follow_databasesAndFunctions_asARestrictedUser() throws Exception {
        Server source =
                master().run(
                                "SET flushed v",
                                "ACL SETUSER mover on nopass ~* +@read +@connection +@transaction +select +info +time +psync +replconf +client");
        boolean hasFunctions = source.text("ACL SETUSER mover +function|list").equals("OK");
        source.call("FUNCTION", "LOAD", Samples.library("old"));
        Server target = servers.logkv();
        var run = new FollowRun(temp, source.as("mover"), target);
        sync(run, source, target);

        source.run(
                "FLUSHALL",
                "MSET a 1 b 2",
                "MOVE a 1",
                "COPY b c DB 2",
                "SELECT 3",
                "SET d 4",
                "FLUSHDB",
                "SET e 5",
                "SELECT 0");
        source.text("FUNCTION DELETE old");
        source.call("FUNCTION", "LOAD", Samples.library("new"));
        run.assertCutsOver();

        assertThat(IntStream.range(0, 4).mapToObj(i -> target.run("SELECT " + i).text("KEYS *")))
                .containsExactly("[b]", "[a]", "[c]", "[e]");
        assertThat(target.text("FUNCTION LIST"))
                .doesNotContain("old")
                .contains(hasFunctions ? "new" : "[]");
    }

    @Test
    void follow_selectedDatabases_renumbersThem_andLeavesTheOthersAlone() throws Exception {
        Server source = master().run("SET flushed v", "SELECT 2", "SET flushed v", "SELECT 0");
        Server target = servers.logkv().run("SELECT 2", "SET foreign v", "SELECT 0");
        var run =
                new FollowRun(
                        temp,
                        source,
                        target,
                        "--databases=0:1,2:0",
                        "--no-pause",
                        "--accept-refused=EVAL");
        sync(run, source, target.run("SELECT 1"));
        source.run("FLUSHALL", "SET a 1", "MOVE a 2", "SET gone 1", "MOVE gone 3", "SWAPDB 3 4");
        source.run("SELECT 2", "COPY a b DB 2", "SELECT 4", "COPY gone c DB 0", "FLUSHDB");

        var other = servers.keep(new Server(source.port)).run("SELECT 7");
        var _ =
                CompletableFuture.runAsync(
                        () -> writeUntilClosed(other), Thread.ofPlatform().daemon()::start);

        assertThat(run.assertCutsOver().err()).doesNotContain("starting again");
        assertThat(IntStream.range(0, 5).mapToObj(i -> target.run("SELECT " + i).keys()))
                .map(Set::copyOf)
                .containsExactly(
                        Set.of("a", "b"), Set.of("c"), Set.of("foreign"), Set.of(), Set.of());
    }

    @Test
    void follow_commandsAndTransactionsAcrossSlots_areNamed() throws Exception {
        Server source = master().run("RPUSH waiting 1 2");
        Server target = servers.redisCluster(temp).getFirst();
        var run = new FollowRun(temp, source, target);
        sync(run, source, target);
        source.run("LMOVE waiting running LEFT RIGHT", "LMOVE waiting running LEFT RIGHT");
        source.run("MULTI", "DEL waiting running", "INCR a", "INCR b", "EXEC");
        source.run(
                "MULTI", "INCR {tag}a", "INCR {tag}b", "EXEC", "MULTI", "DEL a", "DEL b", "EXEC");

        Cli.Result result = run.cutOver();

        assertThat(result.exitCode()).isOne();
        assertThat(result.out())
                .contains("\"LMOVE\",\"count\":2,", "\"MULTI\",\"count\":1,", "CROSSSLOT")
                .doesNotContain("INCR", "differs");
    }

    @Test
    void follow_aMasterThatSentinelWatches_isRefused_alsoWithoutPubsubPermission()
            throws Exception {
        Server source = master().run("ACL SETUSER mover on nopass ~* +@all -pubsub");
        Server target = servers.logkv();
        servers.sentinel(temp, source);

        for (Server login : List.of(source, source.as("mover"))) {
            Cli.Result result =
                    Servers.migrate(
                            login, target, "--follow", "--cutover-file", temp.resolve("go"));
            assertThat(result.exitCode()).isEqualTo(2);
            assertThat(result.err()).contains("Sentinel watches it", "--failover-disabled");
        }
    }

    @Test
    void follow_afterSwapdbOrBeyondTheBacklog_startsAgain() throws Exception {
        Server source = master("--repl-backlog-size", "16kb").run("SET k v");
        Server target = servers.logkv();
        var run = new FollowRun(temp, source, target, "--no-pause");
        sync(run, source, target);

        sync(run, source.run("SWAPDB 0 1"), target);
        source.run("MULTI", "CLIENT KILL TYPE replica");
        IntStream.range(0, 20).forEach(_ -> source.call("APPEND", "gap", "x".repeat(20_000)));
        sync(run, source.run("EXEC"), target);

        assertThat(run.assertCutsOver().err()).contains("SWAPDB", "repl-backlog-size");
        assertThat(target.text("STRLEN gap")).isEqualTo("400000");
        assertThat(target.run("SELECT 1").text("GET k")).isEqualTo("v");
    }

    @Test
    void cutover_ofLargeKeys_comparesThemBeforeThePause() throws Exception {
        Server source = master("--rdbcompression", "no");
        source.call("EVAL", "for i = 1, 25000 do redis.call('rpush', 'list', i) end", 0);
        Server target = servers.logkv(ServerOptions.builder().memoryBytes(32 << 20));
        var run =
                new FollowRun(
                        temp,
                        servers.intercept(source, "60000", () -> source.run("RPUSH list last")),
                        target,
                        "--accept-refused=SET");
        sync(run, source, target);
        source.call("SET", "huge", "0123456789".repeat(600_000));
        source.run("RPUSH list more");
        run.await(() -> target.text("STRLEN huge").equals("6000000"));

        target.run("LSET list 7 wrong");

        assertThat(run.assertCutsOver().out())
                .contains("\"recopiedKeys\":2,\"lengthCheckedKeys\":1", "\"SET\",\"count\":1,");
        assertThat(content(target, "list")).isEqualTo(content(source, "list"));
    }

    private Server master(String... options) throws Exception {
        return servers.redis(temp, options).run("CONFIG SET repl-diskless-sync-delay 0");
    }

    /** Waits twice, because the first write may be part of a snapshot. */
    private static void sync(FollowRun run, Server source, Server target)
            throws InterruptedException {
        for (int i = 0; i < 2; i++) {
            String mark = source.text("TIME");
            source.call("SET", "mark", mark);
            run.await(() -> target.text("GET mark").equals(mark));
        }
    }

    private static void writeUntilClosed(Server source) {
        var random = new SplittableRandom(Effort.seed(1));
        Pattern digit = Pattern.compile("#");
        while (true) {
            source.text(
                    digit.matcher(WRITES[random.nextInt(WRITES.length)])
                            .replaceAll(_ -> "" + random.nextInt(10)));
        }
    }

    private static List<Object> content(Server server, String key) {
        Object value = server.dump(key).getLast();
        return value.equals("stream")
                ? List.of(server.call("XRANGE", key, "-", "+"), server.call("XPENDING", key, "g"))
                : List.of(value, (Long) server.call("PTTL", key) < 0);
    }
}
