package dev.logkv.server.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Loses entries of a store at random, and brings back older ones, as a repair can. Every element
 * contains the name of its key, so that a mix-up shows.
 */
@Tag("slow")
@Tag("portable")
class RepairPassTest {
    private static final List<String> BUCKETS =
            List.of(Layout.STATE, Layout.KEYS, "redis.elements", Layout.SCORES, "redis.expiry");
    private static final List<String> TYPES =
            List.of("string", "json", "hash", "set", "zset", "list", "stream");

    @TempDir Path temp;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Stored(String bucket, byte[] key, byte[] value) {}

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("logkv.seeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void server_afterRandomLosses_hasConsistentKeys(int seed) {
        var random = new Random(seed);
        try (LogKV db = LogKV.open(temp.resolve("damaged"))) {
            serve(db, client -> write(client, random));
            List<Stored> older = entries(db);
            serve(db, client -> write(client, random));
            int rarity = 3 + random.nextInt(60);
            for (Stored entry : entries(db)) {
                if (random.nextInt(rarity) == 0) {
                    db.bucket(entry.bucket()).delete(entry.key());
                }
            }
            for (Stored entry : older) {
                if (random.nextInt(rarity) == 0) {
                    db.bucket(entry.bucket()).put(entry.key(), entry.value());
                }
            }
        }
        try (LogKV db = repair()) {
            serve(db, RepairPassTest::checkAll);
            serve(db, client -> write(client, random));
            serve(db, RepairPassTest::checkAll);
        }
    }

    @Test
    void server_afterLossesInAnIndex_buildsItAgain() {
        try (LogKV db = LogKV.open(temp.resolve("damaged"))) {
            serve(
                    db,
                    client -> {
                        client.run("FT.CREATE i SCHEMA t TAG g GEO");
                        client.run("FT.ALIASADD live i");
                        IntStream.range(0, 10)
                                .forEach(i -> client.run("HSET k" + i + " t a g 1,2"));
                    });
            db.bucket(Layout.KEYS).delete(db.bucket(Layout.KEYS).first().key());
            db.bucket(Layout.SCORES).deleteRange(Range.all());
        }

        try (LogKV db = repair()) {
            serve(
                    db,
                    client ->
                            assertThat(
                                            client.run(
                                                    "FT.SEARCH live @t:{a} GEOFILTER g 1 2 5 m LIMIT 0 0"))
                                    .isEqualTo("[:9]"));
        }
    }

    @Test
    void pass_withoutLosses_changesNothing() {
        var dumps = new ArrayList<List<String>>();
        try (LogKV db = LogKV.open(temp.resolve("damaged"))) {
            serve(db, client -> write(client, new Random(0)));
            serve(db, client -> dumps.add(contents(client)));
        }
        try (LogKV db = repair()) {
            var damage = new ArrayList<String>();
            RepairPass.runIfDue(db, lost -> damage.add(lost.message()));
            assertThat(damage).isEmpty();
            serve(db, client -> assertThat(contents(client)).isEqualTo(dumps.getFirst()));
        }
    }

    @Test
    void pass_thatIsInterrupted_isRepeated_andNamesTheKey() {
        try (LogKV db = LogKV.open(temp.resolve("damaged"))) {
            serve(db, client -> write(client, new Random(0)));
            Bucket elements = db.bucket("redis.elements");
            entries(db).stream()
                    .filter(entry -> entry.bucket().equals("redis.elements"))
                    .filter(entry -> Arrays.hashCode(entry.key()) % 5 == 0)
                    .forEach(entry -> elements.delete(entry.key()));
        }
        try (LogKV db = repair()) {
            var damage = new ArrayList<String>();
            Consumer<RepairPass.Damage> failing =
                    line -> {
                        damage.add(line.message());
                        if (damage.size() == 6) {
                            throw new IllegalStateException("killed");
                        }
                    };
            assertThatThrownBy(() -> RepairPass.runIfDue(db, failing)).hasMessage("killed");
            assertThat(damage)
                    .allMatch(line -> line.matches("the \\S+ '\\w+:\\d' in database 0 .*"));

            serve(db, RepairPassTest::checkAll);
        }
    }

    @Test
    void reply_ofAKeyThatLacksElements_isAnError_andTheNextOneIsIntact() {
        try (LogKV db = LogKV.inMemory()) {
            serve(db, client -> write(client, new Random(0)));
            entries(db).stream()
                    .filter(entry -> entry.bucket().equals("redis.elements"))
                    .filter(entry -> Arrays.hashCode(entry.key()) % 2 == 0)
                    .forEach(entry -> db.bucket(entry.bucket()).delete(entry.key()));

            serve(
                    db,
                    client -> {
                        for (String read : List.of("HGETALL hash:2", "SMEMBERS set:2")) {
                            assertThat(client.run(read)).startsWith("-ERR the key is corrupt");
                            assertThat(client.run("ECHO next")).isEqualTo("next");
                        }
                    });
        }
    }

    private LogKV repair() {
        LogKV.repair(temp.resolve("damaged"), temp.resolve("repaired"));
        return LogKV.open(temp.resolve("repaired"));
    }

    private static void serve(LogKV db, Consumer<RespClient> action) {
        try (var server = LogKVServer.start(db, ServerOptions.builder().port(0).build());
                var client = new RespClient(server.address())) {
            action.accept(client);
        }
    }

    private static List<Stored> entries(LogKV db) {
        var all = new ArrayList<Stored>();
        for (String bucket : BUCKETS) {
            try (Cursor cursor = db.bucket(bucket).scan(Range.all())) {
                while (cursor.next()) {
                    all.add(new Stored(bucket, cursor.key(), cursor.value()));
                }
            }
        }
        return all;
    }

