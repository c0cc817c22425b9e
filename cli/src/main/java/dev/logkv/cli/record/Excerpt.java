package dev.logkv.cli.record;

import dev.logkv.cli.console.Humanize;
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
