package dev.logkv.engine.base.fs;

import java.util.regex.Pattern;

/**
 * Recognizes the names of the files in a store or a backup repository. {@link Directory#list} shows
 * every entry with such a name, even a directory or a dangling link, because a store that
 * overlooked one would open without its data.
 */
final class OwnNames {

    private static final int DIGITS = 12;

    private static final String UNFINISHED = ".tmp";

    /** The suffixes of the files whose names begin with a number. */
    private static final String[] NUMBERED = {
        ".log", ".table", ".values", ".manifest", ".load", ".unload", ".backup"
    };

    private static final Pattern OBJECT = Pattern.compile("[0-9]{12}-[0-9]+[-.]");

    private static final String HEAD = "head-";

    private OwnNames() {}

    static boolean matches(String name) {
        // The name of a repository's object continues with a hyphen and another number.
        if (hasNumberAt(name, 0)
                && (name.startsWith(".", DIGITS) || OBJECT.matcher(name).lookingAt())) {
            for (String kind : NUMBERED) {
                int end = name.length() - (name.endsWith(UNFINISHED) ? UNFINISHED.length() : 0);
                if (name.startsWith(kind, end - kind.length())) {
                    return true;
                }
            }
        }
        return name.endsWith(".hold")
                || name.equals("restore.tmp")
                || (name.startsWith(HEAD) && hasNumberAt(name, HEAD.length()));
    }

    /** Accepts the digits of any script, because early releases used those of the locale. */
    private static boolean hasNumberAt(String name, int from) {
        for (int i = from; i < from + DIGITS; i++) {
            if (i >= name.length() || !Character.isDigit(name.charAt(i))) {
                return false;
            }
        }
        return true;
    }
}
