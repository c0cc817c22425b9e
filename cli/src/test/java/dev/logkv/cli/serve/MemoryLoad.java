package dev.logkv.cli.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Fills each kind of a server's memory, and checks the replies. Not thread-safe. */
final class MemoryLoad implements AutoCloseable {
    private static final int BATCH = 2_000;

    /** Keys are overwritten after this many, which bounds the data at about 1.3 GB. */
    private static final int KEYS_MAX = 8_000_000;

    /** Each allocates in another way until it is aborted. */
    private static final List<String> HUNGRY =
            List.of(
                    "local t = {} while true do t[#t + 1] = {#t} end",
                    "local t = {} while true do t[#t + 1] = string.rep('x', 1000) .. #t end",
                    "local s = 'x' while true do s = s .. s end",
                    "local t = {string.rep('x', 100000)} while true do t = {t, t} cjson.encode(t) end");

    private static final String COUNTING =
            "local t = {} for i = 1, 2000 do t[i] = string.rep('x', 1000) .. i end return redis.call('incr', KEYS[1])";

    private static final String RETAINING =
            "#!lua name=retaining\nlocal t = {} redis.register_function('retain', function() for i = 1, 6000 do t[i] = string.rep('x', 1000) .. i end return #t end)";

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Socket> slowReaders = new ArrayList<>();
    private final int port;
    private final RespClient client;
    private long steps;
    private long writes;
    private long writtenBytes;
    private long aborts;

    MemoryLoad(int port) {
        this.port = port;
        client = new RespClient(new InetSocketAddress("127.0.0.1", port));
        assertThat(client.call("SET", "large", "x".repeat(1 << 20))).isEqualTo("+OK");
        assertThat(client.call("FUNCTION", "LOAD", RETAINING)).isEqualTo("retaining");
        assertThat(client.run("FCALL retain 1 large")).isEqualTo(":6000");
    }

    void step() throws IOException {
        write();
        read();
        assertThat(client.ask("EVAL", COUNTING, 1, "steps").integer()).isEqualTo(++steps);
        if (steps % 10 == 0) {
            String script =
                    "redis.call('incr', KEYS[1]) " + HUNGRY.get((int) (aborts++ % HUNGRY.size()));
            assertThat(client.call("EVAL", script, 1, "steps"))
                    .startsWith("-")
                    .contains("had no effects");
        }
        if (steps % 50 == 5) {
            replaceSlowReaders();
        }
    }

    @Override
    public String toString() {
        return writes
                + " writes of "
                + (writtenBytes >> 20)
                + " MiB, "
                + steps
                + " scripts, and "
                + aborts
                + " that were aborted";
    }

    @Override
    public void close() throws IOException {
        closeSlowReaders();
        client.close();
    }

    private void write() {
        for (int i = 0; i < BATCH; i++) {
            long number = writes++ % KEYS_MAX;
            byte[] value = value(number);
            client.send("SET", key(number), value);
            writtenBytes += value.length;
        }
        assertThat(client.read(BATCH)).containsOnly("+OK");
    }

    private void read() {
        long[] numbers = random.longs(BATCH / 40, 0, Math.min(writes, KEYS_MAX)).toArray();
        for (long number : numbers) {
            client.send("GET", key(number));
        }
        for (long number : numbers) {
            assertThat(client.read().getBytes(ISO_8859_1)).isEqualTo(value(number));
        }
    }

    /** Their unread replies fill the direct buffers. */
    private void replaceSlowReaders() throws IOException {
        closeSlowReaders();
        for (int i = 0; i < 8; i++) {
            var socket = new Socket(InetAddress.getLoopbackAddress(), port);
            slowReaders.add(socket);
            socket.getOutputStream().write("GET large\r\n".repeat(16).getBytes(UTF_8));
        }
    }

    private void closeSlowReaders() throws IOException {
        while (!slowReaders.isEmpty()) {
            slowReaders.removeLast().close();
        }
    }

    private static byte[] key(long number) {
        return Long.toHexString(number * 0x9e3779b97f4a7c15L).getBytes(UTF_8);
    }

    /** Phases of tiny values fill the memtables, and the others the disk. */
    private static byte[] value(long number) {
        boolean isTiny = number / 100_000 % 8 != 0;
        byte[] value = new byte[isTiny ? 8 : number % 100 == 0 ? 50_000 : 500];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }
}
