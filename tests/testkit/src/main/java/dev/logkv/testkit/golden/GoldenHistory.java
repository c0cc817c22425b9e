package dev.logkv.testkit.golden;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.testkit.Compressed;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The seeded sequence of writes from which every release's golden stores are built. Each step is
 * applied to the model, and also to a store if one is given.
 *
 * <p>Never change the steps that a seed produces: archived stores are compared with them. Uses only
 * the first release's public API, so that it runs against any release.
 */
final class GoldenHistory {

    /**
     * Bucket names in several scripts, including a supplementary character and a name of maximum
     * length.
     */
    private static final List<String> BUCKETS =
            List.of(
                    "",
                    "prices",
                    "цены",
                    "أسعار",
                    "価格",
                    "कीमत",
                    "\uD83D\uDCC8",
                    "b".repeat(LogKV.BUCKET_NAME_BYTES_MAX));

    /** The step that drops one bucket permanently, and drops and recreates another. */
    private static final int DROPS = 700;

    /**
     * The step that writes the longest key, empty keys and values, and a value larger than a
     * segment.
     */
    private static final int LIMITS = 800;

    /** The step that clears one bucket. */
    private static final int WHOLE = 900;

    /** A time to live that does not expire in real time. */
    private static final Duration LONG_LIFE = Duration.ofDays(100 * 365);

    /** A time to live that has expired by the time the store is archived. */
    private static final Duration SHORT_LIFE = Duration.ofMillis(1);

    private static final int KEYS = 60;
    private static final int LARGE_BYTES = 100_000;

    final GoldenModel model = new GoldenModel();

    private final SplittableRandom random;
    private int steps;
    private int values;

    GoldenHistory(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Writes similar records to a bucket that no step changes. */
    void putRecords(int count, @Nullable LogKV store) {
        for (int i = 0; i < count; i++) {
            put("orders", key(i), bytes(Compressed.record(i)), null, store);
        }
    }

    /** Runs the next {@code count} steps. */
    void run(int count, @Nullable LogKV store) {
        for (int i = 0; i < count; i++) {
            switch (steps++) {
                case DROPS -> {
                    drop("dropped", store);
                    drop("again", store);
                    put("again", key(7), value(30), null, store);
                }
                case LIMITS -> {
                    put("prices", new byte[0], new byte[0], null, store);
                    put("prices", longestKey(), value(9), null, store);
                    put("", new byte[0], value(LARGE_BYTES), null, store);
                }
                case WHOLE -> deleteRange("価格", Range.all(), store);
                default -> step(store);
            }
        }
    }

    private void step(@Nullable LogKV store) {
        String bucket = bucket();
        byte[] key = key(random.nextInt(KEYS));
        int kind = random.nextInt(100);
        if (kind < 40) {
            put(bucket, key, value(random.nextInt(60)), null, store);
        } else if (kind < 55) {
            put(bucket, key, value(random.nextInt(500, 1_500)), null, store);
        } else if (kind < 62) {
            put(bucket, key, value(random.nextInt(900)), LONG_LIFE, store);
        } else if (kind < 70) {
            put(bucket, key, value(random.nextInt(900)), SHORT_LIFE, store);
        } else if (kind < 85) {
            model.delete(bucket, key);
            if (store != null) {
                of(store, bucket).delete(key);
            }
        } else if (kind < 87) {
            int from = random.nextInt(KEYS);
            deleteRange(bucket, Range.of(key(from), key(from + random.nextInt(1, 9))), store);
        } else {
            batch(bucket, key, store);
        }
    }

    private void batch(String bucket, byte[] key, @Nullable LogKV store) {
        String other = bucket();
        byte[] first = value(random.nextInt(100));
        byte[] second = value(random.nextInt(700));
        byte[] deleted = key(random.nextInt(KEYS));
        Range range = Range.from(key(KEYS - random.nextInt(3)));
        model.put(bucket, key, first, false);
        model.put(other, key, second, true);
        model.delete(bucket, deleted);
        model.deleteRange(other, range);
        if (store != null) {
            Bucket one = of(store, bucket);
            Bucket two = of(store, other);
            store.write(batch ->
                    batch.put(one, key, first)
                            .put(two, key, second, LONG_LIFE)
                            .delete(one, deleted)
                            .deleteRange(two, range));
        }
    }

    private void put(
            String bucket,
            byte[] key,
            byte[] value,
            @Nullable Duration life,
            @Nullable LogKV store) {
        if (SHORT_LIFE.equals(life)) {
            model.delete(bucket, key);
        } else {
            model.put(bucket, key, value, life != null);
        }
        if (store != null) {
            if (life == null) {
                of(store, bucket).put(key, value);
            } else {
                of(store, bucket).put(key, value, life);
            }
        }
    }

    private void deleteRange(String bucket, Range range, @Nullable LogKV store) {
        model.deleteRange(bucket, range);
        if (store != null) {
            of(store, bucket).deleteRange(range);
        }
    }

    private void drop(String bucket, @Nullable LogKV store) {
        for (int i = 0; i < KEYS; i += 3) {
            put(bucket, key(i), value(i * 20), null, store);
        }
        model.drop(bucket);
        if (store != null) {
            store.dropBucket(bucket);
        }
    }

    private static Bucket of(LogKV store, String name) {
        return name.isEmpty() ? store : store.bucket(name);
    }

    private String bucket() {
        return BUCKETS.get(random.nextInt(BUCKETS.size()));
    }

    private static byte[] key(int number) {
        return bytes("key-" + (100 + number));
    }

    /** Sorts before the numbered keys, so that range deletions over them do not cover it. */
    private static byte[] longestKey() {
        return bytes("K".repeat(LogKV.KEY_BYTES_MAX));
    }

    /** Returns a compressible value, which is unique unless it is very short. */
    private byte[] value(int length) {
        String one = "value " + values++ + ", ";
        return bytes(one.repeat(length / one.length() + 1).substring(0, length));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
