package dev.logkv.cli.data;

import dev.logkv.Bucket;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.option.ExpiryArguments;
import dev.logkv.cli.option.HexArgument;
import dev.logkv.cli.option.StoreArguments;
import dev.logkv.cli.option.SyncArgument;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.engine.tool.StoredCodecs;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code incr} command: atomically adds to a decimal or binary counter. */
@Command(
        name = "incr",
        header = "Add a number to a counter and print the result.",
        description =
                "The counter is stored as decimal text, such as 42. A missing key counts"
                        + " as 0. The counter keeps its expiry, unless --ttl is given. In a typed bucket, the counter has the type of its values.",
        footer = {
            "",
            "Examples:",
            "  logkv incr data visits",
            "  logkv incr data visits 10",
            "  logkv incr data requests --keep-ttl --ttl 1m",
            "  logkv incr data stock -- -3             write -- before a negative" + " number"
        })
public final class IncrCommand implements Callable<Integer> {

    /** Canonical decimal form only: no plus sign and no leading zeros. */
    private static final Pattern DECIMAL = Pattern.compile("0|-?[1-9][0-9]{0,18}");

    // The kinds of recorded codecs that store an integer in binary, and those that store text.
    private static final Set<String> INTEGERS =
            Set.of("byte", "short", "int", "long", "bigInteger");
    private static final Set<String> TEXTS = Set.of("bytes", "string", "decimal");

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;

    @Parameters(index = "1", paramLabel = "KEY", description = "Key of the counter.")
    private String key;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "BY",
            defaultValue = "1",
            description = "Integer to add. Default: 1.")
    private long by;

    @Option(
            names = "--binary",
            description = "The counter is an 8-byte big-endian integer, as Bucket.add stores it.")
    private boolean binary;

    @Mixin private BucketArguments bucket;
    @Mixin private ExpiryArguments ttl;
    @Mixin private SyncArgument sync;
    @Mixin private HexArgument hex;

    @Override
    public Integer call() {
        Field keyField = hex.parse(key);
        long sum;
        try (Stores.Session session = store.open()) {
            Bucket target = bucket.create(session.db());
            BucketText text =
                    hex.isSet() && binary
                            ? BucketText.RAW
                            : new BucketText(session.db(), bucket.name(), "--hex --binary");
            byte[] keyBytes = text.key(keyField, true);
            sum = add(target, keyBytes, text);
        }
        Output out = context.streams().out();
        out.line(Long.toString(sum));
        out.flush();
        return ExitCodes.OK;
    }

    private long add(Bucket target, byte[] keyBytes, BucketText text) {
        StoredCodecs codecs = text.codecs();
        String kind = codecs == null ? "bytes" : codecs.values().kind();
        try {
            if (kind.equals("counter") || (binary && kind.equals("bytes"))) {
                return target.add(keyBytes, by, ttl.expiry(true), sync.durability());
            }
            if (codecs != null && INTEGERS.contains(kind)) {
                return addText(
                        target, keyBytes, text, value -> codecs.values().decode(value).toString());
            }
            if (!binary && TEXTS.contains(kind)) {
                return addText(
                        target,
                        keyBytes,
                        text,
                        value -> new String(value, StandardCharsets.ISO_8859_1));
            }
            throw CommandFailure.unusable(
                    "the values of bucket '%s' are not %scounters; for raw bytes, use --hex --binary"
                            .formatted(bucket.name(), binary ? "binary " : ""));
        } catch (ArithmeticException e) {
            throw CommandFailure.unusable(
                    "the counter under '%s' would exceed the range of a 64-bit number"
                            .formatted(key));
        } catch (IllegalArgumentException e) {
            throw CommandFailure.unusable(String.valueOf(e.getMessage()));
        }
    }

    private long addText(
            Bucket target, byte[] keyBytes, BucketText text, Function<byte[], String> decoder) {
        while (true) {
            byte[] present = target.get(keyBytes);
            long sum = Math.addExact(present == null ? 0 : number(decoder.apply(present)), by);
            byte[] next = text.value(Field.of(Source.TEXT, Long.toString(sum)), true);
            if (target.compareAndSet(
                    keyBytes, present, next, ttl.expiry(true), sync.durability())) {
                return sum;
            }
        }
    }

    private long number(String text) {
        if (!DECIMAL.matcher(text).matches()) {
            throw CommandFailure.unusable(
                    "the value under '%s' is not an integer in decimal text; --binary is for"
                                    .formatted(key)
                            + " 8-byte counters");
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new ArithmeticException(text);
        }
    }
}
