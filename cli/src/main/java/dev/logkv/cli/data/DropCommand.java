package dev.logkv.cli.data;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.SyncArgument;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code drop} command: removes a bucket and its entries. */
@Command(
        name = "drop",
        header = "Remove a bucket and everything in it.",
        description =
                "The time does not depend on the size of the bucket. The default bucket"
                        + " cannot be dropped; 'logkv delete --all' empties it.",
        footer = {"", "Examples:", "  logkv drop data trades"})
public final class DropCommand implements Callable<Integer> {

    @Mixin private StoreArguments store;

    @Parameters(index = "1", paramLabel = BucketArguments.BUCKET, description = "Bucket to drop.")
    private String name;

    @Mixin private SyncArgument sync;

    @Override
    public Integer call() {
        if (name.isEmpty()) {
            throw CommandFailure.usage(
                    "the default bucket cannot be dropped; 'delete --all' empties it");
        }
        try (Stores.Session session = store.openExisting()) {
            LogKV db = session.db();
            ReservedBuckets.checkWritable(db, name);
            if (!db.dropBucket(name)) {
                throw CommandFailure.unusable(BucketArguments.absence(name, db));
            }
            sync.after(db);
        }
        return ExitCodes.OK;
    }
}
