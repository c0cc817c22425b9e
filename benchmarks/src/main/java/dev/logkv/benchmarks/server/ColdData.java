package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.workload.Trades;
import java.io.IOException;
import java.util.List;

/** The data sets of {@link BeyondMemory}. All but the last take about the same space on disk. */
enum ColdData {
    STRINGS(400),
    /** As many hashes as each has fields, because redis-benchmark has one range for both. */
    HASHES(400),
    LARGE(4096),
    /** Each value repeats its first half. */
    LZ4(400),
    /** Documents of eight trades as JSON, whose size is counted before compression. */
    ZSTD(960);

    private static final int TRADES_PER_DOCUMENT = 8;

    /** A prime, so that the load visits every index once, in scattered order. */
    private static final long STRIDE = 1_000_003;

    private static final int BATCH = 500;

    private final int valueBytes;

    ColdData(int valueBytes) {
        this.valueBytes = valueBytes;
    }

    /** Returns the range of redis-benchmark's random numbers for some bytes of values. */
    int range(long bytes) {
        long values = bytes / valueBytes;
        return Math.toIntExact(this == HASHES ? (long) Math.sqrt((double) values) : values);
    }

    int count(int range) {
        return this == HASHES ? range * range : range;
    }

    String value(int index) {
        return this == ZSTD
                ? Trades.document(index, TRADES_PER_DOCUMENT)
                : new Dataset(valueBytes).value(index).repeat(this == LZ4 ? 2 : 1);
    }

    /** Returns whether the servers use the compression that has this constant's name. */
    boolean isCompressed() {
        return this == LZ4 || this == ZSTD;
    }

    List<String> randomRead() {
        String any = "key:__rand_int__";
        return this == HASHES ? List.of("HGET", any, any) : List.of("GET", any);
    }

    String[] read(int index, int range) {
        return this == HASHES
                ? new String[] {"HGET", key(index / range), key(index % range)}
                : new String[] {"GET", key(index)};
    }

    /** Writes everything through one pipelined connection, and checks every reply. */
    void load(Connection connection, int range) throws IOException {
        int count = count(range);
        int sent = 0;
        for (int acknowledged = 0; acknowledged < count; acknowledged++) {
            if (sent < count && sent - acknowledged <= BATCH) {
                for (int end = Math.min(count, sent + BATCH); sent < end; sent++) {
                    int index = scatter(sent, count);
                    if (this == HASHES) {
                        connection.send(
                                "HSET", key(index / range), key(index % range), value(index));
                    } else {
                        connection.send("SET", key(index), value(index));
                    }
                }
                connection.flush();
            }
            connection.expectReply(this == HASHES ? "1" : "OK", "the load");
        }
    }

    /** Maps the numbers below a count to each other, in scattered order. */
    static int scatter(int number, int count) {
        return count % STRIDE == 0 ? number : (int) (number * STRIDE % count);
    }

    private static String key(int index) {
        return RedisBenchmark.key(index);
    }
}
