package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Data of every type, at the edges of what a migration handles. */
public final class Samples {

    /** A deadline in the distant future. */
    public static final long LATER = 99_000_000_000_123L;

    private static final String BINARY = "\0\u00ff\r\n {\u0080";
    private static final String MAX = "18446744073709551615";
    private static final List<String> STREAMS = List.of("events", "trimmed", "new", "last", "long");

    /** More elements than a batch reads of one key. */
    private static final int LARGE = 700;

    private Samples() {}

    /** Writes keys that are not streams, and returns their names. */
    static List<String> fill(Server server) {
        server.call("SET", BINARY, BINARY, "PXAT", LATER);
        server.call("SET", "", "");
        server.call("SET", "page", "p".repeat(64 << 10));
        server.call("SET", "pages", "0123456789".repeat(30_000), "PXAT", LATER);
        server.call("RPUSH", "list", "a", "", "a", BINARY);
        server.call("HSET", "hash", "", "empty", BINARY, "");
        server.call("SADD", "set", 1, "", BINARY);
        server.run(
                "ZADD zset -inf a +inf b 0.1 c 4.9e-324 d 1.7976931348623157e308 e 9007199254740993 f",
                "PEXPIREAT list " + LATER,
                "RPUSH biglist" + repeat(i -> " e" + i % 100),
                "HSET bighash" + repeat(i -> " f" + i + " v" + i),
                "SADD bigset" + repeat(i -> " m" + i),
                "ZADD bigzset -inf low +inf high" + repeat(i -> " " + i / 7.0 + " m" + i),
                "PEXPIREAT bighash " + LATER);
        return List.of(
                BINARY, "", "page", "pages", "list", "hash", "set", "zset", "biglist", "bighash",
                "bigset", "bigzset");
    }

    /** Returns the code of a library with one function of the same name, which returns 1. */
    static String library(String name) {
        return "#!lua name=%s\nredis.register_function('%<s', function() return 1 end)"
                .formatted(name);
    }

    static String repeat(IntFunction<String> part) {
        return IntStream.range(0, LARGE).mapToObj(part).collect(Collectors.joining());
    }

    public static void assertEqual(Server source, Server target, List<String> keys) {
        for (String key : keys) {
            assertThat(target.dump(key)).as(key).isEqualTo(source.dump(key)).doesNotContain("none");
        }
    }

    static void fillStreams(Server server) {
        for (int i = 1; i <= 7; i++) {
            server.run("XADD events " + i + "-1 f 1 f " + i, "XADD trimmed " + i + "-0 a b");
        }
        for (int i = 1; i <= 300; i++) {
            server.call("XADD", "long", "1-" + i, BINARY, i);
        }
        server.run(
                "XGROUP CREATE events workers 0",
                "XGROUP CREATE events audit 0",
                "XGROUP CREATE events late 5-1",
                "XGROUP CREATECONSUMER events workers idle",
                "XREADGROUP GROUP workers ann COUNT 3 STREAMS events >",
                "XREADGROUP GROUP workers bob STREAMS events >",
                "XREADGROUP GROUP audit cy COUNT 4 STREAMS events >",
                "XACK events workers 5-1",
                "XCLAIM events workers bob 0 2-1 TIME 1600000000000 RETRYCOUNT 9",
                "XDEL events 4-1 7-1",
                "XTRIM events MAXLEN 4",
                "PEXPIREAT events " + LATER,
                "XGROUP CREATE trimmed g 0",
                "XREADGROUP GROUP g c COUNT 2 STREAMS trimmed >",
                "XTRIM trimmed MAXLEN 0",
                "XGROUP CREATE new create $ MKSTREAM",
                "XADD last " + MAX + "-" + MAX + " a b",
                "XGROUP CREATE long g 0",
                "XREADGROUP GROUP g c STREAMS long >");
    }

    static void assertEqualStreams(Server source, Server target) {
        for (String key : STREAMS) {
            assertThat(dumpStream(target, key)).as(key).isEqualTo(dumpStream(source, key));
        }
        Object pending =
                ((List<?>) target.call("XPENDING", "events", "workers", "2-1", "+", 1)).getFirst();
        List<?> fields = (List<?>) pending;
        assertThat(System.currentTimeMillis() - (Long) fields.get(2))
                .as("the delivery time")
                .isBetween(1_600_000_000_000L - 60_000, 1_600_000_000_000L + 60_000);
    }

    /** Returns everything but times and the server's internal sizes. */
    private static List<Object> dumpStream(Server server, String key) {
        Map<Object, Object> info = Server.pairs(server.call("XINFO", "STREAM", key));
        info.keySet()
                .removeIf(
                        name -> name.toString().matches("radix-.*|recorded-.*|idmp-.*|[pi]ids-.*"));
        List<Object> dump = new ArrayList<>(List.of(info, server.call("PEXPIRETIME", key)));
        dump.add(server.call("XRANGE", key, "-", "+"));
        for (Object group : (List<?>) server.call("XINFO", "GROUPS", key)) {
            Object name = Server.pairs(group).get("name");
            dump.add(((List<?>) group).subList(0, 10)); // versions compute the lag differently
            for (Object consumer : (List<?>) server.call("XINFO", "CONSUMERS", key, name)) {
                dump.add(((List<?>) consumer).subList(0, 4));
            }
            for (Object entry : (List<?>) server.call("XPENDING", key, name, "-", "+", 1000)) {
                List<?> fields = (List<?>) entry;
                dump.add(List.of(fields.get(0), fields.get(1), fields.get(3)));
            }
        }
        return dump;
    }
}
