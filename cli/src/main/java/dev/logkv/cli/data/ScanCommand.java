package dev.logkv.cli.data;

import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.HexArgument;
import dev.logkv.cli.option.JsonArgument;
import dev.logkv.cli.option.RangeArguments;
import dev.logkv.cli.option.StoreDirectory;
import dev.logkv.cli.option.TypedJson;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code scan} command: prints a key range. */
@Command(
        name = "scan",
        header = "Print a range of entries.",
        description = {
            "Prints one entry per line in key order: key, tab, value.",
            "Control characters, backslashes and bytes that are not text appear as \\t, \\n, \\r,"
                    + " \\\\ and \\xNN.",
            "Keys are sorted bytewise, so decimal numbers are in numeric order only"
                    + " if they have the same number of digits, like timestamps in"
                    + " milliseconds."
        },
        footer = {
            "",
            "Examples:",
            "  logkv scan data",
            "  logkv scan data --bucket trades --prefix xrp-eth/ --reverse --limit 10",
            "  logkv scan data --from 61 --to 6e --hex",
            "  logkv scan data --bucket orders --json --prefix ada"
        })
public final class ScanCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;
    @Mixin private BucketArguments bucket;
    @Mixin private RangeArguments keys;
    @Mixin private HexArgument hex;
    @Mixin private JsonArgument json;

    @Option(names = "--keys", description = "Print only the keys.")
    private boolean keysOnly;

    @Override
    public Integer call() {
        Output out = context.streams().out();
        if (json.isSet(hex)) {
            return scanRecords(out);
        }
        Range range = keys.range(hex.isSet());
        try (Stores.Session session = store.openToRead();
                Cursor cursor = bucket.existing(session.db()).scan(range)) {
            boolean isEmpty = true;
            while (cursor.next()) {
                isEmpty = false;
                context.streams().checkInterrupted();
                String key = hex.show(cursor.key());
                out.line(keysOnly ? key : key + '\t' + hex.show(cursor.value()));
            }
            out.flush();
            if (isEmpty) {
                ReservedBuckets.explainMiss(session.db(), bucket.name(), context.streams());
            }
        }
        return ExitCodes.OK;
    }

    private int scanRecords(Output out) {
        try (Stores.Session session = store.openToRead()) {
            TypedJson records = json.of(session.db(), bucket);
            try (Cursor cursor = bucket.existing(session.db()).scan(keys.range(records))) {
                while (cursor.next()) {
                    context.streams().checkInterrupted();
                    out.line(
                            keysOnly
                                    ? records.key(cursor.key())
                                    : records.entry(cursor.key(), cursor.value(), cursor.expiry()));
                }
            } finally {
                out.flush();
            }
        }
        return ExitCodes.OK;
    }
}
