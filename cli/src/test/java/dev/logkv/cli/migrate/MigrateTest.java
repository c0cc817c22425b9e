package dev.logkv.cli.migrate;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Needs;
import dev.logkv.cli.Cli;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what {@code migrate} copies, between two LogKV servers in this JVM. */
@Tag("slow")
@Tag("portable")
class MigrateTest {

    @RegisterExtension final Servers servers = new Servers();

    @Test
    void migrate_everyTypeInSeveralDatabases_copiesValuesAndDeadlines() {
        Server source = servers.logkv();
        Server target = servers.logkv();
        List<String> keys = Samples.fill(source);
        source.run("SELECT 15", "MSET" + Samples.repeat(i -> " k" + i + " v" + i), "SELECT 0");

        Cli.Result result = Servers.migrate(source, target);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains("copying 712 keys; the source must stay idle");
        assertThat(result.out())
                .matches("copied 712 keys and verified 712 keys in .*; no differences\n");
        Samples.assertEqual(source, target, keys);
        assertThat(target.run("SELECT 15").text("MGET k0 k699")).isEqualTo("[v0, v699]");
    }

    @Test
    void migrate_sourceWithoutInfoKeyspace_findsAllDatabases() throws IOException {
        Server source = servers.logkv().run("SET a 1", "SELECT 15", "HSETEX b EX 999 FIELDS 1 f v");
        Server target = servers.logkv();
        Proxy proxy = servers.keep(new Proxy(source.port, "", () -> {}, false));
        proxy.hide("keyspace");

        Cli.Result result = Servers.migrate(new Server(proxy.port()), target);

        assertThat(result.out()).as(result.err()).startsWith("copied 2 keys and verified 2 keys");
        assertThat(target.run("SELECT 15").text("HPERSIST b FIELDS 1 f")).isEqualTo("[1]");
    }

    @Test
    @Needs(LUA)
    void migrate_fieldDeadlinesAndFunctions_areCopiedAndVerified() throws IOException {
        Server source = servers.logkv().run("KV.PUT last k v");
        Server target = servers.logkv();
        source.call("FUNCTION", "LOAD", Samples.library("one"));
        source.run("HSET small f1 v f2 v", "HSET big" + Samples.repeat(i -> " f" + i + " v"));
        source.run(
                "HEXPIRE small 999 FIELDS 1 f1", "HEXPIRE big 999 FIELDS 1 f2", "COPY big changed");
        Runnable change = () -> target.run("HPERSIST changed FIELDS 1 f2");

        Cli.Result result = Servers.migrate(source, servers.intercept(target, "KV.PUT", change));

        assertThat(result.err()).contains("'changed' of database 0: a field's deadline differs");
        assertThat(result.out()).endsWith(": 1 problem\n");
        for (String read :
                List.of("HPEXPIRETIME small FIELDS 2 f1 f2", "HPEXPIRETIME big FIELDS 2 f1 f2")) {
            assertThat(target.text(read)).isEqualTo(source.text(read));
        }
        assertThat(target.text("FCALL one 0")).isEqualTo("1");
    }

    @Test
    void migrate_streams_keepsCountersGroupsAndPendingEntries() {
        Server source = servers.logkv();
        Server target = servers.logkv();
        Samples.fillStreams(source);

        Servers.assertMigrates(source, target);

        Samples.assertEqualStreams(source, target);
    }

    @ParameterizedTest
    @CsvSource({
        "XSETID events 9-9, last-generated-id differs",
        "XGROUP SETID events late 6-1, groups differ",
        "XGROUP DELCONSUMER events workers idle, consumers of the group 'workers' differ",
        "XCLAIM events workers bob 0 2-1 RETRYCOUNT 9, pending entries of the group 'workers' differ"
    })
    void verification_ofAChangedStream_saysWhatDiffers(String change, String difference)
            throws IOException {
        Server source = servers.logkv().run("KV.PUT last k v");
        Server target = servers.logkv();
        Samples.fillStreams(source);

        Cli.Result result =
                Servers.migrate(
                        source, servers.intercept(target, "KV.PUT", () -> target.run(change)));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("differs: key 'events'", difference);
    }

