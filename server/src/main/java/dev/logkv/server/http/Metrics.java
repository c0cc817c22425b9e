package dev.logkv.server.http;

import static dev.logkv.server.measure.Delays.WINDOW_SECONDS;

import dev.logkv.LogKV;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.control.Backups;
import dev.logkv.server.measure.Delay;
import dev.logkv.server.measure.Histogram;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.net.CertificateWatch;
import dev.logkv.server.node.DiskBound;
import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.Cluster;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The metrics of the server, its stores and the JVM, for Prometheus. Not thread-safe. */
final class Metrics implements AutoCloseable {
    private static final String PREFIX = "logkv.server.";
    private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    // The bounds of the latency histogram: 33 microseconds to 69 seconds. Powers of two are exact.
    private static final long BOUND_NANOS_MIN = 1L << 15;
    private static final long BOUND_NANOS_MAX = 1L << 36;

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final Set<String> registered = new HashSet<>();
    private final @Nullable ClusterMetrics clusterMetrics;
    private final Stores stores;
    private final CommandTable commands;
    private final Statistics statistics;

    /** Null until a scrape finds the store of a standalone server. */
    private volatile @Nullable StoreMetrics storeMetrics;

    Metrics(
            Stores stores,
            DiskBound bound,
            Backups backups,
            CommandTable commands,
            Statistics statistics,
            @Nullable Cluster cluster,
            CertificateWatch certificates) {
        this.stores = stores;
        this.commands = commands;
        this.statistics = statistics;
        clusterMetrics = cluster == null ? null : new ClusterMetrics(registry, cluster);
        if (backups.summary().isPresent()) {
            register(backups);
        }
        collections.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        for (CertificateWatch.Watched port : certificates.watched()) {
            Gauge.builder(
                            PREFIX + "certificate_expiry_timestamp_seconds",
                            () -> port.expiry().getEpochSecond())
                    .description("When the certificate in use, or one of its issuers, expires")
                    .tag("role", port.role())
                    .register(registry);
        }
        for (Counter counter : Counter.values()) {
            String field = lowerCase(counter);
            // Drop the prefix, because Prometheus appends "_total" to a counter's name.
            count(
                    field.replaceFirst("^total_", ""),
                    help(field),
                    Tags.empty(),
                    s -> s.get(counter));
        }
        Gauge.builder(PREFIX + "max_disk_bytes", bound::bytesMax)
                .description(help("max_disk_bytes"))
                .register(registry);
        Gauge.builder(PREFIX + "max_disk_live_bytes", bound::liveBytes)
                .description(help("max_disk_live_bytes"))
                .register(registry);
        for (Statistics.Gauge gauge : Statistics.Gauge.values()) {
            Gauge.builder(PREFIX + lowerCase(gauge), statistics, s -> s.get(gauge))
                    .description(help(lowerCase(gauge)))
                    .register(registry);
        }
    }

    /** Adds the gauges of the longest waits. */
    void register(LoopProbe probe) {
        for (Delay cause : Delay.values()) {
            Gauge.builder(
                            PREFIX + "delay_seconds",
                            () -> probe.longestSeconds(cause, WINDOW_SECONDS))
                    .description("The longest wait of the last minute, even if it has not ended")
                    .tag("cause", lowerCase(cause))
                    .register(registry);
        }
    }

    Page scrape() {
        LogKV store = stores.standalone();
        if (storeMetrics == null && store != null) {
            storeMetrics = new StoreMetrics(registry, store, Tags.empty());
        }
        if (clusterMetrics != null) {
            clusterMetrics.update(stores.replicas());
        }
        // Register a command's or error's series on first use, since most would always be zero.
        for (Command command : commands.all()) {
            if (isUsed(command) && registered.add("command " + command.name())) {
                register(command);
            }
        }
        for (String code : statistics.errors().keySet()) {
            if (registered.add("error " + code)) {
                count(
                        "errors",
                        "Error replies by their code",
                        Tags.of("code", code),
                        s -> s.errors().getOrDefault(code, 0L));
            }
        }
        return new Page(
                HttpResponseStatus.OK, CONTENT_TYPE, registry.scrape() + requestLatencies());
    }

    @Override
    public void close() {
        if (storeMetrics != null) {
            storeMetrics.close();
        }
        if (clusterMetrics != null) {
            clusterMetrics.close();
        }
        collections.close();
        registry.close();
    }

    /** Writes the histogram itself, because Micrometer cannot export one that it does not fill. */
    private String requestLatencies() {
        long[] counts = Objects.requireNonNull(statistics.latencies()).requests().counts();
        var text = new StringBuilder("# HELP @ Latency of requests, with their waits\n");
        text.append("# TYPE @ histogram\n");
        for (long nanos = BOUND_NANOS_MIN; nanos <= BOUND_NANOS_MAX; nanos *= 2) {
            long count = Histogram.countBelow(counts, nanos);
            text.append("@_bucket{le=\"" + (double) nanos / 1e9 + "\"} " + count + "\n");
        }
        long total = LongStream.of(counts).sum();
        text.append("@_bucket{le=\"+Inf\"} " + total + "\n@_count " + total + "\n");
        text.append("@_sum " + Histogram.sum(counts) / 1e9 + "\n");
        return text.toString().replace("@", "logkv_server_request_seconds");
    }

    private boolean isUsed(Command command) {
        return statistics.get(command, CommandCounter.CALLS) > 0
                || statistics.get(command, CommandCounter.REJECTED_CALLS) > 0;
    }

    private void register(Backups backups) {
        Gauge.builder(
                        PREFIX + "backup_lag_seconds",
                        () -> backups.summary().orElseThrow().lagSeconds())
                .description(help("backup_lag_seconds"))
                .register(registry);
        Gauge.builder(
                        PREFIX + "backup_warnings",
                        () -> backups.summary().orElseThrow().warnings().size())
                .description("Above 0 while a backup fails or is far behind")
                .register(registry);
        count(
                "backup_uploaded_bytes",
                help("backup_uploaded_bytes"),
                Tags.empty(),
                _ -> (double) backups.summary().orElseThrow().uploadedBytes());
        count(
                "backup_failures",
                help("backup_failures"),
                Tags.empty(),
                _ -> (double) backups.summary().orElseThrow().failures());
    }

    private void register(Command command) {
        Tags tags = Tags.of("command", command.name());
        for (CommandCounter counter : CommandCounter.values()) {
            boolean isTime = counter == CommandCounter.NANOS;
            count(
                    "command_" + (isTime ? "seconds" : lowerCase(counter)),
                    help(isTime ? "usec of commandstats" : lowerCase(counter) + " of commandstats"),
                    tags,
                    s -> s.get(command, counter) / (isTime ? 1e9 : 1));
        }
    }

    private void count(String name, String help, Tags tags, ToDoubleFunction<Statistics> value) {
        FunctionCounter.builder(PREFIX + name, statistics, value)
                .description(help)
                .tags(tags)
                .register(registry);
    }

    private static String help(String field) {
        return "Corresponds to " + field + " in INFO";
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
