package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.server.DecoratedServer;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.conformance.Comparison.Mismatch;
import dev.logkv.server.testing.MissingDisk;
import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.RespClient.Aggregate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends the same random commands to {@code redis-server} and to LogKV, and compares the replies,
 * the keyspace notifications and the data. LogKV is restarted after each session of commands, and
 * the sessions alternate between RESP2 and RESP3.
 */
@InSuite("redis")
class RedisDifferentialTest {
    private static final long SEED = Effort.seed(1);

    private static final int SESSION_COMMANDS = 10_000;

    /** Enough for a restart after each kind of session. */
    private static final int SESSIONS_MIN = 6;

    /**
     * The run continues beyond its budget, up to this length, until every command has succeeded.
     */
    private static final int SESSIONS_TO_COVER_MAX = 100;

    /** The commands and events that differ. The run resumes with empty databases. */
    private final Set<String> mismatches = new TreeSet<>();

    private final Set<String> succeeded = new TreeSet<>();
    private final MissingDisk disk = new MissingDisk();
    private Reference reference;
    private Workload workload;
    private long step;

    @TempDir private Path directory;

    @ParameterizedTest
    @MethodSource("programs")
    void randomCommands_onBothServers_giveTheSameRepliesEventsAndData(String program)
            throws IOException {
        Budget budget = Budget.start(SESSIONS_MIN);
        int sessions = 0;
        var untried = new TreeSet<>(dataCommands());
        assertThat(untried).contains("get", "object|encoding");
        try (var redis = new RedisProcess(program, directory)) {
            reference = redis.reference();
            workload = new Workload(SEED, reference);
            untried.removeIf(workload::leavesOut);
            for (;
                    budget.allows(sessions)
                            || (!untried.isEmpty() && sessions < SESSIONS_TO_COVER_MAX);
                    sessions++) {
                try (LogKV store = open();
                        LogKVServer server = serve(store)) {
                    runSession(redis.address(), server.address(), 2 + sessions % 2);
                    untried.removeAll(succeeded);
                    workload.favor(untried);
                    if (!untried.isEmpty()) {
                        System.out.println("no success in " + step + " commands: " + untried);
                    }
                    // Recovery finds the session's writes in the log, in a table or compacted.
                    switch (sessions % 5) {
                        case 1, 2 -> store.flush();
                        case 4 -> store.compact();
                        default -> {}
                    }
                }
            }
        }
        disk.report();
        System.out.println(
                String.format(
                        Locale.ROOT,
                        "%s, seed %d: %,d commands of %d kinds, %d restarts, %d kinds of mismatch",
                        reference,
                        SEED,
                        step,
                        succeeded.size(),
                        sessions - 1,
                        mismatches.size()));
        assertThat(mismatches)
                .as("mismatches, of which the first of each kind is printed")
                .isEmpty();
        assertThat(untried).as("data commands that need a line in commands.txt").isEmpty();
        try (LogKV store = open();
                LogKVServer server = serve(store);
                var client = new RespClient(server.address())) {

            deleteEachKey(client);
            assertThat(List.of("redis.keys", "redis.elements", "redis.scores", "redis.expiry"))
                    .as("buckets after the deletion of each key")
                    .allMatch(name -> store.bucket(name).first() == null);
        }
    }

    private static String[] programs() {
        String redis = System.getProperty("logkv.redis.server", "redis-server");
        String valkey = System.getProperty("logkv.valkey.server");
        return valkey == null ? new String[] {redis} : new String[] {redis, valkey};
    }

    private void runSession(InetSocketAddress redis, InetSocketAddress logkv, int protocol) {
        long end = step + SESSION_COMMANDS;
        while (step < end) {
            List<Request> batch = List.of();
            try (var comparison = new Comparison(reference, redis, logkv, protocol, succeeded)) {
                comparison.compareData();
                while (step < end) {
                    batch = workload.next();
                    step += batch.size();
                    comparison.run(batch);
                }
                comparison.compareData();
            } catch (Mismatch e) {
                if (mismatches.add(e.subject)) {
                    System.out.println(place(protocol) + e.getMessage());
                }
                Stream.of(redis, logkv).forEach(RedisDifferentialTest::flushAll);
            } catch (RuntimeException e) {
                throw new AssertionError(
                        place(protocol) + "a reply is missing or malformed in " + batch, e);
            }
        }
    }

    private String place(int protocol) {
        return "seed " + SEED + ", before step " + step + ", RESP" + protocol + ": ";
    }

    private LogKV open() {
        return disk.open(
                directory.resolve("store"),
                Options.builder().memoryBudget(1 << 20).segmentBytes(1 << 20).build());
    }

    /**
     * Starts a server whose commits wait out write stalls. A read during a stall would neither
     * delete an expired key nor store a HyperLogLog's count, so the data would depend on timing.
     */
    private static LogKVServer serve(LogKV store) {
        return DecoratedServer.start(
                store,
                ServerOptions.builder().port(0).build(),
                Long.MAX_VALUE,
                (effects, real) -> real.commit(effects));
    }

    private static void flushAll(InetSocketAddress address) {
        try (var client = new RespClient(address)) {
            assertThat(client.run("FLUSHALL")).isEqualTo("+OK");
        }
    }

    /** Unlike FLUSHALL, this leaves any element behind that no key refers to. */
    private static void deleteEachKey(RespClient client) {
        for (String database : Arguments.DATABASES) {
            client.call("SELECT", database);
            client.list("KEYS", "*").forEach(key -> client.call("DEL", key));
        }
    }

    private static List<String> dataCommands() {
        try (LogKV store = LogKV.inMemory();
                LogKVServer server = serve(store);
                var client = new RespClient(server.address())) {
            return dataCommands(client.send("COMMAND").readTree());
        }
    }

    /**
     * Returns the commands in a reply to COMMAND that themselves read or write Redis keys, apart
     * from those that the reference has only as a module.
     */
    private static List<String> dataCommands(Object reply) {
        return ((Aggregate) reply)
                .elements().stream()
                        .map(row -> ((Aggregate) row).elements())
                        .flatMap(row ->
                                row.get(2).toString().matches(".*\\+(readonly|write).*")
                                        ? Stream.of(row.getFirst().toString())
                                        : dataCommands(row.getLast()).stream())
                        .filter(name ->
                                !name.matches("(kv[.]|json[.]|ft[.]|eval|fcall|function).*"))
                        .toList();
    }
}
