package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.workload.Jvm;
import dev.logkv.benchmarks.workload.Trades;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Measures one build in all {@link Parts}, each in a JVM of its own, and writes one report. */
@Command(
        name = "record",
        showDefaultValues = true,
        description = "The record that docs/benchmarks.md cites. Takes over an hour.")
public final class RecordCommand implements Callable<Integer> {

    /** A part that takes this multiple of its estimate, and the margin, counts as hung. */
    private static final int TIMEOUT_FACTOR = 4;

    private static final Duration TIMEOUT_MARGIN = Duration.ofMinutes(5);

    private final Class<?> main;

    @Spec private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIRECTORY",
            description = "Receives the record. One that is already there is continued.")
    private Path path;

    @Parameters(
            index = "1..*",
            paramLabel = "PART",
            completionCandidates = PartNames.class,
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description =
                    "Parts to run or repeat: ${COMPLETION-CANDIDATES}. Default: the missing, failed and disturbed ones.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--trial",
            description = "Runs every part at a tiny scale, in a few minutes, to test the setup.")
    private boolean trial;

    @Option(
            names = "--trades",
            paramLabel = "FILE",
            description = "Real trades for the compressible data, as in that subcommand.")
    private @Nullable Path trades;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Where the temporary stores are created.")
    private Path stores = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    /** The names of the parts, for the help. */
    static final class PartNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Parts.ALL.stream().map(Part::name).iterator();
        }
    }

    /** Creates the command; the argument is the entry point that runs a part's command line. */
    public RecordCommand(Class<?> main) {
        this.main = main;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Part> named = names.stream().map(Parts::named).toList();
        if (trades != null) {
            Trades.read(trades);
        }
        var directory = new RecordDirectory(path);
        Optional<Setup> stored = directory.setup();
        String commit = stored.isPresent() ? stored.get().commit() : Checkout.commit();
        Setup setup =
                Setup.here(
                        commit,
                        trial,
                        trades == null ? "" : trades.toString(),
                        Files.createDirectories(stores));
        requireBuild(commit);
        directory.open(setup);
        var recorder =
                new Recorder(directory, setup, probe(), CpuTicks::now, spec.commandLine().getOut());
        boolean succeeded =
                recorder.run(
                        named,
                        (part, arguments, output) -> {
                            requireBuild(commit);
                            return launch(part, arguments, output);
                        });
        return succeeded ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /**
     * Checked before every part, because the launcher rebuilds the server when a source changes.
     */
    private void requireBuild(String commit) throws IOException, InterruptedException {
        List<String> changes = trial ? List.of() : Checkout.changesSince(commit, path);
        if (!changes.isEmpty()) {
            throw new IllegalArgumentException(
                    ("a record is of one commit, but the checkout differs from %s in %s; commit the"
                                    + " changes and use a new directory, or check out that commit")
                            .formatted(commit, changes.stream().limit(5).toList()));
        }
    }

    /** Probes for all parts, because the report also says why the unselected ones are missing. */
    private static Map<Requirement, String> probe() throws InterruptedException {
        var available = new EnumMap<Requirement, String>(Requirement.class);
        for (Requirement need : Requirement.values()) {
            need.probe().ifPresent(version -> available.put(need, version));
        }
        return available;
    }

    private int launch(Part part, List<String> arguments, Path output)
            throws IOException, InterruptedException {
        var command =
                new ArrayList<>(
                        Jvm.command(List.of("-XX:+UseSerialGC"), main, arguments.toArray()));
        command.addAll(List.of("--directory", stores.toString(), "--output", output.toString()));
        return Programs.run(
                command, TIMEOUT_MARGIN.plusSeconds((long) TIMEOUT_FACTOR * part.seconds()));
    }
}
