package dev.logkv.jcache;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import javax.cache.management.CacheStatisticsMXBean;

/** A cache's JCache statistics, which are collected only while enabled. Thread-safe. */
final class Statistics implements CacheStatisticsMXBean {

    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final LongAdder puts = new LongAdder();
    private final LongAdder removals = new LongAdder();
    private final LongAdder evictions = new LongAdder();
    private final LongAdder getNanos = new LongAdder();
    private final LongAdder putNanos = new LongAdder();
    private final LongAdder removeNanos = new LongAdder();

    private volatile boolean isEnabled;

    void enable(boolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    /** Returns the start time of an operation in nanoseconds, or 0 if statistics are disabled. */
    long start() {
        return isEnabled ? System.nanoTime() : 0;
    }

    void countGet(boolean isHit, long start) {
        if (isEnabled) {
            (isHit ? hits : misses).increment();
            addTime(getNanos, start);
        }
    }

    void countPut(long start) {
        if (isEnabled) {
            puts.increment();
            addTime(putNanos, start);
        }
    }

    void countRemoval(long start) {
        if (isEnabled) {
            removals.increment();
            addTime(removeNanos, start);
        }
    }

    void countEvictions(int count) {
        if (isEnabled && count > 0) {
            evictions.add(count);
        }
    }

    private static void addTime(LongAdder nanos, long start) {
        if (start != 0) {
            nanos.add(System.nanoTime() - start);
        }
    }

    @Override
    public void clear() {
        for (LongAdder figure :
                new LongAdder[] {
                    hits, misses, puts, removals, evictions, getNanos, putNanos, removeNanos
                }) {
            figure.reset();
        }
    }

    @Override
    public long getCacheHits() {
        return hits.sum();
    }

    @Override
    public float getCacheHitPercentage() {
        return percentage(getCacheHits());
    }

    @Override
    public long getCacheMisses() {
        return misses.sum();
    }

    @Override
    public float getCacheMissPercentage() {
        return percentage(getCacheMisses());
    }

    private float percentage(long part) {
        long gets = getCacheGets();
        return gets == 0 ? 0 : 100f * part / gets;
    }

    @Override
    public long getCacheGets() {
        return getCacheHits() + getCacheMisses();
    }

    @Override
    public long getCachePuts() {
        return puts.sum();
    }

    @Override
    public long getCacheRemovals() {
        return removals.sum();
    }

    @Override
    public long getCacheEvictions() {
        return evictions.sum();
    }

    @Override
    public float getAverageGetTime() {
        return averageMicros(getNanos, getCacheGets());
    }

    @Override
    public float getAveragePutTime() {
        return averageMicros(putNanos, getCachePuts());
    }

    @Override
    public float getAverageRemoveTime() {
        return averageMicros(removeNanos, getCacheRemovals());
    }

    private static float averageMicros(LongAdder nanos, long count) {
        return count == 0 ? 0 : (float) nanos.sum() / count / TimeUnit.MICROSECONDS.toNanos(1);
    }
}
