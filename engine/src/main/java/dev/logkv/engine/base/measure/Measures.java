package dev.logkv.engine.base.measure;

import dev.logkv.Latencies;
import dev.logkv.Latencies.Cause;
import dev.logkv.Latencies.Stalls;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The latency histograms, write stall counters and Flight Recorder events of one open store.
 * Thread-safe.
 */
public final class Measures {

    private final String store;
    private final long[] stripes = Meter.stripes();
    private final Meter gets = new Meter(stripes, 0);
    private final Meter puts = new Meter(stripes, 1);
    private final Meter scans = new Meter(stripes, 2);
    private final Histogram steps = new Histogram();
    private final Histogram commits = new Histogram();
    private final Map<Cause, StallCounter> stalls = new EnumMap<>(Cause.class);
    private final AtomicLong refusedWrites = new AtomicLong();

    /**
     * Creates the metrics of a store.
     *
     * @param store the store's directory, which labels its Flight Recorder events
     */
    public Measures(String store) {
        this.store = store;
        for (Cause cause : Cause.values()) {
            stalls.put(cause, new StallCounter(cause));
        }
    }

    public Meter gets() {
        return gets;
    }

    public Meter puts() {
        return puts;
    }

    public Meter scans() {
        return scans;
    }

    public Histogram steps() {
        return steps;
    }

    public Histogram commits() {
        return commits;
    }

    /** Starts timing a write stall. The caller closes the result when the stall ends. */
    public Stall stall(Cause cause) {
        return new Stall(counter(cause), Recorder.present().stall(store, cause.name()));
    }

    /**
     * Records a write stall that the writer waits out on its own, instead of blocking in the store.
     */
    public void addStall(Cause cause, long nanos) {
        counter(cause).add(nanos);
    }

    /** Returns the totals of the write stalls with the given cause. */
    public Stalls stalls(Cause cause) {
        return counter(cause).stalls();
    }

    private StallCounter counter(Cause cause) {
        return Objects.requireNonNull(stalls.get(cause));
    }

    /** Counts a failed write that leaves the store writable. */
    public void writeRefused() {
        refusedWrites.incrementAndGet();
    }

    public long refusedWrites() {
        return refusedWrites.get();
    }

    /** Begins a Flight Recorder event for a flush. */
    public Recorded flush() {
        return Recorder.present().flush(store);
    }

    /**
     * Begins a Flight Recorder event for a compaction step.
     *
     * @param plan a one-word label for the kind of step
     */
    public Recorded compaction(String plan) {
        return Recorder.present().compaction(store, plan);
    }

    /**
     * Begins a Flight Recorder event for an fsync of the log.
     *
     * @param cause a one-word label for the reason
     */
    public Recorded sync(String cause) {
        return Recorder.present().sync(store, cause);
    }

    /**
     * Begins a Flight Recorder event for a read.
     *
     * @param operation a one-word label for the kind of read
     */
    public Recorded read(String operation) {
        return Recorder.present().read(store, operation);
    }

    /** Returns a copy of the current latencies and stall totals. */
    public Latencies latencies() {
        return new Latencies(
                gets.latency(),
                puts.latency(),
                scans.latency(),
                steps.latency(),
                commits.latency(),
                stalls.values().stream().map(StallCounter::stalls).toList());
    }
}
