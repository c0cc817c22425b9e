package dev.logkv.cli.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Login;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.write.DocumentWriter;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.resp.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code migrate} with JSON documents. */
@Tag("slow")
class JsonMigrateTest {
    private static final String ADVICE = "start the target without --no-json-type";

    /** The type id of a document in an RDB file, without its last byte, which is the version. */
    private static final String MODULE = "\u0081E\u00e2R8\u00df\u0091,";

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;
    private Server source;
    private Server target;

    @BeforeEach
    void start() {
        source = servers.logkv();
        target = servers.logkv();
    }

    @Test
    void scan_documentsOfAnySize_areCopiedWithTheirDeadlines() throws IOException {
        source.run("JSON.SET small $ {\"a\":[1.50,null]}", "PEXPIREAT small 9000000000000");
        source.run("JSON.SET scalar $ 7", "JSON.SET large $ " + array(400_000), "SET plain v");
        target.run("CONFIG SET proto-max-bulk-len 1048576");

        Cli.Result result =
                Servers.migrate(source, servers.dropReply(target, "JSON.SET"), "--json");

        assertThat(result.out()).as(result.err()).contains("\"verifiedKeys\":4");
        assertThat(result.err()).doesNotContain("--json-type");
        assertSameDocuments("small", "scalar", "large");
    }

    @Test
    void scan_targetWithoutTheType_getsTheAdviceFirst_andTheOtherKeys() {
        Server plain = servers.logkvWithoutScriptsOrJson();
        source.run("SET plain v");
        assertThat(Servers.migrate(source, plain).err()).doesNotContain("JSON");
        source.run("SELECT 3", "JSON.SET doc $ 1");

        Cli.Result result = Servers.migrate(source, plain, "--replace");

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).containsSubsequence(ADVICE, "'doc'", "ReJSON-RL is not supported");
        assertThat(plain.keys()).containsExactly("plain");
        assertThat(Servers.migrate(source, plain, "--match=d*").err()).contains(ADVICE);
        assertThat(Servers.migrate(source, plain, "--match=p*").err()).doesNotContain(ADVICE);
    }

    @Test
    void match_comparesByValue_andOverwrites() {
        source.run("JSON.SET same $ {\"a\":1e2,\"b\":2}", "JSON.SET other $ [2]");
        target.run("JSON.SET same $ {\"b\":2,\"a\":100.0}", "JSON.SET other $ [2.0]");

        assertThat(Servers.migrate(source, target, "--match=*", "--compare").err())
                .contains("'other'")
                .doesNotContain("'same'");
        Servers.assertMigrates(source, target, "--match=*", "--overwrite");

        assertSameDocuments("same", "other");
    }

    @Test
    void file_withEachVersion_isCopied_exceptWhatCannotBeRead() throws IOException {
        String records =
                ("\7\1a" + MODULE + "\2\5\3[2]\2\0\0")
                        + ("\7\1b" + MODULE + "\3\5\u00c0\3\0")
                        + ("\7\1c" + MODULE + "\4\5\5\u00d8T\u0042f.\0")
                        + ("\7\1d" + MODULE + "\5\5\1?\0")
                        + ("\7\1e" + MODULE + "\3\5\1[\0");
        Path file =
                Files.writeString(
                        temp.resolve("dump.rdb"),
                        "REDIS0012" + records + "\u00ff" + "\0".repeat(Long.BYTES),
                        ISO_8859_1);

        Cli.Result result = Cli.run("migrate", file, target.url());

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("version 5 of the type ReJSON-RL", "invalid JSON");
        assertThat(target.text("JSON.MGET a b c .")).isEqualTo("[[2], 3, [0.0999755859375]]");
        assertThat(target.keys()).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(Cli.run("migrate", file, servers.logkvWithoutScriptsOrJson().url()).err())
                .containsSubsequence(ADVICE, "copying 5 keys");
    }

    @Test
    void follow_commandsWithAnotherMeaningInTheSource_areNamed_andRepaired() throws Exception {
        MockMaster master = servers.keep(new MockMaster(source));
        master.write("JSON.MSET same $ [] cleared $ {\"a\":\"x\"} emptied $ {\"a\":1}");
        master.write("JSON.ARRAPPEND same $ 1", "JSON.SET timed $ 1", "EXPIRE timed 9000");
        master.writeAs("JSON.SET cleared $.a \"\"", "JSON.CLEAR cleared $.a");
        master.writeAs("JSON.SET emptied $ {}", "JSON.DEL emptied $.a");
        master.write("JSON.SET emptied $.b 1", "JSON.NUMINCRBY emptied .b 1");
        master.writeAs("PERSIST timed", "JSON.SET timed $ 1");

        var run = new FollowRun(temp, master.address(), target);
        run.await(() -> target.text("EXISTS same").equals("1"));
        Cli.Result result = run.cutOver();

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("JSON.CLEAR", "JSON.DEL").doesNotContain("ARRAPPEND");
        assertThat(result.out()).contains("\"recopiedKeys\":3");
        assertSameDocuments("same", "cleared", "emptied", "timed");
    }

    @Test
    void follow_firstDocumentAfterTheSnapshot_getsTheAdvice() throws Exception {
        MockMaster master = servers.keep(new MockMaster(source));
        Server plain = servers.logkvWithoutScriptsOrJson();
        master.write("JSON.SET doc $ 1", "SET last v");

        var run = new FollowRun(temp, master.address(), plain);
        run.await(() -> plain.text("EXISTS last").equals("1"));
        Cli.Result result = run.cutOver();

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains(ADVICE, "not copied: key 'doc'");
        assertThat(master.isPaused()).isFalse();
    }

    @Test
    void write_documentsLargerThanARequest_areFilledInParts() {
        String members =
                IntStream.range(0, 300)
                        .mapToObj(i -> "\"m" + i + "\":" + (i % 50 == 0 ? "{\"n\":null}" : i))
                        .collect(Collectors.joining(",", "{", "}"));
        String name = Text.utf8("\"\u00e9 \\\"].\\n\"");
        String nested = "{\"a\":1," + name + ":[1," + members + "," + array(900) + ",\"z\"]}";
        var login = new Login(new Endpoint("127.0.0.1", target.port), null);

        try (var deployment = new Deployment(login, Duration.ofMinutes(1), true)) {
            var writes =
                    new Writes(
                            deployment,
                            2000,
                            (_, refusal) -> {
                                throw refusal;
                            });
            for (String text : List.of(array(2000), members, nested)) {
                new DocumentWriter(Text.bytes("k"), Text.bytes(text), 2000, writes).run();
                writes.flush();

                assertThat(target.text("JSON.GET k")).hasSizeGreaterThan(2000).isEqualTo(text);
            }
        }
    }

    private static String array(int count) {
        return IntStream.range(0, count)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(",", "[", "]"));
    }

    private void assertSameDocuments(String... keys) {
        for (String key : keys) {
            assertThat(target.call("JSON.GET", key))
                    .as(key)
                    .isEqualTo(source.call("JSON.GET", key));
            assertThat(target.dump(key)).as(key).isEqualTo(source.dump(key));
        }
    }
}
