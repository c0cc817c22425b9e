package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.Effort;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.MissingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs Redis's own tests against {@code redis-server} and LogKV at once, each unit on new servers.
 * LogKV must pass every test that Redis passes, except the listed ones. No test is skipped, and one
 * that a unit never reaches counts as failed.
 */
public final class SuiteComparison {
    /**
     * A test that LogKV does not pass.
     *
     * @param leftOut whether it needs a feature that LogKV leaves out, and so does not count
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

    private final Path directory;
    private final Path redisDirectory;
    private final RedisSuite suite;
    private final RedisSuite redisSuite;
    private final ServerOptions options;
    private final MissingDisk disk = new MissingDisk();
    private final List<Failure> listed;
    private final List<String> problems = new ArrayList<>();

    /**
     * Prepares a comparison.
     *
     * @param test the class beside which {@code suite-failures.txt} is
     */
    public SuiteComparison(Class<?> test, Path directory, ServerOptions options)
            throws IOException {
        this.directory = directory;
        this.options = options;
        redisDirectory = Files.createDirectory(directory.resolve("redis"));
        Path source = Path.of(System.getProperty("logkv.redis.source", ""));
        suite = new RedisSuite(source, directory);
        redisSuite = new RedisSuite(source, redisDirectory);
        listed = parse(Resources.lines(test, "suite-failures.txt"));
    }

    /**
     * Runs the units that {@link Effort#selects}, prints a table of the results, and checks them.
     */
    public void verify(List<String> known, double passedPercentMin) throws IOException {
        List<String> units = known.stream().filter(Effort::selects).toList();
        assumeFalse(units.isEmpty(), "no unit is selected");
        System.out.print("| unit | Redis passes | left out | LogKV passes | share |\n");
        var total = new Tally(0, 0, 0);
        try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
            for (String unit : units) {
                Future<RedisSuite.Run> reference = beside.submit(() -> runOnRedis(unit));
                Tally tally = compare(unit, runOnLogKV(unit), reference.get());
                System.out.print(tally.row(unit));
                total = total.plus(tally);
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError("the suite did not run on Redis", e);
        }
        System.out.print(total.row("total"));
        disk.report();
        assertThat(problems).withFailMessage(() -> String.join("\n", problems)).isEmpty();
        assertThat(listed).extracting(Failure::unit).isSubsetOf(known);
        if (units.equals(known)) {
            assertThat(total.percent()).isGreaterThanOrEqualTo(passedPercentMin);
        }
    }

    private RedisSuite.Run runOnRedis(String unit) throws IOException {
        try (var redis = new RedisProcess(redisDirectory)) {
            return redisSuite.run(unit, redis.address());
        }
    }

    private RedisSuite.Run runOnLogKV(String unit) throws IOException {
        Path path = directory.resolve(unit.replace('/', '-'));
        try (LogKV store = MissingDisk.isEnabled() ? disk.open(path, Options.defaults()) : null;
                var server =
                        store == null
                                ? LogKVServer.start(path, options)
                                : LogKVServer.start(store, options)) {
            return suite.run(unit, server.address());
        }
    }

    private Tally compare(String unit, RedisSuite.Run run, RedisSuite.Run reference) {
        assertThat(reference.log()).as("%s on Redis", unit).contains("The End");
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

    private static List<Failure> parse(List<String> lines) {
        var failures = new ArrayList<Failure>();
        String heading = "";
        for (String line : lines) {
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
