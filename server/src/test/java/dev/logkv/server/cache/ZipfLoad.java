package dev.logkv.server.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.RespClient;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;

/**
 * Reads keys with Zipf's distribution, and writes those that miss. All runs make the same reads.
 */
final class ZipfLoad {
    private static final double EXPONENT = 0.9;
    private static final int PIPELINE = 64;

    /** The hit rate in percent, and the mean number of keys, both after the warm-up. */
    record Result(long batches, double hitPercent, long keys) {}

    private final double[] cumulative;
    private final long warmUpBatches;

    ZipfLoad(int universe, long warmUpReads) {
        warmUpBatches = warmUpReads / PIPELINE;
        cumulative = new double[universe];
        Arrays.setAll(
                cumulative, i -> (i == 0 ? 0 : cumulative[i - 1]) + Math.pow(i + 1, -EXPONENT));
    }

    /** Runs until it has sent some batches and has made some writes. */
    Result run(RespClient client, int valueBytes, long batchesMin, long writesMin) {
        var random = new Random(1);
        var hits = new LongSummaryStatistics();
        var keys = new LongSummaryStatistics();
        long batch = 0;
        for (long writes = 0; batch < batchesMin || writes < writesMin; batch++) {
            List<Integer> wanted = nextBatch(random);
            wanted.forEach(key -> client.send("GET", key));
            List<Integer> missed =
                    wanted.stream().filter(_ -> client.read().equals("nil")).toList();
            missed.forEach(key -> client.send("SET", key, Compressed.noise(key, valueBytes)));
            client.send("DBSIZE");
            missed.forEach(_ -> assertThat(client.read()).isEqualTo("+OK"));
            long size = Long.parseLong(client.read().substring(1));
            writes += missed.size();
            if (batch >= warmUpBatches) {
                hits.accept(PIPELINE - missed.size());
                keys.accept(size);
            }
        }
        return new Result(batch, 100 * hits.getAverage() / PIPELINE, (long) keys.getAverage());
    }

    /** Returns the hit rate of an exact LRU cache with as many keys as another run had. */
    double exactHitPercent(Result other) {
        var random = new Random(1);
        var cache = new LinkedHashSet<Integer>();
        long hits = 0;
        for (long batch = 0; batch < other.batches(); batch++) {
            List<Integer> wanted = nextBatch(random);
            hits += batch < warmUpBatches ? 0 : wanted.stream().filter(cache::contains).count();
            wanted.forEach(cache::addLast);
            while (cache.size() > other.keys()) {
                cache.removeFirst();
            }
        }
        return 100.0 * hits / PIPELINE / (other.batches() - warmUpBatches);
    }

    private List<Integer> nextBatch(Random random) {
        return random.doubles(PIPELINE, 0, cumulative[cumulative.length - 1])
                .mapToObj(point -> Math.abs(Arrays.binarySearch(cumulative, point) + 1))
                .toList();
    }
}
