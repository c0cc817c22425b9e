package dev.logkv.cli.backup;

import dev.logkv.Checkpoint;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreDirectory;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code checkpoint} command: creates a consistent copy of a store. */
@Command(
        name = "checkpoint",
        header = "Create a consistent copy of a store in a new directory.",
        description = {
            "On the same file system this is fast and takes little space, because all"
                    + " files except the log are hard-linked. The checkpoint is an independent"
                    + " store: changes to either store do not affect the other.",
            "The store may be open in another process, which can keep writing."
        },
        footer = {"", "Examples:", "  logkv checkpoint data copies/monday"})
public final class CheckpointCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;
    @Mixin private QuietArgument quiet;

    @Parameters(
            index = "1",
            paramLabel = "TARGET",
            description = "Directory for the checkpoint, new or empty.")
    private Path target;

    @Override
    public Integer call() {
        NodeLayout.checkWritable(target);
        try (Stores.Session session = store.openToRead()) {
            Checkpoint made = session.db().checkpoint(target);
            if (!quiet.isSet()) {
                context.streams().out().line(words(made));
            }
        }
        context.streams().out().flush();
        return ExitCodes.OK;
    }

    private static String words(Checkpoint made) {
        return "copied to %s in %s: %s hard-linked, %s copied"
                .formatted(
                        made.directory(),
                        Humanize.time(made.duration().toNanos()),
                        Humanize.bytes(made.linkedBytes()),
                        Humanize.bytes(made.copiedBytes()));
    }
}
