package dev.logkv.server.resp;

/**
 * Redis's patterns: {@code *}, {@code ?}, {@code [a-z]}, {@code [^a]} and backslash escapes. Only
 * the last star is ever retried, so the matching time is bounded by the product of the two lengths.
 */
public final class Glob {
    private static final int NO_MATCH = -1;

    private Glob() {}

    public static boolean matches(byte[] pattern, byte[] text) {
        int p = 0;
        int t = 0;
        int afterStar = NO_MATCH;
        int starEnd = 0;
        while (t < text.length) {
            if (p < pattern.length && pattern[p] == '*') {
                afterStar = ++p;
                starEnd = t;
                if (p == pattern.length) {
                    return true;
                }
                continue;
            }
            p = p < pattern.length ? matchOne(pattern, p, text[t]) : NO_MATCH;
            if (p != NO_MATCH) {
                t++;
            } else if (afterStar != NO_MATCH) {
                p = afterStar;
                t = ++starEnd;
            } else {
                return false;
            }
        }
        while (p < pattern.length && pattern[p] == '*') {
            p++;
        }
        return p == pattern.length;
    }

    /** Returns the position after the token at {@code p} if it matches the byte. */
    private static int matchOne(byte[] pattern, int p, byte actual) {
        if (pattern[p] == '?') {
            return p + 1;
        }
        if (pattern[p] == '[') {
            return matchClass(pattern, p + 1, actual);
        }
        int literal = pattern[p] == '\\' && p + 1 < pattern.length ? p + 1 : p;
        return pattern[literal] == actual ? literal + 1 : NO_MATCH;
    }

    /**
     * Matches a byte against a character class such as {@code [a-z]}, and returns the position
     * after the class, or {@link #NO_MATCH}. An unclosed class extends to the end of the pattern.
     */
    private static int matchClass(byte[] pattern, int from, byte actual) {
        boolean negated = from < pattern.length && pattern[from] == '^';
        boolean found = false;
        int p = negated ? from + 1 : from;
        for (; p < pattern.length && pattern[p] != ']'; p++) {
            if (pattern[p] == '\\' && p + 1 < pattern.length) {
                found |= pattern[++p] == actual;
            } else if (p + 2 < pattern.length && pattern[p + 1] == '-') {
                found |=
                        actual >= Math.min(pattern[p], pattern[p + 2])
                                && actual <= Math.max(pattern[p], pattern[p + 2]);
                p += 2;
            } else {
                found |= pattern[p] == actual;
            }
        }
        return found == negated ? NO_MATCH : Math.min(p + 1, pattern.length);
    }
}
