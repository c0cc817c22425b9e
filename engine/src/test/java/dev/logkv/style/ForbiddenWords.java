package dev.logkv.style;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that no source file contains a forbidden word. */
final class ForbiddenWords {

    private static final Pattern UNSAFE =
            Pattern.compile("\\b(sun\\s*\\.\\s*misc|jdk\\s*\\.\\s*internal)\\b");

    private static final Pattern SLEEP =
            Pattern.compile("\\bThread\\s*\\.\\s*sleep\\b|\\bTimeUnit\\b[\\s\\w.]*\\.\\s*sleep\\b");

    /** Split in two, so that this file passes its own check. */
    private static final Pattern UNFINISHED = Pattern.compile("\\b(TO" + "DO|FIX" + "ME)\\b");

    private ForbiddenWords() {}

    /** Returns a message for each violation in a file. */
    static List<String> violations(JavaSource source) {
        var violations = new ArrayList<String>();
        String code = source.code();
        // Searching for a plain word first is much faster than a pattern.
        if (code.contains("misc") || code.contains("jdk")) {
            report(source, code, UNSAFE, "internals of the JDK are not used", violations);
        }
        if (isTest(source.path()) && code.contains("sleep")) {
            report(source, code, SLEEP, "no test sleeps; time is injected", violations);
        }
        if (source.text().contains("TO" + "DO") || source.text().contains("FIX" + "ME")) {
            report(source, source.text(), UNFINISHED, "finish it, or leave it out", violations);
        }
        return violations;
    }

    /** The test kit counts as test code. */
    private static boolean isTest(String path) {
        return path.contains("src/test/") || path.startsWith("tests/testkit/");
    }

    private static void report(
            JavaSource source, String in, Pattern pattern, String why, List<String> violations) {
        Matcher matcher = pattern.matcher(in);
        while (matcher.find()) {
            violations.add(
                    "%s:%s: %s: %s"
                            .formatted(
                                    source.path(),
                                    source.lineOf(matcher.start()),
                                    matcher.group(),
                                    why));
        }
    }
}
