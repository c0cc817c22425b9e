package dev.logkv.server.type.stream;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The options of {@code XREAD} and {@code XREADGROUP}.
 *
 * @param count the most entries per stream, or 0 for no limit
 * @param timeoutMillis the time to block; {@link #NO_WAIT} not to block, or 0 to wait forever
 * @param groupIndex the argument index of the group name, or 0 without a group. The consumer name
 *     follows it
 * @param keysIndex the index of the first key. The ids follow the keys
 */
record ReadOptions(
        long count, long timeoutMillis, int groupIndex, boolean noAck, int keysIndex, int streams) {
    static final long NO_WAIT = -1;

    static ReadOptions parse(Call call, boolean inGroup) {
        long count = 0;
        long timeoutMillis = NO_WAIT;
        int groupIndex = 0;
        boolean noAck = false;
        int i = 1;
        for (; !call.keyword(i).equals("STREAMS"); i++) {
            switch (call.keyword(i)) {
                case "COUNT" -> count = Math.max(0, call.integer(++i));
                case "BLOCK" -> timeoutMillis = timeoutMillis(call, ++i);
                case "GROUP" -> {
                    groupIndex = i + 1;
                    i += 2;
                    if (i >= call.count()) {
                        throw CommandException.syntax();
                    }
                    requireGroup(inGroup, "GROUP");
                }
                case "NOACK" -> {
                    requireGroup(inGroup, "NOACK");
                    noAck = true;
                }
                default -> throw CommandException.syntax();
            }
        }
        int rest = call.count() - i - 1;
        if (rest == 0) {
            throw CommandException.syntax();
        }
        if (rest % 2 != 0) {
            throw new CommandException(
                    "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
        }
        if (inGroup && groupIndex == 0) {
            throw new CommandException("ERR Missing GROUP option for XREADGROUP");
        }
        return new ReadOptions(count, timeoutMillis, groupIndex, noAck, i + 1, rest / 2);
    }

    /** Returns the keys of a request, or fails if it is malformed. */
    static List<byte[]> keysOf(byte[][] request) {
        int first = indexOf(request, "STREAMS") + 1;
        int rest = request.length - first;
        if (first == 0 || rest == 0 || rest % 2 != 0) {
            throw new CommandException(KeyPositions.INVALID);
        }
        return Arrays.asList(request).subList(first, first + rest / 2);
    }

    /**
     * Returns the index of an option, or -1. Group, consumer and key names are skipped, because
     * they may be spelled like an option.
     */
    static int indexOf(byte[][] request, String wanted) {
        for (int i = 1; i < request.length; i++) {
            String option = Text.excerpt(request[i]).toUpperCase(Locale.ROOT);
            if (option.equals(wanted)) {
                return i;
            }
            switch (option) {
                case "NOACK" -> {}
                case "COUNT", "BLOCK" -> i++;
                case "GROUP" -> i += 2;
                default -> {
                    return -1;
                }
            }
        }
        return -1;
    }

    int idIndex(int stream) {
        return keysIndex + streams + stream;
    }

    private static long timeoutMillis(Call call, int index) {
        long millis =
                Numbers.parseInteger(
                        call.argument(index), "ERR timeout is not an integer or out of range");
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        return millis;
    }

    private static void requireGroup(boolean inGroup, String option) {
        if (!inGroup) {
            throw new CommandException(
                    "ERR The "
                            + option
                            + " option is only supported by XREADGROUP. You called XREAD instead.");
        }
    }
}
