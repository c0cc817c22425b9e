package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares random writes and queries with a model that tests every document. */
@Tag("slow")
class SearchModelTest {
    private static final List<String> TAGS = List.of("red", "Rose", "blue", "a b", "x\1y");
    private static final List<String> WORDS = List.of("cat", "car", "dog", "sun", "sea", "elk");
    private static final Pattern GROUP = Pattern.compile("\\[tag, ([^,]*), sum, (-?\\d+)]");
    private static final String FIELDS =
            "#t AS t TAG SEPARATOR , INDEXMISSING #n AS n NUMERIC #w AS w TEXT #g AS g GEO #v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

    /** A key's fields, and the times at which it and they expire. */
    private record Doc(Map<String, String> fields, Map<String, Long> deadlines) {
        List<String> split(String field, String separator) {
            return fields.containsKey(field)
                    ? List.of(fields.get(field).toLowerCase(Locale.ROOT).split(separator))
                    : List.of();
        }

        double number(String field) {
            return Double.parseDouble(fields.getOrDefault(field, "NaN"));
        }
    }

    private record Clause(String text, Predicate<Doc> test) {}

    @RegisterExtension final TestServer server = new TestServer();

    private final Random random = new Random(Effort.seed(1));
    private final Map<String, Doc> docs = new TreeMap<>();
    private boolean isJson;
    private int keys;
    private long now;

    @ParameterizedTest
    @CsvSource({"false,30", "true,30", "false,1500", "true,1500"})
    void search_afterRandomWrites_agreesWithTheModel(boolean json, int keyCount) {
        isJson = json;
        keys = keyCount;
        IntStream.range(0, keys).forEach(i -> replace("k:" + i));
        create();
        for (int step = 0; step < Effort.of(500, 20_000); step++) {
            write();
            if (random.nextInt(4) == 0) {
                check();
            }
        }
        docs.keySet().forEach(key -> server.run("DEL " + key));
        server.client().runUntil("FT.SEARCH i *", "[:0]"::equals);
        server.expect("FT.DROPINDEX i", "+OK");
        server.client().runUntil("DBSIZE", ":0"::equals);
        assertThat(server.elements()).isZero();
    }

    private void create() {
        server.expect(
                "FT.CREATE i ON "
                        + (isJson ? "JSON" : "HASH")
                        + " PREFIX 1 k: SCHEMA "
                        + FIELDS.replace("#", isJson ? "$." : ""),
                "+OK");
    }

    private void write() {
        String key = key();
        Doc doc = docs.get(key);
        String field = pick(List.of("t", "n", "w", "g", "v"));
        int choice = doc == null ? 0 : random.nextInt(100);
        if (choice < 20) {
            replace(key);
        } else if (choice < 50) {
            set(key, doc, field);
        } else if (choice < 60) {
            server.run(isJson ? "JSON.DEL " + key + " $." + field : "HDEL " + key + " " + field);
            doc.fields().remove(field);
        } else if (choice < 65) {
            server.run("SET " + key + " string");
            docs.remove(key);
            check();
            server.run("DEL " + key);
        } else if (choice < 75) {
            String target = key();
            server.expect("RENAME " + key + " " + target, "+OK");
            docs.put(target, docs.remove(key));
        } else if (choice < 85) {
            boolean isField = !isJson && random.nextBoolean() && doc.fields().containsKey(field);
            server.run(
                    isField
                            ? "HPEXPIRE " + key + " 15 FIELDS 1 " + field
                            : "PEXPIRE " + key + " 15");
            doc.deadlines().put(isField ? field : "", now + 15);
        } else if (choice < 97) {
            advance();
        } else if (choice < 99) {
            server.restart();
        } else {
            server.expect("FT.DROPINDEX i", "+OK");
            create();
        }
    }

    private void advance() {
        server.advance(10);
        now += 10;
        docs.values().removeIf(doc -> doc.deadlines().getOrDefault("", now) < now);
        docs.values()
                .forEach(doc ->
                        doc.fields()
                                .keySet()
                                .removeIf(field -> doc.deadlines().getOrDefault(field, now) < now));
    }

    private void replace(String key) {
        RespClient client = server.client();
        client.send("DEL", key)
                .send(
                        isJson
                                ? new Object[] {"JSON.SET", key, "$", "{}"}
                                : new Object[] {"HSET", key, "other", "1"})
                .read(2);
        var doc = new Doc(new HashMap<>(), new HashMap<>());
        docs.put(key, doc);
        Stream.of("t", "n", "w", "g", "v")
                .filter(_ -> random.nextInt(6) > 0)
                .forEach(field -> set(key, doc, field));
    }

