package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Redis's own tests against {@code redis-server} and against LogKV, each unit on new servers.
 * LogKV must pass every test that Redis passes, except those in {@code suite-failures.txt}. No test
 * is skipped, and one that a unit never reaches counts as failed.
 */
@EnabledIfSystemProperty(named = "logkv.redis", matches = "true", disabledReason = "needs -Predis")
class RedisSuiteTest {
    private static final String UNITS =
            "type/string,type/incr,expire,keyspace,scan,multi,protocol,quit,pubsub,type/hash,type/set,type/zset,type/list,type/stream,type/stream-cgroups";
    private static final double PASSED_PERCENT_MIN = 97;

    /**
     * A test that LogKV does not pass.
     *
     * @param leftOut whether it needs scripts or DUMP, and so does not count
     */
    private record Failure(String unit, String test, boolean leftOut) {}

    private record Tally(int redis, int leftOut, int logkv) {
        Tally plus(Tally other) {
            return new Tally(redis + other.redis, leftOut + other.leftOut, logkv + other.logkv);
        }

        double percent() {
            return 100.0 * logkv / (redis - leftOut);
        }

        String row(String unit) {
            return String.format(
                    Locale.ROOT,
                    "| %s | %d | %d | %d | %.1f %% |\n",
                    unit,
                    redis,
                    leftOut,
                    logkv,
                    percent());
        }
    }

    private final List<Failure> listed = listedFailures();
    private final List<String> problems = new ArrayList<>();

    @TempDir private Path directory;

    @Test
    void redisSuite_onLogKV_failsOnlyTheListedTests() throws IOException {
        var suite =
                new RedisSuite(Path.of(System.getProperty("logkv.redis.source", "")), directory);
        var table =
                new StringBuilder("| unit | Redis passes | left out | LogKV passes | share |\n");
        var total = new Tally(0, 0, 0);
        for (String unit : System.getProperty("logkv.redis.units", UNITS).split(",")) {
            Tally tally = run(suite, unit);
            table.append(tally.row(unit));
            total = total.plus(tally);
        }
        System.out.print(table.append(total.row("total")));
        assertThat(problems).withFailMessage(() -> String.join("\n", problems)).isEmpty();
        assertThat(listed).extracting(Failure::unit).isSubsetOf(UNITS.split(","));
        assertThat(total.percent()).isGreaterThanOrEqualTo(PASSED_PERCENT_MIN);
    }

    private Tally run(RedisSuite suite, String unit) throws IOException {
        RedisSuite.Run reference;
        try (var redis = new RedisProcess(directory)) {
            reference = suite.run(unit, redis.address());
        }
        assertThat(reference.log()).as("%s on Redis", unit).contains("The End");
        RedisSuite.Run run;
        ServerOptions options = ServerOptions.builder().port(0).build();
        try (var server = LogKVServer.start(directory.resolve(unit.replace('/', '-')), options)) {
            run = suite.run(unit, server.address());
        }
        List<String> failed = minus(reference.passed(), run.passed());
        List<Failure> expected = listed.stream().filter(f -> f.unit().equals(unit)).toList();
        List<String> names = expected.stream().map(Failure::test).toList();
        List<String> unlisted = minus(failed, names);
        List<String> stale = minus(names, failed);
        if (!unlisted.isEmpty() || !stale.isEmpty()) {
            problems.add(unit + ": unlisted failures " + unlisted + ", stale entries " + stale);
            problems.add(run.log());
        }
        return new Tally(
                reference.passed().size(),
                (int) expected.stream().filter(Failure::leftOut).count(),
                reference.passed().size() - failed.size());
    }

    /** Removes one occurrence for each, since two tests may have the same name. */
    private static List<String> minus(List<String> names, List<String> others) {
        var rest = new ArrayList<>(names);
        others.forEach(rest::remove);
        return rest;
    }

    private static List<Failure> listedFailures() {
        var failures = new ArrayList<Failure>();
        String heading = "";
        for (String line : Resources.lines("suite-failures.txt")) {
            if (line.startsWith(" ")) {
                String[] parts = line.strip().split(": ", 2);
                failures.add(new Failure(parts[0], parts[1], heading.startsWith("Left out")));
            } else {
                heading = line;
            }
        }
        return failures;
    }
}
