package dev.logkv.cli.data;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.ExpiryArguments;
import dev.logkv.cli.option.HexArgument;
import dev.logkv.cli.option.JsonArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.SyncArgument;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code cas} command: an atomic compare-and-set of one key. */
@Command(
        name = "cas",
        header = "Compare and set: replace a value if it is the expected one.",
        description =
                "The comparison and the write are atomic. The exit code is 0 if the value"
                        + " was replaced. If the current value differs or is missing, nothing is"
                        + " written and the exit code is 1. The entry keeps its expiry, unless --ttl is given.",
        footer = {
            "",
            "Examples:",
            "  logkv cas data leader node-7 --absent",
            "  logkv cas data leader node-8 --expect node-7",
            "  logkv cas data lease node-7 --absent --ttl 30s"
        })
public final class CasCommand implements Callable<Integer> {

    /** The expected state of the key; exactly one option is required. */
    private static final class Expected {

        @Option(
                names = "--expect",
                paramLabel = "VALUE",
                description =
                        "Expected current value; of a typed record, all that 'get --json' prints.")
        private @Nullable String value;

        @Option(names = "--absent", description = "The key must not exist.")
        @SuppressWarnings("UnusedVariable") // picocli enforces that one of the two is given
        private boolean absent;
    }

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;

    @Parameters(index = "1", paramLabel = "KEY", description = "Key to change.")
    private String key;

    @Parameters(
            index = "2",
            paramLabel = "NEXT",
            description = "New value. A typed record keeps the components that it omits.")
    private String next;

    @ArgGroup(multiplicity = "1")
    private Expected expected;

    @Mixin private BucketArguments bucket;
    @Mixin private ExpiryArguments ttl;
    @Mixin private SyncArgument sync;
    @Mixin private HexArgument hex;
    @Mixin private JsonArgument json;

    @Override
    public Integer call() {
        Field keyField = json.key(key, hex);
        Field nextField = json.value(next, hex);
        Field wanted = expected.value == null ? null : json.value(expected.value, hex);
        boolean isNew = wanted == null;
        try (Stores.Session session =
                isNew && !json.isSet(hex) ? store.open() : store.openExisting()) {
            LogKV db = session.db();
            if (!isNew && !bucket.exists(db)) {
                context.streams().say(bucket.absence(db));
                return ExitCodes.ABSENT;
            }
            BucketText text = json.text(db, bucket);
            Bucket target = bucket.create(db);
            byte[] keyBytes = text.key(keyField, isNew);
            byte[] present = isNew ? null : target.get(keyBytes);
            // Take the components that NEXT omits from the expected value. The write succeeds only
            // if that value matches the stored one.
            byte[] base = wanted == null ? null : text.value(wanted, false);
            byte[] nextBytes = text.mergingWith(_ -> base).merged(keyBytes, nextField);
            if ((wanted == null || text.matches(present, wanted))
                    && target.compareAndSet(
                            keyBytes, present, nextBytes, ttl.expiry(true), sync.durability())) {
                return ExitCodes.OK;
            }
            return context.absent(
                    isNew
                            ? "nothing stored: the key '" + key + "' exists"
                            : "nothing stored: '"
                                    + key
                                    + "' has a different value, or does not exist"
                                    + (text.hasRecords()
                                            ? "; --expect needs the entire record"
                                            : ""));
        }
    }
}
