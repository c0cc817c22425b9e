package dev.logkv.server.type;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.resp.CommandException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code SET} and of the commands that accept some of them.
 *
 * @param words the options without an argument, in upper case
 * @param deadline in epoch milliseconds, or {@link Item#NO_DEADLINE}
 * @param condition null if the write does not depend on the old value
 * @param expectedIndex the index of the condition's argument
 */
public record SetOptions(
        Set<String> words, long deadline, @Nullable ValueCondition condition, int expectedIndex) {
    public static final SetOptions NONE = new SetOptions(Set.of(), Item.NO_DEADLINE, null, 0);

    /**
     * Parses the arguments from an index on.
     *
     * @param allowed the options that the command accepts, besides the expiry options such as
     *     {@code EX}
     */
    public static SetOptions parse(Call call, int from, Set<String> allowed) {
        if (from >= call.count()) {
            return NONE;
        }
        var words = new HashSet<String>();
        TimeForm form = null;
        int timeIndex = 0;
        ValueCondition condition = null;
        int expectedIndex = 0;
        for (int i = from; i < call.count(); i++) {
            String word = call.keyword(i);
            TimeForm named = TimeForm.named(word);
            ValueCondition compares = allowed.contains(word) ? ValueCondition.named(word) : null;
            if (compares != null) {
                if (condition != null && condition != compares) {
                    throw CommandException.syntax();
                }
                condition = compares;
                expectedIndex = ++i;
            } else if (allowed.contains(word)) {
                words.add(word);
            } else if (named != null && (form == null || form == named) && i + 1 < call.count()) {
                form = named;
                timeIndex = ++i;
            } else {
                throw CommandException.syntax();
            }
        }
        int conditions =
                (words.contains("NX") ? 1 : 0)
                        + (words.contains("XX") ? 1 : 0)
                        + (condition != null ? 1 : 0);
        if (conditions > 1
                || expectedIndex == call.count()
                || (form != null && (words.contains("KEEPTTL") || words.contains("PERSIST")))) {
            throw CommandException.syntax();
        }
        return new SetOptions(
                words,
                form == null ? Item.NO_DEADLINE : form.positiveDeadline(call, timeIndex),
                condition,
                expectedIndex);
    }

    public boolean has(String word) {
        return words.contains(word);
    }

    /** Returns whether {@code NX} or {@code XX} rules out the write. */
    public boolean forbids(boolean exists) {
        return has(exists ? "NX" : "XX");
    }
}
