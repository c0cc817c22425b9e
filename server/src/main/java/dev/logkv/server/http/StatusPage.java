package dev.logkv.server.http;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.server.control.Backups;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.control.server.InfoCommand;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.measure.Delay;
import dev.logkv.server.measure.Latencies;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.net.CertificateWatch;
import dev.logkv.server.node.SlowLog;
import dev.logkv.server.node.Ticker;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.Overlay;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data of the status page: samples the server into a {@link History}, and answers {@code
 * /status.json}. Both run on the HTTP thread, and never wait for the commands' event loop.
 */
final class StatusPage {

    private final Deployment deployment;
    private final Statistics statistics;
    private final SlowLog slowLog;
    private final Health health;
    private final CertificateWatch certificates;
    private final Latencies latencies;
    private final History history = new History();
    private final long startNanos = System.nanoTime();
    private volatile @Nullable LoopProbe probe;

    StatusPage(
            Deployment deployment,
            Statistics statistics,
            SlowLog slowLog,
            Health health,
            CertificateWatch certificates) {
        this.deployment = deployment;
        this.statistics = statistics;
        this.slowLog = slowLog;
        this.health = health;
        this.certificates = certificates;
        latencies = statistics.measureLatencies(System::nanoTime);
    }

    void start(ScheduledExecutorService httpLoop, Ticker ticker) {
        probe = new LoopProbe(slowLog, ticker, latencies.delays());
        ticker.observe(probe()::visit);
        var _ =
                httpLoop.scheduleWithFixedDelay(
                        Shortage.periodic("sample for the status page", this::sample),
                        0,
                        History.SAMPLE_SECONDS,
                        TimeUnit.SECONDS);
    }

    /**
     * Returns the current state and a range of the history.
     *
     * @param query a {@linkplain History.Range#parameter range}, or empty for the shortest
     */
    Page document(String query) {
        List<History.Range> ranges = List.of(History.Range.values());
        for (History.Range range : ranges) {
            if (query.isEmpty() || query.equals(range.parameter())) {
                return new Page(
                        HttpResponseStatus.OK, "application/json", StatusJson.of(status(range)));
            }
        }
        return Page.text(
                HttpResponseStatus.BAD_REQUEST,
                "the only parameter is one of "
                        + ranges.stream().map(History.Range::parameter).toList());
    }

    private void sample() {
        Map<Quantity, Double> values = Reading.of(deployment, statistics).quantities();
        double delay = probe().longestSeconds(Delay.EVENT_LOOP, History.SAMPLE_SECONDS);
        values.put(Quantity.LOOP_DELAY_SECONDS, delay);
        history.add(
                new Interval(
                        startNanos,
                        System.nanoTime(),
                        values,
                        latencies.requests().counts(),
                        latencies.commits().counts()));
    }

    private Status status(History.Range range) {
        Reading reading = Reading.of(deployment, statistics);
        Topology topology = reading.topology();
        var problems = new ArrayList<>(health.examine().all());
        long headroomBytes = headroomBytes();
        Interval minute = history.recent().orElse(null);
        Backups.Summary backup = deployment.backups().summary().orElse(null);
        List<String> warnings =
                Stream.of(
                                topology == null ? List.<String>of() : Warnings.ofCluster(topology),
                                certificates.warnings(),
                                backup == null ? List.<String>of() : backup.warnings(),
                                Warnings.ofStores(reading.stores(), headroomBytes),
                                Warnings.ofWaits(probe()),
                                minute == null ? List.<String>of() : Warnings.ofLastMinute(minute))
                        .flatMap(List::stream)
                        .toList();
        var server =
                new Status.Server(
                        InfoCommand.version(),
                        NetUtil.toSocketAddressString(deployment.address().get()),
                        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
                        deployment.durability() == Durability.SYNC,
                        countKeys(problems),
                        headroomBytes);
        return new Status(
                server,
                problems,
                warnings,
                reading,
                minute,
                range,
                history.points(range),
                probe().slowCommands(),
                deployment.compactions().status(),
                backup);
    }

    private long headroomBytes() {
        try {
            return Reading.ofEachStore(deployment.stores(), LogKV::headroomBytes).stream()
                    .min(Long::compare)
                    .orElse(Long.MAX_VALUE);
        } catch (LogKVException.Io _) {
            return Long.MAX_VALUE; // the health check reports it
        }
    }

    /**
     * Returns the number of keys in the stores. If a store is unreadable, adds the reason to {@code
     * problems} and returns -1.
     */
    private long countKeys(List<String> problems) {
        try {
            return Reading.ofEachStore(deployment.stores(), StatusPage::keysOf).stream()
                    .mapToLong(Long::longValue)
                    .sum();
        } catch (LogKVException e) {
            problems.add("the store cannot be read: " + e.getMessage());
            return -1;
        }
    }

    private static long keysOf(LogKV store) {
        var keyspace = new Keyspace(new Overlay(store, Long.MAX_VALUE), 0);
        return IntStream.range(0, Keyspace.DATABASES)
                .mapToLong(index -> keyspace.database(index).counts().keys())
                .sum();
    }

    LoopProbe probe() {
        return Objects.requireNonNull(probe);
    }
}
