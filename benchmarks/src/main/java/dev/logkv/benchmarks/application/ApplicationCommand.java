package dev.logkv.benchmarks.application;

import dev.logkv.benchmarks.server.Part;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.suite.Places;
import dev.logkv.benchmarks.workload.Disk;
import dev.logkv.benchmarks.workload.Samples;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code application} subcommand. The stores take turns, each round in a new JVM. */
@Command(
        name = "application",
        description = "A whole application from a cold start, beside RocksDB.",
        footer =
                """

                The program imitates a blockchain's node. With 10,000 blocks, it first writes 200,000 accounts of
                70 bytes and 50,000 tree nodes of 400 bytes, with keys of 32 bytes. Each block takes a snapshot,
                of which the last 512 stay open, and reads 200 accounts. It commits 100 accounts, 300 nodes and a
                body of 60 KB in one transaction, without an fsync. Of these reads and writes, 45 %% go to 256 hot
                keys of each kind. Five floor lookups follow, and on the oldest snapshot 20 gets of hot keys and
                five scans of 50 entries. Every read is checked, and after a reopen every entry.

                Stores:
                  logkv         default options, without the background sync
                  rocksdb       as its tuning guide advises: a large cache, no compression, bodies in blob files
                  rocksdb-besu  as the Ethereum client Besu sets it up: LZ4, 32 KiB blocks, bodies in blob files\
                """,
        showDefaultValues = true,
        sortOptions = false)
public final class ApplicationCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private record Sample(double seconds, double cpuSeconds, double diskMegabytes) {}

    @Spec private CommandSpec spec;

    @Option(names = "--stores", split = ",", paramLabel = "NAME", description = "See below.")
    private List<String> stores = List.of("logkv", "rocksdb", "rocksdb-besu");

    @Option(names = "--blocks", paramLabel = "N", description = "Blocks to import.")
    private int blocks = 10_000;

    @Option(names = "--rounds", paramLabel = "N", description = "Runs of each store.")
    private int rounds = 3;

    @Mixin private Places places = new Places();

    private final Map<String, List<Sample>> samples = new LinkedHashMap<>();

    @Override
    public Integer call() throws InterruptedException {
        Part.requireRange("--blocks", blocks, 1, 100_000);
        Part.requireRange("--rounds", rounds, 1, 1_000);
        stores.forEach(ApplicationRun::kind);
        try (var sandbox = Sandbox.create(places.directory(), TIMEOUT)) {
            for (int round = 0; round < rounds; round++) {
                for (String store : round % 2 == 0 ? stores : stores.reversed()) {
                    samples.computeIfAbsent(store, _ -> new ArrayList<>()).add(run(sandbox, store));
                }
            }
            String summary = table();
            spec.commandLine().getOut().println(summary);
            places.write("application", summary, Map.of("blocks", blocks, "samples", samples));
            return ExitCode.OK;
        } catch (IOException e) {
            spec.commandLine().getErr().println("FAILED: " + e.getMessage());
            return ExitCode.SOFTWARE;
        }
    }

    private Sample run(Sandbox sandbox, String store) throws IOException, InterruptedException {
        Path directory = sandbox.newDirectory();
        Disk.sync(directory); // so that this run does not wait for the previous one's writeback
        List<String> command =
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx2g",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ApplicationRun.class.getName(),
                        store,
                        directory.toString(),
                        Integer.toString(blocks));
        String output = sandbox.run(command, TIMEOUT);
        Trees.delete(directory);
        String[] words =
                output.lines()
                        .filter(line -> line.startsWith(ApplicationRun.RESULT))
                        .findFirst()
                        .orElseThrow(() -> new IOException(store + " has no result: " + output))
                        .split(" ", -1);
        return new Sample(
                Double.parseDouble(words[1]) / 1e9,
                Double.parseDouble(words[2]) / 1e9,
                Double.parseDouble(words[3]) / 1e6);
    }

    private String table() {
        var header = new ArrayList<>(List.of("median (range)"));
        header.addAll(stores);
        stores.stream().skip(1).forEach(peer -> header.add(peer + " / " + stores.getFirst()));
        var page = new Markdown();
        page.table(
                List.of(
                        header,
                        row("elapsed s", Sample::seconds),
                        row("the process's CPU s", Sample::cpuSeconds),
                        row("disk MB", Sample::diskMegabytes)));
        return page.toString();
    }

    private List<String> row(String metric, Function<Sample, Double> figure) {
        var row = new ArrayList<>(List.of(metric));
        var medians = new ArrayList<Double>();
        for (List<Sample> ofStore : samples.values()) {
            List<Double> values = ofStore.stream().map(figure).toList();
            medians.add(Samples.median(values));
            row.add(Figures.spread(medians.getLast(), values));
        }
        medians.stream()
                .skip(1)
                .forEach(peer -> row.add(Figures.speedUp(peer / medians.getFirst())));
        return row;
    }
}
