package dev.logkv.cli.admin;

import dev.logkv.LogKV;
import dev.logkv.Verification;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ProgressTask;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.option.StoreDirectory;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code verify} command: checks every file of a closed store. */
@Command(
        name = "verify",
        header = "Read and check every file of a store.",
        description = {
            "Verifies all checksums, the order of operations, and that manifest,"
                    + " tables and log are consistent. Changes nothing. The store must be"
                    + " closed; to check that, verify opens the file LOCK for writing.",
            "Prints one line per corrupt region: the file, the offset and, if known,"
                    + " the number of unreadable operations and their keys. The exit code is"
                    + " then 3. Lines that start with 'note' are not corruption: for example a"
                    + " torn write left by a crash, or a file that the next open deletes.",
            "'logkv repair' copies the intact data into a new store."
        },
        footer = {"", "Examples:", "  logkv verify data", "  logkv verify data --json"})
public final class VerifyCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        Path directory = store.existingDirectory();
        Verification found =
                ProgressTask.of(
                        context.streams(),
                        "verify",
                        false,
                        progress -> LogKV.verify(directory, progress));
        Output out = context.streams().out();
        if (json) {
            out.line(VerificationJson.of(found));
        } else {
            print(found, out);
        }
        out.flush();
        return found.isSound() ? ExitCodes.OK : ExitCodes.DAMAGE;
    }

    private static void print(Verification found, Output out) {
        found.notes().forEach(note -> out.line("note: " + note.message()));
        found.problems().forEach(problem -> out.line(problem.message()));
        out.line(
                "%s: %s files, %s, %s operations read"
                        .formatted(
                                found.isSound()
                                        ? "intact"
                                        : "corrupt (problems: %s)"
                                                .formatted(Humanize.count(found.problems().size())),
                                Humanize.count(found.files()),
                                Humanize.bytes(found.bytes()),
                                Humanize.count(found.operations())));
    }
}
