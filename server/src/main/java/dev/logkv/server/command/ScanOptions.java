package dev.logkv.server.command;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.math.BigInteger;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The arguments that {@code SCAN}, {@code HSCAN}, {@code SSCAN} and {@code ZSCAN} share.
 *
 * @param count how many entries to read
 * @param pattern null to match everything
 * @param type the label of the wanted type in upper case, or null for any
 * @param omitsValues whether the reply has only the fields of a hash or the members of a sorted set
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ScanOptions(
        long count, byte @Nullable [] pattern, @Nullable String type, boolean omitsValues) {
    private static final int DEFAULT_COUNT = 10;
    private static final Pattern CURSOR = Pattern.compile("[+-]?\\d{1,40}");

    /** The option that a command accepts besides {@code MATCH} and {@code COUNT}. */
    public enum Extra {
        NONE,
        TYPE,
        NOVALUES,
        NOSCORES
    }

    /** Parses a cursor, an unsigned 64-bit number. Valid ones are below 2^53. */
    public static long cursor(Call call, int index) {
        return cursor(call.argument(index));
    }

    public static long cursor(byte[] argument) {
        String text = Text.excerpt(argument);
        if (text.isEmpty()) {
            return 0;
        }
        if (!CURSOR.matcher(text).matches() || new BigInteger(text).abs().bitLength() > Long.SIZE) {
            throw new CommandException("ERR invalid cursor");
        }
        return new BigInteger(text).longValue();
    }

    /** Parses the options from an index on. */
    public static ScanOptions parse(Call call, int from, Extra extra) {
        long count = DEFAULT_COUNT;
        byte[] pattern = null;
        String type = null;
        boolean omitsValues = false;
        for (int i = from; i < call.count(); i++) {
            String option = call.keyword(i);
            if (option.equals("COUNT")) {
                count = call.integer(++i);
            } else if (option.equals("MATCH")) {
                pattern = call.argument(++i);
            } else if (option.equals("TYPE") && extra == Extra.TYPE) {
                type = call.keyword(++i);
            } else if (option.equals("NOVALUES") || option.equals("NOSCORES")) {
                if (!option.equals(extra.name())) {
                    String command = option.equals("NOVALUES") ? "HSCAN" : "ZSCAN";
                    throw new CommandException(
                            "ERR " + option + " option can only be used in " + command);
                }
                omitsValues = true;
            } else {
                throw CommandException.syntax();
            }
            if (count < 1) {
                throw CommandException.syntax();
            }
        }
        return new ScanOptions(count, pattern, type, omitsValues);
    }

    /**
     * Writes a page: the next cursor and an array.
     *
     * @param page a function that passes the page's elements to the given consumer, and returns the
     *     next cursor
     */
    public static void replyPage(ReplyBuffer reply, ToLongFunction<Consumer<byte[]>> page) {
        long[] next = {0};
        reply.countedBulks(
                elements -> next[0] = page.applyAsLong(elements),
                count -> {
                    reply.array(2);
                    reply.bulk(Long.toString(next[0]));
                    reply.array(count);
                });
    }

    public boolean matches(byte[] name) {
        return pattern == null || Glob.matches(pattern, name);
    }
}
