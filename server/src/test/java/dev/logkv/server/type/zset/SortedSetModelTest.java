package dev.logkv.server.type.zset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.ModelRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares random sorted-set commands with a model, on both sides of the inline limit. */
@Tag("slow")
@Tag("portable")
class SortedSetModelTest {
    private static final List<String> SCORES =
            List.of("0", "-0", "1", "-1", "2.5", "-2.5", "inf", "-inf", "7", "100", "-100");

    @RegisterExtension final TestServer server = new TestServer();

    private final List<Map<String, Double>> sets = List.of(new TreeMap<>(), new TreeMap<>());
    private final Random random = new Random(0);
    private ModelRun run;
    private int universe;

    /** Whether all scores are equal, as lexicographic ranges require. */
    private boolean lexicographic;

    @ParameterizedTest
    @CsvSource({
        "1, 12, 0, false",
        "2, 400, 0, false",
        "3, 10, 6, false",
        "4, 300, 40, false",
        "5, 400, 0, true",
        "6, 300, 40, true"
    })
    void commands_atRandom_matchTheModelAndLeakNothing(
            long seed, int universe, int longPercent, boolean lexicographic) {
        this.universe = universe;
        this.lexicographic = lexicographic;
        random.setSeed(Effort.seed(0) + seed);
        run = new ModelRun(server, random, universe, longPercent);

        run.run(6, () -> addCommand(random.nextInt(2)));

        for (int key = 0; key < sets.size(); key++) {
            run.drain("ZREM", key, sets.get(key).keySet());
        }
        assertThat(server.elements()).isZero();
    }

