package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests what the executor promises for any {@link Committer}. A held commit completes when the test
 * decides, on the test's thread.
 */
class CommitContractTest {
    private static final long BYTES_MAX = 40_000;
    private static final String FAILURE =
            "-ERR internal error: java.lang.IllegalStateException: injected";

    private record Held(Effects effects, Committer real, CompletableFuture<Void> result) {
        void succeed() {
            real.commit(effects).join();
            result.complete(null);
        }

        void fail() {
            result.completeExceptionally(new IllegalStateException("injected"));
        }
    }

    private final BlockingQueue<Held> held = new LinkedBlockingQueue<>();
    private final List<Long> commitBytes = new CopyOnWriteArrayList<>();
    private final List<RespClient> clients = new ArrayList<>();
    private final LogKV store = LogKV.inMemory();

    /** Whether the next commit with changes is held. */
    private volatile boolean holdsNext;

    private volatile Held last;
    private final LogKVServer server =
            DecoratedServer.start(
                    store,
                    ServerOptions.builder()
                            .port(0)
                            .ioThreads(TestServer.IO_THREADS)
                            .untimedRounds()
                            .build(),
                    BYTES_MAX,
                    this::commit);
    private final InetSocketAddress address = server.address();
    private final RespClient client = connect();

    @AfterEach
    void close() {
        holdsNext = false;
        if (last != null) {
            last.fail(); // a failed test may have left it pending
        }
        clients.forEach(RespClient::close);
        server.close();
        store.close();
        assertThat(commitBytes).allMatch(bytes -> bytes <= BYTES_MAX);
    }

    @Test
    void commit_pending_holdsBackRepliesMessagesAndEvents() throws Exception {
        RespClient subscriber = subscriber();
        RespClient blocked = blocked("BLPOP list 0");
        RespClient reader = connect();
        reader.run("CONFIG SET maxclients 4");
        Held commit = hold(client, "SET key 1", "RPUSH list a", "PUBLISH channel hello");
        send(reader, "GET key");
        awaitEventLoop();
        for (RespClient waiting : List.of(client, subscriber, blocked, reader)) {
            assertThat(waiting.socket().getInputStream().available()).isZero();
        }

        commit.succeed();
        assertThat(read(client, 3)).containsExactly("+OK", ":1", ":1");
        assertThat(read(subscriber, 2))
                .containsExactly("[message, __keyevent@0__:set, key]", "[message, channel, hello]");
        assertThat(blocked.read()).isEqualTo("[list, a]");
        assertThat(reader.read()).isEqualTo("1");
    }

    @Test
    void commit_fails_turnsExactlyTheDependentRepliesIntoErrors() throws Exception {
        client.run("MSET changed old untouched old");
        hold(
                        client,
                        "GET changed",
                        "SET changed new",
                        "GET changed",
                        "GET untouched",
                        "SET untouched new NX",
                        "PING",
                        "SET added new",
                        "DBSIZE")
                .fail();
        assertThat(read(client, 8))
                .containsExactly("old", FAILURE, FAILURE, "old", "nil", "+PONG", FAILURE, FAILURE);
        assertThat(client.run("MGET changed untouched added")).isEqualTo("[old, old, nil]");
        assertThat(client.run("DBSIZE")).isEqualTo(":2");
        assertThat(client.run("SET changed new")).isEqualTo("+OK");
    }

    @Test
    void commit_fails_dropsExactlyTheDependentMessages() throws Exception {
        RespClient subscriber = subscriber();
        hold(
                        client,
                        "MULTI",
                        "SET key 1",
                        "PUBLISH channel inside",
                        "EXEC",
                        "PUBLISH channel after")
                .fail();
        assertThat(read(client, 5)).containsExactly("+OK", "+QUEUED", "+QUEUED", FAILURE, ":1");
        assertThat(subscriber.read()).isEqualTo("[message, channel, after]");
        assertThat(subscriber.run("PING")).isEqualTo("[pong, ]");
    }

    @Test
    void commit_failsWithABlockedMove_losesNoElement() throws Exception {
        client.run("RPUSH source a");
        RespClient blocked = blocked("BLPOP target 0");
        hold(client, "LMOVE source target LEFT LEFT").fail();
        assertThat(List.of(client.read(), blocked.read())).containsOnly(FAILURE);
        assertThat(client.run("LRANGE source 0 -1")).isEqualTo("[a]");
        assertThat(client.run("EXISTS target")).isEqualTo(":0");
    }

    @Test
    void commit_failsAfterAPopEmptiedTheList_servesTheClientThatBlocked() throws Exception {
        client.run("RPUSH list a");
        hold(client, "LPOP list", "BLPOP list 0").fail();
        assertThat(read(client, 2)).containsExactly(FAILURE, "[list, a]");
    }

