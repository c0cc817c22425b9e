package dev.logkv.server.command;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Says which arguments of a request are keys: a fixed range, a counted list, and an option's key.
 *
 * @param first the first key of the range, or 0 if there is no range
 * @param last the last key of the range; negative values count from the end
 * @param step the distance between the keys of the range
 * @param countIndex the argument that says how many keys follow it, or 0 if there is none
 * @param option finds an option's key in a request, or returns 0; null if no option has a key
 */
public record KeyPositions(
        int first, int last, int step, int countIndex, @Nullable ToIntFunction<byte[][]> option) {
    public static final KeyPositions NONE = range(0, 0, 0);
    public static final KeyPositions FIRST = range(1, 1, 1);
    public static final KeyPositions FIRST_TWO = range(1, 2, 1);
    public static final KeyPositions ALL = range(1, -1, 1);

    public static KeyPositions range(int first, int last, int step) {
        return new KeyPositions(first, last, step, 0, null);
    }

    /** Returns these positions plus the keys that an argument counts. */
    public KeyPositions andCounted(int index) {
        return new KeyPositions(first, last, step, index, option);
    }

    /** Returns these positions plus the key of an option. */
    public KeyPositions andOption(ToIntFunction<byte[][]> finder) {
        return new KeyPositions(first, last, step, countIndex, finder);
    }

    /** Returns whether a request may have keys outside the fixed range. */
    public boolean areMovable() {
        return countIndex > 0 || option != null;
    }

    /** Returns the keys of a request with a valid arity, or fails if its count is invalid. */
    public List<byte[]> keysOf(byte[][] request) {
        var keys = new ArrayList<byte[]>();
        for (int i = first; i > 0 && i <= (last < 0 ? request.length + last : last); i += step) {
            keys.add(request[i]);
        }
        if (countIndex > 0) {
            String invalid = "ERR Invalid arguments specified for command";
            long count = Numbers.parseInteger(request[countIndex], invalid);
            if (count < 0 || count >= request.length - countIndex) {
                throw new CommandException(invalid);
            }
            keys.addAll(
                    Arrays.asList(request).subList(countIndex + 1, countIndex + 1 + (int) count));
        }
        int optionIndex = option == null ? 0 : option.applyAsInt(request);
        if (optionIndex > 0) {
            keys.add(request[optionIndex]);
        }
        return keys;
    }
}
