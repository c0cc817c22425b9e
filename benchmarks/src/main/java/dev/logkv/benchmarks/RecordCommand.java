package dev.logkv.benchmarks;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Produces the reports that are stored under {@code docs/benchmarks}. */
@Command(
        name = "record",
        description = "The reports that docs/benchmarks.md cites, one round each. Takes hours.",
        customSynopsis = "benchmarks/run.sh record DIRECTORY [PART...] [OPTIONS]")
final class RecordCommand implements Callable<Integer> {

    static final List<Preset> PARTS =
            List.of(
                    Preset.of(
                            "small",
                            "",
                            "--seconds 5 --warm-up 3 --workloads "
                                    + "sequential,points,ycsb,batches,synced,deletes"),
                    Preset.of(
                            "sustained",
                            "",
                            "--engines logkv --seconds 60 --rest 70 --workloads sustained"),
                    Preset.of(
                            "beside",
                            "",
                            "--engines logkv,rocksdb --seconds 60 --sustained 120 --rest 70"
                                    + " --workloads sustained"),
                    Preset.of(
                            "larger",
                            "",
                            "--engines logkv,rocksdb --seconds 60 --workloads larger"),
                    // The other engines would take many times as long.
                    Preset.of(
                            "values",
                            "",
                            "--engines logkv,rocksdb,rocksdb-blob,lmdb,leveldb --seconds 5"
                                    + " --warm-up 3 --workloads"
                                    + " values-1k,values-4k,values-64k,reopen,memory"));

    @Spec private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIRECTORY",
            description = "Receives one subdirectory per part.")
    private Path directory;

    @Parameters(
            index = "1..*",
            paramLabel = "PART",
            description =
                    "small, sustained, beside, larger (needs root) or values; default: all."
                            + " Options after the parts apply to each of them.")
    private List<String> words = new ArrayList<>();

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    @Override
    public Integer call() {
        List<Preset> parts =
                words.stream()
                        .takeWhile(word -> !word.startsWith("--"))
                        .map(RecordCommand::part)
                        .toList();
        CommandLine parent = spec.commandLine();
        int exit = ExitCode.OK;
        for (Preset part : parts.isEmpty() ? PARTS : parts) {
            var arguments = new ArrayList<>(words.subList(parts.size(), words.size()));
            arguments.addAll(List.of("--output", directory.resolve(part.name()).toString()));
            exit =
                    Math.max(
                            exit,
                            part.command()
                                    .setOut(parent.getOut())
                                    .setErr(parent.getErr())
                                    .setParameterExceptionHandler(
                                            parent.getParameterExceptionHandler())
                                    .setExecutionExceptionHandler(
                                            parent.getExecutionExceptionHandler())
                                    .execute(arguments.toArray(String[]::new)));
        }
        return exit;
    }

    private static Preset part(String name) {
        return PARTS.stream()
                .filter(part -> part.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "unknown part %s; must be one of %s"
                                                .formatted(
                                                        name,
                                                        PARTS.stream()
                                                                .map(Preset::name)
                                                                .toList())));
    }
}
