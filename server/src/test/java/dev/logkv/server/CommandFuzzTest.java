package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.RespClient.Aggregate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends every command with random arguments, which mostly follow its syntax in {@code COMMAND
 * DOCS}. Each request must get exactly one well-formed reply, and never an internal error.
 */
@Tag("slow")
class CommandFuzzTest {
    private static final long SEED = Effort.seed(1);

    private static final int REQUESTS_PER_PASS = Effort.of(8, 50);

    private static final String MARKER = "no-such-command";

    /** These change how many replies follow, so each gets a connection of its own. */
    private static final Set<String> IRREGULAR =
            Set.of(
                    "quit",
                    "monitor",
                    "multi",
                    "client|pause",
                    "client|kill",
                    "client|reply",
                    "subscribe",
                    "psubscribe",
                    "ssubscribe",
                    "unsubscribe",
                    "punsubscribe",
                    "sunsubscribe");

    /** A small and a large key of each type, by the group of its commands. */
    private static final Map<String, List<String>> KEYS =
            Map.of(
                    "string",
                    List.of("string", "STRING", "missing"),
                    "bitmap",
                    List.of("string", "STRING", "missing"),
                    "list",
                    List.of("list", "LIST", "missing"),
                    "hash",
                    List.of("hash", "HASH", "missing"),
                    "set",
                    List.of("set", "SET", "missing"),
                    "sorted-set",
                    List.of("zset", "ZSET", "set", "missing"),
                    "stream",
                    List.of("stream", "STREAM", "missing"),
                    "json",
                    List.of("json", "JSON", "missing"));

    private static final List<String> PATHS =
            List.of("$ . $..* $[0] [1] $[2].a ..a $[*][-1] $[?(@>0)] $[1:] $[2].new".split(" "));

    private static final List<String> ANY_KEY =
            KEYS.values().stream().flatMap(List::stream).distinct().sorted().toList();
    private static final List<String> ORDINARY = List.of("0 1 1 1 2 2 3 -1 -2 200".split(" "));
    private static final List<String> EXTREME =
            Stream.concat(
                            Stream.of(
                                    """
                                    9223372036854775807 -9223372036854775808 -9223372036854775807
                                    9223372036854775808 4611686018427387904 9223372036854775 2147483647
                                    2147483648 -2147483648 4294967295 4294967296 536870911 -0 1.5 1e308
                                    -1e308 1e-320 1e4000 1e999999999 0x1p3 inf -inf nan (1 (-inf [1 ( [
                                    - + * *->1 # \\ [a- \0 \377\
                                    """
                                            .split("\\s")),
                            Stream.of("", " ", "a\r\n+b", "x".repeat(70_000), "\377".repeat(1_100)))
                    .toList();

    @RegisterExtension
    final TestServer server =
            new TestServer(options -> options.memoryBytes(8 << 20).jsonType(true));

    private final SplittableRandom random = new SplittableRandom(SEED);
    private long requests;
    private long accepted;

    @Test
    @Tag("long")
    void everyCommand_randomArguments_getsOneReplyAndNoInternalError() {
        var commands = new LinkedHashMap<String, Map<String, Object>>();
        collect(server.client().send("COMMAND", "DOCS").readTree(), commands);
        assertThat(commands).containsKeys("get", "zadd", "client|list", "kv.scan");
        Budget.start(1).rounds().forEach(_ -> commands.forEach(this::fuzz));
        System.out.printf(
                Locale.ROOT,
                "fuzz commands     %,d commands, %,d requests, %,d without an error, seed %d\n",
                commands.size(),
                requests,
                accepted,
                SEED);
        assertThat(accepted).as("requests without an error").isGreaterThan(requests / 3);
    }

    private void fuzz(String name, Map<String, Object> docs) {
        List<String> keys = KEYS.getOrDefault(docs.get("group").toString(), ANY_KEY);
        int perConnection = IRREGULAR.contains(name) ? 1 : REQUESTS_PER_PASS;
        for (int done = 0; done < REQUESTS_PER_PASS; done += perConnection) {
            try (var client = new RespClient(server.server().address())) {
                restoreKeys(client, keys);
                client.send("HELLO", random.nextInt(2, 4)).send("CLIENT", "ID").read();
                String id = client.read().substring(1);
                for (int i = 0; i < perConnection; i++) {
                    var request = new ArrayList<>(List.of(name.split("\\|")));
                    int nameWords = request.size();
                    elements(docs.get("arguments")).forEach(part -> generate(part, keys, request));
                    mutate(request, nameWords);
                    List<String> replies = replies(client, id, name, request);
                    requests++;
                    accepted += replies.stream().anyMatch(reply -> reply.startsWith("-")) ? 0 : 1;
                    assertThat(replies)
                            .as(() -> "seed " + SEED + ": " + request)
                            .noneMatch(reply -> reply.contains("internal error"))
                            .noneMatch(reply -> reply.contains("heap is exhausted"))
                            .matches(all -> all.size() == 1 || IRREGULAR.contains(name));
                }
            }
        }
    }

