package dev.logkv.cli.plan;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The character before the decimals of a number. The other mark, a space or an apostrophe may group
 * the digits before it.
 */
enum DecimalMark {
    POINT('.', ','),
    COMMA(',', '.');

    private final char mark;
    private final Pattern number;

    DecimalMark(char mark, char other) {
        this.mark = mark;
        // The second alternative is the grouping of India, as in 12,34,567.
        number =
                Pattern.compile(
                        """
                        [+-]? (?: [1-9]\\d{0,2} ([%2$s'\\u2019\\x20\\u00a0\\u202f]) \\d{3} (?:\\1\\d{3})*+
                                | [1-9]\\d? ([%2$s&&[,]]) (?:\\d\\d\\2)++ \\d{3}
                                | \\d*+ )
                        (?:[%1$s]\\d*+)? (?:[eE][+-]?\\d++)?
                        """
                                .formatted(mark, other),
                        Pattern.COMMENTS);
    }

    /** Returns a number with a decimal point and no grouping, or null if it has another form. */
    @Nullable String read(String text) {
        Matcher parts = number.matcher(text);
        if (!parts.matches() || text.chars().noneMatch(Character::isDigit)) {
            return null;
        }
        String grouping = parts.group(1) == null ? parts.group(2) : parts.group(1);
        return (grouping == null ? text : text.replace(grouping, "")).replace(mark, '.');
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
