package dev.logkv.micrometer;

import dev.logkv.Latencies;
import dev.logkv.Latencies.Cause;
import dev.logkv.Latencies.Latency;
import dev.logkv.Latencies.Stalls;
import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.Stats.LevelStats;
import dev.logkv.Stats.TaskStats;
import dev.logkv.micrometer.RecentLatencies.Sample;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * A Micrometer binder that publishes the metrics of an open store.
 *
 * <pre>{@code
 * LogKV db = LogKV.open(Path.of("data"));
 * new LogKVMetrics(db, "data").bindTo(registry);
 * }</pre>
 *
 * <p>{@link Latencies} and {@link Stats} define the metrics. They are polled when the registry is
 * read, at most once a second; latencies are also sampled every 30 seconds on a virtual thread.
 * After the store is closed, counters keep their values and gauges are {@code NaN}, until a newly
 * bound store with the same meter ids replaces them. {@link #close} removes the meters of this
 * instance.
 */
public final class LogKVMetrics implements MeterBinder, AutoCloseable {

    private static final Map<String, Function<Latencies, Latency>> OPERATIONS =
            Map.of(
                    "get", Latencies::get,
                    "put", Latencies::put,
                    "scan", Latencies::scan,
                    "step", Latencies::step,
                    "commit", Latencies::commit);

    /** The values of the {@code phi} tag: quantiles from 0 to 1, by Micrometer's convention. */
    private static final List<Double> PERCENTILES = List.of(0.5, 0.99, 0.999);

    private final LogKV store;
    private final Tags tags;
    private final ConcurrentLinkedQueue<Registration> registrations = new ConcurrentLinkedQueue<>();

    /**
     * Creates a binder for a store.
     *
     * @param name the value of the {@code store} tag, which distinguishes the stores of a process
     */
    public LogKVMetrics(LogKV store, String name) {
        this(store, name, Tags.empty());
    }

    /** Creates a binder that adds further tags to every meter. */
    public LogKVMetrics(LogKV store, String name, Iterable<Tag> tags) {
        this.store = store;
        this.tags = Tags.of(tags).and("store", name);
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException if the store is closed
     */
    @Override
    public void bindTo(MeterRegistry registry) {
        bindTo(registry, RecentLatencies.COMMON_TIMER);
    }

    void bindTo(MeterRegistry registry, Consumer<Runnable> timer) {
        var figures = new Figures(store, registry.config().clock(), timer);
        registrations.add(
                Registration.replacing(
                        registry,
                        tags,
                        store,
                        owner -> new Binding(registry, figures, owner).bindAll()));
    }

    /** Removes the meters from all registries. The store stays open. */
    @Override
    public void close() {
        for (Registration next = registrations.poll(); next != null; next = registrations.poll()) {
            next.remove();
        }
    }

    /**
     * Registers the meters with one registry. A registry references a meter's state weakly and its
     * functions strongly. Each meter's function therefore captures this object, to keep the state
     * from being garbage collected. No meter can rely on another for that, because a meter filter
     * may reject any of them.
     */
    private final class Binding {

        private final MeterRegistry registry;
        private final Figures figures;
        private final List<Meter> meters = new ArrayList<>();

        @SuppressWarnings({
            "UnusedVariable",
            "FieldCanBeLocal"
        }) // reachable as long as the meters are
        private final Registration owner;

        Binding(MeterRegistry registry, Figures figures, Registration owner) {
            this.owner = owner;
            this.registry = registry;
            this.figures = figures;
        }

        List<Meter> bindAll() {
            OPERATIONS.forEach((operation, latency) ->
                    latency(
                            "logkv." + operation,
                            "Latency of " + operation + " operations",
                            latency.compose(Sample::latencies)));
            cache();
            for (Cause cause : Cause.values()) {
                stalls(cause);
            }
            gauge("logkv.disk", BaseUnits.BYTES, "Disk space used by the store", Stats::diskBytes);
            gauge(
                    "logkv.disk.free",
                    BaseUnits.BYTES,
                    "Free space on the store's file system",
                    Stats::freeBytes);
            gauge(
                    "logkv.disk.reclaimable",
                    BaseUnits.BYTES,
                    "Disk space of overwritten, deleted and expired data",
                    Stats::reclaimableBytes);
            gauge(
                    "logkv.compression.ratio",
                    null,
                    "Uncompressed bytes of entries per byte of tables",
                    stats -> stats.tree().compressionRatio());
            gauge("logkv.memory", BaseUnits.BYTES, "Memory used by memtables", Stats::indexBytes);
            gauge(
                    "logkv.memory.max",
                    BaseUnits.BYTES,
                    "Memory budget for memtables",
                    Stats::memoryBudget);
            gauge(
                    "logkv.unsynced",
                    BaseUnits.BYTES,
                    "Log bytes that are not yet synced",
                    Stats::unsyncedBytes);
            gauge("logkv.runs", "runs", "Sorted runs that a read may search", LogKVMetrics::runs);
            gauge(
                    "logkv.debt",
                    null,
                    "Flush and compaction backlog; above 0, writes are throttled",
                    stats -> stats.tree().debt());
            gauge("logkv.snapshots", "snapshots", "Open snapshots", Stats::snapshots);
            gauge("logkv.cursors", "cursors", "Open cursors", Stats::cursors);
            liveGauge(
                    "logkv.writable",
                    null,
                    "1 if the store is writable, 0 after a failure",
                    Figures::writable);
            gauge(
                    "logkv.corrupt",
                    "files",
                    "Files known to be corrupt",
                    stats -> stats.corruptFiles().size());
            counter("logkv.syncs", "syncs", "Log syncs (fsync)", Stats::syncs);
            counter(
                    "logkv.appended",
                    BaseUnits.BYTES,
                    "Bytes appended to the log",
                    stats -> stats.tree().appendedBytes());
            counter(
                    "logkv.flushed",
                    BaseUnits.BYTES,
                    "Bytes written by flushes",
                    stats -> stats.tree().flushedBytes());
            counter(
                    "logkv.merged",
                    BaseUnits.BYTES,
                    "Bytes written by compactions",
                    stats -> stats.tree().mergeWrittenBytes());
            counter(
                    "logkv.task.failures",
                    "failures",
                    "Failures of background tasks",
                    stats -> stats.tasks().stream().mapToLong(TaskStats::failures).sum());
            counter(
                    "logkv.writes.refused",
                    "writes",
                    "Writes rejected because the disk is full or stalled",
                    Stats::refusedWrites);
            return meters;
        }

        /**
         * Registers the block cache and disk read meters. Stores that share a block cache report
         * the same values.
         */
        private void cache() {
            counter(
                    "logkv.cache.hits",
                    null,
                    "Reads that the block cache has served",
                    stats -> stats.cache().hits());
            counter(
                    "logkv.cache.misses",
                    null,
                    "Reads that the block cache has not served",
                    stats -> stats.cache().misses());
            gauge(
                    "logkv.cache",
                    BaseUnits.BYTES,
                    "Memory used by the block cache",
                    stats -> stats.cache().bytes());
            gauge(
                    "logkv.cache.max",
                    BaseUnits.BYTES,
                    "Capacity of the block cache",
                    stats -> stats.cache().capacityBytes());
            gauge(
                    "logkv.disk.reads.active",
                    null,
                    "Disk reads in flight",
                    stats -> stats.cache().diskReadsInFlight());
            latency("logkv.disk.reads", "Latency of disk reads for misses", Sample::diskReads);
        }

        private void latency(String name, String description, Function<Sample, Latency> latency) {
            add(
                    FunctionTimer.builder(
                                    name,
                                    figures,
                                    ignored -> latency.apply(figures.latest()).count(),
                                    ignored -> latency.apply(figures.latest()).totalNanos(),
                                    TimeUnit.NANOSECONDS)
                            .description(description)
                            .tags(tags)
                            .register(registry));
            for (double phi : PERCENTILES) {
                add(
                        TimeGauge.builder(
                                        name + ".percentile",
                                        figures,
                                        TimeUnit.NANOSECONDS,
                                        ignored -> figures.recent(latency, phi * 100))
                                .description("Latency percentile over the last one to two minutes")
                                .tags(tags)
                                .tag("phi", Double.toString(phi))
                                .register(registry));
            }
        }

        private void stalls(Cause cause) {
            Function<Figures, Stalls> stalls = from -> from.latest().latencies().stalls(cause);
            add(
                    FunctionTimer.builder(
                                    "logkv.stalls",
                                    figures,
                                    ignored -> stalls.apply(figures).count(),
                                    ignored -> stalls.apply(figures).totalNanos(),
                                    TimeUnit.NANOSECONDS)
                            .description("Write stalls and other waits of writers, by cause")
                            .tags(tags)
                            .tag("cause", cause.name().toLowerCase(Locale.ROOT))
                            .register(registry));
        }

        private void gauge(
                String name,
                @Nullable String unit,
                String description,
                ToDoubleFunction<Stats> value) {
            liveGauge(name, unit, description, from -> from.present(value));
        }

        private void liveGauge(
                String name,
                @Nullable String unit,
                String description,
                ToDoubleFunction<Figures> value) {
            add(
                    Gauge.builder(name, figures, ignored -> value.applyAsDouble(figures))
                            .baseUnit(unit)
                            .description(description)
                            .tags(tags)
                            .register(registry));
        }

        private void counter(
                String name,
                @Nullable String unit,
                String description,
                ToDoubleFunction<Stats> value) {
            add(
                    FunctionCounter.builder(
                                    name, figures, ignored -> value.applyAsDouble(figures.stats()))
                            .baseUnit(unit)
                            .description(description)
                            .tags(tags)
                            .register(registry));
        }

        private void add(Meter meter) {
            meters.add(meter);
        }
    }

    private static double runs(Stats stats) {
        return stats.tree().levels().stream().mapToInt(LevelStats::runs).sum();
    }
}
