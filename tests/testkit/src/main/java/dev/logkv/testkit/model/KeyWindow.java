package dev.logkv.testkit.model;

import dev.logkv.testkit.model.RangeShape.Form;
import dev.logkv.testkit.model.StoreOperation.Change;
import dev.logkv.testkit.model.StoreOperation.Reading;
import dev.logkv.testkit.model.StoreOperation.Safety;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Adjacent keys of one bucket, and the basic operations on them that delete-heavy streams use. */
class KeyWindow {

    /** The total number of {@linkplain RandomKeys#sorted sorted keys}. */
    static final int KEYS = 600;

    static final int TTL_MILLIS_MAX = 4_000;

    private static final int WINDOW_KEYS = 150;

    final SplittableRandom random;
    final int bucket;

    /** The indexes of the first and the last key. */
    final int low;

    final int high;

    KeyWindow(SplittableRandom random, int bucket, int center) {
        this.random = random;
        this.bucket = bucket;
        this.low = clamp(center - WINDOW_KEYS / 2);
        this.high = clamp(center + WINDOW_KEYS / 2);
    }

    KeyWindow(KeyWindow other) {
        this.random = other.random;
        this.bucket = other.bucket;
        this.low = other.low;
        this.high = other.high;
    }

    int key() {
        return random.nextInt(low, high + 1);
    }

    Change put(int key) {
        return put(key, random.nextInt(200) == 0 ? 700 : random.nextInt(1, 12));
    }

    Change put(int key, int valueBytes) {
        return new StoreOperation.Put(bucket, key, valueBytes, random.nextLong(), Safety.DEFAULT);
    }

    Change timer(int key) {
        long ttlMillis = random.nextInt(1, TTL_MILLIS_MAX);
        return new StoreOperation.PutExpiring(
                bucket, key, 4, random.nextLong(), ttlMillis, Safety.DEFAULT);
    }

    Change delete(int key) {
        return new StoreOperation.Delete(bucket, key, Safety.DEFAULT);
    }

    Change deleteRange(int one, int other) {
        return new StoreOperation.DeleteRange(
                bucket, between(one, other, false, Long.MAX_VALUE), Safety.DEFAULT);
    }

    /** One batch, or a write for each change. */
    StoreOperation write(List<Change> changes) {
        return random.nextInt(3) == 0
                ? new StoreOperation.Steps(changes)
                : new StoreOperation.Write(changes, Safety.DEFAULT);
    }

    Reading scanWindow() {
        return new StoreOperation.Scan(bucket, window());
    }

    RangeShape window() {
        return between(low, high, random.nextBoolean(), Long.MAX_VALUE);
    }

    static int clamp(int key) {
        return Math.clamp(key, 0, KEYS - 1);
    }

    static RangeShape between(int one, int other, boolean reversed, long limit) {
        return new RangeShape(
                Form.BETWEEN, Math.min(one, other), Math.max(one, other), 0, reversed, limit);
    }

    static StoreOperation steps(StoreOperation... steps) {
        return new StoreOperation.Steps(List.of(steps));
    }

    static <T> List<T> times(int count, IntFunction<T> draw) {
        return each(0, count, draw);
    }

    static <T> List<T> each(int from, int to, IntFunction<T> draw) {
        return IntStream.range(from, to).mapToObj(draw).toList();
    }
}
