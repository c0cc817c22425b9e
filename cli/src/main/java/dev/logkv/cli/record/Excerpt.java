package dev.logkv.cli.record;

import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.Collectors;

/** Shortens text from a file so that a message stays readable however large the input is. */
public final class Excerpt {

    private static final int CHARS_MAX = 60;
    private static final int NAMES_MAX = 30;

    private Excerpt() {}

    /** Returns the text, or its beginning followed by an ellipsis. */
    public static String of(String text) {
        return of(text, CHARS_MAX);
    }

    /** Like {@link #of(String)}, with another limit. */
    public static String of(String text, int charsMax) {
        if (text.length() <= charsMax) {
            return text;
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(charsMax - 1));
        return text.substring(0, splitsPair ? charsMax - 1 : charsMax) + "...";
    }

    /**
     * Returns the part of a line around the first byte that is not UTF-8, or the beginning if there
     * is no such byte. Invalid bytes and control characters are escaped.
     */
    public static String ofInvalid(byte[] bytes) {
        int invalid = Math.max(0, KeyText.indexOfMalformed(bytes, true));
        int from = invalid;
        while (from > 0 && invalid - from < CHARS_MAX / 2 && !isLineBreak(bytes[from - 1])) {
            from--;
        }
        int to = invalid + 1;
        while (to < bytes.length && to - invalid < CHARS_MAX / 2 && !isLineBreak(bytes[to])) {
            to++;
        }
        return KeyText.show(Arrays.copyOfRange(bytes, from, to), false);
    }

    private static boolean isLineBreak(byte b) {
        return b == '\n' || b == '\r';
    }

    /** Lists names like {@link #list}, each in quotes. */
    public static String quoted(Collection<String> names) {
        return list(names.stream().map(name -> "'" + name + "'").toList());
    }

    /** Lists the first names, and counts the rest. */
    public static String list(Collection<String> names) {
        String first =
                names.stream().limit(NAMES_MAX).map(Excerpt::of).collect(Collectors.joining(", "));
        int rest = names.size() - NAMES_MAX;
        return rest > 0 ? first + " and " + Humanize.count(rest) + " more" : first;
    }
}
