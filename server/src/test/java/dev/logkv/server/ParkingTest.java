package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.testkit.fs.SlowDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests who is served, and with what, while a file system holds the disk reads back. */
@Tag("slow")
@Timeout(120)
class ParkingTest {
    private static final int KEYS = 32;

    /** Makes the keys span many pages. */
    private static final String PADDING = ".".repeat(1000);

    private final SlowDisk disk = new SlowDisk(SimulatedFileSystem.inMemory());
    private final AtomicLong millis = new AtomicLong(1_800_000_000_000L);
    private final List<RespClient> clients = new ArrayList<>();
    private LogKV store;
    private LogKVServer server;
    private RespClient control;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        String users =
                "user default on nopass ~* bucket~* &* +@all\nuser app on nopass ~k* +@all\n";
        store = disk.open(Path.of("/store"), Compressed.never().build());
        server =
                LogKVServer.start(
                        store,
                        ServerOptions.builder()
                                .port(0)
                                .ioThreads(1)
                                .aclFile(Files.writeString(directory.resolve("users"), users))
                                .clock(() -> Instant.ofEpochMilli(millis.get()))
                                .interpreter(_ -> new LineInterpreter())
                                .build());
        control = connect();
    }

    @AfterEach
    void stop() {
        disk.release();
        clients.forEach(RespClient::close);
        server.close();
        int open = store.stats().cursors() + store.stats().snapshots();
        store.close();
        assertThat(open).as("open cursors and snapshots").isZero();
    }

    @Test
    void coldKeys_ofManyClients_areReadTogetherWhileAHotKeyIsAnswered() throws Exception {
        fillAndHold("SET k# v#");
        List<RespClient> readers = each("GET k#").stream().map(this::send).toList();

        disk.awaitOutstanding(KEYS);

        assertThat(control.run("GET hot")).isEqualTo("1");
        assertThat(control.run("INCR hot")).isEqualTo(":2");
        assertThat(disk.outstanding()).isEqualTo(KEYS);
        assertThat(control.run("INFO"))
                .contains("parked_clients:32\r", "total_parks:32\r", "blocked_clients:0\r")
                .contains("store_disk_reads_in_flight:32\r");
        disk.release();
        assertThat(readers).map(RespClient::read).isEqualTo(each("v#"));
        assertThat(control.run("INFO all"))
                .contains("total_inline_reads:0\r", "parked_clients:0\r")
                .contains("cmdstat_get:calls=33,", "keyspace_hits:33\r", "keyspace_misses:0\r");
    }

    @ParameterizedTest
    @CsvSource({
        "SET k# v#, GET k#, v#",
        "SET k# v#, SET k# new GET, v#",
        "HSET k# f v#, HGET k# f, v#",
        "RPUSH k# v#, LPOP k#, v#",
        "SADD k# v#, SPOP k#, v#",
        "ZADD k# 1 v#, ZRANGE k# 0 -1, [v#]",
        "XADD k# 1-1 f v#, XRANGE k# - +, '[[1-1, [f, v#]]]'",
        "KV.PUT b k# v#, KV.GET b k#, v#"
    })
    void pipeline_onOneConnection_hasAllItsReadsOutstanding(String fill, String read, String reply)
            throws Exception {
        fillAndHold(fill);
        RespClient client = send(each(read).toArray(String[]::new));

        awaitAllThenRelease();

        assertThat(each(reply)).allSatisfy(one -> assertThat(client.read()).isEqualTo(one));
        assertThat(control.run("INFO stats")).contains("total_inline_reads:0\r");
    }

    @Test
    void mget_readsItsKeysInParallel() throws Exception {
        fillAndHold("SET k# v#");
        RespClient client = send("MGET " + String.join(" ", each("k#")));

        awaitAllThenRelease();

        assertThat(client.read()).isEqualTo(each("v#").toString());
    }

    @Test
    void hmget_readsItsFieldsInParallel() throws Exception {
        fillAndHold("HSET h f# v#");
        RespClient client = send("HMGET h " + String.join(" ", each("f#")));
        disk.release();

        assertThat(client.read()).isEqualTo(each("v#").toString());
        disk.evictAll();
        control.run("HSET h hot 1"); // brings the key's entry into the memtable
        disk.hold();
        client.send((Object[]) ("HMGET h " + String.join(" ", each("f#"))).split(" ")).flush();

        disk.awaitOutstanding(KEYS / 2);
    }

    @Test
    void coldKey_thatTheUserMayNotRead_isNotLoaded() {
        RespClient client = connect();
        assertThat(client.run("AUTH app secret")).isEqualTo("+OK");
        fillAndHold("SET x# v#");

        client.sendRaw("PING\r\nGET x1\r\n");

        assertThat(client.read()).isEqualTo("+PONG");
        assertThat(client.read()).startsWith("-NOPERM");
        assertThat(disk.outstanding()).isZero();
    }

    @Test
    void exec_readsForItsCommandsInParallel() throws Exception {
        fillAndHold("HSET k# f v#");
        RespClient client = connect();
        List.of("MULTI", "INCR hot").forEach(client::run);
        each("HGET k# f").forEach(client::run);
        client.send("EXEC").flush();

        awaitAllThenRelease();

        assertThat(client.read()).isEqualTo("[:2, " + String.join(", ", each("v#")) + "]");
    }

    @Test
    void script_readsItsDeclaredKeysInParallel() throws Exception {
        fillAndHold("SET k# v#");
        var request = new ArrayList<Object>();
        request.addAll(List.of("EVAL", "INCR hot\n" + String.join("\n", each("GET k#")), KEYS));
        request.addAll(each("k#"));
        RespClient client = connect().send(request.toArray());
        client.flush();

        awaitAllThenRelease();

        assertThat(client.read()).isEqualTo(each("v#").getLast());
        assertThat(control.run("GET hot")).isEqualTo("2");
    }

    @Test
    void lookAhead_followsSelect() throws Exception {
        control.run("SELECT 3");
        fillAndHold("SET k# v#");
        var requests = new ArrayList<>(List.of("SELECT 3", "GET k0", "SELECT 0", "SELECT 3"));
        requests.addAll(each("GET k#").subList(1, KEYS));
        send(requests.toArray(String[]::new));

        disk.awaitOutstanding(KEYS);
    }

    @Test
    void exec_watchedKeyChangesWhileParked_fails() throws Exception {
        fillAndHold("SET k# v#");
        RespClient client = connect();
        List.of("WATCH hot", "MULTI", "INCR hot", "GET k1").forEach(client::run);
        client.send("EXEC").flush();
        disk.awaitOutstanding(1);

        assertThat(control.run("INCRBY hot 10")).as("the attempt was undone").isEqualTo(":11");
        disk.release();

        assertThat(client.read()).isEqualTo("*nil");
        assertThat(client.run("EXEC")).isEqualTo("-ERR EXEC without MULTI");
    }

    @Test
    void parkedWrite_afterFlushAll_seesTheEmptyDatabase() throws Exception {
        fillAndHold("SET k# v#");
        RespClient client = send("APPEND k1 x", "GET k1");
        disk.awaitOutstanding(1);

        assertThat(control.run("FLUSHDB")).isEqualTo("+OK");
        disk.release();

        assertThat(List.of(client.read(), client.read())).containsExactly(":1", "x");
    }

    @Test
    void parkedWrite_ofAKilledClient_neverRuns() throws Exception {
        fillAndHold("SET k# v#");
        RespClient client = connect();
        String id = client.run("CLIENT ID").substring(1);
        client.send("DEL", "k1").flush();
        disk.awaitOutstanding(1);

        assertThat(control.run("CLIENT UNBLOCK " + id)).isEqualTo(":0");
        assertThat(control.run("CLIENT KILL ID " + id)).isEqualTo(":1");
        assertThat(control.run("INFO clients")).contains("parked_clients:0\r");
        disk.release();

        assertThat(control.run("EXISTS k1")).isEqualTo(":1");
    }

    @Test
    void parkedWrite_ofAClientThatHasEndedItsInput_stillRuns() throws Exception {
        fillAndHold("SET k# v#");
        RespClient client = send("DEL k1");
        client.socket().shutdownOutput();
        disk.awaitOutstanding(1);
        disk.release();

        assertThat(List.of(client.read(), client.read())).containsExactly(":1", "closed");
    }

    @Test
    void protocolError_behindAParkedRequest_followsTheEarlierReplies() throws Exception {
        fillAndHold("SET k# v#");
        RespClient client = connect().send("EXISTS", "k1").send("PING").sendRaw("*1\r\n!\r\n");
        client.flush();
        disk.awaitOutstanding(1);
        disk.release();

        assertThat(List.of(client.read(), client.read())).containsExactly(":1", "+PONG");
        assertThat(client.read()).startsWith("-ERR Protocol error");
    }

    @Test
    void wrongKeyCount_behindAParkedRequestOfARestrictedUser_failsAlone() throws Exception {
        RespClient client = connect();
        assertThat(client.run("AUTH app secret")).isEqualTo("+OK");
        fillAndHold("SET k# v#");

        client.sendRaw("GET " + each("k#").getFirst() + "\r\nZUNION 5 k1\r\n").flush();
        disk.awaitOutstanding(1);
        disk.release();

        assertThat(client.read()).isEqualTo(each("v#").getFirst());
        assertThat(client.read()).startsWith("-ERR");
    }

    @Test
    void close_whileParked_disconnectsWithoutRunningTheRequest() throws Exception {
        fillAndHold("SET k# v#");
        long sequence = store.stats().sequence();
        RespClient client = send("DEL k1");
        disk.awaitOutstanding(1);

        var closing = CompletableFuture.runAsync(server::close);

        assertThat(client.read()).isEqualTo("closed");
        disk.release();
        closing.join();
        assertThat(store.stats().sequence()).isEqualTo(sequence);
    }

    @Test
    void sweep_ofColdKeys_readsInParallelWhileAHotKeyIsAnswered() throws Exception {
        fillAndHold("SET k# v# PX 1000");
        disk.release();
        assertThat(store.bucket("redis.expiry").first()).isNotNull(); // loads the index
        disk.hold();

        millis.addAndGet(2000);

        disk.awaitOutstanding(2);
        assertThat(control.run("GET hot")).isEqualTo("1");
        disk.release();
        control.runUntil("DBSIZE", ":1"::equals);
        assertThat(control.run("INFO stats")).contains("expired_keys:32\r", "inline_reads:0\r");
    }

    /** Runs a command for each key, makes their data cold, and holds all further disk reads. */
    @Test
    void pipeline_withAColdKeyAtItsEnd_waitsBeforeItsFirstCommand() throws Exception {
        fillAndHold("SET k# v#");
        RespClient client = send("INCR hot", "GET k1", "INCR hot");

        disk.awaitOutstanding(1);

        assertThat(control.run("INCR hot")).isEqualTo(":2");
        disk.release();
        assertThat(client.read(3)).startsWith(":3").endsWith(":4");
    }

    private void fillAndHold(String command) {
        each(command).forEach(one -> control.send((Object[]) one.split(" ")));
        each(command).forEach(_ -> assertThat(control.read()).doesNotStartWith("-"));
        store.compact();
        // What every round reads is hot: the order of the databases, and their counts.
        RespClient other = connect();
        other.run("SWAPDB 14 15");
        for (int database = 0; database < 16; database++) {
            List.of("SELECT " + database, "SET hot 1").forEach(other::run);
        }
        for (int pass = 0; pass < 2; pass++) { // the indexes then count as recently used
            each("EXISTS k#").forEach(control::run);
            each("KV.GET b k#").forEach(control::run);
        }
        control.run("CONFIG RESETSTAT");
        disk.evictAll();
        disk.hold();
    }

    private void awaitAllThenRelease() throws InterruptedException {
        disk.awaitOutstanding(KEYS);
        assertThat(control.run("GET hot")).isEqualTo("1");
        disk.release();
    }

    /** Replaces the {@code #} with each key's number, and pads the values. */
    private static List<String> each(String template) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> template.replace("v#", "v#" + PADDING).replace("#", "" + i))
                .toList();
    }

    private RespClient send(String... commands) {
        RespClient client = connect();
        List.of(commands).forEach(command -> client.send((Object[]) command.split(" ")));
        client.flush();
        return client;
    }

    private RespClient connect() {
        clients.add(new RespClient(server.address()));
        return clients.getLast();
    }
}