    @Test
    void migrate_buckets_copiesEntriesWithDeadlines_andEmptyBuckets() {
        Server source = servers.logkv();
        Server target = servers.logkv();
        source.run("KV.PUT empty k v", "KV.DEL empty k", "KV.PUT b due v PXAT " + Samples.LATER);
        source.call("KV.PUT", "", "", "\0\u00ff");
        IntStream.range(0, 300).forEach(i -> source.call("KV.PUT", "b", i, i));

        Cli.Result result = Servers.migrate(source, target, "--json", "--quiet");

        assertThat(result.err()).isEmpty();
        assertThat(result.out())
                .isEqualTo(
                        """
                        {"complete":true,"copiedKeys":0,"verifiedKeys":0,"copiedBucketEntries":302,\
                        "verifiedBucketEntries":302,"clockShiftMillis":0,"commandsChecked":true,\
                        "missingCommands":[],"problemCount":0,"problems":[]}
                        """);
        assertThat(target.text("KV.BUCKETS")).isEqualTo("[, b, empty]");
        assertThat(target.text("KV.SCAN b WITHEXPIRY"))
                .isEqualTo(source.text("KV.SCAN b WITHEXPIRY"));
        assertThat(target.call("KV.GET", "", "")).isEqualTo("\0\u00ff");
    }

    @Test
    void migrate_hugeElementsAfterTinyOnes_asksForSmallerPages() {
        Server source = servers.logkv().run("RPUSH list" + Samples.repeat(i -> " " + i));
        Server target = servers.logkv();
        for (int i = 0; i < 3; i++) {
            source.call("RPUSH", "list", Integer.toString(i).repeat(900_000));
        }

        Servers.assertMigrates(source, target);

        Samples.assertEqual(source, target, List.of("list"));
    }

    @Test
    void migrate_whatTheTargetCannotTake_isNamedOnce_andTheRestIsCopied() {
        Server source = servers.logkv().run("SET fine 1", "SET visitors HYLL0123456789ab");
        Server target = servers.logkv(ServerOptions.builder().memoryBytes(16 << 20));
        String huge = "x".repeat(1_500_000);
        source.call("RPUSH", "a\033[2J\n\u00e2\u0080\u00ae", "small", huge);
        source.call("SET", "string", huge);
        source.call("KV.PUT", "b", "entry", huge);

        Cli.Result result = Servers.migrate(source, target, "--json");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .contains(
                        "not copied: key 'a\\x1b[2J\\n\\xe2\\x80\\xae' of database 0: an element needs",
                        "not copied: key 'entry' of bucket 'b'");
        assertThat(result.out())
                .contains(
                        "\"complete\":false",
                        "\"problemCount\":2",
                        "{\"kind\":\"not_copied\",\"bucket\":\"b\",\"key\":\"entry\",");
        assertThat(target.text("DBSIZE")).isEqualTo("3");
        Samples.assertEqual(source, target, List.of("fine", "visitors", "string"));
    }

