package dev.logkv.server.limits;

import static dev.logkv.server.limits.SmallHeapServer.inParallel;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.logkv.build.Effort;
import dev.logkv.server.resp.Text;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Legitimate uses that come close to the limits, and must work in a 256 MB heap. */
@Tag("slow")
class HeavyLoadTest extends SmallHeapSuite {
    private static final int COMMANDS = Effort.of(20_000, 1_000_000);

    @Test
    void connect_manyIdleConnections_allStayUsable() {
        List<RespClient> idle =
                Stream.generate(server::connect).limit(Effort.of(500, 10_000)).toList();
        storeAndReadBack(server.connect(), "key", server.valueBytesMax());
        idle.forEach(client -> client.send("PING").flush());
        assertThat(idle).allMatch(client -> client.read().equals("+PONG"));
    }

    @Test
    void set_valueAtTheLimit_isStoredAndReadBack() {
        assertThat(server.valueBytesMax()).isGreaterThan(20_000_000);
        RespClient client = server.connect();
        String value = storeAndReadBack(client, "key", server.valueBytesMax());
        assertThat(client.call("KV.PUT", "bucket", "key", value)).isEqualTo("+OK");
        assertThat(client.run("KV.GET bucket key").equals(value)).isTrue();
    }

    @Test
    void set_fiftyClientsWithMegabyteValues_allSucceed() {
        int pipeline = Effort.of(1, 8);
        List<RespClient> clients = Stream.generate(server::connect).limit(50).toList();
        inParallel(
                clients.size(),
                number -> {
                    RespClient client = clients.get(number);
                    String value = value(number, 1 << 20);
                    for (int i = 0; i < pipeline; i++) {
                        client.send("SET", number, value);
                    }
                    for (int i = 0; i < pipeline; i++) {
                        client.send("GET", number);
                    }
                    for (int i = 0; i < 2 * pipeline; i++) {
                        String reply = client.read();
                        assertThat(reply.equals(value) ? "the value" : reply)
                                .isEqualTo(i < pipeline ? "+OK" : "the value");
                    }
                    return null;
                });
    }

    @Test
    void pipeline_writtenCompletelyBeforeReading_getsEveryReply() {
        RespClient client = server.connect();
        for (int i = 0; i < COMMANDS; i++) {
            client.send("INCRBY", "counter", 1_000_000);
        }
        for (long i = 1; i <= COMMANDS; i++) {
            assertThat(client.read()).isEqualTo(":" + i * 1_000_000);
        }
    }

    @Test
    void pipeline_repliesLargerThanTheHeap_pausesBetweenTurnsUntilTheClientReads() {
        int replies = Effort.of(60, 400);
        RespClient slow = server.connect();
        slow.call("SET", "key", MEGABYTE);
        // One write, because a first part that arrived alone would be a short pipeline.
        slow.sendRaw(
                        ("GET key\r\nINCR progress\r\nEXISTS " + "k".repeat(400) + "\r\n")
                                .repeat(replies))
                .flush();
        RespClient other = server.connect();
        other.runUntil("GET progress", progress -> !progress.equals("nil"));
        for (int i = 0; i < 2 * replies; i++) {
            other.run("PING"); // a round each, in which the slow client could run
        }
        assertThat(Integer.parseInt(other.run("GET progress"))).isLessThan(replies);
        for (int i = 1; i <= replies; i++) {
            assertThat(slow.read().length()).isEqualTo(MEGABYTE.length());
            assertThat(slow.read(2)).containsExactly(":" + i, ":0");
        }
    }

    @Test
    void halfClose_afterRequests_getsEveryReplyAndThenTheEnd() throws IOException {
        RespClient client = server.connect().send("SET", "key", MEGABYTE);
        for (int i = 0; i < 20; i++) {
            client.send("GET", "key");
        }
        client.sendRaw("*2\r\n$3\r\nGET\r\n$3\r\nke").flush();
        client.socket().shutdownOutput();
        assertThat(client.read()).isEqualTo("+OK");
        for (int i = 0; i < 20; i++) {
            assertThat(client.read().length()).isEqualTo(MEGABYTE.length());
        }
        assertThat(client.read()).isEqualTo("closed");
    }

    @Test
    void redisCliPipe_manyCommands_storesAll(@TempDir Path directory) throws IOException {
        var commands = new StringBuilder();
        for (int i = 0; i < COMMANDS; i++) {
            commands.append("SET key:").append(i).append(" value\r\n");
        }
        var command =
                new ProcessBuilder("redis-cli", "-p", Integer.toString(server.port()), "--pipe")
                        .redirectInput(
                                Files.writeString(directory.resolve("in"), commands).toFile())
                        .redirectErrorStream(true);
        command.environment().put("REDISCLI_AUTH", server.password());
        Process process;
        try {
            process = command.start();
        } catch (IOException e) {
            process = abort("redis-cli is not installed");
        }
        assertThat(Text.of(process.getInputStream().readAllBytes()))
                .contains("errors: 0, replies: " + COMMANDS);
        assertThat(server.connect().run("DBSIZE")).isEqualTo(":" + COMMANDS);
    }

    private static String storeAndReadBack(RespClient client, String key, int bytes) {
        String value = value(bytes, bytes);
        assertThat(client.call("SET", key, value)).isEqualTo("+OK");
        assertThat(client.call("GET", key).equals(value)).as("the value is intact").isTrue();
        return value;
    }

    private static String value(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return Text.of(bytes);
    }
}
