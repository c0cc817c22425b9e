package dev.logkv.cli.migrate.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.cli.migrate.Samples;
import dev.logkv.cli.migrate.Server;
import dev.logkv.cli.migrate.Servers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code migrate --match}. */
class MatchTest {

    @RegisterExtension final Servers servers = new Servers();

    @Test
    void match_keysThatExistOrAppearMeanwhile_areKept() throws Exception {
        Server source =
                servers.logkv()
                        .run("MSET k:old 1 k:raced 1 other 1", "RPUSH k:list a", "KV.PUT b k v")
                        .run("HSET k:lost a 1", "PEXPIREAT k:lost " + Samples.LATER);
        Server target = servers.logkv().run("MSET k:old 2 k:new 2");
        Runnable application = () -> target.run("SET k:raced 2", "RPUSH k:list b");

        Cli.Result result =
                Servers.migrate(
                        source,
                        servers.intercept(target, "RENAMENX", application),
                        "--match=k:*",
                        "--json");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("\"copiedKeys\":1,\"verifiedKeys\":1,\"keptKeys\":3");
        assertThat(target.keys())
                .containsExactlyInAnyOrder("k:old", "k:new", "k:raced", "k:list", "k:lost");
        assertThat(target.text("MGET k:old k:new k:raced")).isEqualTo("[2, 2, 2]");
        assertThat(target.text("LRANGE k:list 0 -1")).isEqualTo("[b]");
        assertThat(target.text("KV.BUCKETS")).isEqualTo("[]");
        Samples.assertEqual(source, target, List.of("k:lost"));
    }

    @Test
    void overwrite_withALostReply_replacesOnlyTheSourcesMatchingKeys() throws Exception {
        Server source = servers.logkv().run("SADD k\0\n1 a", "SET other 1");
        Server target =
                servers.logkv().run("SADD k\0\n1 b", "EXPIRE k\0\n1 9999", "MSET k\0\n2 2 other 2");

        Servers.assertMigrates(
                source, servers.dropReply(target, "RENAME"), "--match=k\\x00\\n?", "--overwrite");

        Samples.assertEqual(source, target, List.of("k\0\n1"));
        assertThat(target.text("MGET k\0\n2 other")).isEqualTo("[2, 2]");
        assertThat(target.keys()).hasSize(3);
    }

    @Test
    void overwrite_withACopyThatIsCorrupted_keepsTheOldValue() throws Exception {
        Server source = servers.logkv().run("RPUSH k a");
        Server target = servers.logkv().run("SET k old");
        Runnable corrupt =
                () ->
                        target.keys().stream()
                                .filter(key -> key.startsWith(KeyMerger.PREFIX))
                                .forEach(key -> target.call("RPUSH", key, "b"));

        Cli.Result result =
                Servers.migrate(
                        source,
                        servers.intercept(target, "LLEN", corrupt),
                        "--match=k",
                        "--overwrite");

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("differs: key 'k' of database 0");
        assertThat(target.keys()).containsExactly("k");
        assertThat(target.text("GET k")).isEqualTo("old");
    }

    @Test
    void compare_listsTheDifferences_andChangesNothing() {
        Server source = servers.logkv().run("MSET k:same 1 k:both 1 k:time 1 k:\n 1 other 1");
        Server target =
                servers.logkv()
                        .run("MSET k:same 1 k:new 2", "SETEX k:both 9999 2", "SETEX k:time 9999 1");

        Cli.Result result = Servers.migrate(source, target, "--match=k:*", "--compare");
        Cli.Result none = Servers.migrate(source, target, "--match=typo");

        assertThat(List.of(result, none)).map(Cli.Result::exitCode).containsOnly(1);
        assertThat(result.err().lines())
                .containsExactlyInAnyOrder(
                        "logkv: differs: key 'k:both' of database 0: the content differs",
                        "logkv: differs: key 'k:time' of database 0: the deadline differs",
                        "logkv: differs: key 'k:\\n' of database 0: it is missing in the target");
        assertThat(none.err()).contains("none of its keys matches");
        assertThat(target.keys()).hasSize(4);
        assertThat(target.text("GET k:both")).isEqualTo("2");
    }

    @Test
    void options_thatConflict_areRefused() {
        String url = servers.logkv().url();

        assertRefused("need --match", url, url, "--overwrite");
        assertRefused("need --match", url, url, "--compare");
        assertRefused(
                "need --match, and cannot be combined",
                url,
                url,
                "--match=k",
                "--overwrite",
                "--compare");
        assertRefused("cannot be combined with --replace", url, url, "--match=k", "--replace");
        assertRefused("needs an idle server", url, url, "--match=k", "--follow");
        assertRefused("needs an idle server", "dump.rdb", url, "--match=k");
    }

    private static void assertRefused(String message, String... arguments) {
        Cli.Result result =
                Cli.run(Stream.concat(Stream.of("migrate"), Stream.of(arguments)).toArray());
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }

    @ParameterizedTest
    @CsvSource({"a\\x2a*, a\\**", "\\\\x41\\?, \\\\x41\\?", "[\\x41-\\x43]é\\, [A-C]é\\"})
    void glob_escapedBytes_areLiteral(String pattern, String glob) {
        assertThat(new Match(pattern, false, false).glob())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(glob);
    }
}
