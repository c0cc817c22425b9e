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

/** Reads every file of a store and checks it. */
@Command(
        name = "verify",
        header = "Read and check every file of a store.",
        description = {
            "Checks all checksums, the order of the operations, and that manifest, tables and log"
                    + " fit together. Changes nothing. The store must not be open. To find out"
                    + " whether it is, verify opens the file LOCK for writing.",
            "Prints a line for each damaged part: the file, the offset and, if known, how many"
                    + " operations cannot be read and on which keys. The exit code is then 3. Lines"
                    + " that begin with 'note' are not about damage, but for example about an"
                    + " incomplete write that a crash left, or a file that the next open deletes.",
            "'logkv repair' copies the undamaged data into a new store."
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
                        context.streams(), "verify", progress -> LogKV.verify(directory, progress));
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
                                        ? "sound"
                                        : "damaged (problems: %s)"
                                                .formatted(Humanize.count(found.problems().size())),
                                Humanize.count(found.files()),
                                Humanize.bytes(found.bytes()),
                                Humanize.count(found.operations())));
    }
}
