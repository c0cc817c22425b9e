package dev.logkv.cli.admin;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.engine.tool.EngineTools;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code dump} command: prints a file of a store in readable form. */
@Command(
        name = "dump",
        header = "Print a file of a store in readable form.",
        description = {
            "Changes nothing. The store may be open.",
            "NUMBER.log is a segment of the write-ahead log. NUMBER.values is a value"
                    + " segment with relocated large values. NUMBER.table is a sorted table"
                    + " (SSTable). NUMBER.manifest lists the tables of the store; the one with"
                    + " the highest number is current. NAME.hold pins log segments for a"
                    + " consumer. In a backup directory, each file that ends in .backup lists the"
                    + " files of one backup. A copy of a file may have any name.",
            "The last lines report where the records end, and why. For a table, they"
                    + " confirm that every part is intact."
        },
        footer = {
            "",
            "Examples:",
            "  logkv dump data/000000000001.log | less",
            "  logkv dump data/000000000002.manifest"
        })
public final class DumpCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;

    @Parameters(index = "0", paramLabel = "FILE", description = "File to print.")
    private Path file;

    @Override
    public Integer call() throws IOException {
        if (Files.isDirectory(file)) {
            throw CommandFailure.badInput(file + " is a directory" + advice());
        }
        boolean isUnknown = !Files.exists(file) && !Files.notExists(file); // no permission to check
        if (!Files.isRegularFile(file) && !isUnknown) {
            throw CommandFailure.badInput("there is no file " + file);
        }
        try (var out = new OutputStreamWriter(context.streams().out(), StandardCharsets.UTF_8)) {
            if (!EngineTools.dump(file, out)) {
                throw CommandFailure.badInput(
                        file
                                + " is not a segment, table, manifest or hold of"
                                + " a store, judging by its name and first"
                                + " bytes");
            }
        }
        return ExitCodes.OK;
    }

    /** Suggests a file of the directory to dump, preferring the newest segment. */
    private String advice() throws IOException {
        try (Stream<Path> files = Files.list(file)) {
            return files.filter(DumpCommand::isOfStore)
                    .max(Comparator.comparing(DumpCommand::isSegment).thenComparing(path -> path))
                    .map(example -> "; give one of its files, such as " + example)
                    .orElse(", and there is no store in it");
        }
    }

    private static boolean isOfStore(Path path) {
        return EngineTools.isStoreFile(path.getFileName().toString());
    }

    private static boolean isSegment(Path path) {
        return path.toString().endsWith(".log");
    }
}
