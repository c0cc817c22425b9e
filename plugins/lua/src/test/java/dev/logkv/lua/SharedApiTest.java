package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.build.Needs;
import dev.logkv.server.conformance.RedisProcess;
import dev.logkv.server.conformance.Resources;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that LogKV accepts what both Redis 8 and Valkey 9 accept. The suite {@code redis-8} runs
 * it. It is in this module because the commands for scripts need an interpreter.
 */
@InSuite("redis")
@Needs(LUA)
class SharedApiTest {
    /** The requests that create the key k for a group's commands. Other groups get a list. */
    private static final Map<String, String> SETUPS =
            Map.of(
                    "string", "SET k 1",
                    "bitmap", "SET k 1",
                    "hash", "HSET k 1 1",
                    "set", "SADD k 1",
                    "sorted-set", "ZADD k 1 1",
                    "geo", "GEOADD k 1 1 1",
                    "stream", "XADD k 0-1 1 1; XGROUP CREATE k 1 0");

    private static final String ERROR = "(?s)-[A-Z]+ .*";

    private static final String LIST_GLOBALS =
            """
            local names = {}
            for name, value in pairs(_G) do
              names[#names + 1] = name
              if type(value) == 'table' and value ~= _G then
                for member in pairs(value) do names[#names + 1] = name .. '.' .. member end
              end
            end
            return names\
            """;

    @RegisterExtension final TestServer server = new TestServer(options -> options.scripts(true));

    private final List<String> examples = Resources.lines(getClass(), "option-examples.txt");

    @AutoClose private RedisProcess redis;
    @AutoClose private RedisProcess valkey;

    @BeforeEach
    void start(@TempDir Path forRedis, @TempDir Path forValkey) throws IOException {
        redis = new RedisProcess("redis-server-8", forRedis);
        valkey = new RedisProcess("valkey-server", forValkey);
    }

    @Test
    void commandsAndOptions_thatBothDocument_areDocumentedAndAccepted() {
        Map<String, DocumentedCommand> shared = commandsOf(redis.address());
        Map<String, DocumentedCommand> ofValkey = commandsOf(valkey.address());
        Map<String, DocumentedCommand> own = commandsOf(server.server().address());
        shared.keySet().retainAll(ofValkey.keySet());
        assertThat(shared).hasSizeGreaterThan(350);
        assertThat(shared.get("HSCAN").requestWith("NOVALUES")).isEqualTo("HSCAN k 1 NOVALUES");

        var gaps = new TreeSet<String>();
        var invalid = new ArrayList<String>();
        for (DocumentedCommand command : shared.values()) {
            String name = command.name();
            if (!own.containsKey(name)) {
                gaps.add(name);
                continue;
            }
            Set<String> options = command.arguments().options();
            options.retainAll(ofValkey.get(name).arguments().options());
            for (String option : options) {
                if (!own.get(name).arguments().options().contains(option)) {
                    gaps.add(name + " " + option);
                } else if (!name.equals("SHUTDOWN")) { // which would end the servers
                    String request = requestWith(command, option);
                    if (!accepts(redis.address(), command, request)
                            || !accepts(valkey.address(), command, request)) {
                        invalid.add(option + " in " + request);
                    } else if (!accepts(server.server().address(), command, request)) {
                        gaps.add(name + " " + option);
                    }
                }
            }
        }

        assertThat(invalid).as("options that need a line in option-examples.txt").isEmpty();
        assertExplained(gaps, "missing-commands.txt");
    }

    @Test
    void luaGlobals_ofBothOrOfValkeysApi_exist() {
        Set<String> ofRedis = globalsOf(redis.address());
        Set<String> gaps = globalsOf(valkey.address());
        gaps.removeIf(name -> !ofRedis.contains(name) && !name.startsWith("server"));
        assertThat(gaps).contains("os.clock", "server.call");

        gaps.removeAll(globalsOf(server.server().address()));

        assertExplained(gaps, "missing-globals.txt");
    }

    private String requestWith(DocumentedCommand command, String option) {
        for (String example : examples) {
            String last = example.replaceFirst(".*; ", "") + " ";
            if (last.startsWith(command.name() + " ") && last.contains(" " + option + " ")) {
                return example;
            }
        }
        return command.requestWith(option);
    }

    /** Runs an example on fresh keys and a new connection, and returns false for an error. */
    private static boolean accepts(
            InetSocketAddress address, DocumentedCommand command, String example) {
        String setup = SETUPS.getOrDefault(command.group(), "RPUSH k 1");
        List<String> requests = List.of(("DEL k j; " + setup + "; " + example).split("; "));
        try (var client = new RespClient(address)) {
            String reply = "";
            for (String request : requests.subList(0, requests.size() - 1)) {
                reply = client.call(words(request, reply));
                assertThat(reply).as(request).doesNotMatch(ERROR);
            }
            // The further commands supply a reply if CLIENT REPLY has suppressed the first.
            client.send(words(requests.getLast(), reply)).send("RESET").send("PING");
            return !client.read().matches(ERROR);
        }
    }

    private static Object[] words(String request, String previousReply) {
        return Stream.of(request.split(" "))
                .map(word ->
                        word.equals("PREVIOUS")
                                ? previousReply.replaceFirst("^:", "")
                                : word.translateEscapes())
                .toArray();
    }

    /** Asserts that each gap matches an indented line of a file, and each such line a gap. */
    private static void assertExplained(Set<String> gaps, String file) {
        List<String> exceptions =
                Resources.lines(SharedApiTest.class, file).stream()
                        .filter(line -> line.startsWith(" "))
                        .map(String::strip)
                        .toList();
        assertThat(gaps)
                .filteredOn(gap -> exceptions.stream().noneMatch(gap::matches))
                .as("gaps that %s does not explain", file)
                .isEmpty();
        assertThat(exceptions)
                .filteredOn(exception -> gaps.stream().noneMatch(gap -> gap.matches(exception)))
                .as("stale lines of %s", file)
                .isEmpty();
    }

    private static Map<String, DocumentedCommand> commandsOf(InetSocketAddress address) {
        try (var client = new RespClient(address)) {
            return DocumentedCommand.readAll(client);
        }
    }

    private static Set<String> globalsOf(InetSocketAddress address) {
        try (var client = new RespClient(address)) {
            return new TreeSet<>(client.list("EVAL", LIST_GLOBALS, 0));
        }
    }
}
