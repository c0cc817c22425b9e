package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.suite.ReportFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.text.NumberFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What the benchmarks of servers share: options, the sandbox, the report and the exit code. */
public abstract class Part implements Callable<Integer> {

    public static final double MEBIBYTE = 1 << 20;

    /** The first call of the launcher in a checkout builds it. */
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(10);

    @Spec private CommandSpec spec;

    @Option(names = "--logkv", paramLabel = "PROGRAM", description = "LogKV's launcher.")
    private String logkv = "./logkv";

    @Option(
            names = "--first-port",
            paramLabel = "PORT",
            description = "The first of up to 40 consecutive loopback ports; 0 for any.")
    private int firstPort;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "Time limit of a start, a stop, a reply or a run of the load.")
    private int timeoutSeconds = 60;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Where the temporary stores are created.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--output", paramLabel = "DIR", description = "Receives the report.")
    private Path output = Path.of("benchmarks/target/report");

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    private final List<String> notes = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Map<String, List<Object>> samples = new LinkedHashMap<>();
    private int portsTaken;

    /** Throws {@link IllegalArgumentException} if an option is invalid. */
    public abstract void validate();

    public abstract String peerProgram(ServerKind kind);

    /** Measures, and adds the results to the page; also those obtained before a failure. */
    public abstract void measure(Sandbox sandbox, Markdown page)
            throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        requireRange("--first-port", firstPort, 0, 65_000);
        requireRange("--timeout", timeoutSeconds, 1, 86_400);
        validate();
        var page = new Markdown();

        try (var sandbox = Sandbox.create(directory, Duration.ofSeconds(timeoutSeconds))) {
            measure(sandbox, page);
        } catch (IOException e) {
            fail(spec.name(), e);
        }
        failures.forEach(page::paragraph);
        var setup = new Markdown();
        setup.section("Programs");
        setup.paragraph("* " + String.join("\n* ", notes));
        new ReportFiles(
                        spec.qualifiedName().substring(spec.root().name().length() + 1),
                        page.toString(),
                        setup.toString(),
                        Map.of("programs", notes, "failures", failures, "samples", samples))
                .write(output, directory);
        progress("\n" + page + "report: " + output.resolve(ReportFiles.REPORT));
        return failures.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /** Returns the servers whose programs run, and notes their versions or their absence. */
    public final List<ServerKind> available(Sandbox sandbox, List<ServerKind> kinds)
            throws IOException, InterruptedException {
        var available = new ArrayList<ServerKind>();
        for (ServerKind kind : kinds) {
            try {
                if (kind == ServerKind.LOGKV) {
                    // The launcher builds the server only for a command that needs it.
                    sandbox.run(List.of(logkv, "serve", "--help"), BUILD_TIMEOUT);
                }
                String version = sandbox.run(List.of(program(kind), "--version"), BUILD_TIMEOUT);
                notes.add(kind.title() + ": " + version.lines().findFirst().orElse(""));
                available.add(kind);
            } catch (IOException e) {
                if (kind == ServerKind.LOGKV) {
                    throw e;
                }
                notes.add(kind.title() + " was skipped: " + e.getMessage());
                progress(notes.getLast());
            }
        }
        if (available.isEmpty()) {
            throw new IllegalArgumentException("none of the selected servers is installed");
        }
        return available;
    }

    /** Returns a server that is not started yet; the prefix is put before its command line. */
    public final Server server(Sandbox sandbox, ServerKind kind, boolean sync, List<String> prefix)
            throws IOException {
        var program = new ArrayList<>(prefix);
        program.add(program(kind));
        return Server.create(sandbox, kind, program, sync, nextPort());
    }

    /** Returns a loopback port that is free now. */
    public final int nextPort() throws IOException {
        return firstPort == 0 ? Ports.next() : Ports.chosen(firstPort + portsTaken++);
    }

    /** Adds a line to the report's description of the setup. */
    public final void note(String line) {
        notes.add(line);
    }

    /** Adds one round's result to the raw results. */
    public final void keep(String name, Object sample) {
        samples.computeIfAbsent(name, _ -> new ArrayList<>()).add(sample);
    }

    public final void progress(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    /** Records a failure for the report and the exit code. */
    final void fail(String subject, IOException cause) {
        failures.add(
                "FAILED: "
                        + subject
                        + ": "
                        + Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        progress(failures.getLast());
    }

    public static void requireRange(String option, double value, double min, double max) {
        if (!(value >= min && value <= max)) {
            var format = NumberFormat.getInstance(Locale.ROOT);
            throw new IllegalArgumentException(
                    "%s is %s; must be between %s and %s"
                            .formatted(
                                    option,
                                    format.format(value),
                                    format.format(min),
                                    format.format(max)));
        }
    }

    /** Returns the distinct numbers of a comma-separated list. */
    public static List<Integer> numbers(String option, String list) {
        return sequence(option, list).stream().distinct().toList();
    }

    /** Like {@link #numbers}, but keeps repetitions. */
    public static List<Integer> sequence(String option, String list) {
        if (!list.matches("[1-9]\\d{0,3}(,[1-9]\\d{0,3})*")) {
            throw new IllegalArgumentException(
                    option + " is " + list + "; must be numbers between 1 and 9,999");
        }
        return Stream.of(list.split(",")).map(Integer::valueOf).toList();
    }

    public static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    public final String program(ServerKind kind) {
        return kind == ServerKind.LOGKV ? logkv : peerProgram(kind);
    }
}