    @Test
    void migrate_whenAWriteIsNotAcknowledged_addsNoElementTwice() throws IOException {
        for (String elements : List.of(" a b", Samples.repeat(i -> " " + i))) {
            Server source = servers.logkv().run("RPUSH list" + elements);
            Server target = servers.logkv();

            Cli.Result result = Servers.migrate(source, servers.dropReply(target, "RPUSH"));

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.err()).contains("; retrying");
            Samples.assertEqual(source, target, List.of("list"));
        }
    }

    @Test
    void migrate_toAClockThatIsAhead_keepsTheTimeToLive() {
        InstantSource ahead = InstantSource.offset(InstantSource.system(), Duration.ofHours(2));
        Server source = servers.logkv().run("SET k v EX 3600", "KV.PUT b k v EX 3600");
        Server target = servers.logkv(ServerOptions.builder().clock(ahead));

        Cli.Result result = Servers.migrate(source, target);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains("the target's clock is 2:00:00 ahead of the source's");
        assertThat((Long) target.call("TTL", "k")).isBetween(3000L, 3601L);
        assertThat(target.text("KV.GET b k")).isEqualTo("v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PEXPIRETIME", "$3\r\n256\r\n$3\r\n767", "WITHEXPIRY"})
    void migrate_keysThatExpireMeanwhile_areNoProblem_andDoNotReturn(String moment)
            throws IOException {
        var offset = new AtomicLong();
        InstantSource clock = () -> Instant.now().plusSeconds(offset.get());
        Server source = servers.logkv(ServerOptions.builder().clock(clock));
        Server target = servers.logkv(ServerOptions.builder().clock(clock));
        source.run("RPUSH big" + Samples.repeat(i -> " " + i), "EXPIRE big 600");
        source.run("SET small v EX 600", "SET stays v", "KV.PUT b k v EX 600");

        Servers.assertMigrates(servers.intercept(source, moment, () -> offset.set(601)), target);

        assertThat(offset).hasValue(601);
        assertThat(target.text("KEYS *")).isEqualTo("[stays]");
        assertThat(target.text("KV.SCAN b")).isEqualTo("[]");
    }

    @Test
    void verification_ofAChangedTarget_namesEveryKey() throws IOException {
        Server source =
                servers.logkv().run("KV.PUT b changed 1", "KV.PUT b lost 1", "KV.PUT z k v");
        Server target = servers.logkv();
        Samples.fill(source);
        Runnable change =
                () ->
                        target.run(
                                "SETRANGE pages 299999 x",
                                "DEL page",
                                "PEXPIREAT list " + (Samples.LATER + 1),
                                "SET hash string",
                                "ZINCRBY zset 2e-17 c",
                                "LSET biglist 699 x",
                                "HSET bighash f5 x",
                                "SREM bigset m1",
                                "SADD bigset other",
                                "ZADD bigzset 5 high",
                                "SET extra 1",
                                "KV.PUT b changed 2",
                                "KV.DEL b lost",
                                "KV.PUT b more 1");

        Cli.Result result =
                Servers.migrate(source, servers.intercept(target, "KV.PUT\r\n$1\r\nz", change));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err().lines().filter(line -> line.startsWith("logkv: differs: key ")))
                .map(line -> line.split("'")[1])
                .containsExactlyInAnyOrder(
                        "pages", "page", "list", "hash", "zset", "biglist", "bighash", "bigset",
                        "bigzset", "extra", "changed", "lost", "more");
        assertThat(result.out()).endsWith("the target is not a complete copy: 13 problems\n");
    }

    @Test
    void verification_ofADatabaseAndABucketThatTheSourceLacks_namesTheirKeys() throws IOException {
        Server source = servers.logkv().run("KV.PUT z k v");
        Server target = servers.logkv();
        Runnable change = () -> target.run("KV.PUT other entry 1", "SELECT 3", "SET key 1");

        Cli.Result result = Servers.migrate(source, servers.intercept(target, "KV.PUT", change));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .contains(
                        "key 'key' of database 3: it is only in the target",
                        "key 'entry' of bucket 'other': it is only in the target");
    }

    @Test
    void migrate_ofASourceThatIsWrittenTo_failsEvenIfBothSidesAreEqual() throws IOException {
        Server source = servers.logkv().run("SET k v");

        Cli.Result result =
                Servers.migrate(
                        servers.intercept(source, "SCAN", () -> source.run("SET k v")),
                        servers.logkv());

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .contains("not idle: the source: it ran write commands meanwhile (1 set)");
    }
}
