package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.quiet.QuietStore;
import dev.logkv.benchmarks.quiet.QuietStore.Costs;
import dev.logkv.benchmarks.server.Ports;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.benchmarks.server.ServerKind;
import dev.logkv.benchmarks.suite.Figures;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The workload {@code quiet}: a library and a server with a trickle of writes, and an idle node, of
 * both builds at the same time. One short run cannot resolve small differences, so each cost has a
 * wide tolerance. That is enough to notice a folio for each write, or a new polling thread.
 *
 * @param rows one for each cost of each store
 */
record QuietCheck(List<Row> rows) {

    private static final int WARM_UP_SECONDS = 2;
    private static final int SECONDS = 10;
    private static final int LIBRARY_RATE = 10;

    /** More KiB a second at the disk are a loss, whatever the base writes. */
    private static final double DISK_KIB_MAX = 32;

    /** A cost is a loss if it exceeds the base's times a factor, plus a margin. */
    enum Cost {
        DISK("disk, KiB/s", 1.5, 16),
        START("start, s", 1.5, 0.3),
        RESIDENT("resident, MiB", 1.15, 5),
        /** Without the JIT compiler, whose late compilations fall into the check at random. */
        CPU("CPU, ms/s", 2, 15);

        private final String title;
        private final double factor;
        private final double margin;

        Cost(String title, double factor, double margin) {
            this.title = title;
            this.factor = factor;
            this.margin = margin;
        }

        double of(Costs costs) {
            return switch (this) {
                case DISK -> costs.diskKibPerSecond();
                case START -> costs.startSeconds();
                case RESIDENT -> costs.residentMib();
                case CPU -> costs.cpuMillisPerSecond() - costs.compilerMillisPerSecond();
            };
        }
    }

    /** One cost of one store, in both builds. */
    record Row(String store, Cost cost, double checkout, double base) {

        boolean isLoss() {
            return checkout > base * cost.factor + cost.margin
                    || (cost == Cost.DISK && checkout > DISK_KIB_MAX);
        }

        String title() {
            return store + ", " + cost.title;
        }
    }

    /** Measures both builds, and measures again to confirm a loss. */
    static QuietCheck run(Sandbox sandbox, Path checkout, Path base)
            throws IOException, InterruptedException {
        QuietCheck first = measure(sandbox, checkout, base);
        if (first.losses().isEmpty()) {
            return first;
        }
        List<Row> again = measure(sandbox, checkout, base).rows;
        var rows = new ArrayList<Row>();
        for (Row row : first.rows) {
            rows.add(row.isLoss() ? again.get(rows.size()) : row);
        }
        return new QuietCheck(rows);
    }

    List<String> losses() {
        return rows.stream().filter(Row::isLoss).map(Row::title).toList();
    }

    /** Returns Markdown whose columns are aligned for a terminal, or nothing without rows. */
    String text() {
        if (rows.isEmpty()) {
            return "";
        }
        var text = new StringBuilder(line("quiet", "checkout", "base", "verdict"));
        text.append(line("", "", "", "").replace(' ', '-'));
        for (Row row : rows) {
            text.append(
                    line(
                            row.title(),
                            Figures.number(row.checkout),
                            Figures.number(row.base),
                            row.isLoss() ? "LOSS" : "ok"));
        }
        return text.append('\n').toString();
    }

    private static QuietCheck measure(Sandbox sandbox, Path checkout, Path base)
            throws IOException, InterruptedException {
        List<QuietStore> stores = new ArrayList<>(start(sandbox, checkout));
        int count = stores.size();
        stores.addAll(start(sandbox, base));
        List<Costs> costs = QuietStore.measure(sandbox, stores, WARM_UP_SECONDS, SECONDS);
        stores.forEach(QuietStore::kill);
        var rows = new ArrayList<Row>();
        for (int i = 0; i < count; i++) {
            for (Cost cost : Cost.values()) {
                Costs own = costs.get(i);
                if (!Double.isNaN(cost.of(own))) {
                    rows.add(
                            new Row(own.name(), cost, cost.of(own), cost.of(costs.get(count + i))));
                }
            }
        }
        return new QuietCheck(rows);
    }

    private static List<QuietStore> start(Sandbox sandbox, Path build)
            throws IOException, InterruptedException {
        String classPath =
                build.resolve(EngineInstance.JAR)
                        + File.pathSeparator
                        + System.getProperty("java.class.path");
        Server server = server(sandbox, build, "yes");
        // A node's warm-up would only lengthen this check.
        Server node = server(sandbox, build, "no");
        node.addArguments("--raft-port", Integer.toString(Ports.next()));
        return List.of(
                QuietStore.ofLibrary(sandbox, "library", classPath, "LogKV", LIBRARY_RATE, 0),
                QuietStore.ofServer("server", server).writingTo(server),
                QuietStore.ofServer("node", node, "--cluster-init"));
    }

    private static Server server(Sandbox sandbox, Path build, String warmUp) throws IOException {
        List<String> program =
                List.of(
                        "env",
                        "LOGKV_WARM_UP=" + warmUp,
                        "LOGKV_JAVA_OPTIONS=-Xmx256m",
                        build.resolve("logkv").toString());
        return Server.create(sandbox, ServerKind.LOGKV, program, false, Ports.next());
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, "| %-30s | %9s | %9s | %-9s |\n", cells);
    }
}
