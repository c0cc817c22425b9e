package dev.logkv.tests.seeded;

import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A deliberate bug for mutation testing: a replacement in one source file of the engine, and the
 * test suites that must detect it.
 *
 * @param name a description of the wrong behavior
 * @param source the file, relative to the engine's root package, such as {@code log/Log.java}
 * @param correct the original code, which must occur exactly once in the file
 * @param wrong the code that replaces it
 * @param caughtBy the names of {@link SmallSuite}s, tried in order until one fails. A name may end
 *     with {@code #N}, to begin at the case that is known to fail; that only saves time
 */
public record SeededBug(
        String name, String source, String correct, String wrong, List<String> caughtBy) {

    /** A comment (group 1), a string or character literal, a word, or any other character. */
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(//[^\\n]*|/\\*.*?\\*/)|\"(?:\\\\.|[^\"\\\\])*+\"|'(?:\\\\.|[^'\\\\])++'|\\w+|\\S",
                    Pattern.DOTALL);

    static SeededBug of(
            String name, String source, String correct, String wrong, String... caughtBy) {
        return new SeededBug(name, source, correct, wrong, List.of(caughtBy));
    }

    /**
     * Returns the source with the bug in it. Only code tokens are compared, so comments and layout
     * do not matter.
     *
     * @throws IllegalStateException unless the source has exactly one match
     */
    String in(String text) {
        List<MatchResult> tokens = tokens(text);
        List<String> code = texts(tokens);
        List<String> place = texts(tokens(correct));
        int at = Collections.indexOfSubList(code, place);
        if (at < 0 || Collections.lastIndexOfSubList(code, place) != at) {
            throw new IllegalStateException(
                    "the seeded bug '%s' must match %s exactly once: %s"
                            .formatted(name, source, correct));
        }
        return text.substring(0, tokens.get(at).start())
                + wrong
                + "\n"
                + text.substring(tokens.get(at + place.size() - 1).end());
    }

    private static List<MatchResult> tokens(String text) {
        return TOKEN.matcher(text).results().filter(token -> token.group(1) == null).toList();
    }

    private static List<String> texts(List<MatchResult> tokens) {
        return tokens.stream().map(MatchResult::group).toList();
    }
}