    @Test
    void commit_failsAfterAReadResolvedTheLastId_endsItsWait() throws Exception {
        hold(client, "XADD stream 5 f v", "XREAD BLOCK 0 STREAMS stream $", "PING").fail();
        RespClient writer = connect();
        writer.run("XADD stream 5 f v");
        writer.run("XADD stream 6 f v");
        assertThat(read(client, 3)).containsExactly(FAILURE, FAILURE, "+PONG");
    }

    @Test
    void bucketWrite_largerThanACommit_isRefusedAndChangesNothing() {
        String refusal = "OOM the data that the command writes exceeds the limit";
        String half = "x".repeat((int) BYTES_MAX / 2);
        send(client, "SET small 1", "KV.PUT b large " + half + half, "INCR small");
        assertThat(client.read()).isEqualTo("+OK");
        assertThat(client.read()).startsWith("-" + refusal);
        assertThat(client.read()).isEqualTo(":2");
        send(client, "MULTI", "KV.PUT b a " + half, "KV.PUT b b " + half, "EXEC");
        assertThat(read(client, 4).getLast()).startsWith("-EXECABORT").contains(refusal);
        assertThat(client.run("KEYS *")).isEqualTo("[small]");
        assertThat(store.bucketNames()).doesNotContain("b");
    }

    @Test
    void pipeline_largerThanACommit_isSplitIntoRounds() {
        int commands = 100;
        for (int i = 0; i < commands; i++) {
            client.send("SET", i, "x".repeat(250 * i));
        }
        assertThat(read(client, commands)).containsOnly("+OK");
        assertThat(client.run("DBSIZE")).isEqualTo(":" + commands);
        assertThat(commitBytes).hasSizeGreaterThan(30).allMatch(bytes -> bytes <= BYTES_MAX);
    }

    @Test
    void close_duringACommit_waitsAndSendsItsReplies() throws Exception {
        Held commit = hold(client, "KV.PUT bucket key value");
        CompletableFuture<Void> closed = CompletableFuture.runAsync(server::close);
        awaitRefusal();
        assertThat(closed).isNotDone();

        commit.succeed();
        closed.join();
        assertThat(read(client, 2)).containsExactly("+OK", "closed");
        assertThat(store.bucketNames()).contains("bucket");
    }

    @Test
    void close_duringACommitThatFails_sendsTheError() throws Exception {
        Held commit = hold(client, "SET key value");
        CompletableFuture<Void> closed = CompletableFuture.runAsync(server::close);
        awaitRefusal();
        commit.fail();
        closed.join();
        assertThat(read(client, 2)).containsExactly(FAILURE, "closed");
    }

    private CompletableFuture<Void> commit(Effects effects, Committer real) {
        assertThat(last == null || last.result().isDone()).as("one commit at a time").isTrue();
        if (!effects.buckets().isEmpty()) {
            commitBytes.add(effects.bytes());
            if (holdsNext) {
                holdsNext = false;
                last = new Held(effects, real, new CompletableFuture<>());
                held.add(last);
                return last.result();
            }
        }
        return real.commit(effects);
    }

    /** Sends commands in one packet, so that they run in one round, and returns its commit. */
    private Held hold(RespClient sender, String... commands) throws InterruptedException {
        holdsNext = true;
        send(sender, commands);
        Held commit = held.poll(1, TimeUnit.MINUTES);
        assertThat(commit).isNotNull();
        return commit;
    }

    /** Returns once the event loop has finished the round: only then can it refuse a client. */
    private void awaitEventLoop() {
        assertThat(connect().read()).isEqualTo("-ERR max number of clients reached");
    }

    private void awaitRefusal() {
        while (true) {
            try (var _ = new RespClient(address)) {
                Thread.yield();
            } catch (UncheckedIOException e) {
                return;
            }
        }
    }

    private RespClient subscriber() {
        RespClient subscriber = connect();
        subscriber.run("CONFIG SET notify-keyspace-events E$");
        send(subscriber, "SUBSCRIBE channel __keyevent@0__:set");
        read(subscriber, 2);
        return subscriber;
    }

    private RespClient blocked(String command) {
        RespClient blocked = connect();
        send(blocked, command);
        client.runUntil("INFO clients", info -> info.contains("blocked_clients:1"));
        return blocked;
    }

    private RespClient connect() {
        clients.add(new RespClient(server.address()));
        return clients.getLast();
    }

    private static void send(RespClient sender, String... commands) {
        Stream.of(commands).forEach(command -> sender.send((Object[]) command.split(" ")));
        sender.flush();
    }

    private static List<String> read(RespClient reader, int count) {
        return Stream.generate(reader::read).limit(count).toList();
    }
}
