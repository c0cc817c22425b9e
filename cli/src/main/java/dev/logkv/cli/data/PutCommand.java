package dev.logkv.cli.data;

import dev.logkv.Bucket;
import dev.logkv.Durability;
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
import dev.logkv.cli.record.Expiries;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code put} command: stores one value. */
@Command(
        name = "put",
        header = "Store a value under a key.",
        description =
                "Overwrites any existing value and its expiry. If VALUE omits components of a typed record, the record keeps them and its expiry; null clears a component."
                        + " Creates the store if it does not exist.",
        footer = {
            "",
            "Examples:",
            "  logkv put data btc 4411.99",
            "  logkv put data visit/42 open --bucket web --ttl 30m",
            "  logkv put data 7 '{\"item\":\"tea\"}' --bucket orders",
            "  logkv put data photo - < photo.jpg",
            "  logkv put data -- -key -value           write -- before a leading dash"
        })
public final class PutCommand implements Callable<Integer> {

    private static final String STANDARD_INPUT = "-";

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;

    @Parameters(index = "1", paramLabel = "KEY", description = "Key, up to 65,535 bytes.")
    private String key;

    @Parameters(
            index = "2",
            paramLabel = "VALUE",
            description = "Value, up to 1 GiB, or '-' to read it from standard input.")
    private String value;

    @Mixin private BucketArguments bucket;

    @Mixin private ExpiryArguments ttl;
    @Mixin private SyncArgument sync;
    @Mixin private HexArgument hex;
    @Mixin private JsonArgument json;

    @Override
    public Integer call() throws IOException {
        Field keyField = json.key(key, hex);
        Field valueField = valueField();
        try (Stores.Session session = json.isSet(hex) ? store.openExisting() : store.open()) {
            BucketText text = json.text(session.db(), bucket);
            Bucket target = bucket.create(session.db());
            byte[] keyBytes = text.key(keyField, true);
            Instant oldExpiry = Expiries.of(target, keyBytes);
            byte[] valueBytes = text.merged(keyBytes, valueField);
            put(
                    target,
                    keyBytes,
                    valueBytes,
                    ttl.expiry(text.wasPartial(keyBytes)).resolve(oldExpiry, Instant.now()));
            text.warnIfIncomplete(context.streams()::say);
        }
        return ExitCodes.OK;
    }

    /**
     * Returns the value from the argument, or from standard input for "-". Reads at most one byte
     * more than the maximum value size, which is enough for the store to reject the value.
     */
    private Field valueField() throws IOException {
        return value.equals(STANDARD_INPUT)
                ? new Field(
                        json.value("", hex).source(),
                        context.streams().in().readNBytes(LogKV.VALUE_BYTES_MAX + 1))
                : json.value(value, hex);
    }

    private void put(Bucket target, byte[] keyBytes, byte[] valueBytes, @Nullable Instant expiry) {
        Durability durability = sync.durability();

        if (expiry == null) {
            target.put(keyBytes, valueBytes, durability);
        } else {
            target.put(keyBytes, valueBytes, expiry, durability);
        }
    }
}
