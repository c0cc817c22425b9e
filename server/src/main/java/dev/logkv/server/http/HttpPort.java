package dev.logkv.server.http;

import dev.logkv.server.control.Deployment;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.net.CertificateWatch;
import dev.logkv.server.net.EventLoops;
import dev.logkv.server.net.Listener;
import dev.logkv.server.net.Tls;
import dev.logkv.server.node.SlowLog;
import dev.logkv.server.node.Ticker;
import dev.logkv.server.spi.Cluster;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the status page, metrics and health checks over HTTP. It has its own event loop, so it
 * answers even while the command event loop is stuck.
 */
public final class HttpPort implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HttpPort.class.getName());

    private static final int CONNECTIONS_MAX = 64;
    private static final int REQUEST_LINE_BYTES_MAX = 4 << 10;

    /** The size limit of request headers, which fits the longest password in Base64. */
    private static final int HEADER_BYTES_MAX = 32 << 10;

    private final Supplier<Metrics> metricsFactory;
    private final Access access;
    private final Health health;
    private final StatusPage status;

    /** Maps each URL path to a function that builds the page from the query string. */
    private final Map<String, Function<String, Page>> pages;

    private final EventLoop loop = EventLoops.start("logkv-http");
    private final Listener listener;

    /** Created by the first scrape, because loading Micrometer would delay the server's start. */
    private volatile @Nullable Metrics metrics;

    /**
     * Binds the HTTP port. Must be called before the server starts running commands.
     *
     * @throws UncheckedIOException if that fails
     */
    public HttpPort(
            InetSocketAddress address,
            @Nullable Tls tls,
            CertificateWatch certificates,
            Access access,
            Deployment deployment,
            Statistics statistics,
            SlowLog slowLog) {
        this.access = access;
        Cluster cluster = deployment.cluster();
        metricsFactory =
                () ->
                        new Metrics(
                                deployment.stores(),
                                deployment.diskBound(),
                                deployment.backups(),
                                access.commands(),
                                statistics,
                                cluster,
                                certificates);
        health =
                new Health(
                        deployment.stores()::all,
                        () -> cluster == null ? null : cluster.topology(),
                        certificates::problems,
                        statistics.busyThreads(),
                        System::nanoTime);
        status = new StatusPage(deployment, statistics, slowLog, health, certificates);
        statistics.onProgress(health::beat);
        pages =
                Map.of(
                        "/",
                        _ -> Assets.index(),
                        "/status.json",
                        status::document,
                        "/health",
                        _ -> health.check(),
                        "/health/ready",
                        _ -> health.checkReady(),
                        "/health/leader",
                        health::checkLeader,
                        "/metrics",
                        _ -> scrape());
        try {
            listener = new Listener(loop, loop, address, tls, () -> CONNECTIONS_MAX, this::accept);
        } catch (RuntimeException | Error e) {
            EventLoops.stop(loop);
            throw e;
        }
    }

    /** See {@link Listener#listenAlso(InetAddress)}. */
    public void listenAlso(InetAddress other) {
        listener.listenAlso(other);
    }

    /** Starts to answer requests, and to watch the event loop that runs the commands. */
    public void start(ScheduledExecutorService commandLoop, Ticker ticker) {
        health.beat();
        var _ =
                commandLoop.scheduleWithFixedDelay(
                        health::beat, 0, Health.BEAT_SECONDS, TimeUnit.SECONDS);
        status.start(loop, ticker);
        listener.startAccepting();
    }

    public InetSocketAddress address() {
        return listener.address();
    }

    /** Makes the health check fail from now on. */
    public void markStopping() {
        health.markStopping();
    }

    @Override
    public void close() {
        EventLoops.stop(loop);
        Metrics used = metrics;
        if (used != null) {
            used.close();
        }
    }

    private void accept(Channel channel) {
        var limits =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX);
        channel.pipeline().addLast(new HttpServerCodec(limits), new Exchange(this::answer));
    }

    private Page answer(HttpRequest request) {
        Page refusal = access.refusal(request);
        String[] parts = request.uri().split("\\?", 2);
        String path = parts[0];
        if (refusal != null) {
            // While loading, answer 503 instead of 401. The container image's readiness check
            // treats 401 as success if it has no password.
            boolean isUnready =
                    refusal.status().equals(HttpResponseStatus.UNAUTHORIZED)
                            && path.equals("/health/ready")
                            && health.isLoading();
            return isUnready ? Health.loading() : refusal;
        }
        Function<String, Page> page = pages.getOrDefault(path, Assets.find(path));
        if (page == null) {
            return Page.text(
                    HttpResponseStatus.NOT_FOUND,
                    "the pages are " + String.join(", ", new TreeSet<>(pages.keySet())));
        }
        try {
            return page.apply(parts.length == 2 ? parts[1] : "");
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.WARNING, "cannot serve " + path, e);
            return Page.text(HttpResponseStatus.INTERNAL_SERVER_ERROR, e.toString());
        }
    }

    private Page scrape() {
        Metrics current = metrics;
        if (current == null) {
            current = metricsFactory.get();
            current.register(status.probe());
            metrics = current;
        }
        return current.scrape();
    }
}