    private void set(String key, Doc doc, String field) {
        String value =
                switch (field) {
                    case "t" -> several(TAGS, 2, ",");
                    case "w" -> several(WORDS, 5, " ");
                    case "g" ->
                            Math.floorMod(random.nextInt(41) + 340, 360)
                                    - 180
                                    + ",0"; // around the date line

                    default -> Integer.toString(random.nextInt(41) - 20);
                };
        doc.fields().put(field, value);
        doc.deadlines().remove(field);
        String json =
                field.equals("v")
                        ? "[" + value + ",0]"
                        : field.equals("n") ? value : "\"" + value.replace("\1", "\\u0001") + "\"";
        assertThat(
                        isJson
                                ? server.client().call("JSON.SET", key, "$." + field, json)
                                : server.client()
                                        .call(
                                                "HSET",
                                                key,
                                                field,
                                                field.equals("v")
                                                        ? vector(Integer.parseInt(value))
                                                        : value))
                .doesNotStartWith("-");
    }

    private void check() {
        Clause clause = clause(3);
        List<String> matching =
                docs.keySet().stream()
                        .filter(key -> key.startsWith("k:") && clause.test().test(docs.get(key)))
                        .toList();
        List<String> sorted = search(clause.text(), "SORTBY", "n", "LIMIT", "0", "9999");
        assertThat(sorted.stream().sorted().toList()).as(clause.text()).isEqualTo(matching);
        assertThat(sorted.stream().map(key -> docs.get(key).number("n")).toList()).isSorted();
        assertThat(page(clause.text()))
                .as(clause.text())
                .isEqualTo(sorted.stream().skip(1).limit(2).toList());
        assertThat(sumsByTag(clause.text())).as(clause.text()).isEqualTo(sumsByTag(matching));
        assertThat(distances(search("(" + clause.text() + ")=>[KNN 5 @v $origin]")))
                .as(clause.text())
                .isEqualTo(distances(matching).stream().sorted().limit(5).toList());
    }

    /**
     * Returns the second and the third match by their numbers, which a walk along the index may
     * find.
     */
    private List<String> page(String query) {
        List<String> reply =
                server.client()
                        .list(
                                command(
                                        "FT.SEARCH",
                                        query,
                                        "NOCONTENT",
                                        "SORTBY",
                                        "n",
                                        "LIMIT",
                                        "1",
                                        "2"));
        return reply.subList(1, reply.size());
    }

    /** Reads an aggregation through a cursor, in pages of two groups. */
    private Map<String, String> sumsByTag(String query) {
        var sums = new TreeMap<String, String>();
        String reply =
                server.client()
                        .call(
                                command(
                                        "FT.AGGREGATE",
                                        query,
                                        "FILTER",
                                        "exists(@t) && exists(@n)",
                                        "APPLY",
                                        "split(lower(@t))",
                                        "AS",
                                        "tag",
                                        "APPLY",
                                        "2 * @n + 1",
                                        "AS",
                                        "m",
                                        "GROUPBY",
                                        "1",
                                        "@tag",
                                        "REDUCE",
                                        "SUM",
                                        "1",
                                        "@m",
                                        "AS",
                                        "sum",
                                        "WITHCURSOR",
                                        "COUNT",
                                        "2"));
        while (true) {
            GROUP.matcher(reply)
                    .results()
                    .forEach(
                            group -> assertThat(sums.put(group.group(1), group.group(2))).isNull());
            String id = reply.substring(reply.lastIndexOf(':') + 1, reply.length() - 1);
            if (id.equals("0")) {
                return sums;
            }
            reply = server.run("FT.CURSOR READ i " + id);
        }
    }

