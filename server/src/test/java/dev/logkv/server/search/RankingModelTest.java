package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the scores and the order of random queries with BM25, computed from every document. */
@Tag("slow")
class RankingModelTest {
    private static final List<String> WORDS =
            List.of("cat", "car", "dog", "sun", "sea", "elk", "running", "run");
    private static final List<String> TEXTS = List.of("title", "body");
    private static final Map<String, Integer> WEIGHTS = Map.of("title", 10, "body", 1);

    /** A query, and a document's score in it, which is NaN if the document does not match. */
    private record Clause(String text, ToDoubleFunction<Map<String, String>> score) {}

    @RegisterExtension final TestServer server = new TestServer();

    private final Random random = new Random(Effort.seed(1));
    private final Map<String, Map<String, String>> docs = new TreeMap<>();
    private double meanLength;

    @ParameterizedTest
    @ValueSource(ints = {8, 700})
    void scores_afterWritesInAnyOrder_agreeWithTheModel(int keys) {
        server.run("FT.CREATE i SCHEMA tag TAG title TEXT WEIGHT 10 body TEXT");
        for (int i = 0; i < 2 * keys; i++) {
            write("k" + random.nextInt(keys));
        }
        meanLength =
                docs.values().stream()
                        .mapToDouble(RankingModelTest::length)
                        .average()
                        .orElseThrow();

        for (int i = 0; i < Effort.of(80, 2000); i++) {
            Clause clause = clause(2);
            double[] expected =
                    docs.values().stream()
                            .mapToDouble(clause.score())
                            .filter(score -> !Double.isNaN(score))
                            .map(score -> -score)
                            .sorted()
                            .map(score -> -score)
                            .toArray();
            List<String> reply =
                    server.client()
                            .list(
                                    "FT.SEARCH",
                                    "i",
                                    clause.text(),
                                    "NOCONTENT",
                                    "WITHSCORES",
                                    "LIMIT",
                                    0,
                                    7,
                                    "DIALECT",
                                    2);

            assertThat(reply.getFirst()).as(clause.text()).isEqualTo(":" + expected.length);
            for (int place = 0; place < Math.min(7, expected.length); place++) {
                assertThat(
                                new double[] {
                                    Double.parseDouble(reply.get(2 + 2 * place)),
                                    clause.score().applyAsDouble(docs.get(reply.get(1 + 2 * place)))
                                })
                        .as("%s at place %s", clause.text(), place)
                        .containsExactly(
                                new double[] {expected[place], expected[place]}, offset(1e-5));
            }
        }
    }

    private void write(String key) {
        var doc = new TreeMap<>(Map.of("tag", "t" + random.nextInt(3), "body", words(12)));
        if (random.nextInt(4) == 0) {
            doc.put("title", words(3));
        }
        docs.put(key, doc);
        server.client()
                .send("DEL", key)
                .send(
                        Stream.concat(
                                        Stream.of("HSET", key),
                                        doc.entrySet().stream()
                                                .flatMap(field ->
                                                        Stream.of(
                                                                field.getKey(), field.getValue())))
                                .toArray())
                .read(2);
    }

    private Clause clause(int depth) {
        String word = WORDS.get(random.nextInt(WORDS.size()));
        String tag = "t" + random.nextInt(3);
        return switch (random.nextInt(depth == 0 ? 6 : 14)) {
            case 0, 1 -> word(word, word, TEXTS);
            case 2 -> word("@title:" + word, word, List.of("title"));
            case 3 -> term("@tag:{" + tag + "}", doc -> tag.equals(doc.get("tag")) ? 1 : 0);
            case 4 -> new Clause("*", doc -> relevance(1, doc));
            case 5 -> {
                Clause first = word("", "car", TEXTS);
                Clause second = word("", "cat", TEXTS);
                yield new Clause(
                        "ca*",
                        doc ->
                                Double.isNaN(first.score().applyAsDouble(doc))
                                        ? second.score().applyAsDouble(doc)
                                        : first.score().applyAsDouble(doc));
            }
            case 6 ->
                    map("-(%s)", clause(depth - 1), score -> Double.isNaN(score) ? 0 : Double.NaN);
            case 7 -> map("~(%s)", clause(depth - 1), score -> Double.isNaN(score) ? 0 : score);
            case 8 ->
                    map(
                            "((%s) *)=>{$weight: 0.5}",
                            and(clause(depth - 1), "%s", new Clause("", doc -> relevance(1, doc))),
                            score -> score / 2);
            case 9, 10 -> and(clause(depth - 1), "((%s) (%s))", clause(depth - 1));
            default -> or("((%s) | (%s))", clause(depth - 1), clause(depth - 1));
        };
    }

