package dev.logkv.server.type.set;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.ModelRun;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares random set commands with a model, on both sides of the inline limit. */
@Tag("slow")
@Tag("portable")
class SetModelTest {
    @RegisterExtension final TestServer server = new TestServer();

    private final List<Set<String>> sets =
            List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    private final Random random = new Random(0);
    private ModelRun run;

    @ParameterizedTest
    @CsvSource({"1, 12, 0", "2, 300, 0", "3, 10, 6", "4, 200, 30"})
    void commands_atRandom_matchTheModelAndLeakNothing(long seed, int universe, int longPercent) {
        random.setSeed(Effort.seed(0) + seed);
        run = new ModelRun(server, random, universe, longPercent);

        run.run(4, () -> addCommand(key(), universe));

        for (int key = 0; key < sets.size(); key++) {
            run.drain("SREM", key, sets.get(key));
        }
        assertThat(server.elements()).isZero();
    }

    private void addCommand(int key, int universe) {
        Set<String> set = sets.get(key);
        int before = set.size();
        List<String> members = run.members();
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3, 4, 5 -> {
                set.addAll(members);
                run.expect(":" + (set.size() - before), "SADD", key, members);
            }
            case 6, 7 -> {
                members.forEach(set::remove);
                run.expect(":" + (before - set.size()), "SREM", key, members);
            }
            case 8 ->
                    run.expect(
                            members.stream()
                                    .map(member -> set.contains(member) ? ":1" : ":0")
                                    .toList(),
                            "SMISMEMBER",
                            key,
                            members);
            case 9 -> run.expectUnordered(set, "SMEMBERS", key);
            case 10 -> run.expectSample(set, "SRANDMEMBER", key);
            case 11 ->
                    assertThat(run.scan("SSCAN", key).stream().sorted().toList())
                            .isEqualTo(List.copyOf(set));
            case 12 -> pop(key, random.nextInt(random.nextBoolean() ? 3 : universe));
            case 13 -> {
                int target = key();
                boolean moved = set.remove(members.getFirst());
                if (moved) {
                    sets.get(target).add(members.getFirst());
                }
                run.expect(moved ? ":1" : ":0", "SMOVE", key, target, members.getFirst());
            }
            default -> combine(key, key(), key());
        }
    }

    private void pop(int key, int count) {
        Set<String> set = sets.get(key);
        run.check(
                popped -> {
                    ModelRun.assertSample(popped, set, count);
                    popped.forEach(set::remove);
                },
                "SPOP",
                key,
                count);
        run.flush();
    }

    private void combine(int destination, int first, int second) {
        var result = new TreeSet<>(sets.get(first));
        String command = List.of("SUNION", "SINTER", "SDIFF").get(random.nextInt(3));
        switch (command) {
            case "SUNION" -> result.addAll(sets.get(second));
            case "SDIFF" -> result.removeAll(sets.get(second));
            default -> {
                result.retainAll(sets.get(second));
                run.expect(
                        ":" + Math.min(result.size(), 9),
                        "SINTERCARD",
                        2,
                        first,
                        second,
                        "LIMIT",
                        9);
            }
        }
        run.expectUnordered(result, command, first, second);
        run.expect(":" + result.size(), command + "STORE", destination, first, second);
        sets.get(destination).clear();
        sets.get(destination).addAll(result);
    }

    private int key() {
        return random.nextInt(sets.size());
    }
}
