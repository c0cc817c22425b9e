package dev.logkv.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds mistakes in the environment variables of the command. Unknown names that begin with {@code
 * LOGKV_} are left alone unless they look like a typo: scripts and Kubernetes set their own.
 */
final class EnvironmentCheck {

    static final String DEBUG = "LOGKV_DEBUG";

    private static final String PREFIX = "LOGKV";
    private static final List<String> KNOWN =
            List.of(DEBUG, "LOGKV_JDK_DIRS", "LOGKV_JAVA_OPTIONS", "LOGKV_PASSWORD");
    private static final int TYPOS_MAX = 2;

    private EnvironmentCheck() {}

    /**
     * Returns a warning for each mistake. Runs at every start, so it avoids lambdas, which are slow
     * on first use.
     */
    static List<String> warnings(Map<String, String> environment) {
        List<String> warnings = new ArrayList<>();
        for (String name : environment.keySet()) {
            if (name.regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
                for (String known : KNOWN) {
                    if (!name.equals(known) && isSimilar(name, 0, known, 0, TYPOS_MAX)) {
                        warnings.add(name + " is ignored; did you mean " + known + "?");
                    }
                }
            }
        }
        String debug = environment.getOrDefault(DEBUG, "");
        if (!List.of("", "0", "1").contains(debug)) {
            warnings.add(DEBUG + " is '" + debug + "' and is ignored; it must be 1 or 0");
        }
        return warnings;
    }

    /** Returns whether the edit distance of two suffixes is within a limit, ignoring case. */
    private static boolean isSimilar(String a, int i, String b, int j, int edits) {
        if (i == a.length() || j == b.length()) {
            return a.length() - i + b.length() - j <= edits;
        }
        if (a.regionMatches(true, i, b, j, 1)) {
            return isSimilar(a, i + 1, b, j + 1, edits);
        }
        return edits > 0
                && (isSimilar(a, i + 1, b, j + 1, edits - 1)
                        || isSimilar(a, i + 1, b, j, edits - 1)
                        || isSimilar(a, i, b, j + 1, edits - 1));
    }
}
