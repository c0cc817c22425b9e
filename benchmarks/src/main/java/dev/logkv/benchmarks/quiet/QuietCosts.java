package dev.logkv.benchmarks.quiet;

import dev.logkv.benchmarks.cluster.ClusterPart;
import dev.logkv.benchmarks.cluster.EtcdCluster;
import dev.logkv.benchmarks.cluster.Handovers;
import dev.logkv.benchmarks.cluster.LocalCluster;
import dev.logkv.benchmarks.server.Names;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerCommand;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * What a small, quiet store costs its machine: the library beside SQLite, the server beside Redis,
 * and a cluster's node beside etcd's. The stores of one table run at the same time.
 */
public final class QuietCosts extends ClusterPart {

    private static final List<Integer> RATES = List.of(1, 10, 100, 1_000);

    /** These writes make the log segments grow to their full size. */
    private static final int BURST = 200_000;

    /** The heap that the launcher chooses in a container of 1 GiB. */
    private static final List<String> SMALL_HEAP = List.of("env", "LOGKV_JAVA_OPTIONS=-Xmx256m");

    private enum Table {
        LIBRARY,
        SERVER,
        CLUSTER
    }

    @Option(names = "--only", paramLabel = "A,B", description = "library, server, cluster or all.")
    private String only = "all";

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Time before measuring.")
    private int warmUpSeconds = 30;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a table.")
    private int seconds = 60;

    @Option(names = "--redis-server", paramLabel = "PROGRAM", description = "Redis.")
    private String redisServer = "redis-server";

    private QuietCosts() {}

    /** Adds this benchmark to a command. */
    public static void addTo(CommandLine parent) {
        ServerCommand.add(
                parent,
                "quiet",
                new QuietCosts(),
                "Disk writes, start, memory and CPU time at low rates, beside SQLite, Redis and etcd.");
    }

    @Override
    public void validate() {
        tables();
        requireRange("--warm-up", warmUpSeconds, 0, 3_600);
        requireRange("--seconds", seconds, 1, 3_600);
    }

    @Override
    public String peerProgram(ServerKind kind) {
        return kind == ServerKind.REDIS ? redisServer : super.peerProgram(kind);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        note(sandbox.countDiskWrites());
        List<ServerKind> kinds =
                available(sandbox, List.of(ServerKind.LOGKV, ServerKind.REDIS, ServerKind.ETCD));
        for (Table table : tables()) {
            progress("starting: " + Names.of(table));
            List<QuietStore> stores =
                    switch (table) {
                        case LIBRARY -> libraries(sandbox);
                        case SERVER -> servers(sandbox, kinds);
                        case CLUSTER -> clusters(sandbox, kinds);
                    };
            List<QuietStore.Costs> costs =
                    QuietStore.measure(sandbox, stores, warmUpSeconds, seconds);
            stores.forEach(QuietStore::kill);
            costs.forEach(each -> keep(Names.of(table), each));
            page.table(rows(Names.of(table), costs));
        }
        page.paragraph(
                "A write has %s bytes of key and value. Figures are means for one process."
                        .formatted(TrickleProgram.ENTRY_BYTES));
    }

    private static List<QuietStore> libraries(Sandbox sandbox)
            throws IOException, InterruptedException {
        var stores = new ArrayList<QuietStore>();
        stores.add(library(sandbox, "LogKV", 0, 0));
        for (int rate : RATES) {
            stores.add(library(sandbox, "LogKV", rate, 0));
            stores.add(library(sandbox, "SQLite", rate, 0));
        }
        stores.add(library(sandbox, "LogKV", 10, BURST));
        return stores;
    }

    private static QuietStore library(Sandbox sandbox, String engine, int rate, int burst)
            throws IOException, InterruptedException {
        String load = rate == 0 ? "idle" : rate == 1 ? "1 write/s" : rate + " writes/s";
        String name = engine + ", " + load + (burst > 0 ? " after a burst" : "");
        String classPath = System.getProperty("java.class.path");
        return QuietStore.ofLibrary(sandbox, name, classPath, engine, rate, burst);
    }

    private List<QuietStore> servers(Sandbox sandbox, List<ServerKind> kinds)
            throws IOException, InterruptedException {
        var stores = new ArrayList<QuietStore>();
        for (ServerKind kind : kinds) {
            if (kind != ServerKind.ETCD) {
                Server idle = server(sandbox, kind, false, SMALL_HEAP);
                stores.add(QuietStore.ofServer(kind.title() + ", idle", idle));
                for (boolean sync : List.of(false, true)) {
                    Server server = server(sandbox, kind, sync, SMALL_HEAP);
                    String name = kind.title() + ", 1 write/s" + (sync ? ", synced" : "");
                    stores.add(QuietStore.ofServer(name, server).writingTo(server));
                }
            }
        }
        return stores;
    }

    /** LogKV's nodes start one after another, so their start is a third of the whole. */
    private List<QuietStore> clusters(Sandbox sandbox, List<ServerKind> kinds)
            throws IOException, InterruptedException {
        var stores = new ArrayList<QuietStore>();
        for (boolean writes : List.of(false, true)) {
            String load = writes ? ", 1 write/s" : ", idle";
            long began = System.nanoTime();
            LocalCluster cluster = found(sandbox, 1);
            QuietStore nodes =
                    QuietStore.of(
                            "LogKV" + load,
                            cluster.nodes(),
                            secondsSince(began) / REPLICAS,
                            QuietStore.NO_CLIENT);
            stores.add(writes ? nodes.writingTo(cluster.leader(0)) : nodes);
            if (kinds.contains(ServerKind.ETCD)) {
                began = System.nanoTime();
                Handovers.Group etcd = EtcdCluster.start(this, sandbox).writer(Long.BYTES);
                QuietStore.Tick tick = writes ? _ -> etcd.write() : QuietStore.NO_CLIENT;
                stores.add(QuietStore.of("etcd" + load, etcd.nodes(), secondsSince(began), tick));
            }
        }
        return stores;
    }

    private static List<List<String>> rows(String title, List<QuietStore.Costs> costs) {
        var rows = new ArrayList<List<String>>();
        rows.add(
                List.of(
                        title,
                        "disk, KiB/s",
                        "in the median second",
                        "start, s",
                        "resident, MiB",
                        "CPU, ms/s"));
        for (QuietStore.Costs each : costs) {
            rows.add(
                    List.of(
                            each.name(),
                            counted(each.diskKibPerSecond()),
                            counted(each.medianDiskKibPerSecond()),
                            Figures.number(each.startSeconds()),
                            Figures.number(each.residentMib()),
                            Figures.number(each.cpuMillisPerSecond())));
        }
        return rows;
    }

    private static String counted(double kib) {
        return Double.isNaN(kib) ? "-" : Figures.number(kib);
    }

    private List<Table> tables() {
        return Names.select("table", only, List.of(Table.values()));
    }
}
