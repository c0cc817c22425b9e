package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;

/** The string keys of redis-benchmark's key space, each with a pseudo-random value of its own. */
public record Dataset(int valueBytes) {

    /** Two batches are in flight, so that the client and the server work at the same time. */
    private static final int KEYS_PER_BATCH = 500;

    private static final int BITS_PER_CHARACTER = 6;

    /** Returns the value of a key: printable ASCII with six random bits per byte. */
    public String value(int index) {
        var random = new SplittableRandom(index);
        var value = new byte[valueBytes];
        long bits = 0;
        for (int i = 0; i < valueBytes; i++, bits >>>= BITS_PER_CHARACTER) {
            if (i % (Long.SIZE / BITS_PER_CHARACTER) == 0) {
                bits = random.nextLong();
            }
            value[i] = (byte) ('0' + (bits & ((1 << BITS_PER_CHARACTER) - 1)));
        }
        return new String(value, StandardCharsets.ISO_8859_1);
    }

    /** Writes a range of the keys with pipelined SETs, and checks every reply. */
    void load(Connection connection, int from, int to) throws IOException {
        load(connection, from, to, IntUnaryOperator.identity());
    }

    /** Writes the keys that a function makes of a range of numbers. */
    void load(Connection connection, int from, int to, IntUnaryOperator order) throws IOException {
        int sent = from;
        for (int acknowledged = from; acknowledged < to; acknowledged++) {
            if (sent < to && sent - acknowledged <= KEYS_PER_BATCH) {
                for (int end = Math.min(to, sent + KEYS_PER_BATCH); sent < end; sent++) {
                    int index = order.applyAsInt(sent);
                    connection.send("SET", RedisBenchmark.key(index), value(index));
                }
                connection.flush();
            }
            connection.expectReply("OK", "SET");
        }
    }
}
