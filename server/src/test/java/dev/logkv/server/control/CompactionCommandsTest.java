package dev.logkv.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.ProgressListener;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.FakeReplica;
import dev.logkv.server.testing.TestNode;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code KV.COMPACT}. */
class CompactionCommandsTest {
    private static final String START = "KV.COMPACT START";
    private static final String STATUS = "KV.COMPACT STATUS";

    @Nested
    class Standalone {
        @RegisterExtension final TestServer server = new TestServer();

        @Test
        void start_pipelinedAfterADeletion_dropsTheDeletedData() {
            assertThat(server.run(STATUS)).startsWith("[state, none, scope, , id, :0,");
            server.run("KV.PUT b k v");
            compact(server.client(), "");
            long entries = tableEntries(server.store());

            server.client().send("KV.DEL", "b", "k").send("KV.COMPACT", "START");

            assertThat(List.of(server.client().read(), server.client().read()))
                    .containsExactly(":1", ":2");
            assertThat(awaitEnd(server.client()))
                    .startsWith("[state, done, scope, all, id, :2, stores_done, :1,");
            assertThat(tableEntries(server.store())).isEqualTo(entries - 1);
            assertThat(server.run("INFO store"))
                    .contains("manual_compaction_state:done", "manual_compaction_id:2");
        }

        @Test
        void start_databaseOrBucket_dropsItsDeletedData() {
            List.of("KV.PUT b k1 v", "KV.PUT b k2 v", "MSET a 1 b 2", "SWAPDB 0 3", "SELECT 3")
                    .forEach(server::run);
            compact(server.client(), "");
            long entries = tableEntries(server.store());

            server.run("KV.DEL b k1");
            assertThat(compact(server.client(), " BUCKET b PREFIX k TO k2"))
                    .startsWith("[state, done, scope, bucket 'b',");
            assertThat(tableEntries(server.store())).isEqualTo(entries - 1);

            server.run("DEL a");
            server.store().flush(); // adds a tombstone, and a key count outside the database
            assertThat(compact(server.client(), " DB 3")).startsWith("[state, done, scope, db 3,");
            assertThat(tableEntries(server.store())).isLessThanOrEqualTo(entries - 1);
            assertThat(compact(server.client(), " BUCKET b FROM z TO a")).contains("state, done");
        }

        @Test
        void start_missingBucket_failsWithoutCreatingIt() {
            assertThat(compact(server.client(), " BUCKET b"))
                    .contains("state, failed", "error, ERR this server has no bucket 'b'");
            assertThat(server.store().findBucket("b")).isNull();
        }

        @Test
        void start_badArgumentsOrInATransaction_startsNothing() {
            for (String scope :
                    List.of(
                            "x",
                            "DB",
                            "DB 16",
                            "DB 0 x",
                            "BUCKET",
                            "BUCKET b TO",
                            "BUCKET b x y")) {
                assertThat(server.run(START + " " + scope)).as(scope).startsWith("-ERR ");
            }
            assertThat(server.run(START + " BUCKET redis.keys")).contains("is reserved");
            List.of("MULTI", START).forEach(server::run);
            assertThat(server.run("EXEC")).contains("not allowed inside a transaction");
            server.expect("KV.COMPACT CANCEL", ":0");
            assertThat(server.run(STATUS)).contains("state, none");
        }

        @Test
        void running_servesClients_andEndsOnCancelAndOnClose() {
            try (LogKV real = LogKV.inMemory()) {
                var slow = new SlowStore(real);
                try (var served =
                                LogKVServer.start(
                                        slow.store, ServerOptions.builder().port(0).build());
                        var client = new RespClient(served.address())) {
                    assertThat(client.run(START)).isEqualTo(":1");
                    awaitStatus(client, "done_bytes, :30, total_bytes, :100");
                    assertThat(client.run("SET a 1")).isEqualTo("+OK");
                    assertThat(client.run(START))
                            .startsWith("-ERR a compaction is already running");
                    assertThat(client.run("KV.COMPACT CANCEL 7")).isEqualTo(":0");
                    assertThat(client.run("KV.COMPACT CANCEL 1")).isEqualTo(":1");
                    assertThat(client.run(STATUS)).contains("state, cancelled");

                    assertThat(client.run(START)).isEqualTo(":2");
                    awaitStatus(client, "done_bytes, :30");
                }
                assertThat(slow.ended.availablePermits()).isEqualTo(2);
            }
        }
    }

    @Nested
    class OnANode {
        @RegisterExtension final TestNode node = new TestNode(3);

