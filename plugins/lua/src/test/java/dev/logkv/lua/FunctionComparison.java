package dev.logkv.lua;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.RespClient.Aggregate;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Sends random commands on functions, and some for tools, to Redis and LogKV. Each server restores
 * the other's payloads. The replies must be equal, and so must the lines of {@code MONITOR}.
 */
final class FunctionComparison implements AutoCloseable {
    private static final int REQUESTS = 200;

    private static final List<String> BODIES =
            List.of(
                    "return {keys, args}",
                    "n = n + 1 return n",
                    "return redis.call('incr', keys[1])",
                    "return redis.call('get', 'k')",
                    "return redis.call('echo', '\\0\\a\\n\\255\\\\\"')",
                    "return redis.pcall('function', 'list')",
                    "return cjson.encode(args)",
                    "return KEYS",
                    "x = 1",
                    "error('no')",
                    "return {map = {a = true}}");
    private static final List<String> OPTIONS =
            List.of(
                    "",
                    "description = ''",
                    "description = 7",
                    "flags = {'no-writes'}",
                    "FLAGS = {'no-cluster', 'Allow-OOM', 'no-writes'}");
    private static final List<String> MISTAKES =
            List.of(
                    "end",
                    "local x = string",
                    "redis.call('ping')",
                    "redis.register_function{1}",
                    "redis.register_function{[true] = 1}",
                    "redis.register_function{flags = {1}}",
                    "redis.register_function('-', function() end)");
    private static final List<String> OTHERS =
            List.of(
                    """
                    FUNCTION LIST,FUNCTION LIST WITHCODE,FUNCTION LIST LIBRARYNAME A*,FUNCTION STATS,\
                    FUNCTION DELETE a,FUNCTION DELETE A,FUNCTION DELETE b,FUNCTION FLUSH,FUNCTION KILL,\
                    FUNCTION LOAD x,FUNCTION LOAD #!lua,FUNCTION RESTORE x,FUNCTION RESTORE x y,FLUSHALL,\
                    LATENCY LATEST,LATENCY HISTORY x,LATENCY GRAPH x,LATENCY RESET,LATENCY HISTOGRAM x,\
                    SAVE,BGSAVE x,SHUTDOWN ABORT,SHUTDOWN x,MEMORY PURGE,SCRIPT DEBUG NO\
                    """
                            .split(","));

    // Redis's come first.
    private final List<RespClient> clients;
    private final List<RespClient> monitors;
    private final String[] payloads = {"", ""};
    private SplittableRandom random;

    FunctionComparison(InetSocketAddress redis, InetSocketAddress logkv) {
        clients = List.of(new RespClient(redis), new RespClient(logkv));
        monitors = List.of(new RespClient(redis), new RespClient(logkv));
        monitors.forEach(monitor -> monitor.run("MONITOR"));
    }

    void run(int seed) {
        random = new SplittableRandom(seed);
        clients.forEach(client -> client.call("HELLO", 2 + seed % 2));
        for (int i = 0; i < REQUESTS; i++) {
            List<String> request = request();
            assertThat(reply(1, request))
                    .as("seed %d: %s", seed, request)
                    .isEqualTo(reply(0, request));
        }
        assertThat(monitored(1)).as("seed %d", seed).containsExactlyElementsOf(monitored(0));
    }

    @Override
    public void close() {
        clients.forEach(RespClient::close);
        monitors.forEach(RespClient::close);
    }

    private List<String> request() {
        return switch (random.nextInt(10)) {
            case 0 -> List.of("FUNCTION", "LOAD", library());
            case 1, 2 -> List.of("FUNCTION", "LOAD", "REPLACE", library());
            case 3 ->
                    random.nextBoolean()
                            ? List.of("FUNCTION", "DUMP")
                            : List.of(
                                    "FUNCTION", "RESTORE", "PAYLOAD", word("APPEND FLUSH REPLACE"));
            case 4, 5 -> List.of(pick(OTHERS).split(" "));
            default ->
                    List.of(
                            word("FCALL FCALL FCALL_RO"),
                            word("f F g h i"),
                            word("0 1 1 1 2 3 -1 x"),
                            "k",
                            "v");
        };
    }

    private String library() {
        var code = new StringBuilder("#!lua name=" + word("a A b 'b'") + "\nlocal n = 0\n");
        for (int i = random.nextInt(3); i > 0; i--) {
            code.append(
                    "redis.register_function{function_name = '%s', callback = function(keys, args) %s end, %s}\n"
                            .formatted(word("f G h i"), pick(BODIES), pick(OPTIONS)));
        }
        return code + (random.nextInt(6) == 0 ? pick(MISTAKES) : "");
    }

    private String reply(int server, List<String> request) {
        Object[] words =
                request.stream()
                        .map(word -> word.equals("PAYLOAD") ? payloads[1 - server] : word)
                        .toArray();
        Object reply = clients.get(server).send(words).readTree();
        if (request.contains("DUMP")) {
            payloads[server] = reply.toString();
            return "";
        }
        // Of several conflicts, Redis names any.
        return sorted(reply).replaceFirst(" \\w already exists", " already exists");
    }

    /** Redis lists libraries and functions in any order. */
    private static String sorted(Object reply) {
        if (!(reply instanceof Aggregate(char type, List<Object> elements))) {
            return reply.toString();
        }
        List<String> parts = elements.stream().map(FunctionComparison::sorted).toList();
        boolean isList = parts.stream().allMatch(part -> part.contains("name, "));
        return type + (isList ? parts.stream().sorted().toList() : parts).toString();
    }

    private List<String> monitored(int server) {
        clients.get(server).run("PING");
        return Stream.generate(monitors.get(server)::read)
                .takeWhile(line -> !line.endsWith("\"PING\"") && !line.equals("closed"))
                .map(line -> line.replaceAll("^\\+\\d+\\.\\d{6}|:\\d+]|(?<=RESTORE|HELLO).*", ""))
                .toList();
    }

    private String word(String choices) {
        return pick(List.of(choices.split(" ")));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
