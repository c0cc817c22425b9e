package dev.logkv.cli.admin;

import dev.logkv.LogKV;
import dev.logkv.Repair;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.command.ProgressTask;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.option.StoreDirectory;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code repair} command: salvages the intact data of a corrupt store. */
@Command(
        name = "repair",
        header = "Salvage the intact data of a corrupt store into a new store.",
        description = {
            "The corrupt store must be closed, and is not modified. The new store is"
                    + " created in TARGET, a new or empty directory, and is usable once the"
                    + " command has finished.",
            "With --in-place, the new store replaces the corrupt one, whose directory"
                    + " is kept with the suffix '.damaged'. If the command is interrupted, run"
                    + " it again. A directory that cannot be renamed, such as a mount point,"
                    + " needs a TARGET.",
            "Prints one line per corrupt region: the file, the offset and, if known,"
                    + " the number of lost operations and their keys. If a newer value is lost,"
                    + " an older one may reappear. Lines that start with 'in doubt' explain why"
                    + " some data may be stale or wrong. If anything is lost or in doubt, the"
                    + " exit code is 3, but the new store is usable."
        },
        footer = {
            "",
            "Examples:",
            "  logkv verify data",
            "  logkv repair data repaired",
            "  logkv repair data --in-place"
        })
public final class RepairCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TARGET",
            description = "Directory for the new store, new or empty.")
    private @Nullable Path target;

    @Option(names = "--in-place", description = "Replace the corrupt store with the new one.")
    private boolean inPlace;

    @Override
    public Integer call() {
        Path made = target;
        if (inPlace == (made != null)) {
            throw CommandFailure.usage("repair needs either TARGET or --in-place");
        }
        // After an interrupted in-place repair, the directory may not exist.
        Path damaged = inPlace ? store.directory() : store.existingDirectory();
        NodeLayout.checkWritable(made == null ? damaged : made);
        Repair repair =
                ProgressTask.of(
                        context.streams(),
                        "repair",
                        false,
                        progress ->
                                made == null
                                        ? LogKV.repairInPlace(damaged, progress)
                                        : LogKV.repair(damaged, made, progress));
        return finish(repair, context.streams().out()) ? ExitCodes.OK : ExitCodes.DAMAGE;
    }

    /** Prints the losses, and returns whether there are none. */
    private static boolean finish(Repair repair, Output out) {
        repair.notes().forEach(note -> out.line("note: " + note));
        repair.losses().forEach(loss -> out.line(loss.message()));
        repair.doubts().forEach(doubt -> out.line("in doubt: " + doubt));
        out.flush();
        boolean isComplete = RedisKeyRepair.run(repair, out);
        out.line(
                "%s: %s operations in %s; the original files are in %s"
                        .formatted(
                                isComplete ? "repaired, nothing is lost" : "repaired",
                                Humanize.count(repair.operations()),
                                repair.store(),
                                repair.original()));
        out.flush();
        return isComplete;
    }
}