        @Test
        void start_compactsEveryReplica_alsoOfAFollower() {
            node.run("SET a 1", "SET b 2", "SET c 3", "KV.PUT a k v");
            node.cluster().setLeader(1, FakeCluster.OTHER);

            assertThat(compact(node.client(), ""))
                    .contains("state, done", "stores_done, :3, stores_total, :3");
            for (int shard = 0; shard < 3; shard++) {
                assertThat(node.replica(shard).store().stats().entries()).isZero();
            }
            assertThat(compact(node.client(), " BUCKET a")).contains("state, done");
            assertThat(node.replica(0).store().findBucket("a")).isNull();
            assertThat(compact(node.client(), " DB 0")).contains("state, done");
            assertThat(node.run(START + " DB 1")).endsWith("not allowed in cluster mode");
        }

        @Test
        void start_pipelinedAfterADeletion_waitsForItsCommit() throws InterruptedException {
            node.run("SET b 2");
            node.replica(0).holdNextCommit();
            RespClient client = node.send("DEL b", START);
            FakeReplica.HeldCommit commit = node.replica(0).awaitCommit();

            assertThat(node.run(STATUS)).contains("stores_total, :0");
            commit.succeed();

            assertThat(List.of(client.read(), client.read())).containsExactly(":1", ":1");
            assertThat(awaitEnd(client)).contains("state, done");
        }

        @Test
        void replica_rebuiltMeanwhile_isAwaitedAndCompactedAgain() {
            closeDuringItsCompaction(node.replica(1));
            awaitStatus(node.client(), "state, waiting, scope, all, id, :1, stores_done, :2");

            node.replica(1).store().put(new byte[1], new byte[1]);
            node.cluster().observer().attach(node.replica(1));

            assertThat(awaitEnd(node.client())).contains("state, done", "stores_done, :3");
            assertThat(node.replica(1).store().stats().entries()).isZero();
        }

        @Test
        void replica_movedAwayMeanwhile_isSkipped() {
            closeDuringItsCompaction(node.replica(1));

            Topology old = node.cluster().topology();
            var gone =
                    new Topology.Shard(
                            1, 0, 0, 1, null, List.of(), List.of(), true, Topology.Shard.NO_SPLIT);
            node.cluster()
                    .setTopology(
                            new Topology(
                                    old.clusterId(),
                                    old.version() + 1,
                                    old.self(),
                                    old.members(),
                                    List.of(old.shards().get(0), gone, old.shards().get(2)),
                                    old.settings()));

            assertThat(awaitEnd(node.client())).contains("state, done", "stores_total, :2");
        }

        @Test
        void replica_thatFails_isReportedAfterTheOthersAreCompacted() {
            node.run("SET a 1");
            var slow = new SlowStore(node.replica(1).store());
            replace(node.replica(1), slow);
            slow.isClosed = true;

            assertThat(compact(node.client(), "")).contains("state, failed", "is closed");
            assertThat(node.replica(2).store().stats().entries()).isZero();
        }

        private void closeDuringItsCompaction(Replica replica) {
            var slow = new SlowStore(replica.store());
            Replica attached = replace(replica, slow);
            node.run(START);
            awaitStatus(node.client(), "stores_done, :1, stores_total, :3");
            node.cluster().observer().detach(attached).join();
            slow.isClosed = true;
        }

        private Replica replace(Replica replica, SlowStore slow) {
            Replica substitute = override(Replica.class, replica, "store", _ -> slow.store);
            node.cluster().observer().detach(replica).join();
            node.cluster().observer().attach(substitute);
            return substitute;
        }
    }

    /** A store whose compactions stay at 30 of 100 bytes, until they are cancelled or it closes. */
    private static final class SlowStore {
        final Semaphore ended = new Semaphore(0);
        final LogKV store;
        volatile boolean isClosed;

        SlowStore(LogKV real) {
            store = override(LogKV.class, real, "compactAll", this::compact);
        }

        private Object compact(Object[] arguments) {
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            try {
                while (!isClosed && System.nanoTime() < deadline) {
                    ((ProgressListener) arguments[0]).progress(30, 100);
                    Thread.yield();
                }
                throw new IllegalStateException("the store is closed");
            } finally {
                ended.release();
            }
        }
    }

    private static <T> T override(
            Class<T> type, T real, String name, Function<Object[], Object> replacement) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("equals")) {
                                return proxy == arguments[0];
                            }
                            try {
                                return method.getName().equals(name)
                                        ? replacement.apply(arguments)
                                        : method.invoke(real, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }));
    }

    private static String compact(RespClient client, String scope) {
        assertThat(client.run(START + scope)).startsWith(":");
        return awaitEnd(client);
    }

    private static String awaitEnd(RespClient client) {
        return client.runUntil(STATUS, status -> !status.matches("\\[state, (running|waiting).*"));
    }

    private static void awaitStatus(RespClient client, String part) {
        client.runUntil(STATUS, status -> status.contains(part));
    }

    private static long tableEntries(LogKV store) {
        return store.stats().tree().levels().stream().mapToLong(level -> level.entries()).sum();
    }
}
