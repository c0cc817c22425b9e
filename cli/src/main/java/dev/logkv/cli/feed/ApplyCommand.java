package dev.logkv.cli.feed;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.SyncArgument;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Keeps a store in step with another one. */
@Command(
        name = "apply",
        header = "Bring the changes of another store into this one.",
        description = {
            "Reads what 'logkv changes' prints. With each batch the store remembers its number, so a"
                    + " batch that comes again does nothing. If one is missing, nothing more is"
                    + " stored, and the exit code is 5.",
            "What 'logkv changes' prints first without --from replaces everything in this store."
                    + " If the input ends inside that part, or inside a bulk load, the copy is"
                    + " incomplete and the exit code is 5.",
            "Also reads what 'logkv export --all' writes, into a new or empty store."
        },
        footer = {
            "",
            "Examples:",
            "  logkv apply new all.jsonl",
            "  logkv changes data --follow | logkv apply copy",
            "  logkv changes a --name b --positions --from $(logkv apply b --last) |",
            "    logkv apply b"
        })
public final class ApplyCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            defaultValue = "-",
            description = "File to read. Default: standard input.")
    private InputFile file;

    @Option(
            names = "--last",
            description =
                    "Only print the number of the last batch that this store has, for 'logkv changes"
                            + " --from'; its position, if it came with one.")
    private boolean last;

    @Mixin private SyncArgument sync;
    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() throws IOException {
        if (last) {
            context.streams().out().line(place());
            context.streams().out().flush();
            return ExitCodes.OK;
        }
        return new BatchFile(context.streams(), file)
                .store(
                        store::open,
                        db -> new BatchWriter(db, sync.durability(), new AppliedChanges(db)),
                        quiet.isSet());
    }

    /** Returns where the changes go on that this store lacks. */
    private String place() {
        if (!DiskStores.holdsStore(store.directory())) {
            return FeedStartConverter.ALL;
        }
        try (Stores.Session session = store.openToRead()) {
            return new AppliedChanges(session.db()).last();
        }
    }
}
