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
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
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
                        + " as 0. Any existing expiry time is removed, unless --ttl or --keep-ttl"
                        + " is given.",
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
        byte[] keyBytes = hex.parse(key);
        long sum;
        try (Stores.Session session = store.open()) {
            Bucket target = bucket.create(session.db());
            sum =
                    binary
                            ? target.add(keyBytes, by, ttl.expiry(), sync.durability())
                            : addText(target, keyBytes);
        } catch (ArithmeticException e) {
            throw CommandFailure.unusable(
                    "the counter under '%s' would exceed the range of a 64-bit number"
                            .formatted(key));
        } catch (IllegalArgumentException e) {
            throw CommandFailure.unusable(String.valueOf(e.getMessage()));
        }
        Output out = context.streams().out();
        out.line(Long.toString(sum));
        out.flush();
        return ExitCodes.OK;
    }

    private long addText(Bucket target, byte[] keyBytes) {
        while (true) {
            byte[] present = target.get(keyBytes);
            long sum = Math.addExact(number(present), by);
            byte[] next = Long.toString(sum).getBytes(StandardCharsets.US_ASCII);
            if (target.compareAndSet(keyBytes, present, next, ttl.expiry(), sync.durability())) {
                return sum;
            }
        }
    }

    private long number(byte @Nullable [] value) {
        if (value == null) {
            return 0;
        }
        String text = new String(value, StandardCharsets.ISO_8859_1);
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
