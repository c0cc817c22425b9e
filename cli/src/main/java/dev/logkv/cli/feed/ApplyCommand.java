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

/** The {@code apply} command: replicates a change feed, or loads a full export, into a store. */
@Command(
        name = "apply",
        header = "Replicate the changes of another store into this one.",
        description = {
            "Reads the output of 'logkv changes'. Each batch is stored together with"
                    + " its sequence number, so a repeated batch is ignored. If a batch is"
                    + " missing, the command stops with exit code 5.",
            "Without --from, 'logkv changes' starts with a snapshot, which replaces"
                    + " all data in this store. If the input ends inside the snapshot or inside"
                    + " a bulk load, the copy is incomplete and the exit code is 5.",
            "Also loads the output of 'logkv export --all' into a new or empty store."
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
                    "Only print where 'logkv changes --from' must resume: the position of the"
                            + " last applied batch if it had one, otherwise its sequence number.")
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
                        db -> new BatchWriter(db, sync.durability(), new AppliedChanges(db), false),
                        quiet.isSet());
    }

    /** Returns the value of {@code changes --from} that resumes this copy. */
    private String place() {
        if (!DiskStores.holdsStore(store.directory())) {
            return FeedStartConverter.ALL;
        }
        try (Stores.Session session = store.openToRead()) {
            return new AppliedChanges(session.db()).last();
        }
    }
}
