package dev.logkv.cli.demo;

import dev.logkv.cli.cluster.ClusterStatus;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import dev.logkv.cli.console.WatchedWork;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.spi.Topology.Copy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes trades to three local nodes, kills the leader in the middle, and reads every acknowledged
 * write back from the new leader. Runs once.
 */
final class ClusterDemo {

    /** The default number of trades to write before the leader is killed, and again afterwards. */
    static final int USUAL_COUNT = 1_000;

    /** The maximum trade count, which is limited because all trades are kept in memory. */
    static final int COUNT_MAX = 100_000;

    private static final int WRITERS_MAX = 16;
    private static final int KEYS_PER_READ = 500;

    private final LocalCluster cluster;
    private final Streams streams;
    private final Style style;

    /** The latest acknowledged value of each key. */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    private final AtomicInteger written = new AtomicInteger();
    private final CompletableFuture<Long> killedNanos = new CompletableFuture<>();
    private final CompletableFuture<Long> resumedNanos = new CompletableFuture<>();
    private final AtomicReference<@Nullable Endpoint> killed = new AtomicReference<>();

    private ClusterDemo(LocalCluster cluster, Streams streams) {
        this.cluster = cluster;
        this.streams = streams;
        style = Style.of(streams);
    }

    /**
     * Runs the demo and returns the exit code.
     *
     * @param count the number of trades before the kill, and after it
     * @param cleanup registers an action that stops the nodes, for the caller to run during cleanup
     */
    static int run(
            Path directory, Feed feed, int count, Streams streams, Consumer<Runnable> cleanup) {
        try (var reporter = new InterruptReporter(streams, () -> "stopping the nodes");
                var cluster = new LocalCluster(directory, streams)) {
            cleanup.accept(cluster::close);
            var isGood = new AtomicBoolean();
            int exitCode =
                    reporter.run(
                            () -> isGood.set(new ClusterDemo(cluster, streams).run(feed, count)));
            return exitCode == ExitCodes.OK && !isGood.get() ? ExitCodes.ABSENT : exitCode;
        }
    }

    private boolean run(Feed feed, int count) {
        section("Start: three nodes on this machine, with one shard");
        long started = System.nanoTime();
        ClusterStatus status = cluster.start();
        var nodes = Table.aligningLeft(2);
        for (Copy copy : status.shards().getFirst().copies()) {
            nodes.row(
                    status.member(copy.member()).orElseThrow().address().forClients(),
                    ClusterStatus.label(copy.role()));
        }
        print(nodes.row("ready after", Humanize.time(System.nanoTime() - started)));

        section("Write: each trade and its symbol's price, fsynced by a majority before the reply");
        write(feed, count);

        section("Verify: read every acknowledged write from the new leader");
        boolean isGood;
        try (var client = new ClusterClient(cluster.running())) {
            isGood = verify(client);
        }
        streams.out().line("");
        streams.out()
                .line(
                        isGood
                                ? style.good(
                                        "Every acknowledged write survived the loss of the leader.")
                                : style.bad(
                                        "Acknowledged writes are missing or wrong; see above."));
        streams.out().flush();
        return isGood;
    }

    private void write(Feed feed, int count) {
        // Give all trades of a symbol to one writer, so that its latest price is well defined.
        Map<Integer, List<Trade>> shares =
                Stream.generate(feed::next)
                        .limit(2L * count)
                        .collect(
                                Collectors.groupingBy(trade ->
                                        feed.symbols().indexOf(trade.symbol()) % WRITERS_MAX));
        long started = System.nanoTime();
        CompletableFuture<?> writers =
                CompletableFuture.allOf(
                        shares.values().stream()
                                .map(trades ->
                                        CompletableFuture.runAsync(
                                                () -> write(trades, count),
                                                Thread.ofPlatform().daemon()::start))
                                .toArray(CompletableFuture<?>[]::new));
        await(CompletableFuture.anyOf(killedNanos, writers));
        print(
                Table.aligningLeft(2)
                        .row(
                                "acknowledged",
                                "%s trades from %s connections, %s"
                                        .formatted(
                                                Humanize.count(count),
                                                shares.size(),
                                                Humanize.rate(
                                                        count, killedNanos.join() - started))));

        section("kill -9: the leader is killed while the writers continue");
        await(writers);
        print(
                Table.aligningLeft(2)
                        .row("killed", String.valueOf(killed.get()))
                        .row(
                                "writes resumed after",
                                resumedNanos.isDone()
                                        ? Humanize.time(resumedNanos.join() - killedNanos.join())
                                        : "no writes were left")
                        .row(
                                "acknowledged",
                                Humanize.count(written.get() - count) + " more trades"));
    }

    /**
     * Writes one writer thread's trades. The thread that brings the total of all writers to {@code
     * count} kills the leader.
     */
    private void write(List<Trade> trades, int count) {
        try (var client = new ClusterClient(cluster.running())) {
            for (Trade trade : trades) {
                String key = "trade:" + new String(trade.key(), StandardCharsets.UTF_8);
                String value = new String(trade.value(), StandardCharsets.UTF_8);
                String priceKey = "price:" + trade.symbol();
                String price = trade.price().toPlainString();
                client.call(connection ->
                        String.valueOf(connection.call("MSET", key, value, priceKey, price)));
                acknowledged.putAll(Map.of(key, value, priceKey, price));
                Endpoint node = client.node();
                if (killedNanos.isDone() && !node.equals(killed.get())) {
                    resumedNanos.complete(System.nanoTime());
                }
                if (written.incrementAndGet() == count) {
                    killed.set(node);
                    killedNanos.complete(System.nanoTime());
                    cluster.kill(node);
                }
            }
        }
    }

    private void await(CompletableFuture<?> work) {
        try {
            WatchedWork.run(streams, "demo", work::join, () -> {});
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private boolean verify(ClusterClient client) {
        int lost = 0;
        int wrong = 0;
        for (List<String> keys :
                acknowledged.keySet().stream()
                        .gather(Gatherers.windowFixed(KEYS_PER_READ))
                        .toList()) {
            String[] command =
                    Stream.concat(Stream.of("MGET"), keys.stream()).toArray(String[]::new);
            List<@Nullable String> values =
                    client.call(connection -> connection.callForArray(command));
            for (int i = 0; i < keys.size(); i++) {
                String value = values.get(i);
                if (value == null) {
                    lost++;
                } else if (!value.equals(acknowledged.get(keys.get(i)))) {
                    wrong++;
                }
            }
        }
        print(
                Table.aligningLeft(1)
                        .header("leader", "acknowledged", "keys read", "lost", "wrong")
                        .row(
                                client.node().toString(),
                                Humanize.count(written.get()),
                                Humanize.count(acknowledged.size()),
                                Humanize.count(lost),
                                Humanize.count(wrong)));
        return lost + wrong == 0;
    }

    private void section(String title) {
        streams.out().line("");
        streams.out().line(style.bold(title));
        streams.out().flush();
    }

    private void print(Table table) {
        table.render(style).forEach(streams.out()::line);
        streams.out().flush();
    }
}