    private static void write(RespClient client, Random random) {
        for (String type : TYPES) {
            for (int i = 0; i < 4; i++) {
                String key = type + ":" + i;
                if (random.nextInt(4) == 0) {
                    client.call("DEL", key);
                }
                var commands = new ArrayList<String>();
                for (int n = i == 0 ? 3 : random.nextInt(300); n >= 0; n--) {
                    String element = key + "=" + random.nextInt(400) + "x".repeat(i * i * 20);
                    commands.addAll(commands(type, key, element, random));
                }
                if (i % 2 == 1) {
                    commands.add("EXPIRE " + key + " 9999999");
                }
                commands.forEach(command -> client.send((Object[]) command.split(" ", -1)));
                assertThat(client.read(commands.size()))
                        .noneMatch(reply -> reply.matches("-(?!BUSYGROUP|ERR .*root).*"));
            }
        }
    }

    private static List<String> commands(String type, String key, String element, Random random) {
        boolean removes = random.nextInt(6) == 0;
        String script =
                switch (type) {
                    case "string" -> "APPEND K E";
                    case "json" -> "JSON.SET K $ [] NX;JSON.ARRAPPEND K $ \"E\"";
                    case "hash" -> removes ? "HDEL K E" : "HSET K E E;HEXPIRE K 9999999 FIELDS 1 E";
                    case "set" -> removes ? "SREM K E" : "SADD K E";
                    case "zset" -> removes ? "ZPOPMIN K" : "ZADD K " + random.nextInt(50) + " E";
                    case "list" -> removes ? "LPOP K" : "RPUSH K E";
                    default ->
                            "XADD K MAXLEN 300 * f E;XGROUP CREATE K g 0"
                                    + (removes ? ";XREADGROUP GROUP g E COUNT 3 STREAMS K >" : "");
                };
        return List.of(
                script.replaceAll("\\bK\\b", key).replaceAll("\\bE\\b", element).split(";", -1));
    }

    private static List<String> contents(RespClient client) {
        return client.list("KEYS", "*").stream()
                .sorted()
                .map(key -> key + client.call("PEXPIRETIME", key) + elements(client, key))
                .toList();
    }

    private static List<String> elements(RespClient client, String key) {
        return switch (key.substring(0, key.indexOf(':'))) {
            case "string" -> List.of(client.call("GET", key));
            case "json" -> List.of(client.call("JSON.GET", key));
            case "hash" -> client.list("HKEYS", key);
            case "set" -> client.list("SMEMBERS", key);
            case "zset" -> client.list("ZRANGE", key, 0, -1);
            case "list" -> client.list("LRANGE", key, 0, -1);
            default -> client.list("XRANGE", key, "-", "+");
        };
    }

    /** Checks every key, and empties it by its type's own commands. */
    private static void checkAll(RespClient client) {
        List<String> keys = client.list("KEYS", "*");
        assertThat(client.call("DBSIZE")).isEqualTo(":" + keys.size());
        long expiring = keys.stream().filter(key -> !client.call("TTL", key).equals(":-1")).count();
        if (!keys.isEmpty()) {
            assertThat(client.run("INFO keyspace")).contains("expires=" + expiring + ",");
        }
        for (String key : keys) {
            List<String> elements = elements(client, key);
            assertThat(elements).as(key).noneMatch(element -> element.startsWith("-"));
            check(client, key, elements);
            assertThat(client.call("DEL", key)).startsWith(":");
        }
        assertThat(client.call("DBSIZE")).isEqualTo(":0");
    }

    private static void check(RespClient client, String key, List<String> elements) {
        String size = ":" + elements.size();
        String type = key.substring(0, key.indexOf(':'));
        if (type.equals("string")) {
            assertThat(client.call("STRLEN", key)).isEqualTo(":" + elements.getFirst().length());
            return;
        }
        assertThat(elements)
                .as(key)
                .allMatch(text -> text.contains(key + "=") || text.equals("[]"));
        switch (type) {
            case "json" -> assertThat(client.call("JSON.ARRLEN", key)).startsWith(":");
            case "hash" -> {
                assertThat(client.call("HLEN", key)).isEqualTo(size);
                elements.forEach(field -> client.send("HDEL", key, field));
                assertThat(client.read(elements.size())).containsOnly(":1");
            }
            case "set" -> {
                assertThat(client.call("SCARD", key)).isEqualTo(size);
                assertThat(new HashSet<>(client.list("SPOP", key, 9999)))
                        .isEqualTo(new HashSet<>(elements));
            }
            case "zset" -> {
                assertThat(client.call("ZCARD", key)).isEqualTo(size);
                assertThat(client.call("ZRANK", key, elements.getLast()))
                        .isEqualTo(":" + (elements.size() - 1));
                assertThat(client.list("ZPOPMIN", key, 9999)).hasSize(2 * elements.size());
            }
            case "list" -> {
                assertThat(client.call("LLEN", key)).isEqualTo(size);
                assertThat(client.list("LPOP", key, 9999)).isEqualTo(elements);
            }
            default -> checkStream(client, key, size);
        }
        if (!type.equals("json") && !type.equals("stream")) {
            assertThat(client.call("EXISTS", key)).as(key).isEqualTo(":0");
        }
    }

    private static void checkStream(RespClient client, String key, String size) {
        assertThat(client.call("XLEN", key)).isEqualTo(size);
        if (!client.list("XINFO", "GROUPS", key).isEmpty()) {
            assertThat(client.list("XPENDING", key, "g").getFirst())
                    .isEqualTo(":" + client.list("XPENDING", key, "g", "-", "+", 9999).size());
            assertThat(client.call("XAUTOCLAIM", key, "g", "new", 0, "0")).startsWith("[");
        }
        assertThat(client.call("XADD", key, "*", "f", "v")).doesNotStartWith("-");
    }
}
