package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.cli.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves data and settings from Redis 8.8 and Valkey to LogKV, and the data back. */
@InSuite("redis")
class RedisRoundTripTest {
    private static final String REDIS = "redis-server-8";
    private static final String VALKEY = "valkey-server";

    private final long seed = Effort.seed(1);
    private final Random random = new Random(seed);

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @Test
    void migrate_throughAServerAndBack_keepsEverything() throws Exception {
        roundTrip(List.of(servers.logkvProcess(temp, List.of())), 3);
    }

    @Test
    void migrate_throughAClusterAndBack_keepsEverything() throws Exception {
        roundTrip(servers.logkvCluster(temp, 3, 4), 1);
    }

    @Test
    void match_whileAnApplicationCreatesTheSameKeys_losesNoWrite() throws Exception {
        Server source = servers.logkv();
        new RandomKeyspace(random, source).fill(200, 2000);
        Contents expected = Contents.of(List.of(source), 1);

        for (List<Server> target :
                List.of(
                        servers.logkvCluster(temp, 1, 4),
                        servers.redisCluster(temp),
                        List.of(servers.program(VALKEY, temp)))) {
            Server node = target.getFirst();
            var raced = new Contents(new HashMap<>(expected.values()));
            List<String> keys = new ArrayList<>(source.keys());
            Collections.shuffle(keys, random);
            Queue<String> left = new ConcurrentLinkedQueue<>(keys);
            Runnable createOne =
                    () -> {
                        String key = left.remove();
                        if (node.call("SET", key, "new", "NX") != null) {
                            raced.values().put("0/" + key, List.of("string", -1L, "new"));
                        }
                    };
            // The application writes at several steps of the copy.
            Server busy = source;
            for (String read : List.of("SCAN", "LRANGE", "XRANGE", "XPENDING", "CONSUMERS")) {
                busy =
                        servers.intercept(
                                busy,
                                read,
                                () -> Collections.nCopies(20, createOne).forEach(Runnable::run));
            }

            Servers.assertMigrates(busy, node, "--match=*");

            assertThat(raced).isNotEqualTo(expected);
            Contents.of(target, 1).assertEqualTo(raced, "kept with -Dlogkv.seed=" + seed);
            Servers.assertMigrates(source, node, "--match=*", "--overwrite");
            Contents.of(target, 1).assertEqualTo(expected, "replaced with -Dlogkv.seed=" + seed);
            Servers.assertMigrates(source, node, "--match=*", "--compare");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {REDIS, VALKEY})
    void serve_withEveryDefaultSettingOfAServer_starts(String program) throws Exception {
        Server origin = servers.program(program, temp).run("SET k v", "SAVE");
        Map<Object, Object> settings = Server.pairs(origin.call("CONFIG", "GET", "*"));
        // A file cannot have an empty master. Client certificates are required by default, which
        // LogKV refuses to ignore.
        settings.keySet().removeAll(Set.of("replicaof", "slaveof", "tls-auth-clients"));
        List<String> lines = new ArrayList<>();
        settings.forEach((name, value) -> lines.add(name + " \"" + value + "\""));
        ((List<?>) origin.call("ACL", "LIST")).forEach(user -> lines.add(user.toString()));
        String file = Files.write(temp.resolve("all.conf"), lines).toString();

        Cli.Result check = Cli.run("serve", "--check", "--as-redis-server", file);

        assertThat(check.exitCode()).as(check.err()).isZero();
        assertThat(servers.logkvProcess(temp, List.of("--as-redis-server", file)).text("GET k"))
                .isEqualTo("v");
    }

    @Test
    void follow_aMissingCommandThatIsReplicatedAsAnother_isNamed() throws Exception {
        Server source = servers.program(REDIS, temp, "--repl-diskless-sync-delay", "0");
        Server target = servers.logkv();
        source.run("SET copied v", "VADD vectors VALUES 1 1 a", "DEL vectors");
        var run = new FollowRun(temp, source, target, "--accept-refused", "INCREX,VADD");
        run.await(() -> target.text("GET copied").equals("v"));

        source.run("INCREX requests EX 600", "INCREX requests EX 600");

        assertThat(run.assertCutsOver().out())
                .contains(
                        "\"missingCommands\":[{\"command\":\"INCREX\",\"count\":2,",
                        "{\"command\":\"VADD\",\"count\":1,")
                .doesNotContain("SYNC", "REPLCONF");
    }

    private void roundTrip(List<Server> logkv, int databases) throws Exception {
        Server origin = servers.program(REDIS, temp);
        for (int database = databases - 1; database >= 0; database--) {
            origin.run("SELECT " + database);
            new RandomKeyspace(random, origin).fill(120, database == 0 ? 10_000 : 100);
        }
        origin.call("FUNCTION", "LOAD", Samples.library("first"));
        origin.call("FUNCTION", "LOAD", Samples.library("second"));
        Contents expected = Contents.of(List.of(origin), databases);
        assertThat(expected.values()).hasSize(120 * databases + 2);

        Servers.assertMigrates(origin, logkv.getFirst());
        assertMovesBack(logkv.getLast(), expected, databases);

        // Values that LogKV has built itself must move too.
        new RandomKeyspace(random, logkv.getFirst()).fill(16, 100);
        Contents extended;
        do {
            extended = Contents.of(logkv, databases); // a change of leader can hide a shard
        } while (extended.values().size() < expected.values().size() + 16);
        assertMovesBack(logkv.getLast(), extended, databases);
    }

    private void assertMovesBack(Server logkv, Contents expected, int databases) throws Exception {
        for (String program : List.of(REDIS, VALKEY)) {
            Server target = servers.program(program, temp);

            Servers.assertMigrates(logkv, target);

            Contents.of(List.of(target), databases)
                    .assertEqualTo(expected, program + " with -Dlogkv.seed=" + seed);
            assertThat(target.text("FCALL second 0")).isEqualTo("1");
        }
    }
}
