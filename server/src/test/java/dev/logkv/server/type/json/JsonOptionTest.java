package dev.logkv.server.type.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.AclFiles;
import dev.logkv.server.testing.TestServer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests for whom the JSON commands exist. */
class JsonOptionTest {
    @RegisterExtension final TestServer server = new TestServer(options -> options.jsonType(false));

    @Test
    void commands_withoutTheOption_areUnknownAndUnlisted() {
        assertThat(server.run("JSON.GET k"))
                .startsWith("-ERR unknown command 'JSON.GET'")
                .contains("--no-json-type");
        assertThat(server.run("JSON.DEBUG MEMORY k")).startsWith("-ERR unknown command");
        server.expect("COMMAND INFO json.get", "[nil]");
        server.expect("ACL CAT json", "-ERR Unknown category 'json'");
        assertThat(listings())
                .allSatisfy(reply -> assertThat(reply).doesNotContainIgnoringCase("json"));
    }

    @Test
    void commands_withTheOption_areListed() {
        server.restart(options -> options.jsonType(true));
        assertThat(listings()).allSatisfy(reply -> assertThat(reply).containsIgnoringCase("json"));
        server.expect(
                "MODULE LIST",
                "[[name, ReJSON, ver, :80000, path, , args, []], [name, search, ver, :80000, path, , args, []]]");
        server.expect("COMMAND GETKEYS JSON.MSET a $ 1 b $ 2", "[a, b]");
        server.expect("COMMAND GETKEYS JSON.MGET a b $", "[a, b]");
    }

    @Test
    void commands_afterTheFirstDocument_stayWithoutTheOption() {
        server.restart(options -> options.jsonType(true));
        assertThat(server.run("JSON.SET k $ {")).startsWith("-ERR invalid JSON");
        server.restart(options -> options.jsonType(false));
        assertThat(server.run("JSON.GET k")).startsWith("-ERR unknown command");

        server.restart(options -> options.jsonType(true));
        server.expect("JSON.SET k $ [1]", "+OK");
        server.restart(options -> options.jsonType(false));
        server.expect("JSON.GET k", "[1]");
    }

    @Test
    void acl_withTheCategory_grantsTheCommandsOnMatchingKeys(@TempDir Path directory) {
        Path file =
                AclFiles.write(
                        directory, "user default on nopass ~doc:* %R~shared:* +@json -json.del");
        server.restart(options -> options.jsonType(true).aclFile(file));
        server.expect("JSON.SET doc:1 $ 1", "+OK");
        server.expect("JSON.MGET doc:1 shared:1 .", "[1, nil]");
        for (String denied :
                List.of(
                        "GET doc:1",
                        "JSON.DEL doc:1",
                        "JSON.MSET doc:1 $ 2 shared:1 $ 2",
                        "JSON.MGET doc:1 other .",
                        "JSON.DEBUG MEMORY other")) {
            assertThat(server.run(denied)).as(denied).startsWith("-NOPERM");
        }
    }

    private Stream<String> listings() {
        return Stream.of(
                        "COMMAND",
                        "COMMAND LIST",
                        "COMMAND LIST FILTERBY MODULE ReJSON",
                        "COMMAND DOCS",
                        "ACL CAT",
                        "ACL CAT read",
                        "MODULE LIST",
                        "HELLO",
                        "INFO",
                        "INFO modules")
                .map(server::run);
    }
}
