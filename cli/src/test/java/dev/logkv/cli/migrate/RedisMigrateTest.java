package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.build.InSuite;
import dev.logkv.cli.Cli;
import dev.logkv.cli.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code migrate} from and to {@code redis-server}. */
@InSuite("redis")
class RedisMigrateTest {

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @Test
    void migrate_throughEveryKindOfServer_keepsEverything() throws Exception {
        Server first = servers.redis(temp);
        List<String> keys = Samples.fill(first);
        Samples.fillStreams(first);
        List<Server> cluster = servers.redisCluster(temp);

        Server source = first;
        for (Server target : List.of(servers.logkv(), cluster.getFirst(), servers.redis(temp))) {
            Servers.assertMigrates(source, target);

            Samples.assertEqual(first, target, keys);
            Samples.assertEqualStreams(first, target);
            source = target;
        }
        assertThat(Servers.migrate(cluster.getFirst(), cluster.getLast(), "--replace").err())
                .contains("are the same server or cluster");
    }

    @Test
    void migrate_asAUserThatCanOnlyRead_works() throws Exception {
        Server source = servers.redis(temp);
        Samples.fill(source);
        Samples.fillStreams(source);
        source.run("ACL SETUSER reader on >hush ~* +@read +@connection +info +time +function|list");
        Path password = Files.writeString(temp.resolve("password"), "hush");

        Cli.Result result =
                Cli.run(
                        "migrate",
                        source.url().replace("//", "//reader@"),
                        servers.redis(temp).url(),
                        "--source-password-file=" + password);

        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    @Test
    void migrate_sourceEvictsKeysBeforeTheyAreCopied_fails() throws Exception {
        Server source = servers.redis(temp).run("SET a 1", "SET b 2");
        Runnable evict =
                () ->
                        source.run(
                                "CONFIG SET maxmemory-policy allkeys-random maxmemory 1",
                                "CONFIG SET maxmemory 0");

        try (var proxy = new Proxy(source.port, "FT._LIST", evict, false)) {
            Cli.Result result =
                    Cli.run("migrate", "redis://127.0.0.1:" + proxy.port(), servers.logkv().url());

            assertThat(result.exitCode()).isOne();
            assertThat(result.err()).contains("2 keys that it has evicted meanwhile");
        }
    }

    @Test
    void migrate_whatTheTargetLacks_isNamed() throws Exception {
        Server source = servers.redis(temp).run("PFADD hll a", "SELECT 2", "SET k v");
        source.call(
                "FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() end)");
        Server cluster = servers.redisCluster(temp).getFirst();

        Cli.Result toLogkv = Servers.migrate(source, servers.logkvWithoutScriptsOrJson());
        Cli.Result toCluster = Servers.migrate(source, cluster);
        Cli.Result buckets =
                Servers.migrate(servers.logkv().run("KV.PUT b k v"), cluster, "--replace");

        assertThat(List.of(toLogkv, toCluster, buckets)).map(Cli.Result::exitCode).containsOnly(1);
        assertThat(toLogkv.err()).contains("the function library 'lib'").doesNotContain("hll");
        assertThat(toCluster.err())
                .contains("not copied: database 2: 1 key;")
                .doesNotContain("hll");
        assertThat(buckets.err()).contains("not copied: bucket 'b': only LogKV has buckets");
    }

    @Test
    void migrate_fromACluster_namesTheMissingCommandsOfAllNodes() throws Exception {
        List<Server> masters = servers.redisCluster(temp);
        Server replica = servers.redisClusterReplica(temp, masters.getFirst());
        masters.getFirst().run("SET a 1", "SET b 2", "EVAL return(1) 0", "EVAL return(1) 0");
        replica.run("EVAL_RO return(1) 0");

        Cli.Result all = Servers.migrate(masters.getFirst(), servers.logkvWithoutScriptsOrJson());
        replica.run("ACL SETUSER default -info");
        Cli.Result denied =
                Servers.migrate(masters.getFirst(), servers.logkvWithoutScriptsOrJson(), "--json");

        assertThat(List.of(all, denied)).map(Cli.Result::exitCode).containsOnly(1);
        assertThat(all.err()).contains("EVAL (2 calls", "EVAL_RO (1 call");
        assertThat(denied.out()).contains("\"commandsChecked\":false", "\"EVAL\"");
        assertThat(denied.err()).containsOnlyOnce("may go unnoticed");
    }

    @Test
    void migrate_fromAMasterWithAReplicaAndSentinel_namesNoCommand() throws Exception {
        Server master = servers.redis(temp).run("SET k v", "REPLICAOF NO ONE");
        servers.redisReplica(temp, master);
        servers.sentinel(temp, master);

        assertThat(Servers.migrate(master, servers.logkv(), "--json").out())
                .contains("\"commandsChecked\":true,\"missingCommands\":[]");
    }

    @Test
    void migrate_aHashWithExpiringFields_keepsTheirDeadlines() throws Exception {
        Server source = servers.redis(temp).run("HSET expiring a 1 b 2", "HSET plain a 1");
        assumeTrue(source.text("HEXPIRE expiring 600 FIELDS 1 b").equals("[1]"), "needs Redis 7.4");

        Server target = servers.logkv();

        Servers.assertMigrates(source, target);

        String read = "HPEXPIRETIME expiring FIELDS 2 a b";
        assertThat(target.text(read)).isEqualTo(source.text(read));
    }

    @Test
    void migrate_aReleasedEntry_canBeClaimedAtOnce() throws Exception {
        Server source =
                servers.redis(temp)
                        .run(
                                "XADD s 1-1 a b",
                                "XGROUP CREATE s g 0",
                                "XREADGROUP GROUP g c STREAMS s >");
        assumeTrue(source.text("XNACK s g FAIL IDS 1 1-1").equals("1"), "needs Redis 8.8");
        Server target = servers.logkv();

        Servers.assertMigrates(source, target, "--accept-refused", "XNACK");

        assertThat(target.text("XAUTOCLAIM s g d 3600000 0 JUSTID")).contains("[1-1]");
    }

    @Test
    void migrate_betweenAMasterAndItsReplica_isRefused() throws Exception {
        Server master = servers.redis(temp).run("SET k v");
        Server replica = servers.redisReplica(temp, master);

        assertThat(Servers.migrate(replica, master, "--replace").exitCode()).isEqualTo(2);
        assertThat(Servers.migrate(master, replica, "--replace").exitCode()).isEqualTo(2);
        Servers.assertMigrates(replica, servers.logkv());
    }

    @Test
    void migrate_fromAReplicaThatLosesItsMaster_isNotComplete() throws Exception {
        Server master = servers.redis(temp).run("SET k v");
        Server replica = servers.redisReplica(temp, master);
        Server below = servers.redisReplica(temp, replica);
        Server target = servers.logkv();
        Runnable detach =
                () -> master.run("ACL SETUSER default -psync -sync", "CLIENT KILL TYPE replica");

        assertStale(servers.intercept(replica, "SCAN", detach), target, "during the copy");
        assertStale(replica, target, "shows no link to its master");
        assertStale(below, target, "nothing from its master");

        Servers.assertMigrates(replica.run("REPLICAOF NO ONE"), target, "--replace");
        Runnable demote = () -> replica.run("REPLICAOF 127.0.0.1 " + master.port);
        assertStale(servers.intercept(replica, "SCAN", demote), target, "became a replica");
    }

    @Test
    void migrate_fromAReplicaThatReconnectsAfterADeletion_isNotComplete() throws Exception {
        Server master = servers.redis(temp).run("SET k v", "SET deleted v");
        Server replica = servers.redisReplica(temp, master);
        Runnable interrupt =
                () -> {
                    master.run("CLIENT KILL TYPE replica", "DEL deleted");
                    master.text("WAIT 1 0");
                };

        Cli.Result result =
                Servers.migrate(servers.intercept(replica, "SCAN", interrupt), servers.logkv());

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("lost its master during the copy", "(1 del)");
    }

    private static void assertStale(Server source, Server target, String reason) {
        Cli.Result result = Servers.migrate(source, target, "--json", "--replace", "--timeout=1s");
        assertThat(result.exitCode()).as(result.err()).isOne();
        assertThat(result.out()).contains("\"complete\":false", "\"kind\":\"stale\"", reason);
    }

    @Test
    void migrate_toAClusterThatAnnouncesAnotherServer_leavesThatAlone() throws Exception {
        Server other = servers.redis(temp).run("SET precious v");
        Server target =
                servers.redis(
                        temp,
                        "--cluster-enabled",
                        "yes",
                        "--cluster-port",
                        "" + Ports.free(),
                        "--cluster-announce-ip",
                        "127.0.0.1",
                        "--cluster-announce-port",
                        "" + other.port);
        target.run("CLUSTER ADDSLOTSRANGE 0 16383");

        Cli.Result result = Servers.migrate(servers.logkv().run("SET k v"), target, "--replace");

        assertThat(other.text("KEYS *")).isEqualTo("[precious]");
        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err()).contains("a server outside the cluster");
    }

    @Test
    void migrate_toAFullRedis_stopsAndSaysHowToRepeat() throws Exception {
        Cli.Result result =
                Servers.migrate(
                        servers.logkv().run("SET k v"), servers.redis(temp, "--maxmemory", "1"));

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err()).contains("OOM", "repeat the command with --replace");
    }
}
