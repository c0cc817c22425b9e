package dev.logkv.cli.feed;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.option.KeepTtlArgument;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.SyncArgument;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code write} command: applies a file of atomic batches. */
@Command(
        name = "write",
        header = "Apply atomic batches of operations from a file.",
        description = {
            "Reads JSON lines. Each line is an operation or a commit line, which ends"
                    + " a batch. The end of the file also ends a batch. Creates the store if it"
                    + " does not exist.",
            "",
            "  {\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}",
            "  {\"op\":\"delete\",\"key\":\"k\"}",
            "  {\"op\":\"deleteRange\",\"prefix\":\"p\"}",
            "  {\"commit\":1}",
            "  {\"op\":\"dropBucket\",\"bucket\":\"b\"}",
            "",
            "Every operation accepts \"bucket\"; the default is the default bucket. A"
                    + " put accepts \"expires\", a time such as 2030-12-01T10:15:00Z. A"
                    + " deleteRange takes \"prefix\", \"from\" and \"to\", or \"all\":true. For"
                    + " binary data, use \"keyHex\", \"valueHex\", \"prefixHex\", \"fromHex\""
                    + " and \"toHex\". A dropBucket must be alone in its batch, and so must"
                    + " {\"op\":\"clear\"}, which deletes all data.",
            "In a typed bucket, keys, bounds and values are given by their types, as"
                    + " 'logkv scan --json' prints them. A record keeps the components that a put omits.",
            "A malformed line stops the command. Its batch is not stored; all earlier"
                    + " batches are."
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

    @Mixin private KeepTtlArgument keepTtl;
    @Mixin private SyncArgument sync;
    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() throws IOException {
        return new BatchFile(context.streams(), file)
                .store(
                        store::open,
                        db -> new BatchWriter(db, sync.durability(), null, keepTtl.isSet()),
                        quiet.isSet());
    }
}
