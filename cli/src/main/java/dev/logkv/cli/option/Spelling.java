package dev.logkv.cli.option;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the name that a mistyped one stands for. Case, hyphens and underscores do not count. */
public final class Spelling {

    private Spelling() {}

    /** Returns the nearest name, if it is close enough for a "did you mean" hint. */
    public static Optional<String> suggestion(String typed, Collection<String> names) {
        return nearest(typed, names, Math.clamp(letters(typed).length() / 3, 1, 3));
    }

    /**
     * Returns the nearest name, if it is so close that {@code typed} is almost certainly a typo of
     * it.
     */
    public static Optional<String> correction(String typed, Collection<String> names) {
        return nearest(typed, names, letters(typed).length() < 12 ? 1 : 2);
    }

    private static Optional<String> nearest(String typed, Collection<String> names, int editsMax) {
        String word = letters(typed);
        return names.stream()
                .filter(name -> Math.abs(letters(name).length() - word.length()) <= editsMax)
                .min(Comparator.comparingInt(name -> edits(word, letters(name))))
                .filter(name -> edits(word, letters(name)) <= editsMax);
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    /** Returns the edit distance, in which swapping two adjacent letters is one edit. */
    private static int edits(String a, String b) {
        int[][] cost = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int replaced = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                cost[i][j] = Math.min(replaced, 1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
                if (i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], 1 + cost[i - 2][j - 2]);
                }
            }
        }
        return cost[a.length()][b.length()];
    }
}