    private void addCommand(int key) {
        Map<String, Double> set = sets.get(key);
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5, 6 -> add(key);
            case 7 -> {
                int before = set.size();
                List<String> members = run.members();
                members.forEach(set::remove);
                run.expect(":" + (before - set.size()), "ZREM", key, members);
            }
            case 8, 9 -> {
                String member = run.member();
                int rank = ordered(key).indexOf(member);
                run.expect(rank < 0 ? "nil" : ":" + rank, "ZRANK", key, member);
                run.expect(rank < 0 ? "nil" : text(set.get(member)), "ZSCORE", key, member);
            }
            case 10 -> {
                boolean highest = random.nextBoolean();
                int count = random.nextInt(random.nextInt(4) == 0 ? universe : 3);
                List<String> popped = slice(ordered(key), highest, 0, count);
                run.expect(withScores(key, popped), highest ? "ZPOPMAX" : "ZPOPMIN", key, count);
                popped.forEach(set::remove);
            }
            case 11, 12 -> rankRange(key);
            case 13, 14, 15, 16 -> valueRange(key);
            case 17 -> run.expectSample(set.keySet(), "ZRANDMEMBER", key);
            case 18 ->
                    assertThat(ModelRun.pairs(run.scan("ZSCAN", key)))
                            .isEqualTo(ModelRun.pairs(withScores(key, ordered(key))));
            default -> combine(key, random.nextInt(2));
        }
    }

    private void add(int key) {
        var pairs = new ArrayList<String>();
        int changed = 0;
        for (String member : run.members()) {
            String score = lexicographic ? "7" : score();
            Double old = sets.get(key).put(member, parse(score));
            changed += old == null || old != parse(score) ? 1 : 0;
            pairs.addAll(List.of(score, member));
        }
        run.expect(":" + changed, "ZADD", key, "CH", pairs);
    }

    private void rankRange(int key) {
        List<String> all = ordered(key);
        int from = random.nextInt(all.size() + 1);
        int count = 1 + random.nextInt(all.size() + 1);
        List<Integer> ends =
                List.of(
                        from < all.size() && random.nextBoolean() ? from - all.size() : from,
                        from + count - 1);
        List<String> selected = slice(all, false, from, count);
        run.expect(withScores(key, selected), "ZRANGE", key, ends, "WITHSCORES");
        run.expect(slice(all, true, from, count), "ZREVRANGE", key, ends);
        if (random.nextInt(3) == 0) {
            run.expect(":" + selected.size(), "ZREMRANGEBYRANK", key, ends);
            selected.forEach(sets.get(key)::remove);
        }
    }

    private void valueRange(int key) {
        String by = lexicographic ? "BYLEX" : "BYSCORE";
        String min = bound();
        String max = bound();
        List<String> selected =
                ordered(key).stream()
                        .filter(member ->
                                admits(key, member, min, 1) && admits(key, member, max, -1))
                        .toList();
        int offset = random.nextInt(5);
        int count = random.nextInt(universe);
        run.expect(selected, "ZRANGE", key, min, max, by);
        run.expect(
                slice(selected, true, offset, count),
                "ZRANGE",
                key,
                max,
                min,
                by,
                "REV",
                "LIMIT",
                offset,
                count);
        run.expect(":" + selected.size(), lexicographic ? "ZLEXCOUNT" : "ZCOUNT", key, min, max);
        if (random.nextInt(4) == 0) {
            run.expect(":" + selected.size(), "ZREMRANGE" + by, key, min, max);
            selected.forEach(sets.get(key)::remove);
        } else if (random.nextInt(8) == 0) {
            var result = new TreeMap<>(sets.get(key));
            result.keySet().retainAll(Set.copyOf(selected));
            store(random.nextInt(2), result, "ZRANGESTORE", List.of(key, min, max, by));
        }
    }

    private void combine(int first, int destination) {
        var result = new TreeMap<>(sets.get(first));
        Map<String, Double> other = sets.get(1 - first);
        String command = List.of("ZUNIONSTORE", "ZINTERSTORE", "ZDIFFSTORE").get(random.nextInt(3));
        if (command.equals("ZDIFFSTORE")) {
            result.keySet().removeAll(other.keySet());
            store(destination, result, command, List.of(2, first, 1 - first));
            return;
        }
        other.forEach((member, score) -> result.merge(member, score, Math::max));
        if (command.equals("ZINTERSTORE")) {
            result.keySet().retainAll(other.keySet());
            result.keySet().retainAll(sets.get(first).keySet());
        }
        store(destination, result, command, List.of(2, first, 1 - first, "AGGREGATE", "MAX"));
    }

    private void store(
            int destination, Map<String, Double> result, String command, List<Object> rest) {
        run.expect(":" + result.size(), command, destination, rest);
        sets.get(destination).clear();
        sets.get(destination).putAll(result);
    }

    private String score() {
        return SCORES.get(random.nextInt(SCORES.size()));
    }

    private String bound() {
        boolean exclusive = random.nextBoolean();
        if (!lexicographic) {
            return (exclusive ? "(" : "") + score();
        }
        return random.nextInt(6) == 0
                ? (exclusive ? "-" : "+")
                : (exclusive ? "(" : "[") + run.member();
    }

    /** The side is 1 for a lower bound, and -1 for an upper one. */
    private boolean admits(int key, String member, String bound, int side) {
        int order;
        if (!lexicographic) {
            order = Double.compare(sets.get(key).get(member), parse(bound.replace("(", "")));
        } else if (bound.equals("-") || bound.equals("+")) {
            order = bound.equals("-") ? 1 : -1;
        } else {
            order = member.compareTo(bound.substring(1));
        }
        return order == 0 ? !bound.startsWith("(") : Integer.signum(order) == side;
    }

    /** The map is in the order of its members, and the sort is stable. */
    private List<String> ordered(int key) {
        return sets.get(key).entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    private List<String> withScores(int key, List<String> members) {
        return members.stream()
                .flatMap(member -> Stream.of(member, text(sets.get(key).get(member))))
                .toList();
    }

    private static List<String> slice(List<String> all, boolean reversed, int offset, int count) {
        return (reversed ? all.reversed() : all).stream().skip(offset).limit(count).toList();
    }

    private static double parse(String score) {
        return Double.parseDouble(score.replace("inf", "Infinity")) + 0.0;
    }

    private static String text(double score) {
        return Double.toString(score).replace("Infinity", "inf").replaceFirst("\\.0$", "");
    }
}
