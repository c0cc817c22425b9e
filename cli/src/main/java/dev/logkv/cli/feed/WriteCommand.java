package dev.logkv.cli.feed;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.SyncArgument;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Applies the batches of a file. */
@Command(
        name = "write",
        header = "Apply batches of operations, each of them all or nothing.",
        description = {
            "Reads JSON lines. Each line is an operation, or ends a batch. What is left at the end"
                    + " of the file is a batch, too. Creates the store if it does not exist.",
            "",
            "  {\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}",
            "  {\"op\":\"delete\",\"key\":\"k\"}",
            "  {\"op\":\"deleteRange\",\"prefix\":\"p\"}",
            "  {\"commit\":1}",
            "  {\"op\":\"dropBucket\",\"bucket\":\"b\"}",
            "",
            "All operations can have \"bucket\"; without it they work on the default bucket. A put"
                    + " can have \"expires\", a time like 2030-12-01T10:15:00Z. A deleteRange has"
                    + " \"prefix\", \"from\" and \"to\", or \"all\":true. For bytes that are not text"
                    + " there are \"keyHex\", \"valueHex\", \"prefixHex\", \"fromHex\" and"
                    + " \"toHex\". A dropBucket must be the only operation of its batch, and so"
                    + " must {\"op\":\"clear\"}, which removes everything.",
            "A malformed line ends the work. Nothing of its batch is stored, but all batches before"
                    + " it are."
        },
        footer = {
            "",
            "Examples:",
            "  logkv write data changes.jsonl",
            "  zcat changes.jsonl.gz | logkv write data - --sync"
        })
public final class WriteCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "File to read, or '-' for standard input.")
    private InputFile file;

    @Mixin private SyncArgument sync;
    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() throws IOException {
        return new BatchFile(context.streams(), file)
                .store(
                        store::open,
                        db -> new BatchWriter(db, sync.durability(), null),
                        quiet.isSet());
    }
}
