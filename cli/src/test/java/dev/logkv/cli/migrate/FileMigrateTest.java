package dev.logkv.cli.migrate;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Needs;
import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code migrate} from the snapshots that {@code golden/rdb/make.sh} has made. */
@Tag("slow")
@Tag("portable")
class FileMigrateTest {
    private static final Path GOLDEN =
            Path.of(System.getProperty("logkv.root"), "server/src/test/resources/golden/rdb");

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @ParameterizedTest
    @CsvSource({
        "redis-6.2, 0, false",
        "redis-7.0, 0, false",
        "redis-7.2, 0, false",
        "redis-8.8, 3, true",
        "valkey-9.1, 0, true"
    })
    @Needs(LUA)
    void migrate_goldenFile_givesWhatItsCommandsGive(
            String name, int problems, boolean hasFieldDeadlines) throws IOException {
        Server expected = servers.logkv();
        Files.readAllLines(GOLDEN.resolve("sample.txt")).forEach(expected::run);
        Server target = servers.logkv();

        Cli.Result result =
                Cli.run(
                        "migrate",
                        GOLDEN.resolve(name + ".rdb"),
                        servers.dropReply(target, "RPUSH").url(),
                        "--json");

        assertThat(result.out()).as(result.err()).contains("\"problemCount\":" + problems);
        Samples.assertEqual(expected, target, expected.keys());
        for (String read :
                List.of(
                        "DBSIZE",
                        "XRANGE stream - +",
                        "XPENDING stream workers",
                        "SELECT 3",
                        "GET other")) {
            assertThat(target.text(read)).isEqualTo(expected.text(read));
        }
        assertThat(target.text("FCALL one 0")).matches(name.equals("redis-6.2") ? "-ERR.*" : "1");
        for (String hash : hasFieldDeadlines ? List.of("timed", "bigtimed") : List.<String>of()) {
            assertThat(target.run("SELECT 1").text("HPEXPIRETIME " + hash + " FIELDS 3 a b c"))
                    .isEqualTo("[9000000000123, 9000000000999, -1]");
        }
    }

    @Test
    @Needs(LUA)
    void firstLoad_ofAGoldenFile_givesWhatItsCommandsGive() throws Exception {
        Server expected = servers.logkv();
        Files.readAllLines(GOLDEN.resolve("sample.txt")).forEach(expected::run);
        Files.copy(GOLDEN.resolve("valkey-9.1.rdb"), temp.resolve("dump.rdb"));

        Server loaded =
                servers.logkvProcess(temp, List.of("--as-redis-server", "--dir", temp.toString()));

        Samples.assertEqual(expected, loaded, expected.keys());
        for (String read :
                List.of(
                        "DBSIZE",
                        "XRANGE stream - +",
                        "XPENDING stream workers",
                        "SELECT 3",
                        "GET other")) {
            assertThat(loaded.text(read)).isEqualTo(expected.text(read));
        }
        assertThat(loaded.text("FCALL one 0")).isEqualTo("1");
        assertThat(loaded.run("SELECT 1").text("HPEXPIRETIME bigtimed FIELDS 3 a b c"))
                .isEqualTo("[9000000000123, 9000000000999, -1]");
    }

    @Test
    void migrate_whatTheTargetLacks_isNamed_andAReleasedEntryCanBeClaimed() {
        Server target = servers.logkvWithoutScriptsOrJson();

        Cli.Result result = Cli.run("migrate", GOLDEN.resolve("redis-8.8.rdb"), target.url());

        assertThat(result.exitCode()).isOne();
        assertThat(result.err())
                .contains(
                        "'vectors' of database 1: the type vectorset is not supported",
                        "the type array",
                        "with a loss: key 'idempotent'",
                        "the function library 'lib'");
        assertThat(
                        target.run("SELECT 1")
                                .text("XAUTOCLAIM released workers bob 999999999999 0 JUSTID"))
                .contains("[1-1]");
    }

    @Test
    void migrate_corruptFile_leavesTheTargetAlone() throws IOException {
        String whole =
                Files.readString(GOLDEN.resolve("redis-7.0.rdb"), StandardCharsets.ISO_8859_1);
        Server target = servers.logkv().run("SET precious v");

        for (String content :
                List.of("", whole.substring(0, 1500), whole.replace("teal", "seal"))) {
            Path file =
                    Files.writeString(temp.resolve("bad"), content, StandardCharsets.ISO_8859_1);
            Cli.Result result = Cli.run("migrate", file, target.url(), "--replace");
            assertThat(result.exitCode()).as(result.err()).isEqualTo(5);
        }

        assertThat(target.keys()).containsExactly("precious");
    }

    @Test
    @Needs(LUA)
    void verification_ofAChangedTarget_namesEveryKey() throws IOException {
        Server target = servers.logkv();
        Runnable change =
                () ->
                        target.run(
                                "PERSIST text",
                                "APPEND sparse x",
                                "LSET list 3 x",
                                "SADD set more",
                                "ZADD zset 8 d",
                                "HEXPIRE hash 999 FIELDS 1 a",
                                "XACK stream workers 1-5",
                                "DEL int8",
                                "SELECT 1",
                                "HPERSIST timed FIELDS 1 a",
                                "HSET bigtimed d 4");

        Cli.Result result =
                Cli.run(
                        "migrate",
                        GOLDEN.resolve("valkey-9.1.rdb"),
                        servers.intercept(target, "STRLEN", change).url());

        assertThat(result.err().lines().filter(line -> line.contains("differs: key")))
                .map(line -> line.split("'")[1])
                .containsExactlyInAnyOrder(
                        "text",
                        "sparse",
                        "list",
                        "set",
                        "zset",
                        "hash",
                        "stream",
                        "int8",
                        "timed",
                        "bigtimed");
    }
}
