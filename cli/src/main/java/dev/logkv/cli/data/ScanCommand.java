package dev.logkv.cli.data;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Snapshot;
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
import dev.logkv.cli.record.BucketText;
import java.io.IOException;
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
            "  logkv scan data --bucket orders --json --prefix ada",
            "  logkv scan data --bucket users --json --index city --equal London"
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
    public Integer call() throws IOException {
        Output out = context.streams().out();
        boolean isJson = json.isSet(hex);
        RangeArguments.Selection selected = keys.select(bucket, hex, json, context.streams());
        try (Stores.Session session = store.openToRead();
                Snapshot snapshot = session.db().snapshot()) {
            LogKV db = session.db();
            TypedJson records = isJson ? json.of(db, bucket) : null;
            BucketText text = bucket.text(db);
            boolean isEmpty = true;
            try (Cursor cursor = selected.in(db, snapshot).get()) {
                while (cursor.next()) {
                    isEmpty = false;
                    context.streams().checkInterrupted();
                    out.line(records == null ? line(cursor, text) : line(cursor, records));
                }
            } finally {
                out.flush();
            }
            if (isEmpty) {
                ReservedBuckets.explainMiss(db, bucket.name(), context.streams());
            }
        }
        return ExitCodes.OK;
    }

    private String line(Cursor cursor, BucketText text) {
        String key = hex.isSet() ? hex.show(cursor.key()) : text.show(cursor.key());
        return keysOnly ? key : key + '\t' + hex.show(cursor.value());
    }

    private String line(Cursor cursor, TypedJson records) {
        return keysOnly
                ? records.key(cursor.key())
                : records.entry(cursor.key(), cursor.value(), cursor.expiry(), false);
    }
}
