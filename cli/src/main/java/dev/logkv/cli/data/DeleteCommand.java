package dev.logkv.cli.data;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.option.BoundArguments;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.HexArgument;
import dev.logkv.cli.option.JsonArgument;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.SyncArgument;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.KeyBounds;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code delete} command: deletes keys atomically, or a key range. */
@Command(
        name = "delete",
        header = "Remove keys or a range of keys.",
        description = {
            "Removes the given keys atomically. A key that does not exist is not an" + " error.",
            "--prefix, --from and --to remove a range with a single range deletion."
                    + " If you give several, a key must match all of them. To preview the keys,"
                    + " run 'logkv scan' with the same options.",
            "Prints the number of removed keys on standard error; for a large range"
                    + " it is an estimate."
        },
        footer = {
            "",
            "Examples:",
            "  logkv delete data btc",
            "  logkv delete data visit/41 visit/42 --bucket web --sync",
            "  logkv delete data --bucket trades --prefix xrp-eth/",
            "  logkv delete data --from 2019 --to 2020"
        })
public final class DeleteCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "KEY", description = "Keys to remove.")
    private List<String> keys = List.of();

    @Mixin private BoundArguments bounds;

    @Option(names = "--all", description = "Remove every key of the bucket.")
    private boolean all;

    @Option(
            names = "--drop-index",
            paramLabel = "NAME",
            description = "Remove an index of a typed bucket, and keep its records.")
    private @Nullable String index;

    @Option(
            names = "--force",
            description =
                    "Allow a bucket that holds the server's Redis keys. This can leave them"
                            + " inconsistent, so use it only for a range that corruption has destroyed.")
    private boolean force;

    @Option(
            names = {"--limit", "--reverse"},
            hidden = true,
            arity = "0..1",
            description = "Not supported: these are for scans.")
    private @Nullable String scanOption;

    @Mixin private BucketArguments bucket;
    @Mixin private SyncArgument sync;
    @Mixin private HexArgument hex;
    @Mixin private JsonArgument json;
    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() {
        checkArguments();
        return index != null ? dropIndex(index) : keys.isEmpty() ? deleteRange() : deleteKeys();
    }

    private int dropIndex(String name) {
        try (Stores.Session session = store.openExisting()) {
            String from = target(session.db()).name();
            if (!session.db().dropIndex(from, name)) {
                throw CommandFailure.usage("bucket '%s' has no index '%s'".formatted(from, name));
            }
        }
        return ExitCodes.OK;
    }

    private void checkArguments() {
        if (scanOption != null) {
            throw CommandFailure.usage(
                    "delete has no --limit and no --reverse: it removes every key of the range");
        }
        int ways =
                (keys.isEmpty() ? 0 : 1)
                        + (bounds.areGiven() ? 1 : 0)
                        + (all ? 1 : 0)
                        + (index == null ? 0 : 1);
        if (ways == 0) {
            throw CommandFailure.usage(
                    "nothing to remove: give keys, or a range with --prefix, --from or --to");
        }
        if (ways > 1) {
            throw CommandFailure.usage(
                    "give only one of these: keys, a range, --all, or --drop-index");
        }
    }

    /**
     * Returns the range to delete. Only {@code --all} may select every key; an empty bound may not.
     */
    private Range checked(Range range) {
        if (!all && KeyBounds.excludeNothing(range)) {
            throw CommandFailure.usage(
                    "this range is the whole bucket; to remove every key of it, use --all");
        }
        return range;
    }

    private int deleteRange() {
        Function<BucketText, Range> selected =
                bounds.range(bound -> json.key(bound, hex)).andThen(this::checked);
        try (Stores.Session session = store.openExisting()) {
            Bucket target = target(session.db());
            BucketText text = json.text(session.db(), bucket);
            Range range = selected.apply(text);
            String lone = bounds.lone();
            Range group = lone == null ? null : text.groupOf(json.key(lone, hex));
            if (group != null
                    && Stream.of(target.first(range), target.first(range.reversed()))
                            .anyMatch(end -> end != null && !group.contains(end.key()))) {
                throw CommandFailure.usage(
                        "this range has a bound at one end only, and reaches other leading components; add --prefix to stay within one. To delete across them, bound the other end too");
            }
            remove(
                    session.db(),
                    () -> EntryCount.of(target, range),
                    () -> target.deleteRange(range, sync.durability()));
        }
        return ExitCodes.OK;
    }

    private int deleteKeys() {
        List<Field> fields = keys.stream().map(key -> json.key(key, hex)).toList();
        try (Stores.Session session = store.openExisting()) {
            LogKV db = session.db();
            Bucket target = target(db);
            BucketText text = json.text(db, bucket);
            var keyBytes = new TreeSet<byte[]>(Arrays::compareUnsigned);
            fields.forEach(field -> keyBytes.add(text.key(field, false)));
            remove(
                    db,
                    () -> countExisting(target, keyBytes),
                    () ->
                            db.write(
                                    batch -> keyBytes.forEach(key -> batch.delete(target, key)),
                                    sync.durability()));
        }
        return ExitCodes.OK;
    }

    private Bucket target(LogKV db) {
        if (!force) {
            bucket.checkWritable(db);
        }
        return bucket.existing(db);
    }

    private static EntryCount countExisting(Bucket bucket, Set<byte[]> keys) {
        return new EntryCount(keys.stream().filter(key -> exists(bucket, key)).count(), true);
    }

    /** Returns whether a key exists, without reading its value, which may be large. */
    private static boolean exists(Bucket bucket, byte[] key) {
        byte[] next = Arrays.copyOf(key, key.length + 1);
        try (Cursor cursor = bucket.scan(Range.of(key, next))) {
            return cursor.next();
        }
    }

    private void remove(LogKV db, Supplier<EntryCount> counter, Runnable deletion) {
        String summary = quiet.isSet() ? null : summary(db, counter);
        deletion.run();
        if (summary != null) {
            context.streams().say(summary);
        }
    }

    /**
     * Counts the keys to delete and returns the message for the user. Corruption found while
     * counting does not fail the command, because deleting the range is how users clear corruption.
     */
    private String summary(LogKV db, Supplier<EntryCount> counter) {
        try {
            EntryCount count = counter.get();
            if (count.number() == 0) {
                ReservedBuckets.explainMiss(db, bucket.name(), context.streams());
            }
            return "removed " + count + (count.number() == 1 ? " key" : " keys");
        } catch (LogKVException.Corruption cause) {
            return "removed the range; its keys could not be counted: " + cause.getMessage();
        }
    }
}
