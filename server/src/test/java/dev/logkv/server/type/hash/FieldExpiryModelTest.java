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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares a hash with a map while its fields expire. No reply may depend on the sweep. */
@Tag("slow")
@Tag("portable")
class FieldExpiryModelTest {
    private static final int TTL_MILLIS_MAX = 20;

    @RegisterExtension final TestServer server = new TestServer();

    private final Map<String, String> values = new HashMap<>();
    private final Map<String, Long> deadlines = new HashMap<>();
    private final Random random = new Random(0);
    private long now = TestServer.START_MILLIS;
    private ModelRun run;

    @ParameterizedTest
    @CsvSource({"1, 3, 0", "2, 60, 8"})
    void commands_atRandom_matchTheModelAndLeakNothing(long seed, int universe, int longPercent) {
        random.setSeed(Effort.seed(0) + seed);
        run = new ModelRun(server, random, universe, longPercent);

        run.run(2, this::addCommand);

        run.expect(":1", "HSET", "h", "kept", 1);
        values.put("kept", "1");
        advance(TTL_MILLIS_MAX);
        server.client().runUntil("INFO keyspace", info -> !info.contains("subexpiry"));
        run.drain("HDEL", "h", values.keySet());
        assertThat(server.elements() + server.entries("redis.expiry")).isZero();
    }

    private void addCommand() {
        String field = run.member();
        String old = values.get(field);
        String oldReply = old == null ? "[nil]" : "[" + old + "]";
        int ttl = random.nextInt(TTL_MILLIS_MAX);
        switch (random.nextInt(16)) {
            case 0, 1, 2 -> setAll(run.members(), ttl);
            case 3 -> {
                values.put(field, "7");
                deadlines.remove(field);
                run.expect(old == null ? ":1" : ":0", "HSET", "h", field, 7);
            }
            case 4 -> {
                values.put(field, Long.toString(old == null ? 1 : Long.parseLong(old) + 1));
                run.expect(":" + values.get(field), "HINCRBY", "h", field, 1);
            }
            case 5 ->
                    run.expect(
                            "[:" + expire(field, ttl) + "]",
                            "HPEXPIRE",
                            "h",
                            ttl,
                            "FIELDS",
                            1,
                            field);
            case 6 -> {
                expire(field, ttl);
                run.expect(oldReply, "HGETEX", "h", "PX", ttl, "FIELDS", 1, field);
            }
            case 7 -> {
                expire(field, 0);
                run.expect(oldReply, "HGETDEL", "h", "FIELDS", 1, field);
            }
            case 8 -> run.expect(expire(field, 0) < 0 ? ":0" : ":1", "HDEL", "h", field);
            case 9 -> {
                int reply = old == null ? -2 : deadlines.remove(field) == null ? -1 : 1;
                run.expect("[:" + reply + "]", "HPERSIST", "h", "FIELDS", 1, field);
            }
            case 10 -> run.expectSample(values.keySet(), "HRANDFIELD", "h");
            case 11 -> assertThat(ModelRun.pairs(run.scan("HSCAN", "h"))).isEqualTo(values);
            case 12 -> {
                run.expect(values.isEmpty() ? ":0" : ":1", "COPY", "h", "copy");
                run.expect(values.isEmpty() ? "-ERR no such key" : "+OK", "RENAME", "copy", "h");
            }
            case 13 -> run.expectUnordered(values.keySet(), "HKEYS", "h");
            default -> advance(ttl / 2);
        }
        long deadline = values.containsKey(field) ? deadlines.getOrDefault(field, -1L) : -2;
        run.expect("[:" + deadline + "]", "HPEXPIRETIME", "h", "FIELDS", 1, field);
        run.expect(values.isEmpty() ? "[]" : "[h]", "KEYS", "*");
        run.expect(":" + values.size(), "HLEN", "h");
    }

    private void setAll(List<String> fields, int ttl) {
        var pairs = new ArrayList<String>();
        for (String field : fields) {
            values.put(field, Integer.toString(random.nextInt(999)));
            pairs.addAll(List.of(field, values.get(field)));
            expire(field, ttl);
        }
        run.expect(":1", "HSETEX", "h", "PX", ttl, "FIELDS", fields.size(), pairs);
    }

    /** Returns the reply of {@code HPEXPIRE}. */
    private int expire(String field, int ttl) {
        if (!values.containsKey(field)) {
            return -2;
        }
        if (ttl > 0) {
            deadlines.put(field, now + ttl);
            return 1;
        }
        values.remove(field);
        deadlines.remove(field);
        return 2;
    }

    private void advance(long millis) {
        run.flush();
        server.advance(millis);
        now += millis;
        deadlines.forEach((field, deadline) ->
                values.computeIfPresent(field, (_, value) -> deadline < now ? null : value));
        deadlines.keySet().retainAll(values.keySet());
    }
}