    /** Sends a request, and returns everything before the reply to a marker that follows it. */
    private List<String> replies(RespClient client, String id, String name, List<String> request) {
        if (name.equals("client|pause")) {
            client.send("MULTI").send(request.toArray()).send("CLIENT", "UNPAUSE").send("EXEC");
        } else {
            client.send(request.toArray());
        }
        client.send(IRREGULAR.contains(name) ? "QUIT" : MARKER).flush();
        if (name.matches("b[lrz].*|xread.*")) {
            unblock(client, id);
        }
        return Stream.generate(client::read)
                .takeWhile(reply -> !reply.equals("closed") && !reply.contains(MARKER))
                .toList();
    }

    /** Ends a wait, if there is one, as soon as the command has run. */
    private void unblock(RespClient client, String id) {
        try {
            while (client.socket().getInputStream().available() == 0) {
                server.server().execute("CLIENT", "UNBLOCK", id);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void generate(Object node, List<String> keys, List<String> request) {
        Map<String, Object> argument = fields(node);
        String flags = String.valueOf(argument.get("flags"));
        List<Object> parts = elements(argument.get("arguments"));
        int count = flags.contains("multiple") ? random.nextInt(1, 3) : 1;
        for (int i = flags.contains("optional") && random.nextBoolean() ? 0 : count; i > 0; i--) {
            switch (argument.get("type").toString()) {
                case "pure-token" -> request.add(argument.get("token").toString());
                case "oneof" -> generate(pick(parts), keys, request);
                case "block" -> parts.forEach(part -> generate(part, keys, request));
                default -> request.add(value(argument.get("name").toString(), keys));
            }
        }
    }

    private String value(String name, List<String> keys) {
        if (random.nextInt(4) == 0) {
            return pick(EXTREME);
        }
        if (name.matches("key\\d?|newkey|source|destination")) {
            return pick(random.nextInt(8) == 0 ? ANY_KEY : keys);
        }
        if (name.equals("path")) {
            return pick(PATHS);
        }
        return name.startsWith("num") ? Integer.toString(random.nextInt(1, 3)) : pick(ORDINARY);
    }

    /** Sometimes removes, repeats or adds an argument. */
    private void mutate(List<String> request, int nameWords) {
        int index = random.nextInt(nameWords, request.size() + 1);
        switch (random.nextInt(16)) {
            case 0 -> request.subList(index, request.size()).clear();
            case 1 -> request.addAll(List.copyOf(request.subList(index, request.size())));
            case 2 -> request.add(index, pick(EXTREME));
            default -> {}
        }
    }

    /** Replaces what earlier commands have left with fresh keys. */
    private static void restoreKeys(RespClient client, List<String> keys) {
        client.send("FLUSHALL").send("MSET", "string", "1", "STRING", "1".repeat(9_000));
        String document = "[1,[true,2.5],{\"a\":\"x\"}]";
        client.send(
                "JSON.MSET",
                "json",
                "$",
                document,
                "JSON",
                "$",
                document.replace("x", "x".repeat(9_000)));
        var creations =
                new ArrayList<>(List.of("RPUSH list", "SADD set", "HSET hash", "ZADD zset"));
        Stream.of("RPUSH LIST", "SADD SET", "HSET HASH", "ZADD ZSET")
                .filter(creation -> keys.contains(creation.split(" ")[1]))
                .forEach(creations::add);
        for (String creation : creations) {
            int arguments = creation.matches("[A-Z ]+") ? 300 : 4;
            String numbers =
                    IntStream.range(0, arguments)
                            .mapToObj(i -> " " + i)
                            .collect(Collectors.joining());
            client.sendRaw(creation + numbers + "\r\n");
        }
        List<String> streams = streamCreations(keys);
        streams.forEach(request -> client.sendRaw(request + "\r\n"));
        assertThat(Stream.generate(client::read).limit(3L + creations.size() + streams.size()))
                .noneMatch(reply -> reply.startsWith("-"));
    }

    /** The group and the consumer are named like the commonest ordinary argument. */
    private static List<String> streamCreations(List<String> keys) {
        var requests = new ArrayList<String>();
        for (String key : keys.stream().filter("stream"::equalsIgnoreCase).toList()) {
            IntStream.rangeClosed(1, key.equals("STREAM") ? 20 : 3)
                    .forEach(id -> requests.add("XADD " + key + " " + id + " f v"));
            requests.add("XGROUP CREATE " + key + " 1 0");
            requests.add("XREADGROUP GROUP 1 1 COUNT 2 STREAMS " + key + " >");
        }
        return requests;
    }

    private static void collect(Object docs, Map<String, Map<String, Object>> commands) {
        fields(docs)
                .forEach((name, doc) -> {
                    commands.put(name, fields(doc));
                    collect(fields(doc).get("subcommands"), commands);
                });
    }

    private static Map<String, Object> fields(Object reply) {
        List<Object> flat = elements(reply);
        var fields = new LinkedHashMap<String, Object>();
        for (int i = 0; i < flat.size(); i += 2) {
            fields.put(flat.get(i).toString(), flat.get(i + 1));
        }
        return fields;
    }

    private static List<Object> elements(Object reply) {
        return reply instanceof Aggregate aggregate ? aggregate.elements() : List.of();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
