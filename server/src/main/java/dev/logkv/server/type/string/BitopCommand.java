package dev.logkv.server.type.string;

import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;
import static dev.logkv.server.type.string.StringValue.PAGE_BYTES;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.KeyChanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code BITOP}, which combines strings page by page. Pages of zeros in the result take no space.
 */
final class BitopCommand {
    private enum Operator {
        AND,
        OR,
        XOR,
        NOT
    }

    /** The approximate heap size of a source's handle, without its body. */
    private static final int SOURCE_BYTES = 160;

    private BitopCommand() {}

    static void declare(Rows group) {
        group.grow("bitop", -4, "<AND | OR | XOR | NOT> destination key [key ...]")
                .keys(KeyPositions.range(2, -1, 1), WRITE, READ)
                .ordinary()
                .runs(BitopCommand::run);
    }

    private static void run(Call call) {
        Operator operator = operator(call);
        // Combine each source's first page as it is read, so that single-page strings need not stay
        // in memory.
        byte[] page = initialPage(operator);
        var longSources = new ArrayList<StringValue>();
        int shortest = Integer.MAX_VALUE;
        int longest = 0;
        for (int i = 3; i < call.count(); i++) {
            var source = new StringValue(call.item(i, Type.STRING));
            combine(operator, page, source.page(0));
            shortest = Math.min(shortest, source.length());
            longest = Math.max(longest, source.length());
            if (source.length() > PAGE_BYTES) {
                call.reserve(SOURCE_BYTES);
                longSources.add(source);
            }
        }
        Item target = call.header(2);
        Item draft = target.draft();
        var result = new StringValue(draft);
        int end = operator == Operator.AND ? shortest : longest;
        for (int from = 0; from < end; from += PAGE_BYTES) {
            if (from > 0) {
                page = combined(operator, longSources, from / PAGE_BYTES);
            }
            if (!Arrays.equals(page, BitCommands.ZEROS)) {
                result.write(
                        from, end - from >= PAGE_BYTES ? page : Arrays.copyOf(page, end - from));
            }
        }
        result.extend(longest);
        KeyChanges.replace(target, draft, "set");
        call.reply().integer(longest);
    }

    private static Operator operator(Call call) {
        String name = call.keyword(1);
        Operator operator =
                Stream.of(Operator.values())
                        .filter(candidate -> candidate.name().equals(name))
                        .findAny()
                        .orElseThrow(CommandException::syntax);
        if (operator == Operator.NOT && call.count() != 4) {
            throw new CommandException("ERR BITOP NOT must be called with a single source key.");
        }
        return operator;
    }

    private static byte[] combined(Operator operator, List<StringValue> sources, int index) {
        byte[] page = initialPage(operator);
        sources.forEach(source -> combine(operator, page, source.page(index)));
        return page;
    }

    /**
     * Returns the initial result page: all ones for {@code AND} and {@code NOT}, and otherwise
     * zeros. {@code NOT} is computed as {@code XOR} with ones.
     */
    private static byte[] initialPage(Operator operator) {
        byte[] page = new byte[PAGE_BYTES];
        if (operator == Operator.AND || operator == Operator.NOT) {
            Arrays.fill(page, (byte) 0xff);
        }
        return page;
    }

    /** Combines an operand, whose missing end is zeros, into {@code page}. */
    private static void combine(Operator operator, byte[] page, byte[] operand) {
        int length = Math.ceilDiv(operand.length, Long.BYTES) * Long.BYTES;
        byte[] words = length == operand.length ? operand : Arrays.copyOf(operand, length);
        long keepsDifferent = operator == Operator.AND ? 0 : -1;
        long keepsBoth = operator == Operator.AND || operator == Operator.OR ? -1 : 0;
        for (int i = 0; i < length; i += Long.BYTES) {
            long left = Longs.get(page, i);
            long right = Longs.get(words, i);
            Longs.set(page, i, ((left ^ right) & keepsDifferent) | (left & right & keepsBoth));
        }
        if (operator == Operator.AND) {
            Arrays.fill(page, length, page.length, (byte) 0);
        }
    }
}
