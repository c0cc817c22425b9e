package dev.logkv.cli.data;

import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.HexArgument;
import dev.logkv.cli.option.JsonArgument;
import dev.logkv.cli.option.StoreDirectory;
import dev.logkv.cli.option.TypedJson;
import dev.logkv.cli.record.BucketText.Field;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code get} command: prints the value of one key, or its time to live. */
@Command(
        name = "get",
        header = "Print the value of a key.",
        description =
                "Prints the raw bytes of the value, followed by a newline. If the key or"
                        + " the bucket does not exist, no value is printed and the exit code is 1.",
        footer = {
            "",
            "Examples:",
            "  logkv get data btc",
            "  logkv get data xrp-eth/1570752011620/13519807 --bucket trades",
            "  logkv get data photo --raw > photo.jpg",
            "  logkv get data visit/42 --bucket web --ttl",
            "  logkv get data '[\"ada\",7]' --bucket orders --json"
        })
public final class GetCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;

    @Parameters(index = "1", paramLabel = "KEY", description = "Key to look up.")
    private String key;

    @Mixin private BucketArguments bucket;
    @Mixin private HexArgument hex;
    @Mixin private JsonArgument json;

    @Option(names = "--raw", description = "Print the bytes of the value without a newline.")
    private boolean raw;

    @Option(
            names = "--ttl",
            description =
                    "Instead of the value, print the time until the entry expires, like 29m58s, or"
                            + " 'never'.")
    private boolean timeToLive;

    @Override
    public Integer call() {
        Field keyField = json.key(key, hex);
        TypedJson records;
        Entry entry;
        try (Stores.Session session = store.openToRead()) {
            LogKV db = session.db();
            if (!bucket.exists(db)) {
                context.streams().say(bucket.absence(db));
                return ExitCodes.ABSENT;
            }
            records = json.isSet(hex) ? json.of(db, bucket) : null;
            entry = bucket.existing(db).entry(bucket.text(db).key(keyField, false));
            if (entry == null) {
                ReservedBuckets.explainMiss(db, bucket.name(), context.streams());
            }
        }
        if (entry == null) {
            return context.absent("there is no key '" + key + "'");
        }
        if (timeToLive) {
            context.streams().out().line(timeToLive(entry.expiry()));
            context.streams().out().flush();
        } else if (records != null) {
            print(records.value(entry.key(), entry.value()).getBytes(StandardCharsets.UTF_8));
        } else {
            print(entry.value());
        }
        return ExitCodes.OK;
    }

    private static String timeToLive(@Nullable Instant expiry) {
        return expiry == null
                ? "never"
                : DurationConverter.words(Duration.between(Instant.now(), expiry));
    }

    private void print(byte[] value) {
        Output out = context.streams().out();
        if (hex.isSet()) {
            out.line(hex.show(value));
        } else {
            out.write(value);
            if (!raw) {
                out.write('\n');
            }
        }
        out.flush();
    }
}