    /**
     * A word counts in all fields, if it is in a wanted one. So do its stem and the words that have
     * that stem.
     */
    private Clause word(String text, String word, List<String> wanted) {
        Clause whole = form(word, wanted, 1);
        if (word.startsWith("run")) {
            whole = or("", whole, form("running", wanted, 5));
            whole = word.equals("run") ? whole : or("", whole, form("run", wanted, 1));
        }
        return new Clause(text, whole.score());
    }

    private Clause form(String word, List<String> wanted, int divisor) {
        Clause anywhere =
                term(
                        "",
                        doc ->
                                TEXTS.stream()
                                        .mapToDouble(field ->
                                                (double) count(doc, field, word)
                                                        * Math.max(1, WEIGHTS.get(field) / divisor))
                                        .sum());
        return new Clause(
                "",
                doc ->
                        wanted.stream().anyMatch(field -> count(doc, field, word) > 0)
                                ? anywhere.score().applyAsDouble(doc)
                                : Double.NaN);
    }

    private Clause term(String text, ToDoubleFunction<Map<String, String>> frequency) {
        double count =
                (double)
                        docs.values().stream()
                                .filter(doc -> frequency.applyAsDouble(doc) > 0)
                                .count();
        double rarity = Math.log(1 + (docs.size() - count + 0.5) / (count + 0.5));
        return new Clause(
                text,
                doc ->
                        frequency.applyAsDouble(doc) == 0
                                ? Double.NaN
                                : rarity * relevance(frequency.applyAsDouble(doc), doc));
    }

    private static Clause map(String format, Clause part, DoubleUnaryOperator operator) {
        return new Clause(
                String.format(Locale.ROOT, format, part.text()),
                doc -> operator.applyAsDouble(part.score().applyAsDouble(doc)));
    }

    private static Clause and(Clause left, String format, Clause right) {
        return new Clause(
                String.format(Locale.ROOT, format, left.text(), right.text()),
                doc -> left.score().applyAsDouble(doc) + right.score().applyAsDouble(doc));
    }

    private static Clause or(String format, Clause left, Clause right) {
        return new Clause(
                String.format(Locale.ROOT, format, left.text(), right.text()),
                doc ->
                        DoubleStream.of(
                                        left.score().applyAsDouble(doc),
                                        right.score().applyAsDouble(doc))
                                .filter(score -> !Double.isNaN(score))
                                .reduce(Double::sum)
                                .orElse(Double.NaN));
    }

    private double relevance(double frequency, Map<String, String> doc) {
        return frequency * 2.2 / (frequency + 1.2 * (0.25 + 0.75 * length(doc) / meanLength));
    }

    private static double length(Map<String, String> doc) {
        return TEXTS.stream()
                .filter(doc::containsKey)
                .mapToDouble(
                        field -> (double) WEIGHTS.get(field) * doc.get(field).split(" ").length)
                .sum();
    }

    private static long count(Map<String, String> doc, String field, String word) {
        return Stream.of(doc.getOrDefault(field, "").split(" ")).filter(word::equals).count();
    }

    /** Returns some words, of which the first in the list are the most frequent. */
    private String words(int countMax) {
        return Stream.generate(() -> WORDS.get(random.nextInt(1 + random.nextInt(WORDS.size()))))
                .limit(1L + random.nextInt(countMax))
                .collect(Collectors.joining(" "));
    }
}