    private Map<String, String> sumsByTag(List<String> matching) {
        var sums = new TreeMap<String, Long>();
        matching.stream()
                .map(docs::get)
                .filter(doc -> doc.fields().containsKey("n"))
                .forEach(doc ->
                        doc.split("t", ",")
                                .forEach(tag ->
                                        sums.merge(
                                                tag, 2 * (long) doc.number("n") + 1, Long::sum)));
        return sums.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, sum -> sum.getValue().toString()));
    }

    private List<Double> distances(List<String> found) {
        return found.stream()
                .map(key -> Math.abs(docs.get(key).number("v")))
                .filter(distance -> !distance.isNaN())
                .toList();
    }

    private List<String> search(String query, String... options) {
        List<String> reply =
                server.client()
                        .list(
                                command(
                                        "FT.SEARCH",
                                        query,
                                        Stream.concat(Stream.of("NOCONTENT"), Stream.of(options))
                                                .toArray(String[]::new)));
        assertThat(reply.getFirst()).isEqualTo(":" + (reply.size() - 1));
        return reply.subList(1, reply.size());
    }

    private static Object[] command(String name, String query, String... options) {
        return Stream.concat(
                        Stream.of(
                                name, "i", query, "DIALECT", "2", "PARAMS", "2", "origin",
                                vector(0)),
                        Stream.of(options))
                .toArray();
    }

    private Clause clause(int depth) {
        String tag = pick(TAGS).toLowerCase(Locale.ROOT);
        String word = pick(WORDS);
        int low = random.nextInt(41) - 20;
        int width = random.nextInt(random.nextBoolean() ? 3 : 40);
        return switch (random.nextInt(depth == 0 ? 12 : 24)) {
            case 0 -> new Clause("@t:{" + tag + "}", doc -> doc.split("t", ",").contains(tag));
            case 1 ->
                    new Clause(
                            "@t:{r*}",
                            doc ->
                                    doc.split("t", ",").stream()
                                            .anyMatch(each -> each.startsWith("r")));
            case 2 -> new Clause("ismissing(@t)", doc -> !doc.fields().containsKey("t"));
            case 3 ->
                    new Clause(
                            "@n:[(" + low + " " + (low + width) + "]",
                            doc -> doc.number("n") > low && doc.number("n") <= low + width);
            case 4 -> new Clause(word, doc -> doc.split("w", " ").contains(word));
            case 5 ->
                    new Clause(
                            "@w:ca*",
                            doc ->
                                    doc.split("w", " ").stream()
                                            .anyMatch(each -> each.startsWith("ca")));
            case 6 ->
                    new Clause(
                            "\"sun " + word + "\"",
                            doc -> doc.fields().getOrDefault("w", "").contains("sun " + word));
            case 7 ->
                    new Clause(
                            "@v:[VECTOR_RANGE " + width + " $origin]=>{$YIELD_DISTANCE_AS: d}",
                            doc -> Math.pow(doc.number("v"), 2) <= width);
            case 8 ->
                    new Clause(
                            "@t:{*e | *x\1*}",
                            doc ->
                                    doc.split("t", ",").stream()
                                            .anyMatch(each ->
                                                    each.endsWith("e") || each.contains("x\1")));
            case 9 ->
                    new Clause(
                            "*" + word.charAt(1) + "*",
                            doc -> doc.fields().getOrDefault("w", "").indexOf(word.charAt(1)) >= 0);
            case 10 ->
                    new Clause(
                            "%caw%=>{$weight: 2}",
                            doc ->
                                    doc.split("w", " ").stream()
                                            .anyMatch(each -> each.startsWith("ca")));
            // A degree of the equator has 111.226 km.
            case 11 ->
                    new Clause(
                            "@g:[180 0 " + (width + 0.5) * 111.226 + " km]",
                            doc ->
                                    doc.split("g", ",").stream()
                                            .limit(1)
                                            .anyMatch(east ->
                                                    180 - Math.abs(Integer.parseInt(east))
                                                            <= width));
            case 12, 13, 14 -> {
                Clause part = clause(depth - 1);
                yield new Clause("-" + part.text(), part.test().negate());
            }
            default -> combine(clause(depth - 1), clause(depth - 1));
        };
    }

    private Clause combine(Clause left, Clause right) {
        return random.nextBoolean()
                ? new Clause(
                        "(" + left.text() + " " + right.text() + ")", left.test().and(right.test()))
                : new Clause(
                        "(" + left.text() + " | " + right.text() + ")",
                        left.test().or(right.test()));
    }

    private String key() {
        return (random.nextInt(10) == 0 ? "other:" : "k:")
                + random.nextInt(keys)
                + (random.nextInt(20) == 0 ? "-".repeat(600) : "");
    }

    private String several(List<String> choices, int countMax, String separator) {
        return Stream.generate(() -> pick(choices))
                .limit(1L + random.nextInt(countMax))
                .collect(Collectors.joining(separator));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    static byte[] vector(float... numbers) {
        ByteBuffer bytes =
                ByteBuffer.allocate(Math.max(2, numbers.length) * Float.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(numbers);
        return bytes.array();
    }
}
