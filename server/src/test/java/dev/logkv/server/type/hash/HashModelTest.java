package dev.logkv.server.type.hash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.ModelRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares random hash commands with a map, on both sides of the inline limit. */
@Tag("slow")
@Tag("portable")
class HashModelTest {
    @RegisterExtension final TestServer server = new TestServer();

    private final Map<String, String> model = new HashMap<>();
    private final Random random = new Random(0);
    private ModelRun run;

    @ParameterizedTest
    @CsvSource({"1, 12, 0", "2, 250, 0", "3, 8, 4", "4, 200, 30"})
    void commands_atRandom_matchTheModelAndLeakNothing(long seed, int universe, int longPercent) {
        random.setSeed(Effort.seed(0) + seed);
        run = new ModelRun(server, random, universe, longPercent);

        run.run(4, this::addCommand);

        run.drain("HDEL", "h", model.keySet());
        assertThat(server.elements()).isZero();
    }

    private void addCommand() {
        String field = run.member();
        String old = model.get(field);
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> set(run.members());
            case 4, 5 -> delete(run.members());
            case 6 -> {
                run.expect(old == null ? "nil" : old, "HGET", "h", field);
                run.expect(":" + (old == null ? 0 : old.length()), "HSTRLEN", "h", field);
                run.expect(old == null ? ":0" : ":1", "HEXISTS", "h", field);
            }
            case 7 -> {
                model.putIfAbsent(field, "7");
                run.expect(old == null ? ":1" : ":0", "HSETNX", "h", field, 7);
            }
            case 8 -> {
                if (old == null || old.matches("\\d+")) {
                    model.put(field, Long.toString(old == null ? 3 : Long.parseLong(old) + 3));
                    run.expect(":" + model.get(field), "HINCRBY", "h", field, 3);
                } else {
                    run.expect("-ERR hash value is not an integer", "HINCRBY", "h", field, 3);
                }
            }
            case 9 -> {
                Map<String, String> all = Map.copyOf(model);
                run.check(
                        actual -> assertThat(ModelRun.pairs(actual)).isEqualTo(all),
                        "HGETALL",
                        "h");
            }
            case 10 -> run.expectUnordered(model.keySet(), "HKEYS", "h");
            case 11 -> run.expectUnordered(model.values(), "HVALS", "h");
            case 12 -> run.expectSample(model.keySet(), "HRANDFIELD", "h");
            case 13 -> assertThat(ModelRun.pairs(run.scan("HSCAN", "h"))).isEqualTo(model);
            case 14 -> {
                if (random.nextInt(3) == 0) {
                    delete(Stream.concat(model.keySet().stream(), Stream.of(field)).toList());
                }
            }
            default -> run.expect(":" + model.size(), "HLEN", "h");
        }
    }

    private void set(List<String> fields) {
        int before = model.size();
        var pairs = new ArrayList<String>();
        for (String field : fields) {
            String value =
                    random.nextInt(40) == 0
                            ? "v".repeat(random.nextInt(3_000))
                            : Integer.toString(random.nextInt(999));
            model.put(field, value);
            pairs.addAll(List.of(field, value));
        }
        run.expect(":" + (model.size() - before), "HSET", "h", pairs);
    }

    private void delete(List<String> fields) {
        int before = model.size();
        fields.forEach(model::remove);
        run.expect(":" + (before - model.size()), "HDEL", "h", fields);
    }
}
