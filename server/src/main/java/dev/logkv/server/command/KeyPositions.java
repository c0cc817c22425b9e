package dev.logkv.server.command;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Says which arguments of a request are keys: a fixed range, a list preceded by its length ({@code
 * numkeys}), and keys that follow a keyword.
 *
 * @param first the first key of the range, or 0 if there is no range
 * @param last the last key of the range; negative values count from the end
 * @param step the distance between the keys of the range
 * @param countIndex the argument that says how many keys follow it, or 0 if there is none
 * @param countedStep the distance between the counted keys
 * @param search finds the keys that follow a keyword in a request; null if there are none
 */
public record KeyPositions(
        int first,
        int last,
        int step,
        int countIndex,
        int countedStep,
        @Nullable Function<byte[][], List<byte[]>> search) {
    public static final KeyPositions NONE = range(0, 0, 0);
    public static final KeyPositions FIRST = range(1, 1, 1);
    public static final KeyPositions FIRST_TWO = range(1, 2, 1);
    public static final KeyPositions SECOND = range(2, 2, 1);
    public static final KeyPositions ALL = range(1, -1, 1);
    public static final KeyPositions ALL_BUT_LAST = range(1, -2, 1);

    /** The error for a request whose keys cannot be found. */
    public static final String INVALID = "ERR Invalid arguments specified for command";

    public static KeyPositions range(int first, int last, int step) {
        return new KeyPositions(first, last, step, 0, 1, null);
    }

    /** Returns the positions of a key list that follows its length, which is at {@code index}. */
    public static KeyPositions counted(int index) {
        return NONE.andCounted(index);
    }

    /** Like {@link #counted}, but each key is followed by a value. */
    public static KeyPositions countedPairs(int index) {
        return new KeyPositions(0, 0, 0, index, 2, null);
    }

    /** Returns these positions plus a key list that follows its length at {@code index}. */
    public KeyPositions andCounted(int index) {
        return new KeyPositions(first, last, step, index, 1, search);
    }

    /**
     * Returns these positions plus an optional key.
     *
     * @param finder returns the key's argument index, or 0 if the request has no such key
     */
    public KeyPositions andOption(ToIntFunction<byte[][]> finder) {
        return andSearched(request -> {
            int index = finder.applyAsInt(request);
            return index > 0 ? List.of(request[index]) : List.of();
        });
    }

    /**
     * Returns these positions plus the keys that a function finds. The function may throw {@link
     * CommandException}.
     */
    public KeyPositions andSearched(Function<byte[][], List<byte[]>> finder) {
        return new KeyPositions(first, last, step, countIndex, countedStep, finder);
    }

    /** Returns whether a request may have keys outside the fixed range. */
    public boolean areMovable() {
        return countIndex > 0 || search != null;
    }

    /** Returns the index of the last key of the fixed range in a request. */
    public int lastOf(byte[][] request) {
        return last < 0 ? request.length + last : last;
    }

    /** Returns the keys of a request with a valid arity, or fails if they cannot be found. */
    public List<byte[]> keysOf(byte[][] request) {
        if (first > 0 && first == last && !areMovable()) {
            return List.of(request[first]);
        }
        var keys = new ArrayList<byte[]>();
        for (int i = first; i > 0 && i <= lastOf(request); i += step) {
            keys.add(request[i]);
        }
        if (countIndex > 0) {
            long count = Numbers.parseInteger(request[countIndex], INVALID);
            if (count < 0 || count > (request.length - countIndex - 1) / countedStep) {
                throw new CommandException(INVALID);
            }
            for (int i = 0; i < count; i++) {
                keys.add(request[countIndex + 1 + i * countedStep]);
            }
        }
        if (search != null) {
            keys.addAll(search.apply(request));
        }
        return keys;
    }
}
