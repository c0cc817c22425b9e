package dev.logkv.server.type;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of {@code LMPOP}, {@code ZMPOP} or their blocking forms.
 *
 * @param item the first key that exists, or null
 * @param secondEnd whether the request pops from {@code RIGHT} or {@code MAX}, rather than {@code
 *     LEFT} or {@code MIN}
 */
public record MultiPop(@Nullable Item item, boolean secondEnd, long count) {

    /**
     * Parses a request and looks up its keys; see {@link Call#awaitFirst} for a blocking request.
     */
    public static MultiPop parse(Call call, Type type, String firstEnd, String secondEnd) {
        boolean blocks = call.command().has(Flag.BLOCKING);
        int firstKey = blocks ? 3 : 2;
        long keys =
                call.integer(
                        firstKey - 1, 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
        int endIndex = firstKey + (int) Math.min(keys, call.count());
        String end = call.keyword(endIndex);
        if (!end.equals(firstEnd) && !end.equals(secondEnd)) {
            throw CommandException.syntax();
        }
        long count = 1;
        if (endIndex + 1 < call.count()) {
            if (!call.keyword(endIndex + 1).equals("COUNT")) {
                throw CommandException.syntax();
            }
            count =
                    call.integer(
                            endIndex + 2, 1, Long.MAX_VALUE, "ERR count should be greater than 0");
            if (endIndex + 3 < call.count()) {
                throw CommandException.syntax();
            }
        }
        List<byte[]> names = call.arguments(firstKey, endIndex);
        Item item =
                blocks
                        ? call.awaitFirst(names, type, call.timeoutMillis(1))
                        : call.firstExisting(names, type);
        return new MultiPop(item, end.equals(secondEnd), count);
    }
}
