package dev.logkv.server.type.zset;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.Arrays;

/** The three ways to give a range of a sorted set. */
enum RangeKind {
    RANK,
    SCORE,
    LEX;

    /** Parses a bound of a score or a lexicographic range. */
    Bound bound(byte[] text, boolean upper) {
        return this == LEX ? lexBound(text, upper) : scoreBound(text);
    }

    /**
     * Parses a score bound. As in C's {@code strtod}, leading spaces and overflow are valid, and
     * empty text is 0.
     */
    private static Bound scoreBound(byte[] bytes) {
        String text = Text.of(bytes);
        boolean exclusive = text.startsWith("(");
        String number = text.substring(exclusive ? 1 : 0);
        double score = number.isEmpty() ? 0 : Numbers.parseLenient(number.stripLeading());
        if (Double.isNaN(score)) {
            throw new CommandException("ERR min or max is not a float");
        }
        return Bound.ofScore(score, exclusive);
    }

    private static Bound lexBound(byte[] text, boolean upper) {
        if (text.length > 0 && (text[0] == '(' || text[0] == '[')) {
            return Bound.ofMember(Arrays.copyOfRange(text, 1, text.length), text[0] == '(');
        }
        // "-" as the upper bound and "+" as the lower bound are exclusive, so they match nothing.
        if (text.length == 1 && text[0] == '-') {
            return Bound.ofScore(Double.NEGATIVE_INFINITY, upper);
        }
        if (text.length == 1 && text[0] == '+') {
            return Bound.ofScore(Double.POSITIVE_INFINITY, !upper);
        }
        throw new CommandException("ERR min or max not valid string range item");
    }
}
