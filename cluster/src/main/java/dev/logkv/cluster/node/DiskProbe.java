package dev.logkv.cluster.node;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Report;
import dev.logkv.server.spi.Shortage;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Writes and fsyncs a small file on a thread of its own, so that a slow or hung disk is noticed
 * without other writes. It does so every second, or every 15 seconds on an idle node. The file
 * tells {@code logkv backup} how current the replicas are. Format: docs/format/cluster.md.
 * Thread-safe.
 */
final class DiskProbe implements AutoCloseable {
    private static final long CLOSE_SECONDS_MAX = 5;
    private static final long SLOW_NANOS =
            TimeUnit.MILLISECONDS.toNanos(Topology.Member.SLOW_FSYNC_MILLIS);

    /**
     * The extra delay between probes on an idle node. Probing must continue there, because {@code
     * logkv backup} warns that the node may have stopped once the file is 20 seconds old.
     */
    private static final Duration IDLE_DELAY = Duration.ofSeconds(14);

    private final Path file;
    private final ClusterView view;
    private final NodeClock clock;
    private final Problems problems;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("logkv-cluster-disk").daemon().factory());
    private volatile long usableBytes;

    DiskProbe(NodeDirectory directory, ClusterView view, NodeClock clock) {
        this.view = view;
        this.clock = clock;
        file = NodeDirectory.progressFile(directory.root());
        problems = new Problems(clock);
        usableBytes = directory.node().toFile().getUsableSpace();
    }

    /** Implements {@link dev.logkv.server.spi.ReplicaReader#lastCurrent}. */
    static Optional<Instant> lastCurrent(Path root, int shard) throws IOException {
        return Pattern.compile("(?m)^ *" + shard + " +([1-9]\\d{0,14})$")
                .matcher(
                        Files.readString(
                                NodeDirectory.progressFile(root), StandardCharsets.ISO_8859_1))
                .results()
                .findFirst()
                .map(line -> Instant.ofEpochMilli(Long.parseLong(line.group(1))));
    }

    void start() {
        Runnable probe = Shortage.periodic("probe the disk", this::probe);
        var _ = thread.scheduleWithFixedDelay(probe, 0, 1, TimeUnit.SECONDS);
    }

    /** Returns the free space as of the last probe, without touching the disk. */
    long usableBytes() {
        return usableBytes;
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            var _ = thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Writes and fsyncs the file, and records the latency and the free space. The file is
     * overwritten in place, which usually works even on a full disk. A write that fails only
     * because the disk is full does not count as a disk failure.
     */
    private void probe() {
        byte[] content = content().getBytes(StandardCharsets.US_ASCII);
        boolean hasFailed = false;
        long startNanos = clock.nanos();
        view.fsyncs().begin();
        try (var out =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            out.write(ByteBuffer.wrap(content));
            out.truncate(content.length).force(false);
        } catch (IOException e) {
            hasFailed = true;
            problems.warn("cannot write " + file + ": " + Problems.rootMessage(e));
        } finally {
            usableBytes = file.resolveSibling(".").toFile().getUsableSpace();
            view.fsyncs()
                    .end(
                            hasFailed
                                    && (usableBytes > 0
                                            || !Files.isWritable(file.resolveSibling("."))));
        }
        // After a failed or slow probe, end the idle state so that the next probe follows soon. It
        // takes several probes to classify a disk as slow.
        if (hasFailed || clock.nanos() - startNanos >= SLOW_NANOS) {
            view.activity().record();
        }
        view.activity().awaitWhileIdle(IDLE_DELAY);
    }

    /**
     * Returns the file's text: for each local replica, its shard and when it was last up to date.
     */
    private String content() {
        Report own = view.reports().last(view.id());
        var text = new StringBuilder();
        for (Report.Copy copy : own == null ? List.<Report.Copy>of() : own.copies()) {
            OptionalLong behind = view.tracker().behindMillis(view.id(), copy.shard());
            long millis = behind.isPresent() ? clock.millis() - behind.getAsLong() : 0;
            text.append(String.format(Locale.ROOT, "%3d %15d\n", copy.shard(), millis));
        }
        return text.append('\n').toString();
    }
}
